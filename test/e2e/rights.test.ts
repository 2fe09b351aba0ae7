/**
 * Compares the RBAC rules in the manifests with the API requests in the audit logs of all test clusters. This file runs
 * after all others (scripts/testing/file-order.ts), so that the logs are complete. To run it alone, first run the other tests with
 * REDIS_HA_KEEP=1, which keeps the clusters and their logs.
 */
import { expect, test } from "vitest";
import { DEPLOYMENT } from "../../model/names.ts";
import { SYSTEM } from "../../scripts/driver/k8s.ts";
import { say } from "../../scripts/driver/wait.ts";
import { allClusters } from "./lib/clusters.ts";
import { ACCOUNTS, askedBy, grantedBy } from "./lib/rights.ts";

test.for(ACCOUNTS)("the account $name was denied nothing", async ({ name, unbound, former }) => {
  const rightsIn = (files: readonly string[]): Set<string> => new Set(grantedBy(...files).map(({ right }) => right));
  const [unboundRights, formerRights] = [rightsIn(unbound), rightsIn(former)];
  const isExpected = (right: string, pod: string): boolean =>
    unboundRights.has(right) || (formerRights.has(right) && !pod.startsWith(DEPLOYMENT.handlers));
  const asked = await askedBy(SYSTEM, allClusters(), { name, isExpected });
  const requests = [...asked.used.values()].reduce((sum, count) => sum + count, 0);
  say(`${requests} requests of the account ${name} with ${asked.used.size} rights`);
  expect(requests).toBeGreaterThan(0);
  expect([...asked.denied].map(([right, example]) => `${right} was denied: ${example}; add it to a role`)).toEqual([]);
});
