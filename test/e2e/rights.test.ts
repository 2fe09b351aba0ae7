/**
 * Compares the rights in the manifests with the requests of the whole run, from the audit logs of all clusters. This
 * file runs after all others (lib/file-order.ts). Run alone, it covers only what a kept cluster (REDIS_HA_KEEP=1) has
 * logged.
 */
import { expect, test } from "vitest";
import { DEPLOYMENT } from "../../model/names.ts";
import { allClusters } from "./lib/clusters.ts";
import { SYSTEM } from "./lib/k8s.ts";
import { askedBy, grantedBy, unusedOf } from "./lib/rights.ts";
import { say } from "./lib/wait.ts";

test.for([
  // Refusals are ignored for the rights in the files of `unbound` and `former`.
  // `unbound`: a namespace can lack the RoleBinding for these rights for a while.
  // `former`: only for the pods of version 0.1, which had these rights. webhook-rollout.test.ts starts such pods.
  {
    name: "redis-ha",
    roles: ["base/cluster-role.yaml", "base/group-rights.yaml", "base/secret-rights.yaml", "base/role.yaml"],
    unbound: ["base/group-rights.yaml", "base/secret-rights.yaml"],
    former: ["base/webhook-rights.yaml"],
  },
  { name: "redis-ha-webhook", roles: ["base/webhook-rights.yaml"], unbound: [], former: [] },
])("the account $name was denied nothing, and uses every right of its roles", async ({ name, roles, unbound, former }) => {
  const rightsIn = (files: readonly string[]): Set<string> => new Set(grantedBy(...files).map(({ right }) => right));
  const [unboundRights, formerRights] = [rightsIn(unbound), rightsIn(former)];
  const isExpected = (right: string, pod: string): boolean =>
    unboundRights.has(right) || (formerRights.has(right) && !pod.startsWith(DEPLOYMENT.handlers));
  const asked = await askedBy(SYSTEM, allClusters(), { name, isExpected });
  const requests = [...asked.used.values()].reduce((sum, count) => sum + count, 0);
  say(`${requests} requests of the account ${name} with ${asked.used.size} rights`);
  expect(requests).toBeGreaterThan(0);
  const granted = grantedBy(...roles);
  expect([...asked.denied].map(([right, example]) => `${right} was denied: ${example}; add it to a role`)).toEqual([]);
  // `bind` is checked within the request that creates a RoleBinding, so the log does not show it.
  expect(
    unusedOf(
      granted.filter(({ right }) => !right.startsWith("bind ")),
      asked,
    ),
  ).toEqual([]);
});
