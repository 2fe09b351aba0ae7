/**
 * Sorts the differences between a running server and the one that is to take over from it. The result leaves out what is
 * redis-ha's own, what the user has changed in this update, and new defaults. Pure.
 *
 * A configuration file cannot be read, and an edited ConfigMap does not show what it had before. But a server counts its commands: if it
 * has never run CONFIG SET, each of its values comes from its start.
 */

import type { Attempt, ComparisonResult, Difference, ServerProfile, Verdict } from "../../../model/adoption/comparison.ts";
import { isShared } from "../../../model/servers/shared-settings.ts";
import { declarationOf, isNamed } from "../../../model/servers/start-checksums.ts";
import { areAlike, haveSameLogin, mayReadPassword, recomputesCommands, withLoginOf } from "../../../model/users/acl-rules.ts";
import { DEFAULT_USER, type UserChange, userChanges } from "../../../model/users/acl-users.ts";
import { isSecretSetting } from "../rules/hidden-settings.ts";
import { isFormerDefault, isGroupDefault, isOwnSetting } from "./expected-differences.ts";

export interface ServerPair {
  readonly old: ServerProfile;
  readonly next: ServerProfile;
  /** true: `old` is the group's last pod, and `next` runs without redis-ha */
  readonly isRelease: boolean;
  /** whether a ConfigMap or Secret of the old pod may have changed since that pod started */
  readonly mayHaveEditedFiles?: boolean;
  /** whether redis-ha sets this user in another way */
  readonly isManagedUser: (name: string) => boolean;
  readonly attemptOf: (difference: Difference) => Attempt | undefined;
}

type Setting = Extract<Difference, { readonly kind: "setting" }>;

/** The settings that say whether and when a server saves. */
const SAVING = ["appendonly", "save"];
const FILE_NAMES = /^(dbfilename|appenddirname|appendfilename)$/;
/** Clients or the next start depend on these, and a running server must not get them from redis-ha. */
const FIXED = /^(aclfile|unixsocket(perm|group)?|tls-port)$/;
/** The errors of CONFIG SET for a setting that only a start can set. The last one is that of Redis 6.2. */
export const IMMUTABLE = /immutable|protected config|Unsupported CONFIG parameter/i;

export function compareServers(pair: ServerPair): ComparisonResult {
  const { old, next, isRelease } = pair;
  const differing = differingSettings(pair);
  const found = [
    ...unreadParts(pair),
    ...unknownLines(pair),
    ...lostPasswords(pair),
    ...sortSettings(pair, differing),
    ...missingModules(pair),
    ...differingUsers(pair),
  ];
  const differences = found
    // The group's last pod is being deleted, so waiting would lose all its data.
    .map((one): Difference => (isRelease && one.verdict === "block" ? { ...one, verdict: "report" } : one))
    .filter((one) => one.verdict !== "report" || pair.attemptOf(one)?.isReported !== true);
  return {
    differences,
    users: old.users,
    lostFile: next.hasConfigFile ? undefined : old.configFile,
    saving: differing.filter(({ name }) => SAVING.includes(name)).map(({ name, old: value }) => [name, value]),
    start: next.start,
  };
}

function unreadParts({ old, next }: ServerPair): Difference[] {
  const isUnread = (part: "settings" | "users"): boolean => old[part] === undefined || next[part] === undefined;
  const commands = [
    ...(isUnread("settings") ? ["CONFIG GET"] : []),
    ...(isUnread("users") && old.changed.users ? ["ACL LIST"] : []),
  ];
  return commands.map((name) => ({ kind: "unread", name, verdict: "report" }));
}

const unknownLines = ({ old }: ServerPair): Difference[] =>
  (old.unknownKinds ?? []).map((name) => ({
    kind: "ACL line",
    name,
    verdict: "report",
    refusal: "redis-ha does not know this kind",
  }));

function lostPasswords({ old, next }: ServerPair): Difference[] {
  const lost = [...(old.settings ?? [])].filter(
    ([name, value]) => isSecretSetting(name) && value !== "" && next.settings?.get(name) !== value,
  );
  return lost.map(([name]) => ({ kind: "hidden setting", name, verdict: "report", refusal: "redis-ha copies no password" }));
}

/** Redis still prints `slave` where Valkey may print `replica`, in names and in values. */
const inNewWords = (text: string): string => text.replace(/\bslave/g, "replica");

function differingSettings({ old, next }: ServerPair): Setting[] {
  return [...(old.settings ?? [])].flatMap(([name, value]): Setting[] => {
    const present = next.settings?.get(name);
    const isEqual = present === undefined || inNewWords(present) === inNewWords(value);
    return isEqual || isOwnSetting(name) || isSecretSetting(name)
      ? []
      : [{ kind: "setting", name, old: value, next: present, verdict: "carry" }];
  });
}

function sortSettings(pair: ServerPair, differing: readonly Setting[]): Setting[] {
  const sorted = differing.map((setting) => ({ setting, verdict: verdictOn(pair, setting) }));
  const wished = sorted.filter(({ verdict }) => verdict === "wish").map(({ setting }) => setting);
  const yielded = sorted.filter(({ verdict }) => verdict === "yields").map(({ setting }) => setting);
  return sorted.flatMap(({ setting, verdict }): Setting[] => {
    if (verdict === "yields") return [{ ...setting, verdict: "report", refusal: "the new configuration sets it" }];
    if (verdict === "wish" || verdict === "expected") return [];
    if ([...wished, ...yielded].some((other) => mayBeAlias(setting, other))) return [];
    return [{ ...setting, verdict, refusal: pair.attemptOf(setting)?.refusal }];
  });
}

/**
 * Whether these may be two names of one setting, such as `lua-time-limit` and `busy-reply-threshold`. Carrying one over
 * would undo the user's change of the other. Equal values are evidence, unless they are only `yes` and `no`.
 */
function mayBeAlias(one: Setting, other: Setting): boolean {
  if (inNewWords(one.name) === inNewWords(other.name)) return true;
  return one.old === other.old && one.next === other.next && !/^(yes|no)$/.test(one.old);
}

/**
 * - "wish": the user has changed the setting in this update.
 * - "yields": the user has changed a configuration that names the setting. It wins, but a client may have set the old value.
 * - "expected": redis-ha or a newer server explains the difference.
 */
function verdictOn(pair: ServerPair, setting: Setting): Verdict | "wish" | "yields" | "expected" {
  const { old, next } = pair;
  const { name } = setting;
  if (name === "dir") return leavesVolume(pair, setting) ? "block" : "expected";
  if (isOptionChanged(pair, name)) return "wish";
  if (isExpected(pair, setting)) return "expected";
  const attempt = pair.attemptOf(setting);
  const isFixed = FIXED.test(name) || FILE_NAMES.test(name) || IMMUTABLE.test(attempt?.refusal ?? "");
  const isInConfiguration = isNamed(next.named ?? old.named ?? "", name);
  const isFromStart = isFixed || !old.changed.settings;
  if (isFromStart && (next.hasConfigFile || isInConfiguration)) return "wish";
  if (isInConfiguration && next.start?.options.has(name) !== true && areSourcesChanged(pair)) return "yields";
  return verdictOnLoss(pair, setting, isFixed, attempt);
}

/** The verdict on a value that the user has not asked to change. */
function verdictOnLoss({ old, next }: ServerPair, { name }: Setting, isFixed: boolean, attempt?: Attempt): Verdict | "expected" {
  const isOtherVersion = old.version !== next.version;
  if (FILE_NAMES.test(name)) return old.saves ? "block" : "expected";
  if (FIXED.test(name)) return "block";
  if (isOtherVersion && (isFixed || !old.changed.settings)) return "expected";
  if (!isShared(name)) return "report";
  if (attempt === undefined) return "carry";
  if (attempt.refusal === undefined) return "expected";
  // A server also derives values from its node, such as `maxclients` from the limit of open files.
  return isFixed || old.changed.settings ? "block" : "report";
}

function isExpected({ old, next, isRelease }: ServerPair, { name, old: was, next: is }: Setting): boolean {
  const [plain, group] = isRelease ? [is, was] : [was, is];
  const maxmemory = isRelease ? undefined : old.settings?.get("maxmemory");
  if (isGroupDefault(name, { plain, group, maxmemory, plainVersion: (isRelease ? next : old).version })) return true;
  if (old.version !== next.version && isFormerDefault(name, was, old.version)) return true;
  // The group serves TLS on its only port.
  if (name === "tls-port") return was === "0" || is !== "0" || isRelease;
  // The image's own command may make the plain pod save. The group's pods never ran that command.
  return isRelease && SAVING.includes(name) && (was === "no" || was === "");
}

/** Whether the old server saves to a volume that the new pod has too, and the new server would save beside all volumes. */
function leavesVolume(pair: ServerPair, dir: Setting): boolean {
  const { old, next } = pair;
  const isOnVolume = (folder: string): boolean =>
    next.start?.volumes.some((volume) => `${folder}/`.startsWith(`${volume}/`)) === true;
  // Removing `--dir` is no wish to lose the data: only naming another folder is.
  const isChosen = next.start?.options.has("dir") === true && isOptionChanged(pair, "dir");
  return old.saves && isOnVolume(dir.old) && !isOnVolume(dir.next) && !isChosen;
}

function isOptionChanged({ old, next }: ServerPair, name: string): boolean {
  return old.start !== undefined && next.start !== undefined && old.start.options.get(name) !== next.start.options.get(name);
}

const areSourcesChanged = ({ old, next }: ServerPair): boolean =>
  old.start !== undefined && next.start !== undefined && old.start.sources !== next.start.sources;

function missingModules(pair: ServerPair): Difference[] {
  const { old, next } = pair;
  const isOtherImage = old.version !== next.version || old.start?.image !== next.start?.image;
  const isWish = !old.changed.modules && (isOtherImage || next.hasConfigFile);
  if (next.modules === undefined || isWish || isOptionChanged(pair, "loadmodule")) return [];
  const present = new Set(next.modules.map(({ name }) => name));
  // A module without a path is built into the old server, unless that is Redis 6.2, which shows no paths.
  const missing = (old.modules ?? []).filter(({ name, load }) => !present.has(name) && (load.length > 0 || !isOtherImage));
  return missing.map(({ name, load }) => ({ kind: "module", name, load, verdict: "block" }));
}

export const mayHaveUsersInFile = ({ hasConfigFile, settings }: Pick<ServerProfile, "hasConfigFile" | "settings">): boolean =>
  hasConfigFile || (settings?.get("aclfile") ?? "") !== "";

function differingUsers(pair: ServerPair): Difference[] {
  const { old, next } = pair;
  if (old.users === undefined || next.users === undefined) return [];
  const isStartChanged = isOptionChanged(pair, "user") || isOptionChanged(pair, "aclfile");
  const mayBeEdited = isStartChanged || mayHaveUsersInFile(next);
  // A plain Redis does not say which users come from its files. Carrying one over could undo the edit that has revoked it.
  const areFilesChanged = mayHaveUsersInFile(old) && (pair.mayHaveEditedFiles === true || areSourcesChanged(pair));
  const isInDoubt = !pair.isRelease && old.changed.users && (isStartChanged || areFilesChanged);
  const declares = ({ declaredUsers = "" }: ServerProfile, name: string): boolean =>
    declarationOf(declaredUsers, name) !== undefined;
  const isWish = (name: string): boolean => {
    if (!old.changed.users) return mayBeEdited || next.users?.has(name) === true;
    // A plain Redis has no boot report. In a release it has just started, so its users are those of its configuration.
    const isInNext = pair.isRelease ? next.users?.has(name) === true : declares(next, name);
    const isAdded = isInNext && old.declaredUsers !== undefined && !declares(old, name) && old.users?.has(name) !== true;
    return isAdded || ((isInNext || declares(old, name)) && (isStartChanged || areSourcesChanged(pair)));
  };
  return userChanges(old.users, next.users)
    .filter(({ name }) => !pair.isManagedUser(name) && !isWish(name))
    .flatMap((change): Difference[] => {
      const user = declares(next, change.name)
        ? ofDeclaredUser(pair, change)
        : ({ kind: "user", ...change, verdict: "carry" } as const);
      if (user === undefined) return [];
      const mayBeRevoked = change.rules !== undefined && (change.name !== DEFAULT_USER || declares(next, change.name));
      if (isInDoubt && mayBeRevoked && user.verdict === "carry") return [{ ...user, verdict: "block", refusal: MAY_BE_REVOKED }];
      if (wouldReadPassword(pair, change)) return [{ ...user, verdict: "block", refusal: READS_PASSWORD }];
      const attempt = pair.attemptOf(user);
      if (attempt?.refusal === undefined) return attempt === undefined ? [user] : [];
      // Clients can log in as `default` in any case: it only keeps more permissions than it had.
      return [{ ...user, verdict: change.name === DEFAULT_USER ? "report" : "block", refusal: attempt.refusal }];
    });
}

export const MAY_BE_REVOKED = "its configuration may have been edited to remove or change that user";

export const READS_PASSWORD = "in a group, CONFIG GET would show it the password of the user default";

/** The boot script has checked the declared users. */
const wouldReadPassword = ({ old, next }: ServerPair, { name, rules = "" }: UserChange): boolean =>
  old.showsPassword === false && next.showsPassword === true && name !== DEFAULT_USER && mayReadPassword(rules);

/**
 * A user that the new server declares keeps its declared commands, if the old server prints commands in words that mean
 * something else in the new version. Only its login is carried over then. Undefined: nothing differs.
 */
function ofDeclaredUser({ old, next }: ServerPair, change: UserChange): Difference | undefined {
  const { rules } = change;
  const declared = next.users?.get(change.name);
  const user = { kind: "user", ...change, verdict: "carry" } as const;
  if (rules === undefined || declared === undefined || !recomputesCommands(old.version)) return user;
  if (!areAlike({ rules, version: old.version }, { rules: withLoginOf(rules, declared), version: next.version })) return user;
  if (!haveSameLogin(rules, declared)) return { ...user, isLoginOnly: true };
  if (old.version === next.version) return undefined;
  const refusal = `it has the commands of its configuration, because ${old.version} does not print them as they were given`;
  return { ...user, verdict: "report", refusal };
}
