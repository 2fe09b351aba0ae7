/**
 * Finds the Deployments and StatefulSets of a group's pods, so that redis-ha can write the group's Events on them. Also
 * finds their outsiders: pods that run without redis-ha, and may have data that the group must copy.
 */

import { setTimeout as sleep } from "node:timers/promises";
import type { Kube, RequestOptions } from "../../../kube/client.ts";
import { fewAtOnce } from "../../../kube/limits/few-at-once.ts";
import { pagesOf } from "../../../kube/pages.ts";
import { PATH } from "../../../kube/paths.ts";
import { selectorText } from "../../../kube/selector.ts";
import type { Container, ObjectRef, Pod, Service } from "../../../kube/types.ts";
import { steadyNow } from "../../../model/clock.ts";
import { sizeOf } from "../../../model/limits/size.ts";
import { ANNOTATION, LABEL, MAX_NAME_LENGTH, REDIS_PORT } from "../../../model/names.ts";
import { TABLE } from "../../../model/settings/annotation-table.ts";
import { isJobPod } from "../../../model/workloads/job-pods.ts";
import { POD_NAME_LABEL, placeInStatefulSet } from "../../../model/workloads/stateful-set.ts";
import { readWorkload } from "../lookups/workloads.ts";
import type { OutsiderPod } from "../servers/group-links.ts";
import { firstSelector } from "../services/service-fact.ts";
import { hasNoSandbox } from "./pod-fact.ts";
import { reachOf } from "./reach.ts";
import { serverMemory } from "./server-memory.ts";

type Labels = Readonly<Record<string, string>>;

/**
 * Limits for the cache of workloads, whose entries never expire. A tenant can create any number of workloads, with
 * owner names and selectors of up to a megabyte.
 */
const MAX = { workloads: 5000, bytes: 8 * 1024 * 1024, uid: 64, name: MAX_NAME_LENGTH } as const;

/** Longer labels of an outsider are not kept, because no memory budget counts them. */
const MAX_LABELS_LENGTH = 2048;
/** The maximum number of distinct selectors among a group's Deployments. Each selector needs its own list request. */
const MAX_SELECTORS = 32;

/** The maximum number of pods of StatefulSets that one search names. */
const MAX_EARLIER_PODS = 100;

/**
 * Pods are listed in small pages, because one pod can be as large as a megabyte. The pause between pages leaves time
 * for other groups.
 */
const PAGE = { size: 10, pauseMs: 100 } as const;

/** A Pending outsider counts as starting only for this long after its creation, because it may never start. */
const STARTS_WITHIN_MS = 30_000;

/** The pods of a group's workloads that run without redis-ha. */
export interface OutsiderPods {
  readonly pods: readonly OutsiderPod[];
  /** the labels by which the Deployment selects its pods */
  readonly selector: Labels | undefined;
  /** true: another outsider is starting, and the Service may send clients to it at any moment */
  readonly isOneStarting?: boolean;
  /**
   * the start time (`steadyNow`) of the first list request that found a running outsider. This time applies to all
   * pages of that list, because the API server returns them from one snapshot
   */
  readonly listedAt?: number | undefined;
}

interface Owner {
  readonly ref: ObjectRef;
  /** the labels by which the Deployment selects its pods; absent: it selects them only by expressions */
  selector?: Labels | undefined;
  /** the whole selector, with its expressions, as the `labelSelector` parameter of a list request */
  text?: string;
  /** the selector is too long to keep. It is immutable, so another lookup would not help */
  isTooLong?: true;
}

export class WorkloadRefs {
  readonly #kube: Kube;
  /** maps a ReplicaSet's `NAMESPACE/UID` to the lookup of its Deployment. The result is undefined if it has none */
  readonly #deployments = new Map<string, Promise<Owner | undefined>>();
  /** maps a ReplicaSet's `NAMESPACE/UID` to its Deployment, after a lookup has found the Deployment */
  readonly #known = new Map<string, Owner>();
  /** the estimated memory of `#known` */
  #bytes = 0;
  /** Allows one pod search at a time in each namespace. Otherwise all groups of a tenant could list pods at once. */
  readonly #inTurn = fewAtOnce(1);

  constructor(kube: Kube) {
    this.#kube = kube;
  }

  /**
   * The workloads of these pods, each once. The Deployment of a new ReplicaSet is looked up in the background, and a
   * later call returns it.
   */
  of(pods: readonly Pod[]): ObjectRef[] {
    const found = new Map<string, ObjectRef>();
    for (const pod of pods) {
      const owner = pod.metadata?.ownerReferences?.find((one) => one.controller === true);
      const namespace = pod.metadata?.namespace ?? "";
      if (owner?.kind === "StatefulSet") {
        found.set(owner.uid, { apiVersion: owner.apiVersion, kind: owner.kind, namespace, name: owner.name, uid: owner.uid });
      }
      if (owner?.kind !== "ReplicaSet") continue;
      this.#deployment(owner.uid, namespace, owner.name).catch(() => undefined);
      const deployment = this.#known.get(`${namespace}/${owner.uid}`)?.ref;
      if (deployment !== undefined) found.set(deployment.uid ?? deployment.name, deployment);
    }
    return [...found.values()];
  }

  /**
   * Returns the running outsiders in the workloads of `pods`. Also searches with the selector that `service` had
   * before redis-ha changed it.
   * @param signal aborts the search, even while it is queued behind the searches of other groups
   * @throws if the API server does not answer, or if the selectors exceed a limit. An empty result would wrongly mean
   *   "no outsiders"
   */
  outsiders(pods: readonly Pod[], service: Service | undefined, signal = new AbortController().signal): Promise<OutsiderPods> {
    const namespace = pods[0]?.metadata?.namespace;
    if (namespace === undefined) return Promise.resolve({ pods: [], selector: undefined });
    const original = service === undefined ? undefined : firstSelector(service);
    // This method is deliberately not async. An async method would keep `pods` and `service` in memory while it waits.
    const others = [selectorText({ matchLabels: original ?? {} }), earlierPodsOf(pods)];
    const port = TABLE.port.parse(pods[0]?.metadata?.annotations?.[ANNOTATION.port] ?? "");
    const container = pods[0]?.metadata?.annotations?.[ANNOTATION.container]?.slice(0, MAX.name);
    return this.#search(namespace, replicaSetsOf(pods), { others, port, container }, signal);
  }

  async #search(
    namespace: string,
    replicaSets: readonly { uid: string; name: string }[],
    {
      others,
      port,
      container,
    }: { readonly others: readonly string[]; readonly port: number | undefined; readonly container: string | undefined },
    signal: AbortSignal,
  ): Promise<OutsiderPods> {
    const selectors = new Set<string>();
    let own: Labels | undefined;
    for (const { uid, name } of replicaSets) {
      signal.throwIfAborted();
      const owner = await this.#deployment(uid, namespace, name);
      if (owner?.isTooLong) throw new Error(`the selector of Deployment ${owner.ref.name} is too long`);
      own ??= owner?.selector;
      if (owner?.text !== undefined) selectors.add(owner.text);
      if (selectors.size > MAX_SELECTORS) throw new Error(`the group has more than ${MAX_SELECTORS} Deployments`);
    }
    for (const selector of others) selectors.add(selector);
    // An empty selector would select every pod of the namespace.
    selectors.delete("");
    const found = new Map<string, OutsiderPod>();
    let isOneStarting = false;
    let listedAt: number | undefined;
    const add = (pod: Pod, at: number): void => {
      const outsider = outsiderOf(pod, port, container);
      if (outsider !== undefined) listedAt ??= at;
      if (outsider !== undefined) found.set(outsider.uid, outsider);
      isOneStarting ||= isStartingPlain(pod) && !isJobPod(pod);
    };
    // Queue all list requests as one task. Otherwise a search would hold partial results in memory while it is queued.
    const listAll = async (): Promise<void> => {
      for (const labelSelector of selectors) await this.#eachPod(namespace, { query: { labelSelector }, signal }, add);
    };
    if (selectors.size > 0) await this.#inTurn(namespace, listAll, { what: "the list of plain pods", signal });
    return { pods: [...found.values()], selector: own, isOneStarting, listedAt };
  }

  async #eachPod(namespace: string, options: RequestOptions, visit: (pod: Pod, listedAt: number) => void): Promise<void> {
    const listedAt = steadyNow();
    for await (const metadata of pagesOf<Pod>(this.#kube, PATH.pods(namespace), PAGE.size, options, (pod) =>
      visit(pod, listedAt),
    ))
      if (metadata?.continue) await sleep(PAGE.pauseMs);
  }

  #deployment(uid: string, namespace: string, name: string): Promise<Owner | undefined> {
    // Include the namespace in the key: a tenant can write the UID of another tenant's ReplicaSet into a pod.
    const key = `${namespace}/${uid}`;
    const known = this.#deployments.get(key);
    if (known !== undefined) return known;
    if (uid.length > MAX.uid || name.length > MAX.name) return Promise.resolve(undefined);
    const lookup = this.#lookUp(namespace, name);
    this.#deployments.set(key, lookup);
    this.#forgetOldest();
    lookup.then(
      (owner) => {
        if (owner === undefined || this.#deployments.get(key) !== lookup) return;
        this.#known.set(key, owner);
        this.#bytes += sizeOf(owner);
        this.#forgetOldest();
      },
      () => this.#deployments.get(key) === lookup && this.#deployments.delete(key),
    );
    return lookup;
  }

  #forgetOldest(): void {
    for (const key of this.#deployments.keys()) {
      if (this.#deployments.size <= MAX.workloads && this.#bytes <= MAX.bytes) return;
      const owner = this.#known.get(key);
      if (owner !== undefined) this.#bytes -= sizeOf(owner);
      this.#deployments.delete(key);
      this.#known.delete(key);
    }
  }

  async #lookUp(namespace: string, name: string): Promise<Owner | undefined> {
    const { deployment } = await readWorkload(this.#kube, namespace, { kind: "ReplicaSet", name });
    if (deployment === undefined) return undefined;
    const ref = { apiVersion: "apps/v1", kind: "Deployment", namespace, ...deployment };
    const { selector } = await readWorkload(this.#kube, namespace, { kind: "Deployment", name: deployment.name });
    if (selector === "too-long") return { ref, isTooLong: true };
    return { ref, selector: selector.matchLabels, text: selectorText(selector) };
  }
}

export const podRef = ({ metadata: { namespace, name = "", uid } = {} }: Pod): ObjectRef => ({
  apiVersion: "v1",
  kind: "Pod",
  name,
  ...(namespace === undefined ? {} : { namespace }),
  ...(uid === undefined ? {} : { uid }),
});

function replicaSetsOf(pods: readonly Pod[]): { uid: string; name: string }[] {
  const found = new Map<string, { uid: string; name: string }>();
  for (const pod of pods) {
    const owner = pod.metadata?.ownerReferences?.find((one) => one.controller === true && one.kind === "ReplicaSet");
    if (owner !== undefined) found.set(owner.uid, { uid: owner.uid, name: owner.name });
  }
  return [...found.values()];
}

/**
 * A selector for the pods of a StatefulSet that come before its pods in the group; "": there are none. A roll-out
 * replaces the pods from the last to the first, so these may still be plain.
 */
function earlierPodsOf(pods: readonly Pod[]): string {
  const members = new Set(pods.map(({ metadata }) => metadata?.name));
  const names = new Set<string>();
  for (const { metadata } of pods) {
    const place = placeInStatefulSet(metadata?.labels?.[POD_NAME_LABEL] ?? "");
    if (place === undefined) continue;
    for (let ordinal = place.ordinal - 1; ordinal >= 0 && names.size < MAX_EARLIER_PODS; ordinal -= 1) {
      if (members.has(`${place.set}-${ordinal}`)) break;
      names.add(`${place.set}-${ordinal}`);
    }
  }
  return names.size === 0 ? "" : `${POD_NAME_LABEL} in (${[...names].join(",")})`;
}

function isStartingPlain({ metadata = {}, status }: Pod): boolean {
  const { labels = {}, deletionTimestamp, creationTimestamp = 0 } = metadata;
  if (labels[LABEL.instance] !== undefined || deletionTimestamp !== undefined || status?.phase !== "Pending") return false;
  return Date.now() - new Date(creationTimestamp).getTime() < STARTS_WITHIN_MS;
}

/**
 * A running outsider, with the address where its Redis is expected; undefined: the pod is not a running outsider.
 * @param groupPort the port of the group's Redis
 * @param groupContainer the name of the container that runs the group's Redis
 */
export function outsiderOf(pod: Pod, groupPort = REDIS_PORT, groupContainer?: string): OutsiderPod | undefined {
  const { name, uid, labels = {}, deletionTimestamp, creationTimestamp } = pod.metadata ?? {};
  const ip = pod.status?.podIP;
  if (name === undefined || uid === undefined || ip === undefined || labels[LABEL.instance] !== undefined) return undefined;
  if (pod.status?.phase !== "Running" || isJobPod(pod)) return undefined;
  const container = serverName(pod, groupPort, groupContainer);
  const hasSeveral = (pod.spec?.containers.length ?? 0) > 1;
  return {
    pod: name,
    uid,
    address: { ip, port: serverPort(pod, groupPort) },
    createdAt: creationTimestamp === undefined ? 0 : new Date(creationTimestamp).getTime(),
    terminating: deletionTimestamp !== undefined,
    hasNoSandbox: hasNoSandbox(pod),
    ...serverMemory(pod, container),
    ...reachOf(pod),
    ...(hasSeveral && container !== undefined && { container }),
    ...(JSON.stringify(labels).length <= MAX_LABELS_LENGTH ? { labels } : {}),
  };
}

/**
 * Guesses the Redis port of an outsider. First finds the Redis container by its name or its ports, because the pod may
 * also run a metrics exporter. Returns the group's port, unless that container declares only other ports.
 */
function serverPort(pod: Pod, groupPort: number): number {
  const server = serverContainer(pod, groupPort);
  const ports = server === undefined ? [] : declared(server);
  return [groupPort, REDIS_PORT].find((port) => ports.includes(port)) ?? ports[0] ?? groupPort;
}

const declared = (container: Container): number[] => container.ports?.map((one) => one.containerPort) ?? [];

function serverContainer({ spec }: Pod, groupPort: number): Container | undefined {
  const containers = spec?.containers ?? [];
  return (
    containers.find(({ name }) => /(^|-)(redis|valkey)$/.test(name)) ??
    containers.find((container) => declared(container).some((port) => port === groupPort || port === REDIS_PORT)) ??
    containers.find((container) => declared(container).length > 0)
  );
}

function serverName(pod: Pod, groupPort: number, groupContainer: string | undefined): string | undefined {
  const containers = pod.spec?.containers ?? [];
  return (containers.find(({ name }) => name === groupContainer) ?? serverContainer(pod, groupPort) ?? containers[0])?.name;
}
