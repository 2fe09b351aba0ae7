/** Tests that an adoption finds the password where people keep it, and that derived settings follow the pod template. */
import { expect, test } from "vitest";
import { containerPassword } from "../../../handlers/secrets/container-password.ts";
import { ADOPTED, ANNOTATION } from "../../../model/names.ts";
import { asObject, at, type JsonObject, objects, stringMap } from "../../../webhook/json.ts";
import { injectPod } from "../../../webhook/pod/pod.ts";
import { injectWorkload } from "../../../webhook/workload/workload.ts";
import { apply, contextAt } from "./support.ts";

const WORD = "hunter2";
const KEYS: Readonly<Record<string, string>> = {
  "Secret shop/REDIS_PASSWORD": WORD,
  "Secret shop/REDIS_ARGS": `--save "" --requirepass "${WORD}"`,
  "Secret shop/file": `${WORD}\n`,
  "Secret shop/auth.conf": `requirepass '${WORD}'`,
  "ConfigMap files/REDIS_PASSWORD": "overridden",
  "ConfigMap files/redis.conf": `requirepass first\r\n  REQUIREPASS "hunte\\x72\\2"\r\n# requirepass foobared\n`,
  "ConfigMap files/open.conf": "# requirepass foobared\nmaxmemory 1gb\n",
  "ConfigMap files/includes.conf": "requirepass first\ninclude /secret/auth.conf\ninclude /conf/open.conf\n",
  "ConfigMap files/acl.conf": "aclfile /secret/users.acl\n",
  "Secret shop/users.acl": `user other on >no\nuser default on >${WORD} ~* &* +@all\n`,
  "ConfigMap files/loop.conf": "include /conf/loop.conf\n",
};
const VOLUMES: JsonObject[] = [
  { name: "conf", configMap: { name: "files" } },
  { name: "secret", secret: { secretName: "shop" } },
  { name: "both", projected: { sources: [{ secret: { name: "shop", items: [{ key: "auth.conf", path: "a/b.conf" }] } }] } },
];
const MOUNTS: JsonObject[] = [
  ...["conf", "secret", "both"].map((name) => ({ name, mountPath: `/${name}/` })),
  { name: "conf", mountPath: "/etc/one.conf", subPath: "redis.conf" },
];
const envFrom: JsonObject[] = [
  { configMapRef: { name: "files" } },
  { secretRef: { name: "shop" } },
  { secretRef: { name: "other" } },
];
const script = (text: string): JsonObject => ({ command: ["sh", "-c", text] });
const literal = (password: string): JsonObject => ({ args: ["--requirepass", password] });
const inSecret = (name: string): JsonObject => ({
  ...literal("$(PW)"),
  env: [{ name: "PW", valueFrom: { secretKeyRef: { name, key: "pw" } } }],
});

function workload(server: JsonObject, annotations: JsonObject = {}, ofPods: JsonObject = {}, replicas = 1): JsonObject {
  const spec = { containers: [{ name: "redis", image: "redis:7", volumeMounts: MOUNTS, ...server }], volumes: VOLUMES };
  return {
    kind: "Deployment",
    metadata: { name: "cache", annotations },
    spec: { replicas, template: { metadata: { annotations: ofPods }, spec } },
    status: { replicas, updatedReplicas: replicas, readyReplicas: replicas },
  };
}

interface Updated {
  readonly stored: JsonObject;
  readonly errors: readonly string[];
}
const ownOf = (one: unknown): JsonObject => stringMap(at(one, "metadata", "annotations"));
const podsOf = (one: JsonObject): JsonObject => ownOf(at(one, "spec", "template"));

function update(old: JsonObject, next: JsonObject): Updated {
  const context = { ...contextAt(), oldObject: old };
  const result = injectWorkload(next, context);
  expect(JSON.stringify(result)).not.toContain(WORD);
  const stored = apply(next, result);
  expect(apply(stored, injectWorkload(stored, context)), "a second call").toEqual(stored);
  return { stored, errors: result.errors };
}
const GROUP = { [ANNOTATION.cluster]: "cache" };
const adopted = (server: JsonObject): JsonObject => update(workload(server), workload(server, GROUP)).stored;
const applied = (old: JsonObject, server: JsonObject, more: JsonObject = {}): Updated =>
  update(old, workload(server, { ...ownOf(old), ...more }, podsOf(old)));

async function passwordOfPod(stored: JsonObject): Promise<string> {
  const template = asObject(at(stored, "spec", "template")) ?? {};
  const pod = apply(template, injectPod(template, contextAt()));
  expect(JSON.stringify(pod.metadata)).not.toContain(WORD);
  const container = objects(at(pod, "spec", "containers"))[0]?.object ?? {};
  const found = await containerPassword({ pod, container }, ({ kind, name, key }) =>
    Promise.resolve(KEYS[`${kind} ${name}/${key}`]),
  );
  expect(found.where).not.toContain(WORD);
  return found.password;
}

test.for<[JsonObject, string?]>([
  [literal(WORD)],
  [literal("a b$$c'"), "a b$c'"],
  [{ args: [`--requirepass ${WORD}`] }],
  [{ ...literal("$(PW)"), env: [{ name: "PW", value: WORD }] }],
  [{ ...literal("$(REDIS_PASSWORD)"), envFrom }],
  [{ ...literal("$(A_REDIS_PASSWORD)"), envFrom: [{ prefix: "A_", secretRef: { name: "shop" } }] }],
  [script(`redis-server --requirepass '${WORD}' --save ""`)],
  [{ ...script(`exec redis-server --requirepass "\${REDIS_PASSWORD:?is missing}"`), envFrom }],
  [{ ...script("redis-server /conf/open.conf \\\n --requirepass $REDIS_PASSWORD;"), envFrom }],
  [script('redis-server --requirepass "$(cat /secret/file)"')],
  [{ image: "bitnami/redis:7", envFrom }],
  [{ image: "bitnami/redis:7", env: [{ name: "REDIS_PASSWORD", value: WORD }] }],
  [{ image: "bitnami/redis:7", env: [{ name: "REDIS_PASSWORD_FILE", value: "/secret/file" }] }],
  [{ image: "redis/redis-stack-server", env: [{ name: "REDIS_ARGS", value: `--requirepass ${WORD}` }] }],
  [{ image: "redis/redis-stack-server", envFrom }],
  [{ args: ["/conf/redis.conf"] }],
  [{ command: ["redis-server", "/etc/one.conf"] }],
  [script("exec redis-server /both/a/b.conf")],
  [{ args: ["/conf/includes.conf"] }],
  [{ args: ["/conf/acl.conf"] }],
  [{ args: ["/conf/open.conf"], envFrom }, ""],
])("the group has the password of %j", async ([server, password = WORD]) => {
  const stored = adopted(server);
  expect(podsOf(stored)[ANNOTATION.auth]).toBe("container");
  expect(await passwordOfPod(stored)).toBe(password);
});

test.for<JsonObject>([{ envFrom }, { ...script("redis-server --save 60 1"), envFrom }])("%j ignores its variables", (server) => {
  expect(podsOf(adopted(server))[ANNOTATION.auth]).toBe("none");
});

test.for<JsonObject>([{ ...literal("$(MISSING)"), envFrom }, { args: ["/conf/loop.conf"] }])(
  "%j does not count as open",
  async (server) => {
    await expect(passwordOfPod(adopted(server))).rejects.toMatchObject({ name: "UnknownPassword" });
  },
);

test.for<[JsonObject, JsonObject, string, string]>([
  [inSecret("one"), inSecret("two"), ANNOTATION.auth, "container"],
  [inSecret("one"), literal(WORD), ANNOTATION.auth, "container"],
  [inSecret("one"), { args: ["/conf/redis.conf"] }, ANNOTATION.auth, "container"],
  [literal(WORD), inSecret("two"), ANNOTATION.auth, "container"],
  [{}, { args: ["/conf/open.conf"] }, ANNOTATION.auth, "none"],
  [{}, { args: ["--port", "7000"] }, ANNOTATION.port, "7000"],
  [{ args: ["--port", "7000"] }, {}, ANNOTATION.port, "6379"],
])("from %j to %j, %s becomes %s", ([from, to, key, value]) => {
  const old = adopted(from);
  for (const { stored, errors } of [applied(old, to), update(old, workload(to, GROUP))]) {
    expect([errors, podsOf(stored)[key]]).toEqual([[], value]);
    expect(JSON.parse(String(ownOf(stored)[ADOPTED])).settings[key]).toBe(value);
  }
});

test("a setting that needs a password gets the Secret, unless a file may override it", () => {
  const more = { [ANNOTATION.users]: "separate" };
  const { stored, errors } = applied(adopted(inSecret("one")), inSecret("one"), more);
  expect([errors, podsOf(stored)[ANNOTATION.auth]]).toEqual([[], "secret:one/pw"]);
  const unclear = {
    args: ["/conf/redis.conf"],
    env: [{ name: "REDIS_PASSWORD", valueFrom: { secretKeyRef: { name: "one", key: "pw" } } }],
  };
  expect(applied(adopted(unclear), unclear, more).errors.join()).toContain(ANNOTATION.auth);
});

test("a Secret that an earlier release has derived stays, and still follows after `rollout undo`", () => {
  const earlier = { ...GROUP, [ANNOTATION.auth]: "secret:one/pw" };
  const record = JSON.stringify({ settings: { [ANNOTATION.auth]: "secret:one/pw" } });
  const first = applied(workload(inSecret("one"), { ...GROUP, [ADOPTED]: record }, earlier), inSecret("one")).stored;
  expect(podsOf(first)[ANNOTATION.auth]).toBe("secret:one/pw");
  const second = applied(first, inSecret("two")).stored;
  const undone = update(second, { ...second, spec: first.spec }).stored;
  expect(podsOf(applied(undone, inSecret("three")).stored)[ANNOTATION.auth]).toBe("secret:three/pw");
});

test.for<[JsonObject, JsonObject, string, string]>([
  [{}, inSecret("one"), "needs a step between", "secret:one/pw"],
  [inSecret("one"), {}, "auth=secret:one/pw", "none"],
  [literal(WORD), {}, "auth=secret:cache-redis-ha-copy/password", "none"],
])("from %j to %j is refused, and follows without pods", ([from, to, message, auth]) => {
  const old = adopted(from);
  expect(applied(old, to).errors.join()).toContain(message);
  expect(podsOf(applied(workload(from, ownOf(old), podsOf(old), 0), to).stored)[ANNOTATION.auth]).toBe(auth);
});

test("a password that the user has named stays", () => {
  const { stored, errors } = applied(adopted(inSecret("one")), {}, { [ANNOTATION.auth]: "secret:one/pw" });
  expect([errors, podsOf(stored)[ANNOTATION.auth]]).toEqual([[], "secret:one/pw"]);
});

test("the change that adopts cannot change the password too", () => {
  expect(update(workload(inSecret("one")), workload(inSecret("two"), GROUP)).errors.join()).toContain("after the rollout");
});

test.for([{ [ANNOTATION.expose]: "NodePort" }, { [ANNOTATION.auth]: "generated" }])(
  "a group that may be open refuses %j",
  (more) => {
    const server = { args: ["/conf/open.conf"] };
    expect(applied(adopted(server), server, more).errors.join()).toContain(ANNOTATION.auth);
  },
);
