/**
 * Finds workloads whose new pods the API server refuses, for example because of a ResourceQuota. No pod shows such a
 * stall: the controllers report it only with the Event FailedCreate.
 */
import { setTimeout as sleep } from "node:timers/promises";
import type { Kube } from "../kube/client.ts";
import { pagesOf } from "../kube/pages.ts";
import { PATH } from "../kube/paths.ts";
import type { CoreEvent, ObjectRef } from "../kube/types.ts";
import { adviceForRefusal } from "../model/advice/by-words.ts";
import { workloadNamed } from "../model/advice/kubectl.ts";
import type { GroupId } from "../model/facts.ts";
import { MAX_NAME_LENGTH } from "../model/names.ts";
import { REASON } from "../model/reasons.ts";
import type { FailedCreate } from "../model/status/causes.ts";
import { CAUSES } from "../model/timing.ts";
import type { WorkloadFact, WorkloadName } from "../model/workloads/workloads.ts";
import type { Logger } from "../report/log.ts";
import type { Reporter } from "../report/report.ts";
import { failedCreateMessage } from "./decide/diagnosis/stalls.ts";
import { readWorkload } from "./observe/lookups/workloads.ts";
import { quoted } from "./observe/watch/kubelet-words.ts";

export interface FailedCreatesOptions {
  readonly kube: Kube;
  readonly log: Logger;
  readonly reporter: Reporter;
  /** only this namespace; default all */
  readonly namespace?: string;
  readonly leading: () => boolean;
  /** whether the group has a loop. The loop then reports the stall, so that the status shows it too */
  readonly isRunning: (group: GroupId) => boolean;
}

const EVERY_MS = 20_000;
const FOLLOWER_MS = 2000;
/** The limits of one check. A tenant can write any number of Events. */
const MAX = { page: 500, workloads: 50, ofNamespace: 5, others: 5000 } as const;

interface Failing extends FailedCreate {
  readonly namespace: string;
  readonly ref: ObjectRef;
  /** absent until the workload is read */
  readonly cluster?: string;
}

export class FailedCreates {
  readonly #options: FailedCreatesOptions;
  readonly #stopping = new AbortController();
  readonly #running: Promise<void>;
  /** by the UID of the ReplicaSet or StatefulSet */
  #failing = new Map<string, Failing>();
  /** the UIDs of ReplicaSets that belong to no group */
  readonly #others = new Set<string>();
  /** the UIDs of ReplicaSets whose stall this class has reported */
  #reported = new Set<string>();

  constructor(options: FailedCreatesOptions) {
    this.#options = options;
    this.#running = this.#run();
  }

  /** @param workloads returns the group's workloads */
  of({ namespace, cluster }: GroupId, workloads: () => readonly ObjectRef[]): FailedCreate | undefined {
    for (const one of this.#failing.values()) {
      if (one.namespace !== namespace) continue;
      if (one.cluster === cluster || workloads().some(({ uid }) => uid === one.ref.uid)) return one;
    }
    return undefined;
  }

  async stop(): Promise<void> {
    this.#stopping.abort();
    await this.#running;
  }

  async #run(): Promise<void> {
    const { signal } = this.#stopping;
    const { leading, log } = this.#options;
    while (!signal.aborted) {
      const [began, leads] = [performance.now(), leading()];
      if (!leads) this.#failing.clear();
      else await this.#check().catch((err: unknown) => log.debug({ err }, "the Events FailedCreate could not be listed"));
      // Check less often in a very large cluster, so that the checks take at most 5 % of the time.
      const pause = leads ? Math.max(EVERY_MS, 20 * (performance.now() - began)) : FOLLOWER_MS;
      await sleep(pause, undefined, { signal, ref: false }).catch(() => undefined);
    }
  }

  async #check(): Promise<void> {
    const failing = new Map<string, Failing>();
    for (const [uid, one] of await this.#list()) {
      const reading = one.ref.kind === "StatefulSet" ? this.#ofStatefulSet(one) : this.#ofDeployment(uid, one);
      const found = await reading.catch(() => undefined);
      // Keep the first words: those of a ReplicaSet name another pod at each try.
      if (found !== undefined) failing.set(uid, { ...found, message: this.#failing.get(uid)?.message ?? found.message });
    }
    this.#failing = failing;
    this.#reported = new Set([...this.#reported].filter((uid) => failing.has(uid)));
    for (const [uid, one] of failing) {
      const { namespace, cluster, ref, since } = one;
      if (cluster === undefined || this.#reported.has(uid) || Date.now() - since < CAUSES.stallMs) continue;
      if (this.#options.isRunning({ namespace, cluster })) continue;
      this.#reported.add(uid);
      this.#options.reporter.report({ reason: REASON.Stalled, message: failedCreateMessage(one), namespace, involved: [ref] });
    }
  }

  /** Returns the ReplicaSets and StatefulSets that have the Event, with its first and its last time. */
  async #list(): Promise<Map<string, Failing>> {
    const { kube, namespace: scope } = this.#options;
    const found = new Map<string, Failing>();
    const visit = ({ metadata, involvedObject, message, firstTimestamp, lastTimestamp }: CoreEvent): void => {
      const { kind = "", name = "", uid = "" } = involvedObject;
      const namespace = metadata.namespace ?? "";
      if ((kind !== "ReplicaSet" && kind !== "StatefulSet") || this.#others.has(uid)) return;
      if (Math.max(name.length, uid.length) > MAX_NAME_LENGTH) return;
      const before = found.get(uid);
      const neighbours = [...found.values()].filter((one) => one.namespace === namespace).length;
      if (before === undefined && (found.size >= MAX.workloads || neighbours >= MAX.ofNamespace)) return;
      const last = Date.parse(lastTimestamp ?? "") || 0;
      if (before !== undefined && before.last > last) return;
      const ref = { apiVersion: "apps/v1", kind, namespace, name, uid };
      const since = Date.parse(firstTimestamp ?? "") || last;
      found.set(uid, { namespace, ref, workload: `${kind} ${name}`, message: quoted(message), since, last });
    };
    const options = { query: { fieldSelector: "reason=FailedCreate" }, signal: this.#stopping.signal };
    for await (const _ of pagesOf(kube, PATH.events(scope), MAX.page, options, visit));
    return found;
  }

  /** A StatefulSet has no condition that says whether it still fails, but it must lack a pod. */
  async #ofStatefulSet(one: Failing): Promise<Failing | undefined> {
    const { group, uid, pods, replicas, annotations } = await this.#read(one, "StatefulSet");
    if (group === undefined || uid !== one.ref.uid || pods >= replicas) return undefined;
    const help = adviceForRefusal(one.message, { ...workloadNamed(one.namespace, one.ref), annotations }).text;
    return { ...one, cluster: group, help };
  }

  /** Asks the ReplicaSet whether it belongs to a group and still fails. Its Event stays for an hour. */
  async #ofDeployment(uid: string, one: Failing): Promise<Failing | undefined> {
    const { group, replicaFailure, deployment, annotations } = await this.#read(one, "ReplicaSet");
    if (group === undefined) {
      if (this.#others.size >= MAX.others) this.#others.clear();
      this.#others.add(uid);
      return undefined;
    }
    if (replicaFailure === undefined || deployment === undefined) return undefined;
    const ref = { ...one.ref, kind: "Deployment", ...deployment };
    return {
      ...one,
      cluster: group,
      ref,
      workload: `Deployment ${deployment.name}`,
      // A ReplicaSet has the annotations of its Deployment.
      help: adviceForRefusal(one.message, { ...workloadNamed(one.namespace, ref), annotations }).text,
      since: replicaFailure.since ?? one.since,
      last: Date.now(),
    };
  }

  #read({ namespace, ref }: Failing, kind: WorkloadName["kind"]): Promise<WorkloadFact> {
    return readWorkload(this.#options.kube, namespace, { kind, name: ref.name }, { signal: this.#stopping.signal });
  }
}
