/** Tests how the differences between two servers are sorted, and what a blocked adoption says. */
import { expect, test } from "vitest";
import { beforeAdoption } from "../../../handlers/decide/adoption/carry-over.ts";
import { compareServers, type ServerPair } from "../../../handlers/decide/adoption/compare-servers.ts";
import { runTimeChanges } from "../../../handlers/observe/servers/command-counts.ts";
import { serverStart } from "../../../handlers/observe/watch/server-start.ts";
import type { Container } from "../../../kube/types.ts";
import { asCarriedRecord } from "../../../model/adoption/carried.ts";
import type { ServerProfile, ServerStart } from "../../../model/adoption/comparison.ts";
import type { GroupFacts } from "../../../model/facts.ts";
import { ENV, INJECTED } from "../../../model/names.ts";
import type { ComparedServer } from "../../../model/plan.ts";

function start(container: Partial<Container> = {}, annotations: Record<string, string> = {}): ServerStart | undefined {
  const ownerReferences = [{ apiVersion: "apps/v1", kind: "StatefulSet", name: "cache", uid: "1", controller: true }];
  const volumeMounts = [{ name: "disk", mountPath: "/store" }];
  const spec = {
    containers: [{ name: "redis", image: "redis:7", volumeMounts, ...container }],
    volumes: [{ name: "disk", persistentVolumeClaim: { claimName: "disk" } }],
  };
  return serverStart({ metadata: { ownerReferences, annotations }, spec }, "redis");
}

const UNCHANGED = { settings: false, users: false, modules: false };
const CHANGED = { settings: true, users: true, modules: true };
/** `named` of a configuration with only the line `maxmemory` */
const NAMES_MAXMEMORY = [..."maxmemory"]
  .reduce((sum, letter) => (sum * 251 + letter.charCodeAt(0)) % 65_521, 0)
  .toString(16)
  .padStart(4, "0");

const server = (settings: Record<string, string>, more: Partial<ServerProfile> = {}): ServerProfile => ({
  version: "redis 7.2.0",
  saves: true,
  settings: new Map(Object.entries(settings)),
  users: new Map(),
  modules: [],
  changed: CHANGED,
  hasConfigFile: false,
  configFile: undefined,
  named: undefined,
  declaredUsers: undefined,
  start: start(),
  ...more,
});

const pairOf = (old: ServerProfile, next: ServerProfile, more: Partial<ServerPair> = {}): ServerPair => ({
  old,
  next,
  isRelease: false,
  isManagedUser: () => false,
  attemptOf: () => undefined,
  ...more,
});

const refusing = (refusal: string): Partial<ServerPair> => ({ attemptOf: () => ({ refusal }) });
const [SMALL, LARGE] = [{ maxmemory: "1" }, { maxmemory: "2" }];
const IN_FILE = { hasConfigFile: true, named: NAMES_MAXMEMORY };
const JSON_MODULE = [{ name: "ReJSON", load: ["/lib/rejson.so"] }];
const [ON_VOLUME, BESIDE] = [{ dir: "/store/redis" }, { dir: "/storefront" }];
const withVariable = (value: string): Partial<ServerProfile> => ({
  start: start({ args: ["--maxmemory", "$(SIZE)"], env: [{ name: "SIZE", value }] }),
});

test.each<[string, ServerPair, string[]]>([
  ["a setting that nobody knows", pairOf(server({ "new-thing": "1" }), server({ "new-thing": "2" })), ["carry new-thing"]],
  ["redis-ha's own", pairOf(server({ "protected-mode": "yes" }), server({ "protected-mode": "no" })), []],
  ...(
    [
      ["on #a -@all +info +config|get", false, "block"],
      ["on #a -@all +info +config|get", true, "carry"],
      ["on #a +@all -@dangerous", false, "carry"],
      ["on #a +@all", false, "carry"],
    ] as const
  ).map(([rules, showsPassword, verdict]): [string, ServerPair, string[]] => [
    `a user with ${rules}, if CONFIG GET has shown the password: ${showsPassword}`,
    pairOf(server({}, { users: new Map([["job", rules]]), showsPassword }), server({}, { showsPassword: true })),
    [`${verdict} job`],
  ]),
  ["a smaller backlog", pairOf(server({ "repl-backlog-size": "9" }), server({ "repl-backlog-size": "10" })), []],
  [
    "a larger backlog",
    pairOf(server({ "repl-backlog-size": "10" }), server({ "repl-backlog-size": "9" })),
    ["carry repl-backlog-size"],
  ],
  [
    "a backlog that would fill the carried maxmemory",
    pairOf(server({ "repl-backlog-size": "1", maxmemory: "40" }), server({ "repl-backlog-size": "32", maxmemory: "0" })),
    ["carry repl-backlog-size", "carry maxmemory"],
  ],
  ["a removed option", pairOf(server(SMALL, { start: start({ args: ["--maxmemory", "1"] }) }), server(LARGE)), []],
  ["an option whose variable has changed", pairOf(server(SMALL, withVariable("1")), server(LARGE, withVariable("2"))), []],
  ["an unchanged option", pairOf(server(SMALL, withVariable("2")), server(LARGE, withVariable("2"))), ["carry maxmemory"]],
  ["a value from the image's command", pairOf(server(SMALL, { changed: UNCHANGED }), server(LARGE)), ["carry maxmemory"]],
  ["an edited file", pairOf(server(SMALL, { changed: UNCHANGED }), server(LARGE, IN_FILE)), []],
  ["CONFIG SET over a line of the file", pairOf(server(SMALL), server(LARGE, IN_FILE)), ["carry maxmemory"]],
  [
    "the same, with a new checksum of the file",
    pairOf(server(SMALL), server(LARGE, { ...IN_FILE, start: start({}, { "checksum/config": "2" }) })),
    ["report maxmemory"],
  ],
  ["an unknown new default", pairOf(server(SMALL, { changed: UNCHANGED }), server(LARGE, { version: "redis 9.0.0" })), []],
  [
    "a value that is only the default of another version",
    pairOf(
      server({ "lazyfree-lazy-expire": "no" }, { version: "valkey 8.1.0" }),
      server({ "lazyfree-lazy-expire": "yes" }, { version: "valkey 9.0.0" }),
    ),
    ["carry lazyfree-lazy-expire"],
  ],
  ["a refused value", pairOf(server(SMALL), server(LARGE), refusing("ERR too large")), ["block maxmemory"]],
  [
    "a refused value that nobody has set",
    pairOf(server(SMALL, { changed: UNCHANGED }), server(LARGE), refusing("ERR too large")),
    ["report maxmemory"],
  ],
  ["an immutable setting of an edited file", pairOf(server(SMALL), server(LARGE, IN_FILE), refusing("immutable config")), []],
  ["a folder beside the volume", pairOf(server(ON_VOLUME), server(BESIDE)), ["block dir"]],
  ["the same for a cache", pairOf(server(ON_VOLUME, { saves: false }), server(BESIDE)), []],
  ["the same by choice", pairOf(server(ON_VOLUME), server(BESIDE, { start: start({ args: ["--dir", "/storefront"] }) })), []],
  ["another snapshot file", pairOf(server({ dbfilename: "a.rdb" }), server({ dbfilename: "dump.rdb" })), ["block dbfilename"]],
  ["a TLS port that would close", pairOf(server({ "tls-port": "6380" }), server({ "tls-port": "0" })), ["block tls-port"]],
  ["a missing module", pairOf(server({}, { modules: JSON_MODULE }), server({})), ["block ReJSON"]],
  ["the same on the way back", pairOf(server({}, { modules: JSON_MODULE }), server({}), { isRelease: true }), ["report ReJSON"]],
  [
    "a built-in module of another server",
    pairOf(server({}, { modules: [{ name: "vectorset", load: [] }] }), server({}, { version: "valkey 9.0.0" })),
    [],
  ],
  ["a plain pod that saves", pairOf(server({ appendonly: "no" }), server({ appendonly: "yes" }), { isRelease: true }), []],
  ["a refused user", pairOf(server({}, { users: new Map([["a", "+new"]]) }), server({}), refusing("ERR")), ["block a"]],
  ["refused CONFIG GET", pairOf(server({}, { settings: undefined }), server(LARGE)), ["report CONFIG GET"]],
  ["refused ACL LIST, and no change", pairOf(server({}, { users: undefined, changed: UNCHANGED }), server({})), []],
])("%s", (_, pair, expected) => {
  expect(compareServers(pair).differences.map(({ verdict, name }) => `${verdict} ${name}`)).toEqual(expected);
});

test("a pod has the same start after the webhook has wrapped its command", () => {
  const words = ["sh", "-c", 'exec redis-server --maxmemory 1gb --requirepass "secret"'];
  const env = [
    { name: ENV.commandGiven, value: "yes" },
    { name: "REDISCLI_AUTH", value: "x" },
  ];
  const plain = start({ command: words });
  expect(start({ command: [INJECTED.redisCommand], args: words, env }, { "redis-ha.io/hash": "1" })).toEqual(plain);
  expect([...(plain?.options ?? [])].join()).toMatch(/^maxmemory,\S{12},requirepass,\S{12}$/);
});

function blockedBy(pair: ServerPair): string | undefined {
  const comparison = { from: "old", to: "new", result: compareServers(pair) };
  const [from, to] = ["old", "new"].map((name) => ({ name, uid: name }) as ComparedServer);
  const outsiders = [{ pod: "old", open: true, address: { port: 6379 }, redis: { state: "up", version: "redis 7.0.15" } }];
  const facts = { group: { namespace: "shop", cluster: "cache" }, comparison, outsiders } as GroupFacts;
  return from && to && beforeAdoption(facts, from, to, true)?.notices?.[0]?.message;
}

test("the command for a pod with arguments appends to them, does not show them, and replaces the pod of a StatefulSet", () => {
  const more = { start: start({ args: ["--requirepass", "secret"] }) };
  const message = blockedBy(pairOf(server(ON_VOLUME, more), server(BESIDE, more)));
  expect(message).toContain("kubectl -n shop patch statefulset cache --type=json -p '[");
  expect(message).toMatch(/args\/-","value":"\/store\/redis"\}\]' && kubectl -n shop delete pod new$/);
  expect(message).not.toContain("secret");
});

test("the command names the configuration file that only the image's command had named", () => {
  const old = server(ON_VOLUME, { hasConfigFile: true, configFile: "/etc/redis.conf" });
  expect(blockedBy(pairOf(old, server(BESIDE)))).toContain('"args":["/etc/redis.conf","--dir","/store/redis"]');
});

test("the arguments of a module get into no message, because they may contain a password", () => {
  const modules = [{ name: "auth", load: ["/lib/auth.so", "PASSWORD", "s3cret"] }];
  const message = blockedBy(pairOf(server({}, { modules }), server({})));
  expect(message).toContain("/lib/auth.so");
  expect(message).toMatch(/To see the ARGUMENTS, run: kubectl -n shop exec old -- redis-cli module list$/);
  expect(message).not.toContain("s3cret");
});

test("a refused value is given up with one command, and a hostile one gets into no command", () => {
  expect(blockedBy(pairOf(server(SMALL), server(LARGE), refusing("ERR no")))).toMatch(
    /run: kubectl -n shop exec old -- redis-cli config set maxmemory 2$/,
  );
  expect(blockedBy(pairOf(server({ dir: "/store/'; id #" }), server(BESIDE)))).not.toContain("kubectl");
});

test.each([
  ["cmdstat_config|get:calls=5,failed_calls=0", false],
  ["cmdstat_config|set:calls=1,usec=2,rejected_calls=0,failed_calls=1", false],
  ["cmdstat_config|set:calls=2,usec=2,rejected_calls=0,failed_calls=1", true],
  ["cmdstat_config|resetstat:calls=1", true],
  ["cmdstat_config:calls=1", true],
  ["", true],
])("after %j the settings may have been changed: %s", (counts, expected) => {
  expect(runTimeChanges(counts).settings).toBe(expected);
});

test("a record that a tenant has written keeps only settings", () => {
  const started = { maxmemory: "0", requirepass: "", "a b": "1", timeout: 5 };
  expect(asCarriedRecord({ configuration: "1", started })).toEqual({ configuration: "1", started: { maxmemory: "0" } });
  expect([null, [], { started }].map(asCarriedRecord)).toEqual([undefined, undefined, undefined]);
});
