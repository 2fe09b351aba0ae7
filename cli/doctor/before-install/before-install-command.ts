/** `redis-ha doctor --before-install`: shows what the installation creates, and whether the cluster can run it. */
import type { Kube } from "../../../kube/client.ts";
import { manifests } from "../../install/manifests.ts";
import { colorsFor, print, progress } from "../../terminal.ts";
import { exitCode } from "../examine.ts";
import { readCluster } from "./cluster-facts.ts";
import { planOf } from "./install-plan.ts";
import { renderPlan, renderVerdict } from "./render-plan.ts";
import { checkCluster } from "./requirement-checks.ts";

/** Prints the report, and returns the exit code. */
export async function beforeInstall(kube: Kube, json: boolean): Promise<number> {
  const objects = manifests();
  const plan = planOf(objects);
  const facts = await progress("checking the cluster", readCluster(kube, objects));
  const verdict = checkCluster(facts, plan);
  const colors = colorsFor();
  if (json) print(JSON.stringify({ ...verdict, notLookedAt: facts.unread, installs: plan }, null, 2));
  else print([...renderPlan(plan, colors), ...renderVerdict(verdict, facts.unread, colors)]);
  // Do not require `facts.proxy` (kube-proxy or its replacement). Many clusters have no ConfigMap that identifies the
  // proxy, and the proxy check never changes the exit code.
  const isComplete = [facts.nodes, facts.missingKinds, facts.missingRights].every((part) => part !== undefined);
  return exitCode(verdict.findings, isComplete);
}
