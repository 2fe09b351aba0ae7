/**
 * The differences between two servers' settings that are no loss: those that redis-ha makes, and the new defaults of a
 * newer server. A setting that is not named here counts as the user's. docs/settings.md lists the same settings,
 * and test/boot/what-changes.test.ts compares both with real servers. Pure.
 */

import { MIB } from "../../../model/text/amounts.ts";
import { crowdsOutData } from "../rules/backlog.ts";

/** redis-ha sets these, or they follow its annotations. The `cluster-` settings have no effect without Redis Cluster. */
const OWN = new RegExp(
  [
    "^(bind|port|protected-mode|daemonize|supervised|pidfile|syslog-ident|proc-title-template|rdb-del-sync-files)$",
    "^dual-channel-replication-enabled$",
    "^(requirepass|(master|primary)(auth|user)|replicaof|slaveof)$",
    "^(replica|slave)-(announce|priority|read-only|serve-stale-data)",
    "^(min-replicas-|min-slaves-|cluster-|tls-(?!port$))",
  ].join("|"),
);

export const isOwnSetting = (name: string): boolean => OWN.test(name);

interface Values {
  /** of the server without redis-ha */
  readonly plain: string;
  readonly group: string;
  readonly plainVersion: string;
  /** of the plain server in an adoption */
  readonly maxmemory: string | undefined;
}

const isRedis6 = (version: string): boolean => version.startsWith("redis 6.");

const isSwitchedOn = ({ plain, group }: Values): boolean => plain === "no" && group === "yes";

/** For the settings to which redis-ha gives another default: whether that explains the difference. */
const GROUP_DEFAULTS: ReadonlyMap<string, (values: Values) => boolean> = new Map([
  ["repl-diskless-sync-delay", ({ plain, group }: Values) => plain === "5" && (group === "1" || group === "4")],
  ["repl-diskless-sync", ({ plain, plainVersion }: Values) => plain === "no" && isRedis6(plainVersion)],
  ["replica-full-sync-buffer-limit", ({ plain, group }: Values) => plain === "0" && group === String(4 * MIB)],
  ["replica-lazy-flush", isSwitchedOn],
  ["slave-lazy-flush", isSwitchedOn],
  // A group gets a larger backlog, unless the plain server has a larger one still, or little memory.
  [
    "repl-backlog-size",
    ({ plain, group, maxmemory }: Values) => Number(group) > Number(plain) && !crowdsOutData(group, maxmemory),
  ],
]);

export const isGroupDefault = (name: string, values: Values): boolean => GROUP_DEFAULTS.get(name)?.(values) === true;

const isBeforeValkey8 = (version: string): boolean => /^(redis |valkey 7\.)/.test(version);

/**
 * Defaults that a later version has changed. A server cannot be asked for its defaults. The list matters only if the old
 * server has run CONFIG SET, and a default that is missing here is merely carried over.
 */
const FORMER_DEFAULTS: readonly (readonly [name: RegExp, value: string, hasIt: (version: string) => boolean])[] = [
  [/^(lazyfree-lazy-|(replica|slave)-lazy-flush$)/, "no", isBeforeValkey8],
  [/^hide-user-data-from-log$/, "no", isBeforeValkey8],
  [/^acl-pubsub-default$/, "allchannels", isRedis6],
  [/^repl-diskless-sync$/, "no", isRedis6],
];

export const isFormerDefault = (name: string, value: string, version: string): boolean =>
  FORMER_DEFAULTS.some(([names, former, hasIt]) => names.test(name) && value === former && hasIt(version));
