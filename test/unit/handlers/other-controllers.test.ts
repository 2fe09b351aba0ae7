/** Jobs with the group's annotations, autoscalers, and replicas of other workloads. The API server is a stand-in. */
import { setImmediate } from "node:timers/promises";
import { describe, expect, test } from "vitest";
import { decide } from "../../../handlers/decide/decide.ts";
import { budgetSpec, planBudget } from "../../../handlers/decide/objects/disruption-budget.ts";
import { lookUpForeignReplicas } from "../../../handlers/observe/lookups/foreign-replicas.ts";
import { lookUpScale } from "../../../handlers/observe/lookups/workload-scales.ts";
import { budgetFacts } from "../../../handlers/observe/watch/budget-facts.ts";
import { groupOf } from "../../../handlers/observe/watch/pod-spec.ts";
import { findUninjected } from "../../../handlers/observe/watch/uninjected.ts";
import { usedOfPod } from "../../../handlers/observe/watch/used-fields.ts";
import { outsiderOf } from "../../../handlers/observe/watch/workload-refs.ts";
import { errorFromAnswer } from "../../../kube/error.ts";
import { type Selector, selects } from "../../../kube/selector.ts";
import type { Pod } from "../../../kube/types.ts";
import type { GroupFacts } from "../../../model/facts.ts";
import { freshMemory } from "../../../model/memory.ts";
import { ANNOTATION, LABEL } from "../../../model/names.ts";
import type { Plan } from "../../../model/plan.ts";
import type { JsonObject } from "../../../webhook/json.ts";
import { injectPod } from "../../../webhook/pod/pod.ts";
import { change, expand, type Situation } from "../../scenarios/expand.ts";
import { START } from "../../scenarios/words.ts";
import { apply, contextAt, injected, redisPod } from "../webhook/support.ts";

const ownedBy = (kind: string, name = "cache") => ({
  ownerReferences: [{ apiVersion: "v1", kind, name, uid: name, controller: true }],
});

describe("a pod that runs to its end", () => {
  const BACKUP = { name: "backup", image: "redis:7", command: ["redis-cli", "--rdb", "/tmp/dump.rdb"] };
  const podOf = (container: JsonObject, owner: object, restartPolicy = "Never"): JsonObject => ({
    metadata: { ...owner, labels: { app: "cache", [LABEL.cluster]: "cache" }, annotations: { [ANNOTATION.cluster]: "cache" } },
    spec: { restartPolicy, containers: [container] },
  });

  test.for<[string, JsonObject]>([
    ["of a Job", podOf(BACKUP, ownedBy("Job"))],
    ["of a Job that restarts", podOf({ name: "redis", image: "redis:7" }, ownedBy("Job"), "OnFailure")],
    ["of a workflow", podOf(BACKUP, ownedBy("Workflow"))],
    ["of a chart's test", podOf(BACKUP, {})],
    ["with another image", podOf({ name: "migrate", image: "shop:1" }, {})],
  ])("is not injected, and loses the group's name: %s", ([, pod]) => {
    const result = injectPod(pod, contextAt());
    const admitted = apply(pod, result) as Pod;
    expect([result.errors, admitted.spec, admitted.metadata?.labels]).toEqual([[], pod.spec, { app: "cache" }]);
    expect(findUninjected([admitted])).toEqual([]);
  });

  test("a bare pod that starts a server stays a member", () => {
    expect(groupOf(usedOfPod(injected(redisPod(undefined, { restartPolicy: "Never" })) as Pod))).toBe("cache");
  });

  /** A pod as an earlier release has injected it. */
  function member(instance: string, owner: object, restartPolicy: string, phase: string): Pod {
    const { metadata, spec } = injected(redisPod()) as Required<Pod>;
    return usedOfPod({
      metadata: { ...metadata, ...owner, name: instance, labels: { ...metadata.labels, [LABEL.instance]: instance } },
      spec: { ...spec, restartPolicy },
      status: { phase, conditions: [{ type: "Ready", status: phase === "Running" ? "True" : "False" }] },
    });
  }

  test("one that is already injected leaves the group and its budget", () => {
    const servers = ["a", "b", "c"].map((name) => member(name, ownedBy("ReplicaSet"), "Always", "Running"));
    const jobs = [member("x", ownedBy("Job"), "Never", "Succeeded"), member("y", ownedBy("Job"), "Never", "Running")];
    const all = [...servers, ...jobs, member("z", {}, "Never", "Failed")];
    expect(all.filter(groupOf)).toEqual(servers);
    const metadata = { name: "cache-redis-ha", labels: { [LABEL.managedBy]: "redis-ha", [LABEL.cluster]: "cache" } };
    const facts = budgetFacts("redis", "cache", all, [{ metadata, spec: budgetSpec({ part: "redis" }, "cache", 1) }]);
    expect(planBudget(facts, expand({}).settings)).toEqual({ act: "repair", maxUnavailable: 1 });
    const { selector } = budgetSpec(facts, "cache", 1) as { selector: Selector };
    expect(all.filter((pod) => selects(selector, pod.metadata?.labels ?? {}))).toEqual(servers);
  });

  test("is no plain Redis, although the workload's selector matches it", () => {
    const running = (kind: string): Pod => ({
      metadata: { name: "x", uid: "x", ...ownedBy(kind) },
      status: { phase: "Running", podIP: "10.0.0.9" },
    });
    expect([outsiderOf(running("Job")), outsiderOf(running("ReplicaSet"))?.pod]).toEqual([undefined, "x"]);
  });
});

/** @param objects by the end of their path */
function optionsWith(objects: Readonly<Record<string, object>>): Parameters<typeof lookUpForeignReplicas>[0] {
  const get = async (path: string): Promise<object> => {
    const found = objects[path.split("/").slice(-2).join("/")];
    if (found === undefined) throw errorFromAnswer("stand-in", 404, "", undefined);
    return structuredClone(found);
  };
  return {
    kube: { get, list: get },
    listReplicas: async () => undefined,
    group: { namespace: "shop", cluster: "cache" },
    log: { debug: ({ err }: { err: unknown }) => expect.unreachable(String(err)) },
    source: { involved: () => [{ kind: "StatefulSet", name: "cache" }] },
  } as unknown as Parameters<typeof lookUpForeignReplicas>[0];
}

const said = ({ notices }: Plan, reason: string): string | undefined => notices.find((one) => one.reason === reason)?.message;
const promotes = ({ actions }: Plan): boolean => actions.some(({ kind }) => kind === "promote");

describe("a StatefulSet that was scaled to 0 and then to 1", () => {
  const ONE_POD: Situation = {
    settings: { replicas: 3 },
    redis: { a: "replica none 4000 rdb=-30s" },
    pods: { a: "volume=data-cache-0" },
    sentinels: { a: "idle" },
    service: { selects: "x", record: "x epoch 7 volume=data-cache-1" },
  };
  const statefulSet = (replicas: number, manager?: string): object => ({
    metadata: {
      annotations: { [ANNOTATION.replicas]: "3" },
      managedFields: manager && [{ manager, subresource: "scale", fieldsV1: { "f:spec": { "f:replicas": {} } } }],
    },
    spec: { replicas },
  });

  /** Returns a function that plays one round. The read that it starts is known in the next one. */
  function group(objects: Record<string, object>): (round: Situation) => Promise<Plan> {
    const scales = lookUpScale(optionsWith(objects));
    let memory = freshMemory(START - 600_000);
    return async (round) => {
      const plain = expand(change(ONE_POD, round));
      const { masterService: service } = plain;
      const masterService = service?.record && { ...service, record: { ...service.record, pod: "cache-1" } };
      const claims = "persistentvolumeclaims/data-cache-1" in objects ? plain.claims : [];
      const facts = { ...plain, masterService, claims };
      const plan = decide({ ...facts, scale: scales(facts) }, memory);
      memory = plan.memory;
      await setImmediate();
      return plan;
    };
  }

  test("halts at once with the command, and waits the full time for the pod after that command", async () => {
    const objects = { "statefulsets/cache": statefulSet(1, "keda"), "persistentvolumeclaims/data-cache-1": {} };
    const play = group(objects);
    await play({});
    expect(said(await play({ at: "1s" }), "HaltedScaledDown")).toMatch(
      /PVC data-cache-1.*keda has scaled StatefulSet cache to 1.*kubectl -n shop scale statefulset cache --replicas=3/,
    );
    expect((await play({ at: "60m" })).state).toBe("halted");
    objects["statefulsets/cache"] = statefulSet(3);
    const other = { redis: { c: "replica none 4000 rdb=-30s" }, pods: { c: "volume=data-cache-2" }, sentinels: { c: "idle" } };
    const plans = [await play({ ...other, at: "3601s" }), await play({ ...other, at: "3660s" })];
    expect(plans.map(promotes)).toEqual([false, false]);
  });

  test("promotes no older data before the workload is read, even without a recovery wait", async () => {
    const play = group({ "statefulsets/cache": statefulSet(1), "persistentvolumeclaims/data-cache-1": {} });
    const settings = { recoveryWaitMs: 0 };
    expect([await play({ settings }), await play({ settings, at: "1m" })].map(promotes)).toEqual([false, false]);
  });

  test("takes the best data after the usual wait if that claim was deleted", async () => {
    const play = group({ "statefulsets/cache": statefulSet(1) });
    expect([await play({}), await play({ at: "121s" })].map(promotes)).toEqual([false, true]);
  });

  test.for([
    [undefined, "StatefulSet cache has replicas: 1"],
    ["kube-controller-manager", "a HorizontalPodAutoscaler (kube-controller-manager) has scaled StatefulSet cache to 1"],
  ])("names who did it: %s", async ([manager, who]) => {
    const play = group({ "statefulsets/cache": statefulSet(1, manager) });
    await play({});
    expect(said(await play({}), "ScaledDown")).toContain(`${who}, below redis-ha.io/replicas=3`);
  });

  test("a pod that is only being replaced is no scaling", async () => {
    const play = group({ "statefulsets/cache": statefulSet(3, "helm") });
    await play({});
    expect(said(await play({}), "ScaledDown")).toBeUndefined();
  });
});

describe("a replica outside the group", () => {
  function factsAt(at: string, ip = "10.0.9.9"): GroupFacts {
    const facts = expand({
      at,
      redis: { a: "master 9" },
      sentinels: { a: "a 7" },
      service: { selects: "a", record: "a epoch 7" },
    });
    const replicas = [{ ip, port: 6379, online: true, offset: 9, lagS: 0 }];
    const members = facts.members.map((one) => (one.redis?.state === "up" ? { ...one, redis: { ...one.redis, replicas } } : one));
    return { ...facts, members };
  }

  test.for<[string, object[], RegExp]>([
    [
      "a Deployment",
      [{ metadata: ownedBy("ReplicaSet", "reports-5d9f") }],
      /^Deployment reports replicates from pod a.*failover.*--replicaof/,
    ],
    ["no pod of the namespace", [], /^a server at 10.0.9.9 replicates/],
    ["the group's own workload", [{ metadata: ownedBy("StatefulSet") }], /^$/],
  ])("is named when it stays: %s", async ([, items, words]) => {
    const reader = lookUpForeignReplicas(optionsWith({ "shop/pods": { items } }));
    for (const at of ["0s", "9s", "10s"]) {
      expect(reader(factsAt(at))).toEqual([]);
      await setImmediate();
    }
    const facts = factsAt("11s");
    const plan = decide({ ...facts, foreignReplicas: reader(facts) }, freshMemory(START));
    expect(said(plan, "ForeignReplica") ?? "").toMatch(words);
  });

  test.for(["reports-0.reports", factsAt("0s").members[0]?.pod.ip])("is named although it announces %s", async (announced) => {
    const options = optionsWith({ "shop/pods": { items: [{ metadata: ownedBy("ReplicaSet", "reports-5d9f") }] } });
    const reader = lookUpForeignReplicas({
      ...options,
      listReplicas: async () => "id=7 addr=10.0.9.9:41000 laddr=10.0.0.1:6379 flags=S\n",
    });
    for (const at of ["0s", "10s"]) reader(factsAt(at, announced));
    await setImmediate();
    expect(reader(factsAt("11s", announced))).toMatchObject([{ who: "Deployment reports", source: "a" }]);
  });
});
