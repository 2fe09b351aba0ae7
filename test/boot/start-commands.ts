/** Ways in which a user's pod can start a server, and the settings that must then apply. */
import type { Start } from "./pod.ts";
import type { Variables } from "./running.ts";

export interface StartCommand extends Start {
  readonly title: string;
  /**
   * The command line. The test replaces {server} with the name of the server binary, {bin} with the folder of that
   * binary, and {home} with the pod's folder.
   */
  readonly words: readonly string[];
  readonly files?: Variables;
  readonly expected?: Variables;
  /** further programs of the image: their names and shell scripts */
  readonly programs?: Variables;
  /** what the log must match */
  readonly says?: RegExp;
}

/**
 * Imitates the entrypoints of the Valkey image and of the Redis image before version 8. These entrypoints recognize the
 * server by its name.
 */
const ENTRYPOINT = `
if [ "\${1#-}" != "$1" ] || [ "\${1%.conf}" != "$1" ]; then set -- {server} "$@"; fi
[ "$1" != {server} ] || set -- "$@" --maxclients 777
exec "$@" $EXTRA_FLAGS`;
/** Imitates the entrypoint of the Redis image since version 8, which follows symlinks to recognize the server. */
const ENTRYPOINT_BY_LINK = `
if [ "\${1#-}" != "$1" ] || [ "\${1%.conf}" != "$1" ]; then set -- {server} "$@"; fi
found=$(command -v "$1")
[ "$(readlink -f "$found")" != "{bin}/{server}" ] || set -- "$@" --maxclients 777
[ "$(realpath "$found")" != "{bin}/{server}" ] || set -- "$@" --databases 7
exec "$@"`;

/**
 * Imitates Bitnami's images. The entrypoint writes the configuration. Both scripts put the folder of the real server
 * first in PATH.
 */
const BITNAMI = {
  "opt/bitnami/scripts/redis/entrypoint.sh": `
PATH={bin}:$PATH
case "$*" in */run.sh*) echo 'hz 59' >{home}/made.conf ;; esac
exec "$@"`,
  "opt/bitnami/scripts/redis/run.sh": `
PATH={bin}:$PATH
exec {server} {home}/made.conf "$@"`,
};
/** Imitates the image redis-stack, whose start script builds the server's full path from a variable. */
const STACK = {
  "opt/redis-stack/lib": "",
  "entrypoint.sh": `
FOLDER={bin}
SERVER=\${FOLDER}/{server}
$SERVER --hz 61 $REDIS_ARGS`,
};

const CONF = `# a comment
port 6379
bind 0.0.0.0 -::1
protected-mode yes
daemonize yes
supervised auto
requirepass another
masteruser somebody
SLAVEOF 192.0.2.1 6379
"replicaof" 192.0.2.1 6379
maxmemory 50mb
maxmemory-policy "allkeys-lru"
slave-serve-stale-data no
appendonly yes
save 3600 1
include {home}/data/more/*.conf`;

export const START_COMMANDS: readonly StartCommand[] = [
  { title: "nothing at all", words: [] },
  { title: "the server alone as args", words: ["{server}"] },
  { title: "the server alone as command", words: ["{server}"], command: true },
  {
    title: "the server by its full path",
    words: ["{bin}/{server}", "--maxmemory", "7mb"],
    command: true,
    expected: { maxmemory: "7340032" },
  },
  {
    title: "options only",
    words: ["--appendonly", "yes", "--maxmemory", "100mb"],
    expected: { appendonly: "yes", maxmemory: "104857600" },
  },
  { title: "options that make the server a master", words: ["--replicaof", "no", "one"] },
  {
    title: "options that name a master",
    words: ["--slaveof", "192.0.2.1", "6379", "--replica-read-only", "no"],
    expected: { "replica-read-only": "yes" },
  },
  {
    title: "a configuration file",
    words: ["{home}/data/user.conf", "--maxmemory", "60mb"],
    files: { "user.conf": CONF, "more/a.conf": "hz 17\nreplicaof 192.0.2.2 6379\n", "more/b.conf": "loglevel verbose\n" },
    expected: {
      maxmemory: "62914560",
      "maxmemory-policy": "allkeys-lru",
      appendonly: "yes",
      save: "3600 1",
      hz: "17",
      loglevel: "verbose",
      masteruser: "",
      daemonize: "no",
      supervised: "no",
    },
    says: /'bind 0\.0\.0\.0' is replaced/,
  },
  {
    title: "server and configuration file",
    words: ["{server}", "user.conf"],
    command: true,
    files: { "user.conf": "hz 23" },
    expected: { hz: "23" },
  },
  {
    title: "save with two pairs of values, and a file name with a space",
    words: ["--save", "3600", "1", "300", "100", "--dbfilename", "a b.rdb"],
    expected: { save: "3600 1 300 100", dbfilename: "a b.rdb" },
  },
  { title: "save of nothing", words: ["--save", "", "--hz", "19"], expected: { save: "", hz: "19" } },
  { title: "save without a value, then an option", words: ["--save", "--hz", "19"], expected: { save: "", hz: "19" } },
  { title: "save without a value, last", words: ["--hz", "19", "--save"], expected: { save: "", hz: "19" } },
  { title: "name and value in one word", words: ["--maxmemory 80mb", "--hz 21"], expected: { maxmemory: "83886080", hz: "21" } },
  {
    title: "values with quotes, backslashes and dashes",
    words: [
      "--client-output-buffer-limit",
      "replica 1mb 2mb 60",
      "--proc-title-template",
      '{title} "a\\b" #c',
      "--loglevel",
      "verbose",
    ],
    expected: { "proc-title-template": '{title} "a\\b" #c', loglevel: "verbose" },
  },
  {
    title: "a shell line",
    words: ["sh", "-c", "umask 022 && exec {server} {home}/data/user.conf --appendonly yes"],
    command: true,
    files: { "user.conf": "hz 29" },
    expected: { hz: "29", appendonly: "yes" },
  },
  {
    title: "a shell line without exec",
    words: ["sh", "-c", "{server} --hz 29; echo ended"],
    command: true,
    expected: { hz: "29" },
  },
  {
    title: "a shell line with a full path",
    words: ["sh", "-ec", "exec '{bin}/{server}' --hz 31"],
    command: true,
    expected: { hz: "31" },
  },
  {
    title: "a shell line that sets PATH",
    words: ["sh", "-c", "export PATH={bin}:$PATH; command -v {server} && exec {server} --hz 33"],
    command: true,
    expected: { hz: "33" },
  },
  {
    title: "a login shell",
    words: ["sh", "-lc", "PATH={bin}:$PATH exec {server} --hz 35"],
    command: true,
    expected: { hz: "35" },
  },
  {
    title: "standard input",
    words: ["sh", "-c", "printf 'hz 37\\nreplicaof no one\\n' | exec {server} - --maxmemory 5mb"],
    command: true,
    expected: { hz: "37", maxmemory: "5242880" },
  },
  {
    title: "standard input after the options",
    words: ["sh", "-c", "printf 'hz 41' | exec {server} user.conf --maxmemory 5mb -"],
    command: true,
    files: { "user.conf": "hz 1" },
    expected: { hz: "41", maxmemory: "5242880" },
  },
  {
    title: "the image's entrypoint, options only",
    words: ["--hz", "43"],
    programs: { "docker-entrypoint.sh": ENTRYPOINT },
    env: { EXTRA_FLAGS: "--replicaof no one" },
    expected: { hz: "43", maxclients: "777" },
  },
  {
    title: "the image's entrypoint, nothing at all",
    words: [],
    programs: { "docker-entrypoint.sh": ENTRYPOINT },
    expected: { maxclients: "777" },
  },
  {
    title: "the image's entrypoint as command",
    words: ["docker-entrypoint.sh", "{server}", "--hz", "47"],
    command: true,
    programs: { "docker-entrypoint.sh": ENTRYPOINT },
    expected: { hz: "47", maxclients: "777" },
  },
  {
    title: "an entrypoint that follows links",
    words: ["user.conf"],
    files: { "user.conf": "hz 53" },
    programs: { "docker-entrypoint.sh": ENTRYPOINT_BY_LINK },
    expected: { hz: "53", maxclients: "777", databases: "7" },
  },
  {
    title: "the entrypoint of valkey-bundle",
    words: [],
    programs: { "docker-entrypoint.sh": '\nexec "$@"', "bundle-docker-entrypoint.sh": ENTRYPOINT },
    expected: { maxclients: "777" },
  },
  { title: "Bitnami's image", words: [], programs: BITNAMI, expected: { hz: "59" } },
  {
    title: "Bitnami's start script with options",
    words: ["{home}/programs/opt/bitnami/scripts/redis/run.sh", "--databases", "5"],
    programs: BITNAMI,
    expected: { hz: "59", databases: "5" },
  },
  {
    title: "the image redis-stack",
    words: [],
    programs: STACK,
    env: { REDIS_ARGS: "--databases 5" },
    expected: { hz: "61", databases: "5" },
  },
  {
    title: "the start script of redis-stack as command",
    words: ["{home}/programs/entrypoint.sh"],
    command: true,
    programs: STACK,
    expected: { hz: "61" },
  },
  {
    title: "settings that stay in force, and one that is replaced",
    words: ["user.conf"],
    files: {
      "user.conf": [
        "unixsocket {home}/s.sock",
        "timeout 5",
        "databases 3",
        "maxclients 100",
        "appendfsync always",
        "rename-command FLUSHALL gone",
        "client-output-buffer-limit replica 64mb 32mb 30",
        "enable-protected-configs yes",
        "replica-announced no",
        "logfile {home}/server.log",
      ].join("\n"),
    },
    expected: { timeout: "5", databases: "3", maxclients: "100", appendfsync: "always", "replica-announced": "yes" },
    says: /'replica-announced no' is replaced by 'replica-announced yes'/,
  },
  {
    title: "another port",
    words: ["--port", "7000"],
    says: /error: the configuration says 'port 7000' but this group uses port 6379/,
  },
  {
    title: "settings of the group",
    words: ["--min-replicas-to-write", "0"],
    env: { REDIS_HA_MIN_REPLICAS_TO_WRITE: "1", REDIS_HA_MIN_REPLICAS_MAX_LAG: "7", REDIS_HA_PRIORITY: "42" },
    // Expect priority 0, not 42. The server gets its configured priority only after it follows a master or is promoted.
    // all-restart.test.ts explains why.
    expected: {
      "min-replicas-to-write": "1",
      "min-replicas-max-lag": "7",
      "replica-priority": "0",
      "repl-diskless-sync-delay": "4",
    },
  },
];

/** The commands that are also tested with newer Redis and with Valkey, which may treat them differently. */
export const FEW_COMMANDS: readonly StartCommand[] = START_COMMANDS.filter(({ title }) =>
  new Set([
    "options only",
    "a configuration file",
    "a shell line",
    "an entrypoint that follows links",
    "standard input",
    "save without a value, then an option",
  ]).has(title),
);
