/** When redis-ha says that Argo CD stays OutOfSync because of it. The API server is a stand-in. */
import { setImmediate } from "node:timers/promises";
import { describe, expect, test, vi } from "vitest";
import { readStuckApplications } from "../../../handlers/lookups/argo-applications.ts";
import { lookUpArgoDrift } from "../../../handlers/lookups/argo-drift.ts";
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
    const kube = { get: async () => ({}), list: async () => ({ items }) } as unknown as Kube;
    expect(await readStuckApplications(kube, undefined, Date.now())).toEqual(isStuck ? [SHOP] : []);
  });
});

test("a cluster without Argo CD is not asked for its Events", async () => {
  const get = () => Promise.reject(new KubeError({ status: 404, reason: "NotFound", message: "" }));
  const kube = { get, list: () => expect.unreachable() } as unknown as Kube;
  expect(await readStuckApplications(kube, undefined, Date.now())).toEqual([]);
});

describe("a group with Recreate in Git", () => {
  test.for<[string, ArgoApplication[], object, number, string[] | undefined]>([
    ["names the field", [SHOP], {}, 1, ["spec.strategy of Deployment cache"]],
    ["reads nothing while no Application is stuck", [], {}, 0, undefined],
    ["is silent about another Application", [{ ...SHOP, name: "blog" }], {}, 1, undefined],
    ["is silent during a rollout", [SHOP], { replicas: 2, updatedReplicas: 1 }, 1, undefined],
  ])("%s", async ([, stuck, status, reads, fields]) => {
    const get = vi.fn(async () => ({ ...applied(RECREATE, ROLLING), status }));
    const lookUp = lookUpArgoDrift({
      kube: { get } as unknown as Kube,
      log: {} as Logger,
      group: { namespace: "shop", cluster: "cache" },
      source: { involved: () => [{ apiVersion: "apps/v1", kind: "Deployment", name: "cache" }] },
      stuckApplications: () => stuck,
    });
    for (const at of [0, 1000, 2000, 30_000]) {
      expect(lookUp({ leading: true, at, wallTime: 0 })).toBeUndefined();
      await setImmediate();
    }
    expect(lookUp({ leading: true, at: 60_000, wallTime: 0 })?.fields).toEqual(fields);
    expect(get).toHaveBeenCalledTimes(reads);
  });
});
