/** Tests how the handlers look up and cache the workload, such as a Deployment, that owns a pod. */
import { expect, test } from "vitest";
import { WorkloadRefs } from "../../../handlers/observe/watch/workload-refs.ts";
import type { Kube, RequestOptions } from "../../../kube/client.ts";
import type { Selector } from "../../../kube/selector.ts";
import type { Pod } from "../../../kube/types.ts";
import { LABEL, MARK } from "../../../model/names.ts";

/** An API server with one Deployment and its ReplicaSet. */
function newRefs(labels: Record<string, string> = { app: "cache" }, items: readonly Pod[] = [], uid = "d1") {
  return refsWith({ matchLabels: labels }, items, uid);
}

/** Like `newRefs`, but takes any selector. `listed` records the label selector of each request that lists pods. */
function refsWith(selector: Selector, items: readonly Pod[] = [], uid = "d1") {
  const asked: string[] = [];
  const listed: unknown[] = [];
  const owner = { apiVersion: "apps/v1", kind: "Deployment", name: "cache", uid, controller: true };
  const get = async (path: string): Promise<unknown> => {
    asked.push(path);
    return path.includes("replicasets") ? { metadata: { ownerReferences: [owner] } } : { spec: { selector } };
  };
  const list = async (_: string, { query }: RequestOptions): Promise<unknown> => {
    listed.push(query?.labelSelector);
    return { items };
  };
  return { refs: new WorkloadRefs({ get, list } as unknown as Kube), asked, listed };
}

const podOf = (uid: string): Pod => ({
  metadata: {
    namespace: "shop",
    name: "cache-1",
    ownerReferences: [{ apiVersion: "apps/v1", kind: "ReplicaSet", name: "cache-7d4", uid, controller: true }],
  },
});
const turn = (): Promise<void> => new Promise((resolve) => setImmediate(resolve));

test("the Deployment of a pod is found in the background", async () => {
  const { refs, asked } = newRefs();
  refs.of([podOf("r1")]);
  await turn();
  expect(refs.of([podOf("r1")])).toMatchObject([{ kind: "Deployment", name: "cache" }]);
  expect(asked).toHaveLength(2);
});

test("an owner with a UID of a megabyte is not looked up", async () => {
  const { refs, asked } = newRefs();
  refs.of([podOf("x".repeat(1_000_000))]);
  await turn();
  expect(asked).toEqual([]);
});

test("of thousands of owners only the newest are kept", async () => {
  const { refs, asked } = newRefs();
  for (let at = 0; at <= 5000; at += 1) refs.of([podOf(`r${at}`)]);
  await turn();
  expect(refs.of([podOf("r5000")])).toHaveLength(1);
  const before = asked.length;
  expect(refs.of([podOf("r0")])).toEqual([]);
  expect(asked.length).toBeGreaterThan(before);
});

test("a ReplicaSet whose owner has a UID of a megabyte is not kept while a Deployment is requested", async () => {
  const { refs, asked } = newRefs(undefined, [], "x".repeat(1_000_000));
  refs.of([podOf("r1")]);
  await turn();
  expect(asked).toHaveLength(1);
});

test("of hundreds of owners with long selectors only the newest are kept", async () => {
  const { refs } = newRefs(Object.fromEntries(Array.from({ length: 800 }, (_, at) => [`k${at}`, ""])));
  for (let at = 0; at <= 500; at += 1) refs.of([podOf(`r${at}`)]);
  await turn();
  expect(refs.of([podOf("r500")])).toHaveLength(1);
  expect(refs.of([podOf("r0")])).toEqual([]);
});

test("a selector of many kilobytes counts as unknown, not as none", async () => {
  const { refs, asked } = newRefs(Object.fromEntries(Array.from({ length: 1000 }, (_, at) => [`label-${at}`, "x"])));
  await expect(refs.outsiders([podOf("r1")], undefined)).rejects.toThrow("too long");
  await expect(refs.outsiders([podOf("r1")], undefined)).rejects.toThrow("too long");
  expect(asked).toHaveLength(2);
});

test.for([
  ["a new Pending outsider counts as starting", { ageMs: 1000 }, true],
  ["an old Pending outsider does not", { ageMs: 60_000 }, false],
  ["a Pending pod of the group does not", { ageMs: 1000, labels: { [LABEL.instance]: "a" } }, false],
] as const)("%s", async ([, { ageMs, ...metadata }, isOneStarting]) => {
  const pod = {
    metadata: { ...metadata, creationTimestamp: new Date(Date.now() - ageMs).toISOString() },
    status: { phase: "Pending" },
  };
  const { refs } = newRefs(undefined, [pod]);
  expect(await refs.outsiders([podOf("r1")], undefined)).toMatchObject({ pods: [], isOneStarting });
});

test("a pod with the owner UID of another namespace does not get that namespace's Deployment", async () => {
  const { refs } = newRefs();
  const forged = { metadata: { ...podOf("r1").metadata, namespace: "other" } };
  refs.of([forged, podOf("r1")]);
  await turn();
  expect(refs.of([podOf("r1")])).toMatchObject([{ namespace: "shop" }]);
  expect(refs.of([forged])).toMatchObject([{ namespace: "other" }]);
});

test("a group with hundreds of different selectors counts as unknown", async () => {
  let count = 0;
  const { refs } = newRefs({
    get app() {
      return String(count++);
    },
  });
  const pods = Array.from({ length: 200 }, (_, at) => podOf(`r${at}`));
  await expect(refs.outsiders(pods, undefined)).rejects.toThrow("more than 32 Deployments");
});

test("the search of a stopped group ends while the list of another group still runs", async () => {
  const refs = new WorkloadRefs({ list: () => new Promise(() => undefined) } as unknown as Kube);
  const service = {
    metadata: { name: "master", uid: "u", resourceVersion: "1", annotations: { [MARK.originalSelector]: '{"a":"b"}' } },
    spec: {},
  };
  const stopped = new AbortController();
  const searches = [undefined, stopped.signal].map((signal) =>
    refs.outsiders([{ metadata: { namespace: "shop" } }], service, signal),
  );
  stopped.abort();
  await expect(Promise.race(searches)).rejects.toThrow("stopped");
});

const EXPRESSIONS = [
  { key: "a", operator: "In", values: ["1", "2"] },
  { key: "b", operator: "NotIn", values: ["3"] },
  { key: "c", operator: "Exists" },
  { key: "d", operator: "DoesNotExist" },
];

test.for<[string, Selector, string[]]>([
  ["only expressions", { matchExpressions: EXPRESSIONS }, ["!d,a in (1,2),b notin (3),c"]],
  ["labels and expressions", { matchLabels: { app: "x" }, matchExpressions: EXPRESSIONS.slice(1, 2) }, ["app=x,b notin (3)"]],
  ["nothing, which would select every pod", { matchLabels: {} }, []],
])("the search for plain pods uses the whole selector: %s", async ([, selector, expected]) => {
  const { refs, listed } = refsWith(selector);
  await refs.outsiders([podOf("r1")], undefined);
  expect(listed).toEqual(expected);
});
