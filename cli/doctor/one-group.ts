/** Narrows doctor's facts to the installation and one group. */
import type { KubeObject } from "../../kube/types.ts";
import { ANNOTATION, LABEL } from "../../model/names.ts";
import { Problem } from "../exit.ts";
import type { GroupName, Target } from "../target.ts";
import type { Facts } from "./findings.ts";
import { gather } from "./gather.ts";
import { refusedPods } from "./refused-pods.ts";
import { groupOfWorkload } from "./workloads.ts";

/** @throws Problem if the group does not exist */
export async function gatherForGroup(target: Target, { namespace, cluster }: GroupName): Promise<Facts> {
  const all = await gather({ ...target, namespace }, cluster);
  const facts = aboutGroup(all, cluster);
  if (facts.groups.length + facts.pods.length + refusedPods(facts).length > 0 || facts.unread.length > 0) return facts;
  if (facts.forbidden?.includes("pods")) throw new Problem(`you may not list the pods of namespace ${namespace}`);
  const known = all.groups.map((group) => group.cluster).join(", ");
  const help = known === "" ? "redis-ha status -A shows all groups" : `there are: ${known}`;
  throw new Problem(`there is no group ${cluster} in namespace ${namespace}; ${help}`);
}

/** @param facts those of the group's namespace */
export function aboutGroup(facts: Facts, cluster: string): Facts {
  const belongs = ({ metadata }: KubeObject): boolean =>
    (metadata?.labels?.[LABEL.cluster] ?? metadata?.annotations?.[ANNOTATION.cluster]) === cluster;
  return {
    ...facts,
    pods: facts.pods.filter(belongs),
    neighbours: facts.pods.filter((pod) => !belongs(pod)),
    statefulSets: facts.statefulSets?.filter((one) => groupOfWorkload(one) === cluster),
    groupDeployments: facts.groupDeployments?.filter((one) => groupOfWorkload(one) === cluster),
    claims: facts.claims?.filter(belongs),
    groups: facts.groups.filter((group) => group.cluster === cluster),
    tlsSecrets: facts.tlsSecrets.filter((secret) => secret.cluster === cluster),
  };
}
