/** Writes to a group's Deployments. Each write names the version on which its policy has decided, and fails for a newer one. */
import { PATH } from "../../kube/paths.ts";
import { ADVICE } from "../../model/advice/catalogue.ts";
import { REASON } from "../../model/reasons.ts";
import type { GrowAction, RenewDeadlineAction } from "../../model/workloads/workloads.ts";
import type { ActContext, ActResult } from "./context.ts";
import { patched } from "./marks.ts";

export async function grow({ kube, group, say }: ActContext, { deployment, replicas }: GrowAction): Promise<ActResult> {
  const { name, resourceVersion } = deployment;
  const patch = { metadata: { resourceVersion }, spec: { replicas } };
  const result = await patched(`Deployment ${name}`, kube.mergePatch(PATH.deployments(group.namespace, name, "scale"), patch));
  if (result.outcome === "done")
    say(REASON.ScaledUp, `Deployment ${name} grows from 1 to ${replicas} pods as requested, because its rollout has ended`);
  if (result.outcome === "failed") {
    const command = ADVICE.scale({ namespace: group.namespace, kind: "deployment", name }, replicas).text;
    say(REASON.Stalled, `Deployment ${name} has 1 of ${replicas} pods. Run: ${command}. redis-ha could not scale ${result.why}`);
  }
  return result;
}

export async function renewDeadline(
  { kube, group, say }: ActContext,
  { deployment, conditions }: RenewDeadlineAction,
): Promise<ActResult> {
  const { name, resourceVersion } = deployment;
  const patch = { metadata: { resourceVersion }, status: { conditions } };
  const result = await patched(`Deployment ${name}`, kube.mergePatch(PATH.deployments(group.namespace, name, "status"), patch));
  const message = `the progress deadline of Deployment ${name} begins anew, because a pod makes progress with its data`;
  if (result.outcome === "done") say(REASON.DeadlineRenewed, message);
  return result;
}
