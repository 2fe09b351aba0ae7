/** Reports what other programs do to the group: they scale it down, or sync it in vain. Undoes nothing. */

import { ADVICE } from "../../../model/advice/catalogue.ts";
import { workloadNamed } from "../../../model/advice/kubectl.ts";
import type { GroupFacts } from "../../../model/facts.ts";
import { ANNOTATION } from "../../../model/names.ts";
import type { Notice } from "../../../model/plan.ts";
import { REASON } from "../../../model/reasons.ts";
import { withHelp } from "../../../model/status/causes.ts";
import { listed } from "../../../model/text/short.ts";
import type { UnstartedVolume } from "../../../model/workloads/other-controllers.ts";
import type { WorkloadScale } from "../../../model/workloads/workloads.ts";
import { NOTHING, type Policy } from "../policy.ts";
import { toChoose } from "../promotion/choice.ts";

export const otherControllers: Policy = ({ facts }) => {
  const notices = [scaledDown(facts), outOfSync(facts)].flatMap((notice) => notice ?? []);
  return notices.length === 0 ? NOTHING : { actions: [], notices };
};

function scaledDown(facts: GroupFacts): Notice | undefined {
  const workload = facts.scale?.workloads.find(({ replicas, annotated = 0 }) => replicas < annotated);
  if (workload?.annotated === undefined) return undefined;
  const message = withHelp(
    `${whoScaled(workload)}, below ${ANNOTATION.replicas}=${workload.annotated}. redis-ha does not undo that`,
    `unless you want fewer pods, raise the minimum of the autoscaler or script, and run: ${toScale(facts, workload, workload.annotated)}`,
  );
  return { reason: REASON.ScaledDown, message };
}

/** Says why a recovery has halted, and gives the two ways out. */
export function unstartedMessage(facts: GroupFacts, { claim, workload, neededReplicas }: UnstartedVolume): string {
  const replicas = Math.max(neededReplicas, workload.annotated ?? 0);
  return (
    `the newest data is on the PVC ${claim}, and no pod will start on it: ${whoScaled(workload)}. ` +
    `To start that pod: ${toScale(facts, workload, replicas)} ; or to give up its data: ${toChoose(facts)}`
  );
}

function whoScaled({ kind, name, replicas, scaledBy }: WorkloadScale): string {
  if (scaledBy === undefined) return `${kind} ${name} has replicas: ${replicas}`;
  const who = scaledBy === "kube-controller-manager" ? `a HorizontalPodAutoscaler (${scaledBy})` : scaledBy;
  return `${who} has scaled ${kind} ${name} to ${replicas}`;
}

const toScale = ({ group }: GroupFacts, workload: WorkloadScale, replicas: number): string =>
  ADVICE.scale(workloadNamed(group.namespace, workload), replicas).text;

function outOfSync({ argoDrift }: GroupFacts): Notice | undefined {
  if (argoDrift === undefined) return undefined;
  const { application, fields } = argoDrift;
  const cause =
    `Argo CD's Application ${application.name} stays OutOfSync after each sync. redis-ha has to override ${listed(fields)}, ` +
    "and by default Argo CD counts that as a difference";
  return { reason: REASON.ArgoCdOutOfSync, message: withHelp(cause, ADVICE.compareWithWebhooks(application).text) };
}
