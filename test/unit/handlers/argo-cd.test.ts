/** When redis-ha says that Argo CD stays OutOfSync because of it. The API server is a stand-in. */
import { setImmediate } from "node:timers/promises";
import { describe, expect, test, vi } from "vitest";
import { lookUpArgoCd, readStuckApplications } from "../../../handlers/observe/lookups/argo-applications.ts";
import { lookUpArgoDrift } from "../../../handlers/observe/lookups/argo-drift.ts";
import type { Kube } from "../../../kube/client.ts";
import { KubeError } from "../../../kube/error.ts";
import { ANNOTATION, LABEL } from "../../../model/names.ts";
import { type ArgoApplication, argoTrackingOf } from "../../../model/workloads/argo-cd.ts";
import type { Logger } from "../../../report/log.ts";

const SHOP = { namespace: "argocd", name: "shop" };
const CLIENT_SIDE = { manager: "argocd-controller", operation: "Update" };
const RECREATE = { strategy: { type: "Recreate" } };
const ROLLING = { strategy: { type: "RollingUpdate", rollingUpdate: { maxSurge: 0, maxUnavailable: 1 } } };
const ANNOTATED = { template: { metadata: { annotations: { [ANNOTATION.replicas]: "3" } } } };

function applied(wanted: unknown, spec: object, managedFields = [CLIENT_SIDE]): object {
  const annotations = {
    "argocd.argoproj.io/tracking-id": "shop:apps/Deployment:shop/cache",
    "kubectl.kubernetes.io/last-applied-configuration": JSON.stringify({ spec: wanted }),
  };
  return { metadata: { annotations, managedFields }, spec };
}

describe("the overridden fields", () => {
  test.for<[string, string, unknown, object, string[]]>([
    ["Recreate", "Deployment", RECREATE, ROLLING, ["spec.strategy"]],
    ["another maxSurge", "Deployment", { strategy: { rollingUpdate: { maxSurge: "25%" } } }, ROLLING, ["spec.strategy"]],
    ["a strategy that was only completed", "Deployment", { strategy: { type: "RollingUpdate" } }, ROLLING, []],
    ["no strategy", "Deployment", {}, ROLLING, []],
    ["no spec", "Deployment", null, ROLLING, []],
    ["one pod with the annotation", "StatefulSet", { replicas: 1 }, { ...ANNOTATED, replicas: 3 }, ["spec.replicas"]],
    ["an autoscaler", "StatefulSet", { replicas: 1 }, { replicas: 3 }, []],
    [
      "a selector that was only extended",
      "Service",
      { selector: { app: "a" } },
      { selector: { app: "a", [LABEL.instance]: "i" } },
      [],
    ],
    ["a selector that lost a key", "Service", { selector: { role: "master" } }, { selector: {} }, ["spec.selector"]],
    [
      "maxUnavailable",
      "StatefulSet",
      { updateStrategy: { rollingUpdate: { maxUnavailable: 2 } } },
      { updateStrategy: { rollingUpdate: { partition: 0 } } },
      ["spec.updateStrategy"],
    ],
    ["a false that is left out", "Service", { publishNotReadyAddresses: false }, {}, []],
  ])("%s", ([, kind, wanted, live, overridden]) => {
    expect(argoTrackingOf(kind, applied(wanted, live))).toEqual({ instance: "shop", overridden });
  });

  test("the copy of a manifest does not count if kubectl wrote it, or if Argo CD now applies on the server side", () => {
    const [kubectl, serverSide] = [
      { ...CLIENT_SIDE, manager: "kubectl" },
      { ...CLIENT_SIDE, operation: "Apply" },
    ];
    for (const managers of [[kubectl], [CLIENT_SIDE, serverSide]])
      expect(argoTrackingOf("Deployment", applied(RECREATE, ROLLING, managers))).toBeUndefined();
  });
});

describe("an Application is stuck", () => {
  const [OUT, IN] = ["Updated sync status: Synced -> OutOfSync", "Updated sync status: OutOfSync -> Synced"];
  const [SYNC, HEAL] = ["Sync operation to 4f1c succeeded", "Partial sync operation to 4f1c succeeded"];

  test.for<[string, Record<string, string>, boolean]>([
    ["after a sync that has not helped", { "60s": OUT, "59s": SYNC }, true],
    ["if the Event of its status has expired", { "700s": HEAL, "400s": HEAL, "100s": HEAL }, true],
    ["not once it is Synced", { "700s": HEAL, "400s": HEAL, "100s": HEAL, "1s": IN }, false],
    ["not right after a commit", { "2s": OUT, "1s": SYNC }, false],
    ["not while it waits for a manual sync", { "900s": SYNC, "600s": OUT }, false],
    ["not if its sync fails", { "60s": OUT, "59s": "Sync operation to 4f1c failed: forbidden" }, false],
    ["not after needless manual syncs", { "90s": SYNC, "60s": SYNC, "30s": SYNC }, false],
  ])("%s", async ([, byAge, isStuck]) => {
    const items = Object.entries(byAge).map(([age, message]) => {
      const lastTimestamp = new Date(Date.now() - 1000 * Number.parseInt(age, 10)).toISOString();
      return { metadata: { namespace: SHOP.namespace }, involvedObject: SHOP, message, lastTimestamp };
    });
    const kube = { list: async () => ({ items }) } as unknown as Kube;
    expect(await readStuckApplications(kube, undefined, Date.now())).toEqual(isStuck ? [SHOP] : []);
  });
});

/** Runs the rounds of two groups for five minutes. Returns the fields of the last round. */
async function fieldsAfterRounds(kube, argoCd) {
  vi.useFakeTimers({ toFake: ["performance"] });
  const lookUps = ["shop", "blog"].map((namespace) =>
    lookUpArgoDrift({
      kube,
      log: {} as Logger,
      group: { namespace, cluster: "cache" },
      source: { involved: () => [{ apiVersion: "apps/v1", kind: "Deployment", name: "cache" }] },
      argoCd,
    }),
  );
  const round = (at) => lookUps.map((lookUp) => lookUp({ leading: true, at, wallTime: 0 })?.fields)[0];
  for (let at = 0; at < 290_000; at += 5000) {
    const fields = round(at);
    if (at <= 60_000) expect(fields).toBeUndefined();
    await setImmediate();
    vi.advanceTimersByTime(5000);
  }
  const fields = round(290_000);
  vi.useRealTimers();
  return fields;
}

test("a cluster without Argo CD gets one request for all groups", async () => {
  const get = vi.fn(() => Promise.reject(new KubeError({ status: 404, reason: "NotFound", message: "" })));
  const kube = { get, list: vi.fn() } as unknown as Kube;
  expect(await fieldsAfterRounds(kube, lookUpArgoCd(kube, {} as Logger, undefined))).toBeUndefined();
  expect(get).toHaveBeenCalledExactlyOnceWith("/apis/argoproj.io");
  expect(kube.list).not.toHaveBeenCalled();
});

describe("a group in a cluster with Argo CD", () => {
  const overridden = applied(RECREATE, ROLLING);
  const rollingOut = { ...overridden, status: { replicas: 2, updatedReplicas: 1 } };

  test.for<[string, object, ArgoApplication[], object]>([
    ["names the field", overridden, [SHOP], { reads: 8, readsEvents: true, fields: ["spec.strategy of Deployment cache"] }],
    ["is silent while no Application is stuck", overridden, [], { reads: 8, readsEvents: true }],
    ["is silent about another Application", overridden, [{ ...SHOP, name: "blog" }], { reads: 8, readsEvents: true }],
    ["waits for the end of a rollout", rollingOut, [SHOP], { reads: 8, readsEvents: false }],
    ["reads no Events if no field is overridden", applied({}, ROLLING), [SHOP], { reads: 1, readsEvents: false }],
    ["reads no Events if Argo CD does not track it", applied(RECREATE, ROLLING, []), [SHOP], { reads: 1, readsEvents: false }],
  ])("%s", async ([, workload, stuck, expected]) => {
    const get = vi.fn(async (_path) => ({ status: {}, ...workload }));
    const stuckApplications = vi.fn(() => stuck);
    const fields = await fieldsAfterRounds({ get }, { mayBeInstalled: async () => true, stuckApplications });
    const reads = get.mock.calls.filter(([path]) => path.includes("/shop/")).length;
    expect({ fields, reads, readsEvents: stuckApplications.mock.calls.length > 0 }).toEqual(expected);
  });
});
