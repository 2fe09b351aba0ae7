/** Checks whether a group's size or settings can lose data, block writes or block a drain. The checks are pure. */

import { areCostly, selects } from "../../kube/selector.ts";
import type { Pod } from "../../kube/types.ts";
import type { Advice } from "../../model/advice/advice.ts";
import { ADVICE } from "../../model/advice/catalogue.ts";
import { hasOptionalPassword } from "../../model/advice/password-steps.ts";
import { ANNOTATION, budgetName, LABEL } from "../../model/names.ts";
import { REASON } from "../../model/reasons.ts";
import { minReplicasFor } from "../../model/settings/settings.ts";
import { awaitsGrant } from "../../model/volumes/pool.ts";
import { SERVER_CHECKS } from "../../webhook/pod/server-checks.ts";
import { type Check, type Facts, type Finding, finding } from "./findings.ts";
import { type GroupPods, groupsOf, type NewestPod, ofNewestPods, ofServers, printedPodsOf, remarksOn } from "./group-pods.ts";
import { placeOfOption } from "./option-place.ts";
import { awaitedBy, statusOf, whileWaiting } from "./passing.ts";
import { exposingServices } from "./service-check.ts";
import { advisedWorkload, ownerOf } from "./workloads.ts";

export const sizes: Check = (facts) => {
  const judged = new Set(facts.groups.flatMap(({ namespace, cluster, survival }) => (survival ? `${namespace}/${cluster}` : [])));
  return groupsOf(facts).flatMap((group) => {
    // The handlers have no judgement while the master changes or is late with an answer.
    const isLeftToHandlers = judged.has(group.name) || awaitedBy(statusOf(facts, group)) !== undefined;
    return whileWaiting(awaitedSize(facts, group), shape(facts, group, isLeftToHandlers));
  });
};

/** What to wait for while the group has other pods than its workloads ask for. */
export function awaitedSize(facts: Facts, group: GroupPods): string | undefined {
  const pods = new Set([...group.redis.map(({ pod }) => pod), ...group.sentinels]);
  const isScaledDown = statusOf(facts, group)?.notices.some(({ reason }) => reason === REASON.ScaledDown) === true;
  const isResizing = [...Map.groupBy(pods, (pod) => ownerOf(facts, pod))].some(([owner, own]) => {
    const willGrow = own.length === 1 && own[0]?.metadata?.annotations?.[ANNOTATION.replicas] !== undefined;
    return owner?.spec?.replicas !== own.length || (willGrow && !isScaledDown);
  });
  return isResizing ? awaitedBy(statusOf(facts, group)) : undefined;
}

export const volumes: Check = (facts) => [
  ...groupsOf(facts).flatMap((group) => [...noVolumes(group), ...sharedClaim(group)]),
  ...ofNewestPods(facts, (newest) => unusedVolume(facts, newest)),
];

export const startCode = ofServers("data", SERVER_CHECKS.startCode, ":");

export const ownPasswords: Check = (facts) => {
  const groups = groupsOf(facts);
  const neighbours = groupsOf({ pods: facts.neighbours ?? [] });
  return [...ofNewestPods(facts, (newest) => noPassword(facts, newest)), ...sharedPasswords(groups, neighbours)];
};

export const writeSettings: Check = (facts) =>
  ofNewestPods(facts, (newest) => whileWaiting(awaitedSize(facts, newest.group), minReplicas(newest)));

export const imageTags = ofServers("data", SERVER_CHECKS.image);

export const budgets: Check = (facts) => groupsOf(facts).flatMap((group) => disruption(group, facts));

/**
 * Finds groups that share a password. Sentinel identifies Redis servers by address only. If a pod gets the former
 * address of another group's pod, only different passwords keep the two groups apart.
 */
function sharedPasswords(checked: readonly GroupPods[], neighbours: readonly GroupPods[]): Finding[] {
  const namesBySecret = new Map<string, string[]>();
  for (const { name, namespace, redis } of [...checked, ...neighbours]) {
    const auth = redis[0]?.fact.settings.auth;
    if (auth?.kind !== "secret") continue;
    const secret = `${namespace}/${auth.name}, key ${auth.key}`;
    namesBySecret.set(secret, [...(namesBySecret.get(secret) ?? []), name]);
  }
  return [...namesBySecret].flatMap(([secret, names]) =>
    names.length < 2 || names.every((name) => neighbours.some((group) => group.name === name))
      ? []
      : [
          finding(
            "warning",
            "data",
            `${names.join(" and ")} use the same password (Secret ${secret}). If a pod address is reused, a server could replicate from the other group's master and lose its data`,
            ADVICE.useOwnSecret(),
          ),
        ],
  );
}

/** @param isLeftToHandlers the handlers judge the places of the pods (survival-check.ts) */
function shape(facts: Facts, { name, redis, sentinels }: GroupPods, isLeftToHandlers: boolean): Finding[] {
  const [some, count] = [redis[0]?.pod, sentinels.length];
  const [workload, ofSentinels] = [advisedWorkload(facts, some), advisedWorkload(facts, sentinels[0])];
  // Unlike a scaling, the annotation outlasts the next apply.
  const grow =
    some?.metadata?.annotations?.[ANNOTATION.replicas] === undefined ? ADVICE.growToThree(workload) : ADVICE.scale(workload, 3);
  const nodes = new Set(redis.map(({ fact }) => fact.node));
  const together = `all ${redis.length} pods of ${name} are on node ${[...nodes][0] ?? "?"}. If the node fails, all of them fail`;
  const isOnOneNode = redis.length > 1 && nodes.size === 1 && !isLeftToHandlers;
  const hasSentinelsApart = redis.length > 1 && sentinels.some((pod) => redis.every((one) => one.pod !== pod));
  const [isTooFew, isEven] = [count === 1 || count === 2, count > 2 && count % 2 === 0];
  return [
    ...(isOnOneNode ? [finding("warning", "data", together, ADVICE.requireSpread(workload))] : []),
    ...remarksOn(name, "data", [
      redis.length === 1 && { problem: "has only one Redis pod, so no replica can take over", advice: grow },
      hasSentinelsApart && {
        level: "hint",
        problem: `has sentinels in separate pods. If a network failure separates the master and enough replicas from them, the writes that this master takes meanwhile are lost`,
        advice: ADVICE.useSidecarSentinels(),
      },
    ]),
    ...remarksOn(name, "quorum", [
      isTooFew && {
        problem: `has ${count} sentinels. If one fails, no master can be elected`,
        advice: count === 1 && sentinels[0] === some ? grow : ADVICE.setReplicas(ofSentinels, 3),
      },
      isEven && {
        level: "hint",
        problem: `has ${count} sentinels. ${count - 1} sentinels tolerate as many failures`,
        advice: ADVICE.setReplicas(ofSentinels, count - 1),
      },
    ]),
  ];
}

function noVolumes({ name, redis }: GroupPods): Finding[] {
  if (redis.length === 0 || redis.some(({ fact }) => fact.volume !== undefined || fact.settings.archive !== undefined)) return [];
  const problem = "has no volumes: when all pods end at once, all data is gone";
  return remarksOn(name, "data", [{ level: "hint", problem, advice: ADVICE.useVolumesUnlessCache() }]);
}

/** Only the running servers know whether and where they save. */
function unusedVolume(facts: Facts, newest: NewestPod): Finding[] {
  const { group, pod, fact, server, workload } = newest;
  if (fact.volume === undefined) return [];
  const servers = printedPodsOf(facts, group);
  const setOption = (option: string, value: string): Advice =>
    ADVICE.setServerOption(workload, placeOfOption(facts, newest, option), option, value);
  const loss = fact.settings.archive === undefined ? "all data is gone" : "it must load its archive";
  if (servers.some(({ saves }) => saves === false)) {
    const message = `${group.name} has volumes, but saves nothing: when all pods end at once, ${loss}`;
    return [finding("hint", "data", message, setOption("appendonly", "yes"))];
  }
  const folder = servers.find(({ savesOutsideVolume }) => savesOutsideVolume !== undefined)?.savesOutsideVolume;
  if (folder === undefined) return [];
  const volume = pod.spec?.volumes?.find(({ persistentVolumeClaim }) => persistentVolumeClaim?.claimName === fact.volume);
  const mountPath = server?.volumeMounts?.find(({ name }) => name === volume?.name)?.mountPath ?? "FOLDER";
  const message = `${group.name} saves to ${folder}, and not to its volume at ${mountPath}: when all pods end at once, ${loss}`;
  return [finding("warning", "data", message, setOption("dir", mountPath))];
}

/**
 * Finds pods that share a PersistentVolumeClaim. The webhook refuses such workloads, but not while it is down.
 */
function sharedClaim({ name, redis }: GroupPods): Finding[] {
  const hasOwnFolder = ({ spec }: Pod): boolean =>
    spec?.containers.some(({ volumeMounts = [] }) => volumeMounts.some(({ subPathExpr }) => subPathExpr !== undefined)) === true;
  const claims = redis.flatMap(({ pod, fact }) =>
    fact.terminating || awaitsGrant(pod) || hasOwnFolder(pod) ? [] : (fact.volume ?? []),
  );
  const shared = claims.find((claim, index) => claims.indexOf(claim) < index);
  if (shared === undefined) return [];
  const message = `several pods of ${name} use the PersistentVolumeClaim ${shared}, and can overwrite each other's files`;
  return [finding("warning", "data", message, ADVICE.addVolumes())];
}

function noPassword(facts: Facts, { group, fact }: NewestPod): Finding[] {
  const { name } = group;
  const answers = printedPodsOf(facts, group).flatMap(({ hasPassword }) => hasPassword ?? []);
  const isOpen = answers.length > 0 ? answers.includes(false) : fact.settings.auth.kind === "none" || fact.settings.authOptional;
  if (!isOpen) return [];
  const exposing = exposingServices(facts, group);
  if (exposing.length > 0) {
    const message = `${name} has no password, and is open outside the cluster through Service ${exposing.join(", ")}. Whoever reaches that address can read and delete all data`;
    return [{ ...finding("warning", "data", message, ADVICE.readAboutClosingService()), isUrgent: true }];
  }
  const owners = new Map([...group.redis.map(({ pod }) => pod), ...group.sentinels].map((pod) => [ownerOf(facts, pod), pod]));
  const workloads = [...owners.values()].map((pod) => advisedWorkload(facts, pod));
  if (group.redis.some((one) => one.fact.settings.authOptional)) {
    // The check `causes` repeats what the handlers say.
    if (statusOf(facts, group)?.notices.some(({ reason }) => reason === REASON.PasswordOptional)) return [];
    const optional = workloads.filter(hasOptionalPassword);
    const advice = optional.length === workloads.length ? ADVICE.demandPassword(optional) : ADVICE.readAboutPasswordChange();
    return [finding("warning", "data", `${name} is still open to everybody, because its password is optional`, advice)];
  }
  const problem = `has no password. Every client in the network can write, and another Redis that gets the address of one of its deleted pods can lose its data`;
  return remarksOn(name, "data", [{ problem, advice: ADVICE.addOptionalPassword(workloads) }]);
}

function minReplicas({ group: { name, redis }, fact, workload }: NewestPod): Finding[] {
  const given = fact.settings.minReplicasToWrite;
  if (given === undefined) return [];
  const needed = minReplicasFor(redis.length, {});
  const advice = ADVICE.setMinReplicas(workload, needed);
  const tooFew = `has min-replicas-to-write ${given}, too few for ${redis.length} pods: a master that is cut off with ${given === 0 ? "no replica" : `${given} of its replicas`} takes writes that will be lost`;
  const tooMany = `requires ${given} replicas for a write, and has ${redis.length - 1}: the master refuses all writes`;
  return remarksOn(name, "data", [
    minReplicasFor(redis.length, fact.settings) < needed && { problem: tooFew, advice },
    given >= redis.length && { level: "broken", problem: tooMany, advice },
  ]);
}

function disruption({ name, namespace, cluster, redis }: GroupPods, facts: Facts): Finding[] {
  const { budgets } = facts;
  if (budgets === undefined) return [];
  // For speed, first drop the PodDisruptionBudgets that select another group. A namespace can have many of them.
  const near = budgets.filter(
    (one) => one.namespace === namespace && (one.selector?.matchLabels?.[LABEL.cluster] ?? cluster) === cluster,
  );
  const selectors = near.map(({ selector }) => selector);
  if (areCostly(selectors, redis.length)) {
    const message = `${name}: the selectors of the PodDisruptionBudgets are too long to check`;
    return [finding("warning", "disruption", message, ADVICE.seeBudgets(namespace))];
  }
  const over = (pod: Pod): string[] =>
    near.filter((one) => one.selector !== undefined && selects(one.selector, pod.metadata?.labels ?? {})).map((one) => one.name);
  const some = redis[0]?.pod;
  const twice = redis.map(({ pod }) => over(pod)).find((names) => names.length > 1);
  if (twice !== undefined) {
    // The suggested command keeps one budget that the user created, and deletes the other budgets.
    const ownBudget = budgetName(cluster);
    const kept = twice.find((one) => one !== ownBudget);
    return [
      finding(
        "broken",
        "disruption",
        `${name}: the PodDisruptionBudgets ${twice.join(" and ")} select the same pods: Kubernetes refuses every eviction, so no drain ends. Keep only ${kept}`,
        ADVICE.deleteBudgets(
          namespace,
          twice.filter((one) => one !== kept),
        ),
      ),
    ];
  }
  if (redis.length < 2 || redis.some(({ pod }) => over(pod).length > 0)) return [];
  // The handlers make the budget a moment after the second pod.
  const isDue = some?.metadata?.annotations?.[ANNOTATION.disruptionBudget] === undefined;
  const problem = "has no PodDisruptionBudget: two drains at once may take two of its pods";
  const found = remarksOn(name, "disruption", [
    { level: "hint", problem, advice: ADVICE.addBudget(advisedWorkload(facts, some)) },
  ]);
  return whileWaiting(isDue ? awaitedBy(statusOf(facts, { namespace, cluster })) : undefined, found);
}
