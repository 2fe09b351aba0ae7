/** Makes sure that a group has its Services: creates missing ones, and finds the master Service (docs/design/kubernetes.md). */

import { isUnavailable } from "../../../kube/error.ts";
import type { Service } from "../../../kube/types.ts";
import type { PodFact } from "../../../model/facts.ts";
import { ANNOTATION, hasDiscoverService, MARK } from "../../../model/names.ts";
import type { Notice } from "../../../model/plan.ts";
import { REASON } from "../../../model/reasons.ts";
import type { GroupSettings } from "../../../model/settings/settings.ts";
import { messageOf } from "../../../model/text/error.ts";
import { missingHostnameNotice } from "../../decide/objects/missing-hostname.ts";
import { type ServiceSpec, serviceSpecs } from "../../decide/objects/service-specs.ts";
import { BackOff } from "../../limits/background-task.ts";
import { masterServiceNames, otherPortsNote, unusable, yieldsTo } from "../../observe/services/master-service.ts";
import type { GroupOptions } from "../../observe/source.ts";
import { isRefusedRead } from "../missing-rights.ts";
import type { GroupNotifier } from "../notifier.ts";
import { ExistingService, isSecondName } from "./existing-service.ts";
import { Reconciler } from "./reconcile.ts";
import { ownershipChanges, serviceRepairs } from "./service-repairs.ts";
import { relabel, takeOver } from "./take-over.ts";
import { createObject } from "./write.ts";

/** The retry delay after the group could not use a Service, for example because another group owns it. */
const REFUSED_MS = 10_000;
/** From one failed creation of a Service to the next. It exceeds the time limit of a request, so other rounds come between. */
const FAILED_MS = 7000;

/** Why the group cannot use a Service as its master Service. */
interface Refusal {
  readonly why: string;
  readonly retry: BackOff;
  /** the group waits for this Service, and creates no other */
  readonly waits: boolean;
}

type Pods = readonly PodFact[];

export class GroupServices {
  readonly #options: GroupOptions;
  readonly #notifier: GroupNotifier;
  /** by name of the Service */
  readonly #refused = new Map<string, Refusal>();
  /** by name of a Service other than the master Service */
  readonly #retries = new Map<string, BackOff>();
  readonly #existing: ExistingService;
  readonly #repairs: Reconciler;
  readonly #ownership: Reconciler;
  #halted: Notice | undefined;
  /** a Service that was taken over and is not reported yet */
  #takenOver: string | undefined;
  #lacksHostname = false;

  constructor(options: GroupOptions, notifier: GroupNotifier) {
    this.#options = options;
    this.#notifier = notifier;
    this.#existing = new ExistingService(options);
    this.#repairs = new Reconciler(options, notifier);
    this.#ownership = new Reconciler(options, notifier);
  }

  /**
   * Why the group has no master Service, and what a person can do. undefined: the group has a master Service or is
   * about to get one, or this handlers process is not the leader.
   */
  get halted(): Notice | undefined {
    return this.#options.source.leading() ? this.#halted : undefined;
  }

  /** Creates missing Services and repairs changed ones. Call it only on the leader. */
  async ensure(pods: Pods, settings: GroupSettings): Promise<void> {
    const { source } = this.#options;
    const isHeadless = hasDiscoverService(settings.cluster) || pods.some((pod) => pod.needsHeadlessSentinels);
    const { master, replicas, sentinel, discover, peers } = serviceSpecs(settings.cluster, settings.port, isHeadless);
    const hasSecondName = (): boolean => isSecondName(master.name, settings, pods);
    const created = await this.#inTurn([
      async () => await this.#master(pods, await this.#existing.addTo(settings, pods)),
      async () => (hasSecondName() ? await this.#other(master, "new clients use this name") : undefined),
      () => this.#other(replicas, "clients that read from replicas use this name"),
      () => this.#other(peers, "the pods find each other by this name"),
      () => this.#other(sentinel, "clients find the sentinels by this name"),
      async () => discover && (await this.#other(discover, "clients find the sentinels by this name")),
    ]);
    if (created.length > 0) this.#notifier.report(REASON.ServiceCreated, `created Services ${created.join(", ")}`);
    this.#checkTakenOver(source.service(source.masterServiceName()), pods);
    this.repair(pods, settings);
    this.#checkHostnames(pods);
    this.#ownership.keep(ownershipChanges(source, settings));
  }

  /**
   * Returns the names of the Services that the steps have created. A refused Service does not keep the others from being
   * created. After a request without an answer they wait for the next round, because a failover may wait for this one.
   */
  async #inTurn(steps: readonly (() => Promise<string | undefined>)[]): Promise<string[]> {
    const created: string[] = [];
    for (const step of steps) {
      try {
        const name = await step();
        if (name !== undefined) created.push(name);
      } catch (error) {
        // A missing right to read has no other report.
        if (isRefusedRead(error)) throw error;
        this.#notifier.logFailure("a Service of the group could not be read or created", { err: messageOf(error) });
        if (isUnavailable(error)) break;
      }
    }
    return created;
  }

  /** Starts the writes that the existing Services need, such as the selector of one that follows the master. */
  repair(pods: Pods, settings: GroupSettings): void {
    this.#repairs.keep(serviceRepairs(this.#options.source, pods, settings));
  }

  /** Reports once. It is no standing Warning, because the handlers cannot see whether any client uses the name. */
  #checkHostnames(pods: Pods): void {
    const followers = this.#options.source.formerMasterServices();
    const [notice] = followers.flatMap((service) => missingHostnameNotice(service, pods) ?? []);
    if (notice !== undefined && !this.#lacksHostname) this.#notifier.report(notice.reason, notice.message);
    this.#lacksHostname = notice !== undefined;
  }

  /** Raises a notice if redis-ha took over this Service, and its type or ports keep clients from reaching Redis. */
  #checkTakenOver(service: Service | undefined, pods: Pods): void {
    const { name = "", annotations } = service?.metadata ?? {};
    if (service === undefined || annotations?.[MARK.originalSelector] === undefined) return;
    const why = unusable(service, pods);
    if (why === undefined) this.#notifier.clear(REASON.ServiceUnusable, name);
    else
      this.#notifier.raise(
        { reason: REASON.ServiceUnusable, message: `Service ${name} does not lead to the master: ${why}` },
        name,
      );
  }

  /**
   * Reports that redis-ha took over a Service. Does nothing until the Service is in the watch cache, because the Event
   * refers to that object.
   */
  tellTakenOver(): void {
    const name = this.#takenOver;
    const service = name === undefined ? undefined : this.#options.source.service(name);
    if (service === undefined) return;
    this.#takenOver = undefined;
    this.#notifier.report(
      REASON.ServiceTakenOver,
      `Service ${name} leads to the group's master from now on. redis-ha restores its former selector when the group ends${otherPortsNote(service, this.#options.source.pods())}`,
    );
    if (service.spec?.clusterIP !== "None") return;
    this.#notifier.report(
      REASON.ServiceHeadless,
      `Service ${name} is headless and selects only the master from now on. So the other pods lose their DNS names POD.${name}, ` +
        `and clients find a new master only when their DNS cache expires. Name a Service with a cluster IP in ${ANNOTATION.masterService}`,
    );
  }

  /** Makes sure that the group has a master Service. Returns its name if it was created. */
  async #master(pods: Pods, settings: GroupSettings): Promise<string | undefined> {
    const { source, group } = this.#options;
    const names = masterServiceNames(group, settings);
    // Forget the refusals of names that the group no longer uses. Otherwise the map would grow with each change of the
    // annotation `master-service`.
    for (const name of this.#refused.keys()) if (!names.includes(name)) this.#refused.delete(name);
    const [wanted] = names;
    for (const name of names) {
      if (source.service(name) !== undefined) {
        this.#found(name, settings);
        return undefined;
      }
      // The default name is only a fallback. A group that waits for the Service that the user named does not create it.
      const isFallback = name !== wanted;
      const waitsForWanted = this.#refused.get(wanted)?.waits === true;
      if (isFallback && waitsForWanted) break;
      if (this.#refused.get(name)?.retry.isOver === false) continue;
      const result = await this.#obtain(name, pods, settings);
      if (result === "created") return name;
      if (result === "taken") this.#takenOver = name;
      if (result === "taken" || result === "retry") return undefined;
      // The message about this Service says more than the refusal of its patch.
      this.#options.failedWrites?.forget((write) => write.name === name);
      this.#refused.set(name, { why: result.refused, retry: new BackOff().begin(REFUSED_MS), waits: result.waits === true });
    }
    const reasons = [...this.#refused].map(([name, { why }]) => `Service ${name}: ${why}`);
    this.#halted = {
      reason: REASON.HaltedServiceMissing,
      message: `no Service can lead clients to the master, so the group gets no master. ${reasons.join(". ")}`,
    };
    this.#notifier.raise(this.#halted, wanted);
    return undefined;
  }

  async #obtain(name: string, pods: Pods, settings: GroupSettings): Promise<"created" | Awaited<ReturnType<typeof takeOver>>> {
    const { kube, group, source } = this.#options;
    const former = source.service(source.masterServiceName());
    const yields = yieldsTo(source.rivals(name), former !== undefined);
    if (yields !== undefined) return { refused: yields };
    const { master } = serviceSpecs(group.cluster, settings.port);
    const byAnnotation = settings.masterService === name && name !== master.name;
    // Create only the Service with the default name. The user must create a Service that is named in `master-service`:
    // `helm install` would fail if redis-ha had created that Service first.
    if (!byAnnotation && (await createObject(kube, group, "Service", name, { spec: master.spec }))) return "created";
    // Many charts call their Service `NAME-master`. An adoption takes it like one with any other name.
    const isChosen = byAnnotation || (settings.masterService === name && settings.adoption !== undefined);
    return await takeOver(kube, group, { name, byAnnotation: isChosen, pods, selectsGroup: source.selectsPod, former });
  }

  /**
   * Clears `halted`, because the group now has the master Service `name`. Raises a notice if the annotation
   * `master-service` names another Service that the group could not use.
   */
  #found(name: string, settings: GroupSettings): void {
    const { masterService } = settings;
    if (this.#halted !== undefined)
      this.#notifier.clear(this.#halted.reason, masterServiceNames(this.#options.group, settings)[0]);
    this.#halted = undefined;
    const refused = masterService === undefined || masterService === name ? undefined : this.#refused.get(masterService);
    if (masterService === undefined || refused === undefined) {
      this.#refused.clear();
      return;
    }
    const message = `the group cannot use Service ${masterService}: ${refused.why}. Service ${name} leads to the master instead`;
    this.#notifier.raise({ reason: REASON.ServiceUnusable, message }, masterService);
  }

  /** Makes sure that the Service of the replicas, or of the sentinels, exists. Returns its name if it was created. */
  async #other({ name, spec }: ServiceSpec, purpose: string): Promise<string | undefined> {
    const { kube, group, source } = this.#options;
    if (source.service(name) !== undefined) {
      this.#notifier.clear(REASON.ServiceUnusable, name);
      return undefined;
    }
    if (this.#retries.get(name)?.isOver === false) return undefined;
    // Assume a failure, so that a refused Service does not cost a request in each round.
    const retry = new BackOff().begin(FAILED_MS);
    this.#retries.set(name, retry);
    const isCreated = await createObject(kube, group, "Service", name, { spec });
    if (isCreated || (await relabel(kube, group, name))) {
      retry.cancel();
      return isCreated ? name : undefined;
    }
    retry.begin(REFUSED_MS);
    const message = `Service ${name} exists and does not belong to the group, but ${purpose}: delete or rename that Service, or give the group another name`;
    this.#notifier.raise({ reason: REASON.ServiceUnusable, message }, name);
    return undefined;
  }
}
