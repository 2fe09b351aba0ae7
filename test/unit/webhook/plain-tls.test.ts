/** The adoption of a Redis that speaks TLS already (webhook/pod/plain-tls.ts). */
import { expect, test } from "vitest";
import { ANNOTATION } from "../../../model/names.ts";
import { asObject, at, type JsonObject, stringMap } from "../../../webhook/json.ts";
import { injectWorkload } from "../../../webhook/workload/workload.ts";
import { apply, contextAt } from "./support.ts";

const FILES = "--tls-cert-file /cert/tls.crt --tls-key-file /cert/tls.key --tls-ca-cert-file /cert/ca.crt";
const ONLY_TLS = `--port 0 --tls-port 6380 ${FILES}`;
const GROUP = { [ANNOTATION.cluster]: "cache" };
const WITH_TLS = { ...GROUP, [ANNOTATION.tls]: "secret:cert" };

function plain(args: string, env: Readonly<Record<string, string>> = {}): JsonObject {
  const container = {
    name: "redis",
    image: "redis:7",
    args: args.split(" "),
    env: Object.entries(env).map(([name, value]) => ({ name, value })),
    volumeMounts: [{ name: "files", mountPath: "/cert" }],
  };
  const volumes = [{ name: "files", secret: { secretName: "cert" } }];
  const template = { metadata: { labels: { app: "cache" } }, spec: { containers: [container], volumes } };
  return {
    apiVersion: "apps/v1",
    kind: "Deployment",
    metadata: { name: "cache" },
    spec: { replicas: 1, selector: { matchLabels: { app: "cache" } }, template },
    status: { replicas: 1, updatedReplicas: 1, readyReplicas: 1 },
  };
}

interface Outcome {
  readonly errors: string;
  readonly warnings: string;
  readonly stored: JsonObject;
  readonly port: string | undefined;
}

/** Runs `kubectl annotate`. The value undefined removes an annotation. */
function annotate(old: JsonObject, changes: Readonly<Record<string, string | undefined>>): Outcome {
  const all = Object.entries({ ...stringMap(at(old, "metadata", "annotations")), ...changes });
  const annotations = Object.fromEntries(all.filter(([, value]) => value !== undefined));
  const next = { ...old, metadata: { ...asObject(old.metadata), annotations } };
  const result = injectWorkload(next, { ...contextAt(), oldObject: old });
  const stored = apply(next, result);
  const port = stringMap(at(stored, "spec", "template", "metadata", "annotations"))[ANNOTATION.port];
  return { errors: result.errors.join("\n"), warnings: result.warnings.join("\n"), stored, port };
}

test.for([
  ["options", plain(ONLY_TLS)],
  ["a variable for the port", plain(`--port 0 --tls-port $(PORT) ${FILES}`, { PORT: "6380" })],
  ["Bitnami's variables", plain(FILES, { REDIS_TLS_ENABLED: "yes" })],
] as const)(
  "a server that speaks only TLS by %s is refused without the annotation, and the command has its Secret",
  ([, old]) => {
    expect(annotate(old, GROUP).errors).toMatch(/speaks only TLS.*\n.* annotate .*redis-ha.io\/tls=secret:cert$/);
    expect(annotate(old, WITH_TLS).errors).toBe("");
  },
);

test("files under other names need a new Secret", () => {
  const { errors } = annotate(plain(ONLY_TLS.replace("tls.crt", "redis.crt")), GROUP);
  expect(errors).toMatch(/create secret generic cache-tls --from-file=tls.crt .*\n.*redis-ha.io\/tls=secret:cache-tls/);
});

test("the group takes the TLS port, and the way back is open", () => {
  const { port, stored, warnings } = annotate(plain(ONLY_TLS), WITH_TLS);
  expect(port).toBe("6380");
  expect(warnings).not.toMatch(/closes|must change/);
  expect(annotate(stored, { [ANNOTATION.cluster]: undefined, [ANNOTATION.tls]: undefined }).errors).toBe("");
});

test("a server with both ports keeps both, unless the annotation closes one", () => {
  const old = plain(`--tls-port 6380 ${FILES}`);
  expect(annotate(old, GROUP)).toMatchObject({ errors: "", port: undefined });
  expect(annotate(old, WITH_TLS)).toMatchObject({
    errors: "",
    port: "6380",
    warnings: expect.stringMatching(/closes port 6379/),
  });
});

test("an adoption that waits for a server with TLS in its file can get the annotation", () => {
  const { stored } = annotate(plain("/etc/redis.conf"), GROUP);
  const waiting = { ...stored, status: { replicas: 2, updatedReplicas: 1, readyReplicas: 1 } };
  expect(annotate(waiting, WITH_TLS).errors).toBe("");
});
