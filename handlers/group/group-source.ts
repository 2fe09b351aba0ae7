/** Gives each group's loop its own data from the Kubernetes watches that all groups share. */

import type { Kube } from "../../kube/client.ts";
import type { MemoryBudget } from "../../kube/limits/memory-budget.ts";
import { areCostly, selects } from "../../kube/selector.ts";
import {
  type EndpointSlice,
  keyOf,
  type NetworkPolicy,
  type ObjectRef,
  type Pod,
  type PodDisruptionBudget,
  type Service,
} from "../../kube/types.ts";
import type { ObjectWatch } from "../../kube/watch.ts";
import { memoizeByVersion, readOnce } from "../../model/derived.ts";
import type { GroupId, PodFact } from "../../model/facts.ts";
import { budgetName, MARK, networkPolicyName, sentinelBudgetName } from "../../model/names.ts";
import type { GroupSettings } from "../../model/settings/settings.ts";
import { unpackTimelines } from "../../model/status/timeline.ts";
import { type Logger, logFault } from "../../report/log.ts";
import { isSecondName, withTakenService } from "../act/objects/existing-service.ts";
import { MAX_FORMER } from "../act/objects/service-repairs.ts";
import { networkPolicyFacts } from "../decide/objects/network-policy.ts";
import { askSlices, EndpointsView } from "../observe/services/endpoints-view.ts";
import { masterServiceNames } from "../observe/services/master-service.ts";
import { isOwn, serviceFact } from "../observe/services/service-fact.ts";
import type { GroupSource } from "../observe/source.ts";
import { addressState } from "../observe/watch/address-state.ts";
import { budgetFacts } from "../observe/watch/budget-facts.ts";
import { claimsLike } from "../observe/watch/claims.ts";
import type { Indexes } from "../observe/watch/indexes.ts";
import { type NodeFacts, withNode } from "../observe/watch/nodes.ts";
import { podFact } from "../observe/watch/pod-fact.ts";
import type { ProxyWatch } from "../observe/watch/proxy-watch.ts";
import { rivalsOf } from "../observe/watch/rivals.ts";
import type { SelectingServices } from "../observe/watch/selecting-services.ts";
import { settingsPod, withLastValid, withOptionalPassword } from "../observe/watch/valid-settings.ts";
import { podRef, type WorkloadRefs } from "../observe/watch/workload-refs.ts";

/** The watches and caches that all groups share. */
export interface Watches {
  readonly kube: Kube;
  readonly log: Logger;
  /** whether this process holds the Lease */
  readonly leading: () => boolean;
  /** how many times this process has become the leader */
  readonly term: () => number;
  readonly pods: ObjectWatch<Pod>;
  readonly services: ObjectWatch<Service>;
  readonly selecting?: SelectingServices;
  readonly slices: ObjectWatch<EndpointSlice>;
  readonly proxies: ProxyWatch;
  readonly disruptionBudgets: ObjectWatch<PodDisruptionBudget>;
  readonly policies: ObjectWatch<NetworkPolicy>;
  /** Reports whether all PodDisruptionBudgets and NetworkPolicies of a namespace fit within the memory limit. */
  readonly secondaryMemory: MemoryBudget;
  /** empty if the handlers watch only one namespace */
  readonly nodes: NodeFacts;
  readonly workloads: WorkloadRefs;
  readonly indexes: Indexes;
  /** made by `podReader`; all groups share it, so that each version of a pod is read only once */
  readonly readPod: (pod: Pod) => PodFact | undefined;
}

// Cached, because every round of every group needs these facts. Parsing all annotations each time took a third of the
// CPU time of an idle process.
const readTimelines = readOnce(({ metadata }: Service) => unpackTimelines(metadata?.annotations?.[MARK.timelines]));
const readService = readOnce(serviceFact);

/** @param forbidden annotations that this installation does not allow */
export const podReader = (forbidden?: ReadonlySet<string>): Watches["readPod"] => readOnce((pod: Pod) => podFact(pod, forbidden));

/** Returns the data that one group reads from the watches. Most results are cached until a watch has changed. */
export function groupSource(watches: Watches, group: GroupId): GroupSource & { readonly endpoints: EndpointsView } {
  const {
    kube,
    log,
    leading,
    term,
    pods,
    services,
    slices,
    proxies,
    disruptionBudgets,
    policies,
    nodes,
    workloads,
    indexes,
    readPod,
  } = watches;
  const { namespace, cluster } = group;
  // A number that rises with each change of a pod or node. Each round uses the pod facts and the settings many times,
  // so they are computed again only when this number has changed.
  const podsVersion = (): number => pods.changes + nodes.changes;
  const own = (): readonly Pod[] => indexes.podsOf(`${namespace}/${cluster}`);
  let lastFacts: readonly PodFact[] = [];
  const facts = memoizeByVersion(podsVersion, (): readonly PodFact[] => {
    lastFacts = own()
      .flatMap((pod) => readPod(pod) ?? [])
      .map((fact) => withLastValid(fact, lastFacts))
      .map((fact) => withNode(fact, nodes.all()));
    return lastFacts;
  });
  let lastSettings: GroupSettings | undefined;
  let askingEndpoints = false;
  const annotated = memoizeByVersion(podsVersion, (): GroupSettings => {
    const newest = settingsPod(facts());
    // Use the group name from the pod's spec (`groupOf` in observe/watch/pod-spec.ts). Ignore the name in the annotation,
    // because users can change an annotation on a running pod.
    if (newest !== undefined) lastSettings = { ...withOptionalPassword(newest.settings, facts()), cluster };
    if (lastSettings === undefined) throw new Error(`group ${namespace}/${cluster} has no pod`);
    return lastSettings;
  });
  const settings = memoizeByVersion(
    () => podsVersion() + services.changes,
    (): GroupSettings => withTakenService(annotated(), facts(), () => indexes.servicesOf(`${namespace}/${cluster}`)),
  );
  const service = (name: string): Service | undefined => {
    const found = services.items().get(`${namespace}/${name}`);
    return found !== undefined && isOwn(found, group) ? found : undefined;
  };
  const endpoints = new EndpointsView(() => indexes.slicesOf(`${namespace}/${master()}`));
  const master = memoizeByVersion(
    () => podsVersion() + services.changes,
    (): string => {
      const names = masterServiceNames(group, settings());
      return names.find((name) => service(name) !== undefined) ?? names[0];
    },
  );
  const formerMasterServices = (): Service[] =>
    indexes
      .servicesOf(`${namespace}/${cluster}`)
      .filter(({ metadata }) => metadata?.name !== master())
      .filter(
        ({ metadata }) =>
          [MARK.master, MARK.follows].some((key) => metadata?.annotations?.[key] !== undefined) ||
          isSecondName(metadata?.name, settings(), facts()),
      );
  return {
    pods: facts,
    nodes: () => nodes.all(),
    addressState: (pod) => addressState(pods, namespace, pod),
    settings,
    leading,
    term,
    endpoints,
    budgets: () => {
      if (disruptionBudgets.lastEventAt === 0 || !watches.secondaryMemory.isComplete(namespace)) return [];
      const named = [budgetName(cluster), sentinelBudgetName(cluster)].flatMap(
        (name) => disruptionBudgets.items().get(`${namespace}/${name}`) ?? [],
      );
      const near = [...new Set([...named, ...indexes.budgetsFor(group)])];
      if (
        areCostly(
          near.map(({ spec }) => spec?.selector),
          own().length,
        )
      )
        return [];
      const labelled = [...own(), ...indexes.jobPodsOf(`${namespace}/${cluster}`)];
      return (["redis", "sentinels"] as const).map((part) => budgetFacts(part, cluster, labelled, near));
    },
    networkPolicies: () => {
      if (policies.lastEventAt === 0 || !watches.secondaryMemory.isComplete(namespace))
        return networkPolicyFacts(group, own(), undefined);
      const named = policies.items().get(`${namespace}/${networkPolicyName(cluster)}`);
      const near = [...(named === undefined ? [] : [named]), ...indexes.policiesFor(group)];
      if (
        areCostly(
          near.map(({ spec }) => spec?.podSelector),
          own().length,
        )
      )
        return networkPolicyFacts(group, own(), undefined);
      return networkPolicyFacts(group, own(), new Map(near.map((policy) => [keyOf(policy), policy])));
    },
    proxiesFreeInMs: () => proxies.freeInMs(),
    masterServiceName: master,
    // Call `master()` only when the settings are known, because it throws for a group that has never had a pod. The
    // admin server can request the timelines before the first round has read the settings.
    timelines: () => {
      const found = lastSettings === undefined ? undefined : service(master());
      return found === undefined ? [] : readTimelines(found);
    },
    service,
    services: () => indexes.servicesOf(`${namespace}/${cluster}`),
    selectingServices: () => watches.selecting?.of(namespace, facts()),
    rivals: (name) => rivalsOf(group, name, pods.items().values()),
    selectsPod: (selector) => own().some(({ metadata }) => selects({ matchLabels: selector }, metadata?.labels ?? {})),
    masterService: (name) => {
      const found = service(name);
      return found === undefined ? undefined : readService(found);
    },
    formerMasterServices,
    followers: memoizeByVersion(
      () => podsVersion() + services.changes,
      () =>
        formerMasterServices()
          .slice(0, MAX_FORMER)
          .flatMap((follower) => readService(follower) ?? []),
    ),
    learnService: (answer) => services.learn(answer),
    askEndpoints: () => {
      if (askingEndpoints) return;
      askingEndpoints = true;
      askSlices(kube, namespace, master())
        .then((found) => {
          for (const slice of found ?? []) slices.learn(slice);
        })
        .catch(logFault(log, "the EndpointSlices of the master Service could not be processed", { namespace, cluster }))
        .finally(() => {
          askingEndpoints = false;
        });
    },
    outsiders: (signal) => workloads.outsiders(own(), service(master()), signal),
    claims: (names, signal) => claimsLike(kube, namespace, names, signal),
    involved: (): ObjectRef[] => {
      const found = service(master());
      const { name, uid } = found?.metadata ?? {};
      const ref =
        name === undefined ? [] : [{ apiVersion: "v1", kind: "Service", namespace, name, ...(uid === undefined ? {} : { uid }) }];
      const refs = [...ref, ...workloads.of(own())];
      // If neither the Service nor a workload is known, the pods get the Events.
      return refs.length > 0 ? refs : own().map(podRef);
    },
  };
}
