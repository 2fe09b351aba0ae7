/** Reads the settings, users and modules of a running server, for the comparison before an adoption or a release. */
import type { Module, ServerProfile } from "../../../model/adoption/comparison.ts";
import type { RedisUp } from "../../../model/facts.ts";
import type { Tuning } from "../../../model/servers/full-syncs.ts";
import { isSettingName } from "../../../model/servers/shared-settings.ts";
import { copyOf } from "../../../model/text/short.ts";
import { beforeTuning } from "../../decide/rules/sync-tuning.ts";
import { parseAndChargeCpu } from "../../limits/cpu-budget.ts";
import type { Link } from "../../redis/link.ts";
import { flatFields } from "../../redis/reply-fields.ts";
import { isOpenToAll, unknownKinds } from "./acl-list.ts";
import { COMMAND_COUNTS, runTimeChanges } from "./command-counts.ts";
import { isRefusal } from "./refusal.ts";
import { infoFields } from "./replies.ts";
import { allSettings, fitsLimits, settingsIn } from "./settings-reader.ts";
import { readList, usersIn } from "./users-reader.ts";

/** These limits protect against a hostile server. */
const MAX = { modules: 32, arguments: 32, text: 256 } as const;

/** Returns undefined if the server has not answered. Never rejects. */
export async function readProfile(link: Link, redis: RedisUp, tuning: Tuning): Promise<Omit<ServerProfile, "start"> | undefined> {
  const [list, replies] = await Promise.all([
    readList(link),
    link.all([allSettings(redis.version), ["MODULE", "LIST"], ["INFO", "server"], COMMAND_COUNTS]),
  ]);
  const users = usersIn(link, list);
  if (users === undefined || replies.some((reply) => reply instanceof Error && !isRefusal(reply))) return undefined;
  const [settings, modules, server, counts] = replies;
  const { version, saves, report } = redis;
  return parseAndChargeCpu(link.options.cpu, () => {
    const present = Array.isArray(settings) ? Object.fromEntries(settingsIn(settings)) : undefined;
    const all = present && new Map(Object.entries(beforeTuning({ ...redis, settings: present }, tuning)));
    const ownSets = tuning.filter(({ runId }) => runId === redis.runId).reduce((sum, { sets }) => sum + sets, 0);
    // The file of an injected server is redis-ha's own. Its boot report says whether the user has given one.
    const configFile = (report === undefined && infoFields(server).get("config_file")) || undefined;
    return {
      version,
      saves: saves || (all?.get("save") ?? "") !== "",
      settings: all && new Map([...all].filter(([name, value]) => isSettingName(name) && fitsLimits(name, value))),
      users: typeof users === "string" ? undefined : users,
      unknownKinds: Array.isArray(list) ? unknownKinds(list) : [],
      modules: Array.isArray(modules) ? modules.slice(0, MAX.modules).flatMap(moduleOf) : undefined,
      changed: runTimeChanges(counts, ownSets),
      showsPassword: all && (all.get("requirepass") ?? "") !== "" && Array.isArray(list) && !isOpenToAll(list),
      hasConfigFile: configFile !== undefined || report?.hasConfigFile === true,
      configFile: configFile && printable(configFile),
      named: report?.named,
      declaredUsers: report?.declaredUsers,
    };
  });
}

const printable = (text: string): string => copyOf(text.slice(0, MAX.text).replace(/[^\x20-\x7e]/g, "?"));

/** Converts one entry of MODULE LIST: `name NAME ver N path PATH args [...]`. */
function moduleOf(entry: unknown): Module[] {
  if (!Array.isArray(entry)) return [];
  const fields = flatFields(entry);
  const [name, path = ""] = [fields.get("name"), fields.get("path")];
  const given: unknown = entry[entry.indexOf("args") + 1];
  const words = Array.isArray(given) ? given.slice(0, MAX.arguments).filter((word) => typeof word === "string") : [];
  return name === undefined ? [] : [{ name: printable(name), load: /[/.]/.test(path) ? [path, ...words].map(printable) : [] }];
}
