/**
 * A scenario can describe each pod in one line, such as `terminating priority=0`. This file turns that line into facts.
 */
import type { PodFact } from "../../model/facts.ts";
import type { GroupSettings } from "../../model/settings/settings.ts";
import { ipOf, type Lines, ms, START, Words } from "./words.ts";

export function podOf(
  name: string,
  slot: number,
  lines: { pods: Lines; redis: Lines; sentinels: Lines },
  settings: GroupSettings,
): PodFact {
  const words = new Words(lines.pods[name] ?? "");
  const asked = words.text("role") ?? (lines.redis[name] === undefined ? "sentinel" : "auto");
  const role = asked === "master" || asked === "replica" || asked === "sentinel" ? asked : "auto";
  const priority = words.text("priority");
  const mayEnd = words.text("may-end");
  const label = words.text("label");
  const usualLabel = lines.redis[name]?.startsWith("master") === true ? "master" : "replica";
  const downAfter = words.time("down-after");
  const masterName = words.text("master-name");
  return {
    name,
    uid: words.text("uid") ?? `uid-${name}`,
    ip: words.has("no-ip") ? undefined : (words.text("ip") ?? ipOf(name)),
    port: 6379,
    ...(words.has("host-port") && { hostPort: 21340 }),
    image: words.text("image"),
    node: words.has("no-node") ? undefined : "node-1",
    instance: `i-${name}`,
    role,
    hasRedis: lines.redis[name] !== undefined,
    hasSentinel: lines.sentinels[name] !== undefined,
    createdAt: START - 3_600_000 + (words.time("created") ?? 0),
    owner: words.text("owner"),
    revision: words.text("revision") ?? "1",
    terminating: words.has("terminating"),
    // Default to a short grace period, so that hand-overs skip the wait for kube-proxy. Few scenarios test that wait.
    graceMs: ms(words.text("grace") ?? "5s"),
    ended: words.has("ended"),
    orphan: words.has("orphan"),
    started: !words.has("pending"),
    containerEnded: words.has("container-ended"),
    restarts: words.number("restarts", 0) ?? 0,
    lastError: words.text("ended-with")?.replaceAll("_", " ") ?? damageReport(words),
    nodeGoing: words.has("node-going"),
    ...(words.has("node-unreachable") && { nodeLost: "unreachable" }),
    ...(words.has("node-gone") && { nodeLost: "gone" }),
    ...(words.has("written-off") && { writtenOff: true }),
    ...(words.has("stateful") && { ofStatefulSet: true }),
    ...sharedName(words),
    ...readiness(words),
    slot: words.has("slotless") ? undefined : words.number("slot", slot),
    roleLabel: words.has("unlabelled") ? undefined : (label ?? usualLabel),
    lacksSentinelLabel: words.has("unlisted"),
    hasReadinessGate: words.has("gate"),
    inSync: words.has("in-sync") ? true : words.has("out-of-sync") ? false : undefined,
    ...(words.has("ready") && { isReady: true }),
    givenUp: words.has("given-up"),
    ...(mayEnd === undefined ? {} : { mayEnd: mayEnd === "yes" }),
    volume: words.text("volume"),
    settings: {
      ...settings,
      role,
      ...(priority === undefined ? {} : { priority: Number(priority) }),
      ...(downAfter === undefined ? {} : { downAfterMs: downAfter }),
      ...(words.has("separate-users") && { users: "separate" }),
      ...(words.has("no-password") && { auth: { kind: "none" } }),
      ...(words.has("optional-password") && { authOptional: true }),
      ...(masterName === undefined ? {} : { masterName }),
    },
    settingErrors: words.has("unreadable") ? ['redis-ha.io/quorum: "x" is not allowed'] : [],
  };
}

function readiness(words: Words): Pick<PodFact, "unready" | "verdictMs"> {
  const verdictMs = words.time("verdict");
  return { ...(words.has("unready") && { unready: true }), ...(verdictMs !== undefined && { verdictMs }) };
}

/** `named=a.pods`: the pod has the host name a in the headless Service pods. */
function sharedName(words: Words): Pick<PodFact, "hostname" | "subdomain"> {
  const [hostname, subdomain] = words.text("named")?.split(".") ?? [];
  return hostname === undefined || subdomain === undefined ? {} : { hostname, subdomain };
}

/** The message of docker/boot/repair.sh for `damaged=KEPT-CUT [written=TIME]`. */
function damageReport(words: Words): string {
  const [kept, cut] = words.text("damaged")?.split("-") ?? [];
  if (cut === undefined) return "";
  const written = new Date(START + (words.time("written") ?? 0)).toISOString().replace(/\.\d+/, "");
  return `refused: the data files are damaged. A repair keeps ${kept} bytes and cuts off ${cut} bytes (some commands). Last write: ${written}`;
}
