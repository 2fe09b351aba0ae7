/** Tests that an adoption finds the server's container, its password and its version in manifests of other people. */
import { expect, test } from "vitest";
import { containerPassword } from "../../../handlers/secrets/container-password.ts";
import { ANNOTATION } from "../../../model/names.ts";
import type { JsonObject } from "../../../webhook/json.ts";
import type { InjectResult } from "../../../webhook/pod/pod.ts";
import { readTemplate, serverIn } from "../../../webhook/pod/template-reader.ts";
import { injectWorkload } from "../../../webhook/workload/workload.ts";
import { readWorkload } from "../../../webhook/workload/workload-reader.ts";
import { type Cell, plainWorkload } from "../../adoption-table.ts";
import { apply, contextAt, injected } from "./support.ts";

const MEMORY: Cell = { kind: "Deployment", strategy: "default", pods: 1, storage: "memory" };
const GROUP: JsonObject = { name: "cache", annotations: { [ANNOTATION.cluster]: "cache" } };

function adopt(plain: JsonObject, next: JsonObject = plain): InjectResult & { readonly stored: JsonObject } {
  const annotated = { ...next, metadata: GROUP };
  const result = injectWorkload(annotated, { ...contextAt(), oldObject: { ...plain, status: { replicas: 1 } } });
  return { ...result, stored: apply(annotated, result) };
}

test.for<[string, JsonObject, JsonObject]>([
  ["its port", { image: "shop/a", ports: [{ containerPort: 6379 }] }, { name: "logs", image: "shop/b" }],
  ["the exporter beside it", { image: "shop/a" }, { name: "stats", image: "oliver006/redis_exporter" }],
  ["its image", { image: "goharbor/redis-photon:v2" }, { name: "logs", image: "fluent-bit" }],
])("the server is found by %s", ([, server, other]) => {
  const template = readTemplate({ spec: { containers: [other, { name: "sessions", ...server }] } });
  expect(serverIn(template)?.container.name).toBe("sessions");
});

test("two servers are not told apart by a guess", () => {
  const containers = ["a", "b"].map((name) => ({ name, image: "redis:7" }));
  expect(serverIn(readTemplate({ spec: { containers } }))).toBeUndefined();
});

const MADE: JsonObject = { name: "made", mountPath: "/made" };
const fromSecret = (name: string, key = "word"): JsonObject => ({ name, valueFrom: { secretKeyRef: { name: "login", key } } });
const KEYS: Readonly<Record<string, string>> = { word: "secret-word", other: "other-word", "redis.conf": "requirepass in-file" };

/** A server whose configuration file is written by this script of an init container. */
function writtenBy(script: string, env: readonly JsonObject[] = []): JsonObject {
  const volumeMounts = [MADE, { name: "login", mountPath: "/login" }, { name: "conf", mountPath: "/conf" }];
  return plainWorkload(
    MEMORY,
    { args: ["/made/server.conf"], volumeMounts: [MADE] },
    {
      initContainers: [{ name: "make", image: "busybox", command: ["sh", "-c", script], env, volumeMounts }],
      volumes: [
        { name: "made", emptyDir: {} },
        { name: "login", secret: { secretName: "login" } },
        { name: "conf", configMap: { name: "conf" } },
      ],
    },
  );
}

test.for<[string, JsonObject[], string]>([
  ['sed "s/^/requirepass /" /login/word > /made/server.conf', [], "secret-word"],
  ['echo "requirepass $(cat /login/word)" > /made/server.conf', [fromSecret("X", "other")], "secret-word"],
  ['echo "requirepass $WORD" >> /made/server.conf', [fromSecret("X", "other"), fromSecret("WORD")], "secret-word"],
  ["envsubst < /conf/redis.conf > /made/server.conf", [fromSecret("REDIS_PASSWORD")], "secret-word"],
  ["cp /conf/redis.conf /made/server.conf", [], "in-file"],
])("the handlers read the password that an init container writes by: %s", async ([script, env, password]) => {
  const { errors, stored } = adopt(writtenBy(script, env));
  const { template } = readWorkload(stored);
  expect([errors, template.annotations[ANNOTATION.auth]]).toEqual([[], "container"]);
  const server = serverIn(readTemplate(injected(template.json)));
  expect(server && (await containerPassword(server, async ({ key }) => KEYS[key]))).toMatchObject({ password });
});

test("the handlers read REDIS_PASSWORD if the server's script writes it in a way that cannot be traced", async () => {
  const script = `printf 'requirepass %s' "$REDIS_PASSWORD" > /tmp/server.conf; exec redis-server /tmp/server.conf`;
  const env = [fromSecret("REDIS_PASSWORD"), fromSecret("TOKEN", "other")];
  const server = serverIn(readWorkload(plainWorkload(MEMORY, { command: ["sh", "-c"], args: [script], env })).template);
  expect(server && (await containerPassword(server, async ({ key }) => KEYS[key]))).toMatchObject({ password: "secret-word" });
});

test("a password that an init container computes is refused with commands", () => {
  const { errors } = adopt(writtenBy('echo "requirepass $(hostname | md5sum)" > /made/server.conf'));
  expect(errors).toEqual([expect.stringContaining("create secret generic cache-password")]);
});

test("an init container that writes no password leaves the server without one", () => {
  const { stored } = adopt(writtenBy("echo maxmemory 1gb > /made/server.conf", [fromSecret("TOKEN")]));
  expect(readWorkload(stored).template.annotations[ANNOTATION.auth]).toBe("none");
});

test.for(["redis:5", "redis:6.0.9-alpine", "bitnami/redis:5.0.7-debian-10", "mirror.example.com/redis:4.0"])(
  "%s is refused at once",
  (image) => {
    const plain = plainWorkload(MEMORY, { image });
    const command = `kubectl -n shop set image deployment/cache redis=${image.split(":")[0]}:6.2`;
    expect(adopt(plain).errors).toEqual([expect.stringContaining(command)]);
    expect(adopt(plain, plainWorkload(MEMORY)).errors).toEqual([expect.stringContaining(command)]);
    expect(injectWorkload({ ...plain, metadata: GROUP }, contextAt()).errors).toEqual([expect.stringContaining("6.2 or newer")]);
  },
);

test.for(["redis:6", "redis:6.2", "redis:latest", "shop/redis:3", "shop/redis:1.4.0"])("%s is accepted", (image) => {
  expect(adopt(plainWorkload(MEMORY, { image })).errors).toEqual([]);
});
