/** Restarts the workloads of one group, one after the other, and waits until the group has recovered from each. */
import { setTimeout as sleep } from "node:timers/promises";
import { PATH } from "../../kube/paths.ts";
import { Problem } from "../exit.ts";
import type { GroupName, Target } from "../target.ts";
import { progress } from "../terminal.ts";
import { readGroup } from "./read-groups.ts";
import {
  type Choice,
  lastingFault,
  nameOfWorkload,
  planRestart,
  type SeenGroup,
  type SeenWorkload,
  type Step,
  stillMissing,
} from "./restart-plan.ts";

export interface Run {
  readonly target: Target;
  readonly choice: Choice;
  /** how long one workload may take */
  readonly withinMs: number;
  readonly signal: AbortSignal;
}

export interface GroupResult {
  readonly outcome: "restarted" | "current" | "skipped" | "failed";
  readonly why?: string;
}

const EVERY_MS = 1000;
/** The key of `kubectl rollout restart`. Argo CD leaves it alone, because no manifest has it. */
const RESTARTED_AT = "kubectl.kubernetes.io/restartedAt";
/** Flux removes the fields of a manager whose name begins with "kubectl", which would restart the pods again. */
const FIELD_MANAGER = "redis-ha-restart";

/** Never rejects. An abort of the signal is a failure. */
export async function restartGroup(run: Run, name: GroupName): Promise<GroupResult> {
  try {
    // The plan that the user saw can be hours old by now.
    const step = await settledStep(run, name);
    if (step.action === "none") return { outcome: "current" };
    if (step.action !== "restart") return { outcome: "skipped", why: step.why };
    for (const workload of step.workloads) {
      await restartWorkload(run, name, workload);
      await waitFor(run, name, nameOfWorkload(workload), (group) => stillMissing(group, workload.pods));
    }
    return { outcome: "restarted" };
  } catch (error) {
    return { outcome: "failed", why: (run.signal.aborted ? run.signal.reason : error).message };
  }
}

async function settledStep(run: Run, name: GroupName): Promise<Step> {
  const settled = await waitFor(run, name, "an earlier change", (group) => {
    const step = planRestart(group, run.choice);
    return step.action === "wait" ? step.why : undefined;
  });
  return planRestart(settled, run.choice);
}

async function restartWorkload({ target, signal }: Run, { namespace }: GroupName, { kind, name }: SeenWorkload): Promise<void> {
  signal.throwIfAborted();
  const path = kind === "deployment" ? PATH.deployments(namespace, name) : PATH.statefulSets(namespace, name);
  const template = { metadata: { annotations: { [RESTARTED_AT]: new Date().toISOString() } } };
  await target.kube.mergePatch(path, { spec: { template } }, { query: { fieldManager: FIELD_MANAGER } });
}

/**
 * Reads the group until nothing is missing. A read that fails is repeated, because the handlers may restart meanwhile.
 * @throws Problem at the time limit, or at a fault that will not pass
 */
async function waitFor(
  { target, withinMs, signal }: Run,
  name: GroupName,
  subject: string,
  missingIn: (group: SeenGroup) => string | undefined,
): Promise<SeenGroup> {
  const deadline = performance.now() + withinMs;
  let missing: string | undefined = "it is being read";
  const poll = async (): Promise<SeenGroup> => {
    for (;;) {
      const group = await readGroup(target, name).catch((error: Error) => error);
      if (group instanceof Error) missing = group.message;
      else {
        missing = missingIn(group);
        if (missing === undefined) return group;
        const fault = lastingFault(group);
        if (fault !== undefined) throw new Problem(fault);
      }
      if (performance.now() > deadline)
        throw new Problem(`${subject} is not complete after ${withinMs / 1000} s (--timeout): ${missing}`);
      await sleep(EVERY_MS, undefined, { signal });
    }
  };
  return await progress(() => `${name.namespace}/${name.cluster}, ${subject}: ${missing}`, poll());
}
