/**
 * The settings that applications and people change with CONFIG SET while a server runs, such as notify-keyspace-events.
 * redis-ha copies them from the master to the replicas, so that they still apply after a change of master.
 */

/** Settings that are not copied: they depend on one server, its role or its files, or redis-ha sets them itself. */
const OF_ONE_SERVER = new RegExp(
  [
    "^(bind|port|tls|unixsocket|cluster|rdma|oom-score|availability-zone)",
    "^(replicaof|slaveof|replica-|slave-|min-replicas-|min-slaves-|primary)",
    "^(requirepass|masterauth|masteruser|aclfile|syslog|loglevel|logfile|pidfile|proc-title-template)",
    "^(dir|dbfilename|appenddirname|appendfilename|rdb-del-sync-files)$",
  ].join("|"),
);

/**
 * Matches the names that may be copied: lower-case names, and module settings (`module.name`) in any letter case.
 * CONFIG SET ignores case, but OF_ONE_SERVER does not. Without this check, `Requirepass` would be copied and change the
 * password.
 */
const NAME = /^([a-z][a-z0-9_-]{0,63}|[\w-]{1,64}\.[\w.-]{1,64})$/;

export const isSettingName = (setting: string): boolean => NAME.test(setting);

/** Whether redis-ha copies this setting. */
export const isShared = (setting: string): boolean => isSettingName(setting) && !OF_ONE_SERVER.test(setting);
