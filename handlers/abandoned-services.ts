/**
 * Restores the selector of a master Service after a user removed `redis-ha.io/cluster` from the workload. Normally the
 * handlers do that before the last injected pod ends (a release). If that pod was killed or the handlers were down, the
 * Service selects no pod, although the workload's outsiders (pods without redis-ha) run. If the workload has joined another
 * group instead, that group gets the user's Services.
 */

import { setTimeout as sleep } from "node:timers/promises";
import type { Kube } from "../kube/client.ts";
import { isConflict, isNotFound } from "../kube/error.ts";
import { refOf } from "../kube/objects.ts";
import { pagesOf } from "../kube/pages.ts";
import { PATH } from "../kube/paths.ts";
import { selectorText } from "../kube/selector.ts";
import type { Pod, Service } from "../kube/types.ts";
import { ADVICE } from "../model/advice/catalogue.ts";
import { workloadNamed } from "../model/advice/kubectl.ts";
import { steadyNow } from "../model/clock.ts";
import { readOnce } from "../model/derived.ts";
import type { Address, MasterRecord } from "../model/facts.ts";
import { LABEL, PREFIX } from "../model/names.ts";
import { isClaim, REASON, type Reason } from "../model/reasons.ts";
import { listed } from "../model/text/short.ts";
import { originalOf as originalClaim } from "../model/volumes/pool.ts";
import { workloadInName } from "../model/workloads/pod-names.ts";
import { POD_NAME_LABEL } from "../model/workloads/stateful-set.ts";
import type { WorkloadFact, WorkloadName } from "../model/workloads/workloads.ts";
import type { Logger } from "../report/log.ts";
import type { Reporter } from "../report/report.ts";
import { recordReturn } from "./act/claims/claims.ts";
import { givenBack, originalServiceOf } from "./act/give-back.ts";
import { type Budgets, promotePlainReplica } from "./act/left-replica.ts";
import { nextGroupOf } from "./act/objects/next-group.ts";
import { answerOf, isVerdict } from "./decide/rules/api-answer.ts";
import { readPool } from "./observe/lookups/pool.ts";
import { findWorkload } from "./observe/lookups/workloads.ts";
import { masterRecord } from "./observe/services/service-fact.ts";
import { disownGivenBack } from "./observe/services/spec-ownership.ts";
import { hasNoSandbox } from "./observe/watch/pod-fact.ts";
import { outsiderOf } from "./observe/watch/workload-refs.ts";
import { type AddressOwner, listedOwner } from "./redis/address-owner.ts";
import { passwordsOn } from "./secrets/kept-passwords.ts";

export interface AbandonedOptions {
  readonly kube: Kube;
  readonly reporter: Reporter;
  readonly log: Logger;
  readonly leading: () => boolean;
  /** the Services with the group label, and the injected pods, from the watches */
  readonly services: () => Iterable<Service>;
  readonly pods: () => Iterable<Pod>;
  readonly budgetsOf: (namespace: string) => Budgets;
  /** the pause between two checks; default 5 s */
  readonly everyMs?: number;
  /** how long a group must have been without pods, unless its workload runs without redis-ha; default 10 s */
  readonly withoutPodsMs?: number;
}

const EVERY_MS = 5000;
const WITHOUT_PODS_MS = 10_000;
/** Clients wait for the plain pod of a workload that has left its group, and no watch shows that pod. So it is polled for a while. */
const PLAIN_POD = { everyMs: 250, forMs: 120_000 } as const;
/** The number of pods that one request lists. It is small, because a tenant's pod can be a megabyte in size. */
const PAGE = 10;
/** No further page is requested after this many outsiders were found. */
const MAX_OUTSIDERS = 50;

/** Parses a Service's master record. The result is cached, because each check may read thousands of Services. */
const recordOf = readOnce(masterRecord);

type Labels = Readonly<Record<string, string>>;

/** What is known about the last master of a group without pods. */
interface Former {
  readonly record: MasterRecord;
  readonly owner: WorkloadName;
  /** undefined: it was deleted */
  readonly workload: WorkloadFact | undefined;
  readonly isSuccessor: (pod: Pod) => boolean;
}

/** The fields of an outsider that `giveBack` needs. The full pod object is not kept in memory. */
interface ListedOutsider {
  readonly name: string | undefined;
  readonly address: Address | undefined;
  readonly owner: AddressOwner;
}

/** The labels of the pods that a Service of redis-ha may lead to. */
function selectorOf({ kind, name, firstOrdinal, selector }: WorkloadFact): Labels {
  if (selector === "too-long") return {};
  // A Service that redis-ha made must lead to one master, even if the plain StatefulSet is scaled up later.
  const firstPod = kind === "StatefulSet" && { [POD_NAME_LABEL]: `${name}-${firstOrdinal}` };
  return { ...selector.matchLabels, ...firstPod };
}

/**
 * Returns the selector to restore; undefined: leave the Service unchanged. Pure.
 * @param workload undefined: it was deleted
 */
export function selectorBack(service: Service, workload: WorkloadFact | undefined): Labels | undefined {
  // Keep the selector and the master record while the Deployment has labels or annotations of redis-ha. The group may
  // come back and need them: the Deployment may be scaled to 0, or may be waiting for the webhook.
  if (workload?.mentionsRedisHa === true) return undefined;
  const selector = originalServiceOf(service).selector ?? (workload === undefined ? {} : selectorOf(workload));
  // Never restore an empty selector: Kubernetes would stop managing the Service's endpoints.
  return Object.keys(selector).length === 0 ? undefined : selector;
}

/** Whether this pod runs, is not being deleted, and has no label or annotation of redis-ha. */
export function isOutsider(pod: Pod): boolean {
  const { metadata, status } = pod;
  if (hasNoSandbox(pod)) return false;
  const keys = [...Object.keys(metadata?.annotations ?? {}), ...Object.keys(metadata?.labels ?? {})];
  return status?.phase === "Running" && metadata?.deletionTimestamp === undefined && !keys.some((key) => key.startsWith(PREFIX));
}

function listedOutsider(pod: Pod, listedAt: number): ListedOutsider {
  const { name, uid = "" } = pod.metadata ?? {};
  return { name, address: outsiderOf(pod)?.address, owner: listedOwner(uid, () => ({ at: listedAt })) };
}

/**
 * Regularly looks for master Services whose group has no pods, and restores their selectors. Acts only while this
 * process is the leader. wake() starts a check at once. stop() resolves when the last check has ended. remaining() names the groups
 * that have pods, or a workload that may get some again, as NAMESPACE/GROUP.
 */
export function watchAbandoned(options: AbandonedOptions): { wake(): void; remaining(): string[]; stop(): Promise<void> } {
  const { kube, log, leading } = options;
  const stopping = new AbortController();
  const { everyMs = EVERY_MS, withoutPodsMs = WITHOUT_PODS_MS } = options;
  let pause = new AbortController();
  /** for each Service UID: when a check first found the group without pods, when the next check is due, and whether the group has lost its workload */
  const checks = new Map<string, { readonly since: number; dueAt: number; hasEnded?: boolean }>();

  const keyOf = ({ metadata }: Service | Pod): string => `${metadata?.namespace}/${metadata?.labels?.[LABEL.cluster]}`;

  function groupsWithPods(): Set<string> {
    // Ignore pods that have ended. An evicted pod can stay in the API indefinitely, but never runs again.
    const living = [...options.pods()].filter(({ status }) => status?.phase !== "Failed" && status?.phase !== "Succeeded");
    return new Set(living.map(keyOf));
  }

  function remaining(): string[] {
    const withPods = groupsWithPods();
    const stopped = abandoned(withPods).filter((service) => checks.get(uidOf(service))?.hasEnded !== true);
    return [...new Set([...withPods, ...stopped.map(keyOf)])];
  }

  /** Returns the Services whose selector still names a pod of their group, although the group has no pods. */
  function abandoned(withPods: ReadonlySet<string>): Service[] {
    return [...options.services()].filter((service) => {
      const record = recordOf(service);
      const selectsMaster = record !== undefined && !isClaim(record) && service.spec?.selector?.[LABEL.instance] !== undefined;
      return selectsMaster && !withPods.has(keyOf(service));
    });
  }

  async function round(): Promise<void> {
    const now = performance.now();
    const found = abandoned(groupsWithPods());
    const uids = new Set(found.map(uidOf));
    for (const uid of checks.keys()) if (!uids.has(uid)) checks.delete(uid);
    // Check the namespaces in parallel, so that pods that do not answer delay only their own namespace.
    const byNamespace = Map.groupBy(found, ({ metadata }) => metadata?.namespace);
    await Promise.all(
      [...byNamespace.values()].map(async (services) => {
        for (const service of services) await look(service, now);
      }),
    );
  }

  async function look(service: Service, now: number): Promise<void> {
    const check = checks.get(uidOf(service)) ?? { since: now, dueAt: now };
    checks.set(uidOf(service), check);
    if (now < check.dueAt || stopping.signal.aborted || !leading()) return;
    checkAgain(service, everyMs);
    await followWorkload(service, now - check.since).catch((error: unknown) => {
      if (isConflict(error) || isNotFound(error)) return;
      const name = service.metadata?.name;
      log.warn({ err: error, service: name }, "a Service without a group could not be given back");
      if (!isVerdict(error)) return;
      const message = `redis-ha cannot give Service ${name} back, so it leads to no pod. The API server says: ${answerOf(error)}`;
      withhold(service, REASON.ObjectNotWritten, message);
    });
  }

  function checkAgain(service: Service, inMs: number): void {
    const check = checks.get(uidOf(service));
    if (check !== undefined) check.dueAt = performance.now() + inMs;
  }

  async function followWorkload(service: Service, abandonedMs: number): Promise<void> {
    const { namespace = "", labels = {} } = service.metadata ?? {};
    const record = recordOf(service);
    const owner = record && workloadInName(record.pod);
    const workload = owner && (await findWorkload(kube, namespace, owner));
    const hasEnded = workload?.group !== labels[LABEL.cluster];
    const check = checks.get(uidOf(service));
    if (check !== undefined) check.hasEnded = hasEnded;
    if (record === undefined || owner === undefined || !hasEnded) return;
    const hasLeft = workload !== undefined && !workload.mentionsRedisHa;
    if (!hasLeft && abandonedMs < withoutPodsMs) return;
    if (hasLeft && workload.replicas > 0 && abandonedMs < PLAIN_POD.forMs) checkAgain(service, PLAIN_POD.everyMs);
    // A deleted workload may come back and need its record. Only a pod that came after its last master can have replaced it.
    const isSuccessor = ({ metadata }: Pod): boolean =>
      workload !== undefined || new Date(metadata?.creationTimestamp ?? 0).getTime() > Date.parse(record.since);
    if (!(await passOn(service, isSuccessor))) await giveBack(service, { record, owner, workload, isSuccessor });
  }

  /** Returns whether another group has got the Service. */
  async function passOn(service: Service, isSuccessor: Former["isSuccessor"]): Promise<boolean> {
    const { namespace = "", name = "", labels = {} } = service.metadata ?? {};
    const isNear = ({ metadata }: Pod | Service): boolean => metadata?.namespace === namespace;
    const next = nextGroupOf(
      service,
      [...options.pods()].filter(isNear).filter(isSuccessor),
      [...options.services()].filter(isNear),
    );
    if (next === undefined) return false;
    await kube.mergePatch(PATH.services(namespace, name), next.patch);
    options.reporter.report({
      reason: REASON.ServiceTakenOver,
      message: `the pods of Service ${name} have left the group ${labels[LABEL.cluster]}. It leads to the master of their group ${next.cluster} from now on`,
      namespace,
      cluster: next.cluster,
      involved: [refOf("v1", "Service", service.metadata)],
    });
    return true;
  }

  /** Reports why a Service goes on leading nowhere. */
  function withhold(service: Service, reason: Reason, message: string): void {
    const { namespace = "", labels: { [LABEL.cluster]: cluster = "" } = {} } = service.metadata ?? {};
    options.reporter.report({ reason, message, namespace, cluster, involved: [refOf("v1", "Service", service.metadata)] });
    checkAgain(service, withoutPodsMs + everyMs);
  }

  async function findOutsiders(namespace: string, selector: Labels, { isSuccessor }: Former): Promise<ListedOutsider[]> {
    const labelSelector = selectorText({ matchLabels: selector });
    const outsiders: ListedOutsider[] = [];
    const listedAt = steadyNow();
    const visit = (pod: Pod): void => {
      if (isOutsider(pod) && isSuccessor(pod)) outsiders.push(listedOutsider(pod, listedAt));
    };
    for await (const _ of pagesOf(kube, PATH.pods(namespace), PAGE, { query: { labelSelector } }, visit))
      if (outsiders.length >= MAX_OUTSIDERS) break;
    return outsiders;
  }

  async function giveBack(service: Service, former: Former): Promise<void> {
    const { namespace = "", name = "", labels = {} } = service.metadata ?? {};
    const { record, owner, workload } = former;
    const selector = selectorBack(service, workload);
    if (selector === undefined) return;
    const outsiders = await findOutsiders(namespace, selector, former);
    if (outsiders.length === 0) return;
    if (outsiders.length > 1 && originalServiceOf(service).selector === undefined) {
      const scale = ADVICE.scale(workloadNamed(namespace, owner), 1).text;
      const message = `Service ${name} leads nowhere, because the pods of ${owner.kind} ${owner.name} are separate masters without redis-ha. To keep one of them: ${scale}`;
      return withhold(service, REASON.ServiceUnusable, message);
    }
    if (
      record.volume !== undefined &&
      owner.kind === "Deployment" &&
      !(await returnToOriginal(service, record.volume, owner.name))
    )
      return;
    await promotePlainReplicas(service, record.ip, outsiders);
    // The patch contains the resourceVersion. So the API server refuses the patch if the Service has changed meanwhile,
    // for example because the group has pods and a master again.
    const patch = givenBack(service, originalServiceOf(service), selector);
    await disownGivenBack(kube, await kube.mergePatch<Service>(PATH.services(namespace, name), patch));
    const pods = listed(outsiders.map(({ name = "" }) => name));
    options.reporter.report({
      reason: REASON.ServiceGivenBack,
      message:
        `the group ${labels[LABEL.cluster]} has no pods any more, and ${owner.kind} ${owner.name} ${workload ? "runs without redis-ha" : "was replaced"}. ` +
        `Service ${name} now selects ${selectorText({ matchLabels: selector })} and leads to ${pods}. Unless it was copied first, data that only the last master ${record.pod} had in memory is lost.`,
      namespace,
      ...(labels[LABEL.cluster] === undefined ? {} : { cluster: labels[LABEL.cluster] }),
      involved: [
        refOf("v1", "Service", service.metadata),
        ...(workload ? [refOf("apps/v1", owner.kind, { namespace, name: workload.name, uid: workload.uid })] : []),
      ],
    });
  }

  /** Returns false if the plain pod has older data than another claim of its pool. Clients must then not reach it. */
  async function returnToOriginal(service: Service, lastClaim: string, deployment: string): Promise<boolean> {
    const { namespace = "", labels: { [LABEL.cluster]: cluster = "" } = {} } = service.metadata ?? {};
    const { original, record } = await readPool(kube, namespace, originalClaim(lastClaim));
    if (record.current.length === 0 || record.current.includes(original)) {
      await recordReturn(kube, namespace, original);
      return true;
    }
    const goOn = ADVICE.returnToNewerData({ namespace, kind: "deployment", name: deployment }, cluster);
    const message =
      `Deployment ${deployment} runs without redis-ha on the PVC ${original}, but ${record.current[0]} has newer data, so Service ${service.metadata?.name} leads nowhere. ` +
      `${goOn.text} ; ${ADVICE.giveUpNewerData(namespace, record.current).text}`;
    withhold(service, REASON.ClaimUnavailable, message);
    return false;
  }

  /** Promotes outsiders that an interrupted release left as replicas. Otherwise they would refuse all writes. */
  async function promotePlainReplicas(service: Service, lastMaster: string, outsiders: readonly ListedOutsider[]): Promise<void> {
    const { namespace = "", labels = {} } = service.metadata ?? {};
    const passwords = await passwordsOn(kube, { namespace, cluster: labels[LABEL.cluster] ?? "" }, service);
    const budgets = options.budgetsOf(namespace);
    await Promise.all(
      outsiders.map(async ({ name, address, owner }) => {
        if (address === undefined) return;
        await promotePlainReplica(address, lastMaster, passwords, leading, { ...budgets, owner }).catch((error: unknown) => {
          log.warn({ err: error, pod: name }, "a Redis without redis-ha could not be promoted");
        });
      }),
    );
  }

  async function run(): Promise<void> {
    while (!stopping.signal.aborted) {
      pause = new AbortController();
      if (leading()) await round();
      else checks.clear();
      const dueInMs = [...checks.values()].reduce((least, { dueAt }) => Math.min(least, dueAt - performance.now()), everyMs);
      // Each round reads all pods and Services, so neither wake() nor a check gets one sooner than this.
      const leastMs = Math.min(everyMs, PLAIN_POD.everyMs);
      await Promise.all([wait(leastMs, stopping.signal), wait(Math.max(leastMs, dueInMs), pause.signal)]);
    }
  }
  const running = run();
  return {
    wake: () => pause.abort(),
    remaining,
    stop: async () => {
      stopping.abort();
      pause.abort();
      await running;
    },
  };
}

const wait = (ms: number, signal: AbortSignal): Promise<void> =>
  sleep(ms, undefined, { signal, ref: false }).catch(() => undefined);

const uidOf = ({ metadata }: Service): string => metadata?.uid ?? "";
