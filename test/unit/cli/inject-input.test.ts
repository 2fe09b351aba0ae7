/** `explain`, `inject` and `uninject` say so if their input has nothing to work on, and read what kubectl reads. */
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, describe, expect, test, vi } from "vitest";
import { parse, stringify } from "yaml";
import { EXIT } from "../../../cli/exit.ts";
import { explainCommand } from "../../../cli/inject/explain-command.ts";
import { injectCommand, uninjectCommand } from "../../../cli/inject/inject-command.ts";
import { injectWorkload } from "../../../webhook/workload/workload.ts";
import { contextAt } from "../webhook/support.ts";

const GROUP = readFileSync(join(import.meta.dirname, "../../../manifests/examples/quickstart.yaml"), "utf8");
const SERVICE = "apiVersion: v1\nkind: Service\nmetadata: { name: other }\n";
const COMMANDS = { explain: explainCommand, inject: injectCommand, uninject: uninjectCommand };
const folder = mkdtempSync(join(tmpdir(), "redis-ha-input-"));
afterAll(() => rmSync(folder, { recursive: true }));

async function run(command: keyof typeof COMMANDS, files: readonly (string | Buffer)[], ...flags: string[]) {
  const paths = files.map((_, at) => join(folder, `${at}.yaml`));
  for (const [at, path] of paths.entries()) writeFileSync(path, files[at] ?? "");
  const spies = [process.stdout, process.stderr].map((stream) => vi.spyOn(stream, "write").mockReturnValue(true));
  await COMMANDS[command]().parseAsync([...paths, ...flags], { from: "user" });
  const [out = "", err = ""] = spies.map(({ mock }) => mock.calls.map(([text]) => String(text)).join(""));
  for (const spy of spies) spy.mockRestore();
  const code = process.exitCode;
  process.exitCode = undefined;
  return { code, out, err };
}

const chainOfAliases = (length: number, uses: number): string =>
  Array.from({ length }, (_, at) => `a${at}: &a${at} [${at === 0 ? "x" : `*a${at - 1},`.repeat(uses)}]\n`).join("");

describe.each(["explain", "inject", "uninject"] as const)("%s", (command) => {
  test.each([
    ["an empty file", "", "0.yaml is empty"],
    ["only comments and separators", "# nothing\n---\n---\n", "0.yaml is empty"],
    ["plain text", "Error from server (NotFound)", "line 1: this is no Kubernetes object"],
    ["a mistyped kind", GROUP.replace("kind: Deployment", "kind: Deploymnet"), 'no kind "Deploymnet"; did you mean Deployment?'],
    ["a kind in lower case", GROUP.replace("kind: Deployment", "kind: statefulset"), "did you mean StatefulSet?"],
    ["a kind in capitals", SERVICE.replace("Service", "SERVICE"), 'line 1: there is no kind "SERVICE"'],
    ["a no-break space after a key", GROUP.replace("replicas: ", "replicas:\u00a0"), "this is not valid YAML"],
    ["a fence of Markdown", `\`\`\`yaml\n${GROUP}\`\`\``, "line 1: this is not valid YAML"],
    ["a file above the limit", Buffer.alloc(32 * 1024 * 1024 + 1, "#"), "0.yaml has more than 32 MiB"],
    ["an object above the limit", "---\nkind: Role\n".repeat(10_001), "line 20002: more than 10000 objects"],
    ["deep nesting", `a: ${"[".repeat(10_000)}`, "line 1: lists and mappings are nested more than 200 levels"],
    ["deep nesting through aliases", chainOfAliases(300, 1), "nested more than 200 levels"],
    ["aliases that multiply", chainOfAliases(30, 9), "line 8: the aliases stand for more than 16 MiB"],
    ["a template", GROUP.replace(/image: .*/, "image: {{ .Values.image }}"), "this is a template"],
    ["a mistyped key", GROUP.replace("kind: Deployment", "Kind: Deployment"), "it needs apiVersion and kind"],
    ["a mistake beside a good workload", `${GROUP}---\n${GROUP.replace("kind: Deployment", "kind: Deploy")}`, 'no kind "Deploy"'],
  ])("%s is an error", async (_, text, message) => {
    expect(await run(command, [text])).toEqual({ code: EXIT.failed, out: "", err: expect.stringContaining(message) });
  });

  test("a file without a workload is named, and the other files are read", async () => {
    const { code, out, err } = await run(command, [SERVICE.replace("kind: Service", "kind: Role"), GROUP]);
    expect([code, out.includes("Deployment")]).toEqual([EXIT.ok, true]);
    expect(err).toContain("0.yaml has no Deployment, StatefulSet or Pod, only: Role other");
  });

  test("UTF-16 and a byte order mark give the same result", async () => {
    const wanted = await run(command, [GROUP]);
    for (const encoding of ["utf8", "utf16le"] as const) {
      const { code, out } = await run(command, [Buffer.from(`\ufeff${GROUP}`, encoding)]);
      expect([code, out.split("\n").length, out.slice(0, 40)]).toEqual([
        EXIT.ok,
        wanted.out.split("\n").length,
        wanted.out.slice(0, 40),
      ]);
    }
  });
});

test("without any workload, explain and inject --cluster fail, and a plain inject passes the text on", async () => {
  expect(await run("explain", [SERVICE])).toMatchObject({
    code: EXIT.failed,
    err: expect.stringContaining("nothing to explain"),
  });
  expect(await run("inject", [SERVICE], "--cluster=cache")).toMatchObject({ code: EXIT.failed, out: "" });
  expect(await run("inject", [SERVICE])).toMatchObject({ code: EXIT.ok, out: SERVICE });
});

test.each(["\r", "\r\n"])("lines may end with %j", async (end) => {
  expect((await run("explain", [GROUP.replaceAll("\n", end)])).out).toContain("Deployment cache: what the webhook would add");
});

test("a workload of another API group is passed on", async () => {
  const rollout = GROUP.replace("apps/v1", "argoproj.io/v1alpha1").replace("kind: Deployment", "kind: Rollout");
  expect(await run("inject", [rollout])).toMatchObject({ code: EXIT.ok, out: rollout });
});

test("the workloads of a List are explained, annotated and freed", async () => {
  const plain = parse((await run("uninject", [GROUP])).out);
  const list = stringify({ apiVersion: "v1", kind: "List", items: [parse(SERVICE), plain] });
  const annotated = (await run("inject", [list], "--cluster=shop")).out;
  expect(parse(annotated).items[1].spec.template.metadata.annotations).toEqual({ "redis-ha.io/cluster": "shop" });
  expect((await run("explain", [annotated])).out).toContain("Deployment cache: what the webhook would add");
  expect(parse((await run("uninject", [annotated])).out)).toEqual(parse(list));
});

test("a no-break space in a comment or a value is no error", async () => {
  const text = `# 1\u00a0GB\n${GROUP.replace("metadata:", "metadata:\n  annotations: { note: 1\u00a0GB }")}`;
  expect(await run("explain", [text])).toMatchObject({ code: EXIT.ok, err: "" });
});

test.each(["replicas: 3", "containerPort: 6379"])("explain refuses %s in quotes, as Kubernetes does", async (field) => {
  const { code, out } = await run("explain", [GROUP.replace(field, field.replace(/\d+/, '"$&"'))]);
  expect(code).toBe(EXIT.refused);
  expect(out).toContain("write a whole number without quotes");
});

test("a file at the limits of objects and nesting is read", async () => {
  const text = `${GROUP}${"---\nkind: Role\n".repeat(9999)}v: ${"[".repeat(200)}${"]".repeat(200)}\n`;
  expect(await run("uninject", [text])).toMatchObject({ code: EXIT.ok });
});

test("a file with too many tokens is refused", async () => {
  expect((await run("explain", [`${"\n".repeat(4_000_000)}${GROUP}`])).err).toContain("more than 4000000 YAML tokens");
});

test("explain says what the added containers request", async () => {
  expect((await run("explain", [GROUP])).out).not.toContain("redis-ha-sentinel");
  expect((await run("explain", [GROUP], "--verbose")).out).toMatch(
    /redis-ha-sentinel .*requests cpu 20m and memory 32Mi, limits memory 128Mi/,
  );
});

function manifest(annotations: object, server: object = {}, pod: object = {}): string {
  const labels = { app: "jobs" };
  const template = { metadata: { labels }, spec: { containers: [{ name: "main", image: "redis:7", ...server }], ...pod } };
  const metadata = { name: "jobs", namespace: "shop", annotations };
  return stringify({
    apiVersion: "apps/v1",
    kind: "Deployment",
    metadata,
    spec: { selector: { matchLabels: labels }, template },
  });
}

const JOBS = { "redis-ha.io/cluster": "jobs" };
const limited = (maxmemory: string): object => ({ args: ["--maxmemory", maxmemory], resources: { limits: { memory: "1Gi" } } });

test.each<[says: string, text: string, code: number]>([
  ["kubectl -n shop annotate deployment jobs redis-ha.io/cluster=jobs redis-ha.io/replicas=3", manifest({}), EXIT.ok],
  ["redis-ha.io/auth: none", manifest({}), EXIT.ok],
  ["not changed", manifest({}, { image: "oliver006/redis_exporter" }), EXIT.ok],
  [
    "redis-ha refuses Deployment shop/jobs; one thing to change:\n- spec.hostNetwork",
    manifest(JOBS, {}, { hostNetwork: true }),
    EXIT.refused,
  ],
  ["\n- spec.hostNetwork", manifest({}, {}, { hostNetwork: true }), EXIT.refused],
  ["refuses this metadata.name", manifest({}).replace("  name: jobs\n", "  name: My_Jobs\n"), EXIT.refused],
  ["at its memory limit of 1024 MiB", manifest(JOBS, limited("3gb")), EXIT.ok],
  ["512Mi: the server will not start", manifest(JOBS, limited("512Mi")), EXIT.ok],
  ["did you mean redis-ha.io/cluster?", manifest({ "redis-ha/cluster": "jobs" }), EXIT.ok],
  ["(default) shop.jobs", manifest(JOBS), EXIT.ok],
  ["metadata.name is missing", manifest(JOBS).replace("  name: jobs\n", ""), EXIT.refused],
])("explain says %j", async (says, text, code) => {
  expect(await run("explain", [text], "--settings")).toMatchObject({ code, out: expect.stringContaining(says) });
});

const variables = (length: number): object => ({ env: Array.from({ length }, (_, at) => ({ name: `A${at}` })) });

test.each<[says: string, text: string]>([
  ["0.yaml, line 8: metadata.annotations.redis-ha.io/replicas is 3, which", manifest({ ...JOBS, "redis-ha.io/replicas": 3 })],
  ["redis-ha.io/auth-optional is true", manifest({ ...JOBS, "redis-ha.io/auth-optional": true })],
  ["containers.0.args.1 is true", manifest(JOBS, { args: ["--appendonly", "yes"] })],
  ["apiVersion is missing", manifest(JOBS).replace(/^apiVersion.*/, "")],
  ["thousands of entries in env", manifest(JOBS, variables(2001))],
  ["more than 20000 values", manifest(JOBS, { args: Array(20_000).fill("a") })],
])("explain and inject refuse: %s", async (says, text) => {
  expect(await run("explain", [text])).toMatchObject({ code: EXIT.refused, out: expect.stringContaining(says) });
  expect(await run("inject", [text])).toEqual({ code: EXIT.refused, out: "", err: expect.stringContaining(says) });
});

test("the webhook's limits spare an object at the limit, and one that it never gets", async () => {
  const others = manifest({}, { image: "web:1", ...variables(2001) });
  expect(await run("explain", [manifest(JOBS, variables(2000)), others])).toMatchObject({ code: EXIT.ok });
});

test("explain refuses a wrong type in a Service, but knows no fields of another API group", async () => {
  const service = `${SERVICE}spec: { ports: [{ port: "6379" }] }\n`;
  expect((await run("explain", [GROUP, service])).out).toContain('1.yaml, line 4: spec.ports.0.port is "6379"');
  expect((await run("explain", [GROUP, service.replace("v1", "serving.knative.dev/v1")])).code).toBe(EXIT.ok);
});

test("the webhook warns of a mistyped prefix, and not of another program's annotation or a maxmemory that fits", () => {
  const annotations = { ...JOBS, "redis-ha.io/replicas": "3", "redisha.io/tls": "secret:tls", "prometheus.io/port": "1" };
  const { warnings } = injectWorkload(parse(manifest(annotations, limited("512mb"))), contextAt());
  expect(warnings.filter((text) => /did you mean|maxmemory/.test(text))).toEqual([
    "redisha.io/tls has no effect: did you mean redis-ha.io/tls?",
  ]);
});

describe("explain reads the other objects of the files", () => {
  const object = (kind: string, name: string, rest: object): string =>
    stringify({ apiVersion: "v1", kind, metadata: { name }, ...rest });
  const service = (name: string): string =>
    object("Service", name, { spec: { selector: { app: "jobs" }, ports: [{ port: 6379 }] } });
  const login = (word: string): string => object("Secret", "login", { data: { word: btoa(word) } });
  const conf = (text: string): string => object("ConfigMap", "conf", { data: { "redis.conf": text } });
  const alike = (kind: string): string =>
    object(kind, "web", {
      spec: { template: { metadata: { labels: { app: "jobs" } }, spec: { containers: [{ name: "web" }] } } },
    });
  const env = [{ name: "REDIS_PASSWORD", valueFrom: { secretKeyRef: { name: "login", key: "word" } } }];
  const BY_OPTION = manifest({}, { args: ["--requirepass", "$(REDIS_PASSWORD)"], env });
  const BY_FILE = manifest(
    {},
    { args: ["/conf/redis.conf"], env, volumeMounts: [{ name: "conf", mountPath: "/conf" }] },
    { volumes: [{ name: "conf", configMap: { name: "conf" } }] },
  );
  const files = (data: object): string => object("ConfigMap", "conf", { data });
  const mounting = (args: string[], annotations = {}): string =>
    manifest(
      annotations,
      { args, volumeMounts: [{ name: "conf", mountPath: "/conf" }] },
      { volumes: [{ name: "conf", configMap: { name: "conf" } }] },
    );
  const BY_ACL = mounting(["--aclfile", "/conf/users.acl"]);
  const [WORKS, WAITS] = ["verdict: it becomes a group", "verdict: accepted, but it then waits for you"];

  test.each<[says: string, verdict: string, documents: string[]]>([
    ["the group has no password", WORKS, [BY_OPTION, login("")]],
    ["It can gain one later without a stop", WORKS, [manifest({})]],
    ["runs redis: a pod that restarts may get another", WORKS, [manifest({}, { image: "redis" })]],
    ["CPU limit of 48m", WORKS, [manifest({}, { resources: { limits: { cpu: "48m" } } })]],
    ["CPU limit of 500m", WORKS, [manifest({}, { resources: { limits: { cpu: 0.5 } } })]],
    ["the password in Secret login, key word", WORKS, [BY_OPTION, login("hunter2")]],
    ["not checked: the password, because Secret login is not in the files", WORKS, [BY_OPTION]],
    ["the password in ConfigMap conf, key redis.conf", WORKS, [BY_FILE, login("other"), conf("requirepass hunter2")]],
    ["renames CONFIG", WAITS, [BY_FILE, conf('rename-command FLUSHALL ""\nrename-command CONFIG ""')]],
    ["redis-ha.io/port=7000", WAITS, [BY_FILE, conf("port 7000")]],
    ["tls-port in /conf/redis.conf: the server speaks only TLS", WAITS, [BY_FILE, conf("port 0\ntls-port 6379")]],
    ["bind in /conf/more.conf", WAITS, [BY_FILE, files({ "redis.conf": "include /conf/more.conf", "more.conf": "bind ::1" })]],
    ["no password", WORKS, [mounting(["/conf/redis.conf", "--bind", "*"]), conf("bind 127.0.0.1\n# port 0")]],
    ["protected-mode yes in", WAITS, [BY_FILE, conf("protected-mode yes")]],
    ["the password in ConfigMap", WORKS, [BY_FILE, conf("protected-mode yes\r\nrequirepass hunter2")]],
    ["not checked: /conf/redis.conf", WORKS, [BY_FILE, conf("include /conf/redis.conf")]],
    ["the user default is off", WAITS, [BY_ACL, files({ "users.acl": "user default off >hunter2" })]],
    ["the password in ConfigMap conf, key users.acl", WORKS, [BY_ACL, files({ "users.acl": "user default on >hunter2 +@all" })]],
    ["not checked: /conf/users.acl", WORKS, [BY_ACL]],
    ["dir /tmp, which is on no volume", WORKS, [BY_FILE, conf("dir /tmp")]],
    ["not checked: Services, because the files have none", WORKS, [manifest({})]],
    ["Service jobs-master leads to the master", WORKS, [manifest({}), service("jobs-master"), alike("Job")]],
    [
      "Service jobs leads to the master",
      WORKS,
      [manifest({}), service("jobs"), alike("Deployment").replace("name: web", "$&\n  namespace: far")],
    ],
    ["service jobs redis-ha.io/leads-to=master", WAITS, [manifest({}), service("jobs"), alike("Deployment")]],
    [
      "Its port 9121 reaches only the master",
      WORKS,
      [manifest({}), service("jobs").replace("- port: 6379", "$&\n    - port: 9121")],
    ],
    [
      "Service near keeps all its pods",
      WORKS,
      [manifest({}), service("near").replace("spec:", "$&\n  internalTrafficPolicy: Local")],
    ],
    ["spec.hostNetwork", "verdict: refused", [manifest({}, {}, { hostNetwork: true })]],
  ])("%s", async (says, verdict, documents) => {
    for (const files of [documents, [documents.join("---\n")]]) {
      const { out, err } = await run("explain", files, "-n", "shop");
      expect([out, err]).toEqual([expect.stringContaining(says), ""]);
      expect(out).toContain(verdict);
      expect(out).not.toContain("hunter2");
    }
  });

  test("and inject warns of the same settings", async () => {
    const injected = (line: string) => run("inject", [mounting(["/conf/redis.conf"]), conf(line)], "--cluster", "jobs");
    expect(await injected("bind 127.0.0.1")).toMatchObject({ code: EXIT.ok, err: expect.stringContaining("bind in /conf/") });
    expect((await injected("bind *")).err).not.toContain("bind");
  });
});

describe("a server with an unknown image and a second PVC", () => {
  const names = ["data", "backups"];
  const withClaims = (annotations: object): string =>
    manifest(
      annotations,
      { name: "redis", image: "team/store:7", volumeMounts: names.map((name) => ({ name, mountPath: `/${name}` })) },
      { volumes: names.map((name) => ({ name, persistentVolumeClaim: { claimName: name } })) },
    );
  const THREE = { ...JOBS, "redis-ha.io/replicas": "3" };

  test.each([{}, THREE])("is told how to keep its data on volumes (%j)", async (annotations) => {
    expect(await run("explain", [withClaims(annotations)])).toMatchObject({
      code: EXIT.refused,
      out: expect.stringMatching(/if the data is on volume "data".*redis-ha.io\/empty-dir=backups/),
    });
  });

  test("is accepted then", async () => {
    expect((await run("explain", [withClaims({ ...THREE, "redis-ha.io/empty-dir": "backups" })])).code).toBe(EXIT.ok);
  });
});

test("a printed command has the namespace of the object, else of -n, else of the context", async () => {
  const kubeconfig = join(folder, "kubeconfig");
  const contexts = [{ name: "own", context: { cluster: "none", namespace: "team" } }];
  const clusters = [{ name: "none", cluster: { server: "https://127.0.0.1:1" } }];
  writeFileSync(kubeconfig, stringify({ "current-context": "own", contexts, clusters }));
  const bare = manifest({}).replace("  namespace: shop\n", "");
  const namespaceFor = async (text: string, ...flags: string[]) =>
    /kubectl -n (\S+)/.exec((await run("explain", [text], ...flags)).out)?.[1];
  vi.stubEnv("KUBECONFIG", kubeconfig);
  expect([await namespaceFor(manifest({})), await namespaceFor(bare, "-n", "x"), await namespaceFor(bare)]).toEqual([
    "shop",
    "x",
    "team",
  ]);
  writeFileSync(kubeconfig, "broken");
  expect(await namespaceFor(bare)).toBe("default");
  vi.unstubAllEnvs();
});

test.each([
  ["a repeated key, whose last value wins", manifest({}).replace("kind:", "kind: Job\nkind:")],
  ["a merge key", manifest({}).replace(/^kind: .*/m, "<<: { $& }")],
  ["one JSON object after the other", [SERVICE, manifest({})].map((one) => JSON.stringify(parse(one), null, 2)).join("\n")],
])("like kubectl, explain takes %s", async (_, text) => {
  expect(await run("explain", [text])).toMatchObject({ code: EXIT.ok, out: expect.stringContaining("it becomes a group") });
});

test("like kubectl, explain takes a folder", async () => {
  const own = join(folder, "manifests");
  mkdirSync(own);
  expect((await run("explain", [], own)).err).toContain("has no .yaml");
  writeFileSync(join(own, "redis.yml"), manifest({}));
  expect((await run("explain", [], own)).out).toContain("it becomes a group");
});

test("explain does not warn of a CPU limit of a whole core", async () => {
  expect((await run("explain", [manifest({}, { resources: { limits: { cpu: 1 } } })])).out).not.toContain("CPU limit");
});

test.each([
  ["cache", "CACHE_MASTER_PORT, CACHE_REPLICAS_PORT, CACHE_SENTINEL_PORT with"],
  ["my-redis", "MY_REDIS_MASTER_PORT, MY_REDIS_REPLICAS_PORT, MY_REDIS_DISCOVER_PORT with"],
])("explain names the variables that the Services of the group %s set in other pods", async (name, variables) => {
  expect((await run("explain", [GROUP.replaceAll("cache", name)])).out).toContain(`get the variables ${variables}`);
});

test("explain stops at a CronJob of another file that mounts the PVC of a server without an append-only file", async () => {
  const volumes = [{ name: "data", persistentVolumeClaim: { claimName: "disk" } }];
  const containers = [{ name: "redis", image: "redis:7", volumeMounts: [{ name: "data", mountPath: "/data" }] }];
  const template = { metadata: { labels: { app: "cache" } }, spec: { containers, volumes } };
  const spec = { selector: { matchLabels: { app: "cache" } }, template };
  const redis = (annotations: object): string =>
    stringify({ apiVersion: "apps/v1", kind: "Deployment", metadata: { name: "cache", annotations }, spec });
  const nightly = (namespace?: string): string =>
    stringify({
      apiVersion: "batch/v1",
      kind: "CronJob",
      metadata: { name: "nightly", namespace },
      spec: { jobTemplate: { spec } },
    });
  const told = expect.stringContaining("CronJob nightly mounts the PVC disk");
  expect(await run("explain", [redis({}), nightly()], "-n", "shop")).toEqual({ code: EXIT.refused, out: told, err: "" });
  expect(await run("explain", [redis({}), nightly("blog")], "-n", "shop")).toMatchObject({ code: EXIT.ok });
  // This may be a new group, which is not refused.
  const annotated = redis({ "redis-ha.io/cluster": "cache", "redis-ha.io/replicas": "3" });
  expect(await run("explain", [annotated, nightly()], "-n", "shop")).toMatchObject({ code: EXIT.ok, out: told });
});
