/**
 * Compares the RBAC rules in the manifests with the API requests in the audit logs of all test clusters. This file runs
 * after all others (scripts/file-order.ts), so that the logs are complete. To run it alone, first run the other tests with
 * REDIS_HA_KEEP=1, which keeps the clusters and their logs.
 */
import { expect, test } from "vitest";
import { DEPLOYMENT } from "../../model/names.ts";
import { SYSTEM } from "../../scripts/driver/k8s.ts";
import { say } from "../../scripts/driver/wait.ts";
import { allClusters } from "./lib/clusters.ts";
import { askedBy, grantedBy, unusedOf } from "./lib/rights.ts";

test.for([
  // The test ignores denied requests for the rights in `unbound`: a namespace can lack their RoleBinding for a while.
  // It also ignores them for the rights in `former`, except from handlers pods. Version 0.1 had these rights, and
  // webhook-rollout.test.ts runs pods that still try to use them.
  {
    name: "redis-ha",
    roles: ["base/cluster-role.yaml", "base/group-rights.yaml", "base/secret-rights.yaml", "base/role.yaml"],
    unbound: ["base/group-rights.yaml", "base/secret-rights.yaml"],
    former: ["base/webhook-rights.yaml", "base/scale-rights.yaml"],
  },
  {
    name: "redis-ha-webhook",
    roles: ["base/webhook-rights.yaml", "base/scale-rights.yaml"],
    unbound: ["base/scale-rights.yaml"],
    former: [],
  },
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
  // Skip the verb `bind`. The audit log never shows it, because it is checked as part of creating a RoleBinding.
  expect(
    unusedOf(
      granted.filter(({ right }) => !right.startsWith("bind ")),
      asked,
    ),
  ).toEqual([]);
});
