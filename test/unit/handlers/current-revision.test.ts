/** Which revision a workload rolls out. The API server is a stand-in. */
import { expect, test } from "vitest";
import { readCurrentRevision } from "../../../handlers/observe/lookups/current-revision.ts";
import type { Kube } from "../../../kube/client.ts";
import { PATH } from "../../../kube/paths.ts";

const numbered = (revision: string): object => ({ metadata: { annotations: { "deployment.kubernetes.io/revision": revision } } });
const OBJECTS: Readonly<Record<string, object>> = {
  [PATH.deployments("shop", "cache")]: numbered("3"),
  [PATH.replicaSets("shop", "cache-undone")]: numbered("2"),
  [PATH.replicaSets("shop", "cache-first")]: numbered("3"),
  [PATH.statefulSets("shop", "cache")]: { status: { currentRevision: "undone", updateRevision: "first" } },
};
const kube = { get: (path: string) => Promise.resolve(OBJECTS[path]) } as unknown as Kube;
const OPTIONS = { kube, group: { namespace: "shop", cluster: "cache" } };

test.for(["deployment", "statefulset"] as const)("a %s that was rolled back", async (kind) => {
  expect(await readCurrentRevision(OPTIONS, { kind, name: "cache" }, ["undone", "first"])).toBe("first");
  expect(await readCurrentRevision(OPTIONS, { kind, name: "cache" }, ["undone"])).toBeUndefined();
});
