/** Prepares a group for each round: makes sure that its Secret and Services exist, and reads its password. */

import { getServers } from "node:dns";
import type { GroupFacts, PodFact, ServiceFact } from "../../model/facts.ts";
import type { Notice } from "../../model/plan.ts";
import { REASON } from "../../model/reasons.ts";
import type { GroupSettings } from "../../model/settings/settings.ts";
import type { FailedWrite } from "../../model/status/failed-writes.ts";
import { messageOf } from "../../model/text/error.ts";
import { installationOf, isRefusedRead, missingRight, refusedSecret, reportingRefusedSecrets } from "../act/missing-rights.ts";
import type { GroupNotifier } from "../act/notifier.ts";
import { Reconciler } from "../act/objects/reconcile.ts";
import { GroupServices } from "../act/objects/services.ts";
import { budgetChanges } from "../decide/objects/disruption-budget.ts";
import { exposureChanges } from "../decide/objects/exposure.ts";
import { trafficChanges } from "../decide/objects/group-traffic.ts";
import { handlersPeers, networkPolicyChanges } from "../decide/objects/network-policy.ts";
import { BackgroundTask } from "../limits/background-task.ts";
import type { GroupOptions } from "../observe/source.ts";
import { invalidSettingsNotice } from "../observe/watch/valid-settings.ts";
import type { UserCredential } from "../redis/redis-client.ts";
import { GroupTls } from "../secrets/certificates.ts";
import { GroupPasswords } from "../secrets/passwords.ts";
import { GroupSecret } from "../secrets/secret.ts";
import { SystemSecret } from "../secrets/system-secret.ts";
import { failedWriteNotices } from "./failed-write-notices.ts";
import { answerMisplacedRequests } from "./misplaced-requests.ts";
import { refuseRequests } from "./refused-requests.ts";

/** The name servers of a pod do not change while it runs. */
const RESOLVERS: readonly string[] = getServers();

/**
 * Opens the NetworkPolicy to the whole namespace while a workload leaves redis-ha. The workload's new pods (outsiders)
 * must copy the data from the group. `network-policy: labelled` would block them, because they lack the client label.
 */
function openForOutsiders(settings: GroupSettings): GroupSettings {
  return settings.networkPolicy === "labelled" ? { ...settings, networkPolicy: "namespace" } : settings;
}

export class GroupObjects {
  readonly #options: GroupOptions;
  readonly #notifier: GroupNotifier;
  readonly #wake: () => void;
  readonly #secret: GroupSecret;
  readonly passwords: GroupPasswords;
  readonly #system: SystemSecret;
  readonly tls: GroupTls;
  readonly #services: GroupServices;
  readonly #budgets: Reconciler;
  readonly #exposure: Reconciler;
  readonly #networkPolicy: Reconciler;
  readonly #traffic: Reconciler;
  readonly #misplacedRequests = new BackgroundTask();
  /** the API server's last error; set only while the password is not known */
  #problem: Notice | undefined;
  #invalid: Notice | undefined;

  constructor(given: GroupOptions, notifier: GroupNotifier, wake: () => void) {
    const options = { ...given, kube: reportingRefusedSecrets(given, notifier) };
    this.#options = options;
    this.#notifier = notifier;
    this.#wake = wake;
    this.passwords = new GroupPasswords(options, notifier);
    this.#secret = new GroupSecret(options, notifier, this.passwords);
    this.#system = new SystemSecret(options, notifier);
    this.tls = new GroupTls(options, notifier);
    this.#services = new GroupServices(options, notifier);
    this.#budgets = new Reconciler(options, notifier);
    this.#exposure = new Reconciler(options, notifier);
    this.#traffic = new Reconciler(options, notifier);
    this.#networkPolicy = new Reconciler(options, notifier);
  }

  /** The reason why the handlers cannot manage this group, or undefined if they can. */
  get halted(): Notice | undefined {
    return this.#invalid ?? this.#secret.halted ?? this.#system.halted ?? this.#problem ?? this.#services.halted;
  }

  /** The credentials with which redis-ha logs in to pods that have `users: separate`, the newest first. */
  get systemLogins(): readonly UserCredential[] {
    return this.#system.logins;
  }

  get #masterService(): ServiceFact | undefined {
    const { source } = this.#options;
    return source.masterService(source.masterServiceName());
  }

  /**
   * Starts the work on the group's objects, and waits for what a round cannot do without. Returns whether the round can go on.
   * @param before the facts of the previous round
   */
  async prepare(pods: readonly PodFact[], settings: GroupSettings, before: GroupFacts | undefined): Promise<boolean> {
    this.#options.pools?.look(this.#wake);
    this.#reportFailedWrites(pods);
    if (pods.length > 0) return await this.ensure(pods, settings, before);
    this.#withoutPods();
    return this.#secret.known;
  }

  /** No policy does this, because a refused Secret or Service can leave the group without facts. */
  #reportFailedWrites(pods: readonly PodFact[]): void {
    const { failedWrites } = this.#options;
    const isOfPod = ({ purpose }: FailedWrite): boolean => purpose === "pod" || purpose === "eviction";
    failedWrites?.forget((write) => pods.length === 0 || (isOfPod(write) && !pods.some(({ name }) => name === write.name)));
    this.#notifier.replace("write", failedWriteNotices(failedWrites?.lasting() ?? [], installationOf(this.#options)));
  }

  /**
   * Creates nothing, because the namespace may be about to be deleted. Keeps the password, because the servers of
   * force-deleted pods can still run for a while. The Secrets are read again when new pods come.
   */
  #withoutPods(): void {
    const { source } = this.#options;
    this.#secret.onEmpty();
    this.#system.onEmpty();
    if (!source.leading()) return;
    this.#budgets.keep(budgetChanges(source.budgets(), source.settings(), this.#masterService));
    this.#keepTraffic([], source.settings(), []);
  }

  /**
   * Called when an action has written the master Service. The Services that follow it cannot wait for the next round: a hand-over
   * demotes the old master before that, and their clients would get READONLY.
   */
  followMasterService(): void {
    const { source } = this.#options;
    const pods = source.pods();
    if (pods.some(({ terminating }) => !terminating)) this.#services.repair(pods, source.settings());
  }

  #keepTraffic(pods: readonly PodFact[], settings: GroupSettings, outsiders: GroupFacts["outsiders"]): void {
    const { group, source, handlersNamespace } = this.#options;
    const [policies, handlers] = [source.networkPolicies().near, handlersPeers(handlersNamespace, group.namespace)];
    this.#traffic.keep(
      trafficChanges({ policies, settings, pods, outsiders, handlers, resolvers: RESOLVERS, owner: this.#masterService }),
    );
  }

  /**
   * Makes sure that Secret and Services exist and the password is known. Returns whether the round can go on. If not,
   * the reason is reported, and the next round tries again.
   * @param before the facts of the previous round. If they show a refused password, the Secret is read again
   */
  async ensure(pods: readonly PodFact[], settings: GroupSettings, before: GroupFacts | undefined): Promise<boolean> {
    const { group, source, handlersNamespace } = this.#options;
    const invalid = invalidSettingsNotice(pods);
    if (invalid !== undefined) this.#notifier.raise(invalid);
    else if (this.#invalid !== undefined) this.#notifier.clear(REASON.HaltedInvalidSettings);
    this.#invalid = invalid;
    if (invalid !== undefined) return false;
    const denied =
      before?.members.some(({ redis, sentinel }) => redis?.state === "denied" || sentinel?.state === "denied") === true;
    this.tls.look(pods, denied);
    try {
      if (!(await this.#secret.ensure(pods, settings, denied)) || !(await this.#system.ensure(pods, denied))) {
        const { halted } = this;
        if (halted !== undefined) await refuseRequests(this.#options, this.#notifier, halted);
        return false;
      }
      this.#services.tellTakenOver();
      // Create nothing if all pods are terminating. The workload may be leaving redis-ha, and redis-ha must not take
      // over the master Service again after giving it back.
      const allTerminating = pods.every(({ terminating }) => terminating);
      if (source.leading() && !allTerminating) {
        await this.#services.ensure(pods, settings);
        this.#misplacedRequests.start(
          () => answerMisplacedRequests(this.#options, this.#notifier),
          (error) => this.#notifier.logFailure("a request on another Service was not answered", { err: messageOf(error) }),
        );
        this.#budgets.keep(budgetChanges(source.budgets(), settings, this.#masterService));
        this.#exposure.keep(exposureChanges(this.#masterService, settings));
      }
      const isReleasing = (allTerminating || before?.leaving !== undefined) && (before?.outsiders.length ?? 0) > 0;
      if (source.leading() && (isReleasing || !allTerminating)) {
        const wanted = isReleasing ? openForOutsiders(settings) : settings;
        const handlers = handlersPeers(handlersNamespace, group.namespace);
        this.#networkPolicy.keep(
          networkPolicyChanges(source.networkPolicies(), wanted, handlers, this.#masterService, before?.members),
        );
        this.#keepTraffic(pods, settings, before?.outsiders ?? []);
      }
      this.#problem = undefined;
      this.#notifier.clear(REASON.RightsMissing, group.cluster);
      return true;
    } catch (error) {
      const right = missingRight(error, this.#options);
      // Pass a subject (the group's name), so that the notice is reported only once. The notifier forgets notices
      // without a subject after each round.
      // A refused write is reported with all others (failed-writes.ts).
      if (right !== undefined && refusedSecret(error) === undefined && isRefusedRead(error))
        this.#notifier.raise(right, group.cluster);
      if (!this.#secret.known) this.#problem = right ?? { reason: REASON.ActFailed, message: messageOf(error) };
      this.#notifier.logFailure("the Secret of the group could not be read or created", {
        err: messageOf(error),
      });
      return this.#secret.known;
    }
  }
}
