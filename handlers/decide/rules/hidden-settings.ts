/** The settings that CONFIG GET * leaves out, as far as redis-ha knows them. A server shows them only by their names. */

/** These are passwords. redis-ha compares their checksums, but neither copies nor shows them. */
const SECRET: readonly string[] = ["ldap.search_bind_passwd"];

export const HIDDEN_SETTINGS: readonly string[] = ["repl-rdb-channel", ...SECRET];

export const isSecretSetting = (name: string): boolean => SECRET.includes(name);
