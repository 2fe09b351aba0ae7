import { expect, test } from "vitest";
import { injectWorkload } from "../../../webhook/workload/workload.ts";
import { contextAt, workload } from "./support.ts";

function warnings(settings: Readonly<Record<string, string>>, replicas: number): string[] {
  const annotations = Object.entries({ cluster: "cache", ...settings }).map(([key, value]) => [`redis-ha.io/${key}`, value]);
  const result = injectWorkload(
    workload({ annotations: Object.fromEntries(annotations) }, {}, { spec: { replicas } }),
    contextAt(),
  );
  expect(result.errors).toEqual([]);
  return result.warnings.filter((warning) => warning.includes("guard"));
}

test("kubectl says what another down-after costs, and how to keep the guard", () => {
  expect(warnings({ "down-after": "15s" }, 3)).toEqual([
    "redis-ha.io/down-after: this switches the guard off, so a lost master is replaced after 15s, not about 1s",
    "to keep the guard, set redis-ha.io/guard=enabled. To accept this, set redis-ha.io/guard=disabled",
  ]);
});

test.each([
  ["sentinel", "none", 3],
  ["port", "26378", 3],
  ["quorum", "1", 3],
  ["quorum", "3", 3],
  ["quorum", "2", 5],
  ["min-replicas-to-write", "0", 3],
  ["min-replicas-to-write", "1", 5],
])("%s: %s switches the guard of %i pods off", (key, value, pods) => {
  expect(warnings({ [key]: value }, pods)[0]).toContain(`redis-ha.io/${key}: this switches the guard off`);
});

test.each<[Record<string, string>, number]>([
  ...[1, 2, 3, 4, 5, 6, 7].map((pods): [Record<string, string>, number] => [{}, pods]),
  [{ "down-after": "5s" }, 3],
  [{ "down-after": "15s", guard: "enabled" }, 3],
  [{ "down-after": "15s", guard: "disabled" }, 3],
  [{ "min-replicas-to-write": "2" }, 3],
  [{ role: "replica" }, 2],
])("%j with %i pods gives no such warning", (settings, pods) => {
  expect(warnings(settings, pods)).toEqual([]);
});
