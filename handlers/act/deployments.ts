/** Writes to a group's Deployments. Each write names the version on which its policy has decided, and fails for a newer one. */
import { PATH } from "../../kube/paths.ts";
import { ADVICE } from "../../model/advice/catalogue.ts";
import { ifRead } from "../../model/lookup.ts";
import type { ScaleForMoveAction } from "../../model/plan.ts";
import { REASON } from "../../model/reasons.ts";
import type { GrowAction, RenewDeadlineAction } from "../../model/workloads/workloads.ts";
import { findWorkload } from "../observe/lookups/workloads.ts";
import { recordSecondPod } from "./claims/claims.ts";
import { type ActContext, type ActResult, DONE } from "./context.ts";
import { recordMoves } from "./evict.ts";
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

/** The record exists for as long as the second pod may, so that any leader takes that pod back. */
export async function scaleForMove(context: ActContext, action: ScaleForMoveAction): Promise<ActResult> {
  const { name, replicas } = action;
  const recorded = replicas === 2 ? await recordMoves(context, action) : DONE;
  if (recorded.outcome !== "done") return recorded;
  const { kube, group } = context;
  const original = ifRead(context.facts.pool)?.original;
  const scale = async (): Promise<void> => {
    if (replicas === 2 && original !== undefined) await recordSecondPod(kube, group.namespace, original, name);
    const stored = await findWorkload(kube, group.namespace, { kind: "Deployment", name });
    // Any other number is somebody's own scaling, which stays.
    if (stored?.replicas !== (replicas === 2 ? 1 : 2)) return;
    const patch = { metadata: { resourceVersion: stored.resourceVersion }, spec: { replicas } };
    await kube.mergePatch(PATH.deployments(group.namespace, name, "scale"), patch);
  };
  const result = await patched(`Deployment ${name}`, scale());
  return replicas === 1 && result.outcome === "done" ? await recordMoves(context, action) : result;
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
