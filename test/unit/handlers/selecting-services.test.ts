/** Which Services without a group's label may have to follow its master. test/scenarios/services.yaml has the decisions. */
import { expect, test } from "vitest";
import { mayTakeWrites } from "../../../handlers/observe/watch/selecting-services.ts";
import type { Service } from "../../../kube/types.ts";
import { LABEL, LEADS_TO, SENTINEL_PORT } from "../../../model/names.ts";
import { POD_NAME_LABEL } from "../../../model/workloads/stateful-set.ts";

const ROWS: readonly (readonly [string, Service["metadata"], Service["spec"], boolean])[] = [
  ["has the workload's selector", {}, {}, true],
  ["is headless", {}, { clusterIP: "None" }, false],
  ["is headless, and asks for the master", { annotations: { [LEADS_TO.key]: LEADS_TO.master } }, { clusterIP: "None" }, true],
  ["asks for all pods", { annotations: { [LEADS_TO.key]: LEADS_TO.allPods } }, {}, false],
  ["has a name for reading", { name: "cache-read" }, {}, false],
  ["selects a role", {}, { selector: { [LABEL.role]: "replica" } }, false],
  ["selects one pod", {}, { selector: { [POD_NAME_LABEL]: "cache-1" } }, false],
  ["also leads to the sentinels", {}, { ports: [{ port: 6379 }, { port: SENTINEL_PORT }] }, false],
];

test.for(ROWS)("a Service that %s", ([, metadata, spec, expected]) => {
  const usual = { selector: { app: "cache" }, ports: [{ port: 6379 }] };
  expect(mayTakeWrites({ metadata: { name: "bus", ...metadata }, spec: { ...usual, ...spec } })).toBe(expected);
});
