/** Reads where a group's workloads keep their annotations, so that the next step of its password can be printed. */
import { type AdvisedWorkload, workloadNamed } from "../../../model/advice/kubectl.ts";
import type { GroupFacts } from "../../../model/facts.ts";
import type { Memory } from "../../../model/memory.ts";
import { LOOKUP_MS } from "../../../model/timing.ts";
import { refusesSinceOpen } from "../../decide/users/refused-logins.ts";
import type { GroupOptions } from "../source.ts";
import { Lookup } from "./lookup.ts";
import { findWorkload } from "./workloads.ts";

const MAX_WORKLOADS = 4;

export function lookUpPasswordWorkloads({
  kube,
  group,
  source,
  log,
}: GroupOptions): (facts: GroupFacts, memory: Memory) => GroupFacts["passwordWorkloads"] {
  const lookup = new Lookup<readonly AdvisedWorkload[]>("the workloads of a group", log);

  async function read(): Promise<AdvisedWorkload[]> {
    const found: AdvisedWorkload[] = [];
    for (const { kind, name } of source.involved()) {
      if ((kind !== "Deployment" && kind !== "StatefulSet") || found.length === MAX_WORKLOADS) continue;
      const workload = await findWorkload(kube, group.namespace, { kind, name });
      if (workload !== undefined) found.push({ ...workloadNamed(group.namespace, workload), annotations: workload.annotations });
    }
    return found.sort((one, other) => (one.name < other.name ? -1 : 1));
  }

  return (facts, memory) => {
    const isNeeded =
      facts.settings.authOptional === true || facts.runTimePassword !== undefined || refusesSinceOpen(facts.at, memory.refusals);
    if (!isNeeded) return lookup.of(undefined);
    // Each step brings pods of a new revision.
    const revisions = new Set(facts.members.map(({ pod }) => pod.revision));
    const occasion = `${[...revisions].sort()} ${source.involved().length}`;
    return lookup.of({ occasion, maxAgeMs: LOOKUP_MS.passwordWorkloads, read, ifFailed: () => [] });
  };
}
