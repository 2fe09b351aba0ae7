/** Shows that redis-ha touches no other namespace: neither through the API server, nor by a command to a server. */
import { expect } from "vitest";
import { type K8s, SYSTEM } from "../../scripts/driver/k8s.ts";
import { waitUntil } from "../../scripts/driver/wait.ts";
import { makeNamespace, removeNamespace } from "../e2e/lib/namespace.ts";
import { plainCache, STEP_MS } from "../e2e/lib/plain-cache.ts";
import { namespacesWrittenBy } from "../e2e/lib/rights.ts";
import { CLIENT_NODE } from "./running-client.ts";

/** A drain leaves the pod with this label alone, because its server's counters are the evidence. */
export const BYSTANDER_LABEL = "bystander";

export interface Bystander {
  expectUntouched(namespacesWithGroups: ReadonlySet<string>): Promise<void>;
  remove(): Promise<void>;
}

/** Starts a plain Redis without a password. It has the name and the labels of the application `cache`. */
export async function startBystander(k8s: K8s, cluster: string): Promise<Bystander> {
  const namespace = await makeNamespace(k8s);
  const kubectl = async (...words) => (await k8s.kubectl(["-n", namespace, ...words])).stdout;
  const redisCli = async (...words) => await kubectl("exec", "deployment/cache", "--", "redis-cli", ...words);
  const manifest = JSON.parse(plainCache([]).yaml);
  manifest.items.find(({ kind }) => kind === "Deployment").spec.template.spec.nodeName = CLIENT_NODE;
  await k8s.kubectl(["-n", namespace, "apply", "-f", "-"], { input: JSON.stringify(manifest) });
  await waitUntil("the bystander", STEP_MS, async () => await redisCli("config", "resetstat"));
  await kubectl("label", "pods", "--all", `${BYSTANDER_LABEL}=true`);
  const since = new Date();
  return {
    expectUntouched: async (namespacesWithGroups) => {
      const commands = (await redisCli("info", "commandstats")).match(/(?<=^cmdstat_)[^:]+/gm);
      expect(commands?.filter((name) => name !== "info")).toEqual(["config|resetstat"]);
      // The handlers renew their Lease all the time, which shows that the log has their writes.
      const written = await namespacesWrittenBy(SYSTEM, cluster, since);
      expect(written.filter((one) => !namespacesWithGroups.has(one))).toEqual([SYSTEM]);
    },
    remove: async () => await removeNamespace(k8s, namespace),
  };
}
