/** Tests the warnings about a container that expects a master at its start, or that saves outside its volume. */

import { expect, test } from "vitest";
import { ANNOTATION } from "../../../model/names.ts";
import { WARNING_LENGTH } from "../../../webhook/config.ts";
import { asObject, type JsonObject } from "../../../webhook/json.ts";
import { codeThatNeedsMaster } from "../../../webhook/pod/start-code.ts";
import { injectWorkload } from "../../../webhook/workload/workload.ts";
import { type Cell, plainWorkload } from "../../adoption-table.ts";
import { contextAt } from "./support.ts";

const CELL: Cell = { kind: "StatefulSet", strategy: "Parallel", pods: 1, storage: "claim templates" };
const shell = (text: string): JsonObject => ({ command: ["sh", "-c", text] });
const hook = (text: string): JsonObject => ({ lifecycle: { postStart: { exec: shell(text) } } });

function warningsAbout(server: JsonObject, subject: RegExp): readonly string[] {
  const oldObject = { ...plainWorkload(CELL, server), status: { replicas: 1, updatedReplicas: 1, readyReplicas: 1 } };
  const metadata = { ...asObject(plainWorkload(CELL).metadata), annotations: { [ANNOTATION.cluster]: "cache" } };
  const { errors, warnings } = injectWorkload({ ...oldObject, metadata }, { ...contextAt(), oldObject });
  expect(errors).toEqual([]);
  return warnings.filter((warning) => subject.test(warning));
}

test.for<[string, JsonObject]>([
  ["postStart hook", hook("until redis-cli ping; do sleep 1; done; redis-cli SET ready 1")],
  ["postStart hook", hook('valkey-cli -h 127.0.0.1 -a "$WORD" --no-auth-warning xgroup create jobs all 0 mkstream')],
  ["postStart hook", hook("cat /seed.txt | redis-cli -p 6379")],
  ["postStart hook", hook("redis-cli < /seed.txt")],
  ["postStart hook", hook("/scripts/seed.sh")],
  ["postStart hook", { lifecycle: { postStart: { exec: { command: ["redis-cli", "FT.CREATE", "index"] } } } }],
  ["command", shell("redis-server & sleep 2; redis-cli -n 1 flushdb; wait")],
  ["readinessProbe", { readinessProbe: { exec: { command: ["redis-cli", "--raw", "incr", "ping"] } } }],
])("kubectl warns of the %s in %j, and says what to do", ([place, server]) => {
  const [warning = "", ...more] = warningsAbout(server, /starts as a replica/);
  expect([warning, more]).toEqual([expect.stringContaining(`the ${place} of container redis`), []]);
  expect(warning).toContain("through Service cache-master");
  expect(warning.length).toBeLessThanOrEqual(WARNING_LENGTH);
});

test.for<JsonObject>([
  hook("redis-cli config set maxmemory 1gb && redis-cli ACL SETUSER app on"),
  hook("redis-cli -h cache set ready 1"),
  hook("touch /data/started"),
  { readinessProbe: { exec: shell('test "$(redis-cli -a $(cat /word) ping)" = PONG || redis-cli info | grep role') } },
  { readinessProbe: { exec: shell("redis-cli -h 127.0.0.1 -p 6379") } },
  shell("command -v redis-cli >/dev/null; exec redis-server"),
])("%j works on a replica", (server) => {
  expect(warningsAbout(server, /starts as a replica/)).toEqual([]);
});

test.for(["startupProbe", "livenessProbe"])(
  "a %s that writes runs only in a sidecar, so only that one gets a warning",
  (probe) => {
    const writing = (name: string) => ({ name, [probe]: { exec: shell("redis-cli incr beats") } });
    const pod = { spec: { containers: [writing("redis"), writing("other")] } };
    expect(codeThatNeedsMaster({ pod, container: writing("redis") })).toEqual([expect.stringContaining("of container other")]);
  },
);

test("kubectl warns if the server certainly saves outside its claim template", () => {
  const elsewhere = { volumeMounts: [{ name: "data", mountPath: "/elsewhere" }] };
  expect(warningsAbout(elsewhere, /does not save/)).toEqual([expect.stringContaining("--dir /elsewhere")]);
  for (const server of [{}, { ...elsewhere, args: ["--dir", "/elsewhere"] }, { ...elsewhere, args: ["/conf/redis.conf"] }])
    expect(warningsAbout(server, /does not save/)).toEqual([]);
});
