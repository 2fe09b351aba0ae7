/** The commands that a server's configuration must not rename. docker/boot/acl.sh has the same list, and refuses the start. */
export const NEEDED_COMMANDS: readonly string[] = [
  "ping",
  "info",
  "role",
  "multi",
  "exec",
  "config",
  "client",
  "script",
  "subscribe",
  "publish",
  "slaveof",
  "replicaof",
  "replconf",
  "psync",
  "acl",
];
