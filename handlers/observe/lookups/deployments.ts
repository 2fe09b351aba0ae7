/** Reads the Deployments on which the policies of handlers/decide/workloads/ decide. Only the leader needs them. */
import type { GroupFacts } from "../../../model/facts.ts";
import { ifRead, type Unread } from "../../../model/lookup.ts";
import type { Memory } from "../../../model/memory.ts";
import { LOOKUP_MS } from "../../../model/timing.ts";
import type { WorkloadFact } from "../../../model/workloads/workloads.ts";
import { mayGrowSoon, singlePods } from "../../decide/workloads/growth.ts";
import { loneMaster } from "../../decide/workloads/leaving.ts";
import { deploymentsAwaitingWork } from "../../decide/workloads/progress-deadline.ts";
import type { GroupOptions } from "../source.ts";
import { Lookup, LookupOfEach, type Need } from "./lookup.ts";
import { findWorkload } from "./workloads.ts";

type Options = Pick<GroupOptions, "kube" | "group" | "log">;
/** undefined: the Deployment does not exist */
type Found = WorkloadFact | undefined;

const WHAT = "a Deployment";
/** A group of one pod needs its Deployment for good. */
const MASTERS_DEPLOYMENT_ROUNDS = 3;
/** A tenant can give each pod of a group its own Deployment. */
const MAX_DEPLOYMENTS = 32;

const reading =
  ({ kube, group }: Options, name: string) =>
  (): Promise<Found> =>
    findWorkload(kube, group.namespace, { kind: "Deployment", name });

function thoseRead(answers: ReadonlyMap<string, Found | Unread>): WorkloadFact[] | undefined {
  return answers.size === 0 ? undefined : [...answers.values()].flatMap((answer) => ifRead(answer) ?? []);
}

export function lookUpMastersDeployment(options: Options): (facts: GroupFacts) => Found | Unread {
  const lookup = new Lookup<Found>(WHAT, options.log);
  return ({ leading, members, lost = [] }) => {
    const master = leading ? loneMaster([...members, ...lost].map(({ pod }) => pod)) : undefined;
    return lookup.of(
      master && {
        occasion: master.deployment,
        maxAgeMs: LOOKUP_MS.mastersDeployment,
        minRounds: MASTERS_DEPLOYMENT_ROUNDS,
        read: reading(options, master.deployment),
      },
    );
  };
}

export function lookUpSinglePodDeployments(options: Options): (facts: GroupFacts) => WorkloadFact[] | undefined {
  const lookups = new LookupOfEach<Found>(WHAT, options.log);
  let known: WorkloadFact[] | undefined;
  return (facts) => {
    const needs = new Map<string, Need<Found>>();
    for (const { deployment, uid } of facts.leading ? singlePods(facts).slice(0, MAX_DEPLOYMENTS) : []) {
      const isGrowing = known?.some((one) => one.name === deployment && mayGrowSoon(one)) === true;
      const maxAgeMs = isGrowing ? LOOKUP_MS.growingDeployment : LOOKUP_MS.singlePodDeployment;
      // A new pod can mean a new roll-out.
      needs.set(deployment, { occasion: uid, maxAgeMs, read: reading(options, deployment) });
    }
    known = thoseRead(lookups.of(needs));
    return known;
  };
}

export function lookUpDeploymentsAtWork(options: Options): (facts: GroupFacts, memory: Memory) => WorkloadFact[] | undefined {
  const lookups = new LookupOfEach<Found>(WHAT, options.log);
  return (facts, memory) => {
    const needs = new Map<string, Need<Found>>();
    for (const name of facts.leading ? deploymentsAwaitingWork(facts, memory).slice(0, MAX_DEPLOYMENTS) : [])
      needs.set(name, { occasion: "work", maxAgeMs: LOOKUP_MS.deploymentAtWork, isDelayed: true, read: reading(options, name) });
    return thoseRead(lookups.of(needs));
  };
}
