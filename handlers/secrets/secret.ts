/**
 * Manages the Secret that holds the group's password. Reads the Secret regularly, creates it for a new group, and
 * restores it if it is deleted while the group runs. passwords.ts keeps the passwords of a change.
 */

import { ADVICE } from "../../model/advice/catalogue.ts";
import { steadyNow } from "../../model/clock.ts";
import type { PodFact } from "../../model/facts.ts";
import { ANNOTATION, ENV, secretName } from "../../model/names.ts";
import type { Notice } from "../../model/plan.ts";
import { REASON } from "../../model/reasons.ts";
import type { GroupSettings } from "../../model/settings/settings.ts";
import { messageOf } from "../../model/text/error.ts";
import { SECRETS } from "../../model/timing.ts";
import type { SecretPlace } from "../../model/users/passwords.ts";
import { passwordSecretOf } from "../../model/users/passwords.ts";
import type { GroupNotifier } from "../act/notifier.ts";
import { BackgroundTask, BackOff } from "../limits/background-task.ts";
import { secretPeriodMs } from "../limits/schedule.ts";
import type { GroupOptions } from "../observe/source.ts";
import { UnknownPassword } from "./container-password.ts";
import { decidingPod, PasswordCopy } from "./password-copy.ts";
import { createSecret, NoPassword, newPassword, readPassword } from "./password-secret.ts";
import type { GroupPasswords } from "./passwords.ts";

/** A cache key for the password: it changes when the setting `auth` changes. */
const keyOf = ({ auth }: GroupSettings): string => JSON.stringify(auth);

export class GroupSecret {
  readonly #options: GroupOptions;
  readonly #notifier: GroupNotifier;
  readonly #passwords: GroupPasswords;
  /** the last known password, and the `keyOf` of its settings; undefined: not known yet */
  #known: { readonly value: string | undefined; readonly key: string; readonly readAt: number } | undefined;
  readonly #copy: PasswordCopy;
  /** the UID of the pod from which the copy was last made */
  #copiedFrom: string | undefined;
  readonly #checking = new BackgroundTask();
  /** this process was the leader in the previous round */
  #led = false;
  #readAgain = false;
  /** begins with each read that the round waits for, and is cancelled if that read succeeds */
  readonly #afterFailedRead = new BackOff();
  #halted: Notice | undefined;

  constructor(options: GroupOptions, notifier: GroupNotifier, passwords: GroupPasswords) {
    this.#options = options;
    this.#notifier = notifier;
    this.#passwords = passwords;
    this.#copy = new PasswordCopy(options, notifier);
  }

  get value(): string | undefined {
    return this.#known?.value;
  }

  /** The notice that explains why the Secret halts the group, or undefined if it does not halt the group. */
  get halted(): Notice | undefined {
    return this.#halted;
  }

  /** Whether the password is known, or the group is known to have none. */
  get known(): boolean {
    return this.#known !== undefined;
  }

  /**
   * Called when the group has no pods left. The Secret is read again when new pods come, because the namespace and the
   * Secret may have been deleted by then.
   */
  onEmpty(): void {
    this.#readAgain = true;
    this.#halted = undefined;
  }

  /**
   * Reads the Secret if a read is due. Returns false if the password is missing and redis-ha must not generate one.
   * Rejects after any other failure, for example if the API server does not answer.
   * @param denied whether a Redis or a sentinel has refused the login
   */
  async ensure(pods: readonly PodFact[], settings: GroupSettings, denied: boolean): Promise<boolean> {
    const { log, group, source } = this.#options;
    const key = keyOf(settings);
    // A new leader reads the Secret at once: the former leader may have changed the password meanwhile.
    if (source.leading() && !this.#led) this.#checking.makeDue();
    this.#led = source.leading();
    const stale = denied && this.#known !== undefined && steadyNow() - this.#known.readAt > SECRETS.deniedMs;
    if (this.#known?.key !== key || stale || this.#readAgain) {
      // The last read failed a moment ago, but pods run with the known password. Continue with that password, so that a
      // failover does not wait for another read.
      if (!this.#afterFailedRead.isOver && this.#serves(pods)) return true;
      this.#afterFailedRead.begin(SECRETS.deniedMs);
      if (!(await this.#read(pods, settings, key))) return false;
      this.#afterFailedRead.cancel();
      this.#readAgain = false;
      this.#checking.restartInterval();
    } else if (this.#isCheckDue(pods)) {
      this.#copiedFrom = decidingPod(pods)?.uid;
      this.#checking.start(
        () => this.#check(pods, settings),
        (error) => log.debug({ reason: REASON.ActFailed, ...group, err: messageOf(error) }, "the Secret could not be read"),
      );
    }
    return true;
  }

  /** A new pod may bring a new password, which should be in the copy before its containers start. */
  #isCheckDue(pods: readonly PodFact[]): boolean {
    const hasNewPod = decidingPod(pods)?.uid !== this.#copiedFrom;
    return hasNewPod ? this.#checking.isFree : this.#checking.isDue(secretPeriodMs(this.#options.schedule));
  }

  async #read(pods: readonly PodFact[], settings: GroupSettings, key: string): Promise<boolean> {
    const { kube, group } = this.#options;
    const place = passwordSecretOf(group, settings);
    const running = pods.find((pod) => pod.started && !pod.ended && keyOf(pod.settings) === key);
    if (this.#known === undefined && running !== undefined && place !== undefined) {
      const last = await this.#passwords.last();
      if (last !== undefined) this.#known = { key, value: last, readAt: 0 };
    }
    if (settings.auth.kind === "container") return await this.#readCopy(pods, running, key);
    if (place !== undefined && settings.auth.kind === "secret") return await this.#readProvided(pods, place, running, key);
    let value = place === undefined ? undefined : await readPassword(kube, group, place);
    if (place !== undefined && value === undefined) {
      const kept = running !== undefined && this.#known?.key === key ? this.#known.value : undefined;
      if (running !== undefined && kept === undefined) return this.#halt(place, `Secret ${place.name} is gone`, running);
      const made = await createSecret(kube, group, kept ?? newPassword());
      if (made) this.#made(kept !== undefined);
      value = await readPassword(kube, group, place);
      if (value === undefined) throw new Error(`Secret ${group.namespace}/${place.name} is gone again`);
    }
    return await this.#take(key, value);
  }

  /** Whether a pod runs with the known password. */
  #serves(pods: readonly PodFact[]): boolean {
    return pods.some((pod) => pod.started && !pod.ended && keyOf(pod.settings) === this.#known?.key);
  }

  /**
   * Reads a user-provided Secret, which redis-ha never creates. A missing password halts the group, unless pods still
   * run with the cached password. In that case this method rejects, and the group keeps using the cached password.
   */
  async #readProvided(pods: readonly PodFact[], place: SecretPlace, running: PodFact | undefined, key: string): Promise<boolean> {
    const { kube, group } = this.#options;
    const found = await readPassword(kube, group, place).catch((error: unknown) => {
      if (error instanceof NoPassword) return error;
      throw error;
    });
    if (typeof found === "string") return await this.#take(key, found);
    const exists = found !== undefined;
    const problem = `Secret ${place.name}, which ${ANNOTATION.auth} names, ${found?.problem ?? "does not exist"}`;
    if (running === undefined) await this.#readOfRunningPod(pods);
    if (this.#serves(pods)) throw new Error(`${problem}. Running pods keep their password`);
    return this.#halt(place, problem, running, exists);
  }

  /** For a rollout whose new pods cannot start. A process that has started since does not know the password of the others. */
  async #readOfRunningPod(pods: readonly PodFact[]): Promise<void> {
    const settings = pods.find(({ started, ended }) => started && !ended)?.settings;
    if (settings !== undefined && !this.#serves(pods)) await this.#read(pods, settings, keyOf(settings));
  }

  /** Running pods have the password of the copy. `#check` looks for a newer one, so that no round waits for that. */
  async #readCopy(pods: readonly PodFact[], running: PodFact | undefined, key: string): Promise<boolean> {
    try {
      const copy = running === undefined ? undefined : await this.#copy.read();
      return await this.#take(key, (copy?.password ?? (await this.#copy.update(pods, this.#inUse(pods)))) || undefined);
    } catch (error) {
      if (!(error instanceof UnknownPassword)) throw error;
      if (running === undefined) await this.#readOfRunningPod(pods);
      if (running === undefined && this.#serves(pods)) throw error;
      const help = error.help ?? `Correct that, or set ${ANNOTATION.auth} to secret:NAME/KEY or none`;
      const message = `${error.message}, so no pod can start. ${help}`;
      this.#halted = { reason: REASON.HaltedSecretMissing, message };
      this.#notifier.raise(this.#halted);
      return false;
    }
  }

  /** The password that running pods need ("": none); undefined if the group is free to take any. */
  #inUse(pods: readonly PodFact[]): string | undefined {
    const isNeeded = pods.some(({ started, ended, settings }) => started && !ended && settings.authOptional !== true);
    return this.#known !== undefined && isNeeded ? (this.value ?? "") : undefined;
  }

  async #take(key: string, value: string | undefined): Promise<true> {
    this.#known = { key, value: await this.#passwords.take(value), readAt: steadyNow() };
    this.#halted = undefined;
    return true;
  }

  /**
   * Reads the Secret again and accepts a changed password. Restores a deleted Secret if redis-ha generated its
   * password.
   */
  async #check(pods: readonly PodFact[], settings: GroupSettings): Promise<void> {
    const { kube, group, source } = this.#options;
    if (settings.auth.kind === "container" && source.leading()) {
      await this.#take(keyOf(settings), (await this.#copy.update(pods, this.#inUse(pods))) || undefined);
      return;
    }
    const place = passwordSecretOf(group, settings);
    if (place === undefined || this.value === undefined || !source.leading()) return;
    const found = await readPassword(kube, group, place).catch((error: unknown) => {
      if (error instanceof NoPassword) return "";
      throw error;
    });
    if (found !== undefined) await this.#take(keyOf(settings), found);
    else if (settings.auth.kind === "generated" && (await createSecret(kube, group, this.value))) this.#made(true);
  }

  #made(again: boolean): void {
    const name = secretName(this.#options.group.cluster);
    if (again)
      this.#notifier.report(
        REASON.SecretRestored,
        `Secret ${name} was deleted while the group runs. redis-ha created it again, with the password in use`,
      );
    else this.#notifier.report(REASON.SecretCreated, `created Secret ${name} with the group's password`);
  }

  /**
   * Halts the group, and reports the command that restores the password in the Secret.
   * @param running a pod that runs with the password; undefined: there is no such pod, and no pod can start
   */
  #halt(place: SecretPlace, problem: string, running: PodFact | undefined, exists = false): false {
    const { namespace } = this.#options.group;
    const holder = running && { pod: running.name, container: running.settings.container, variable: ENV.password };
    const meanwhile =
      running === undefined
        ? "no pod can start without it"
        : `redis-ha does not know the password of ${running.name}, so no master can be chosen or moved`;
    const message = `${problem}, and ${meanwhile}; ${ADVICE.putPasswordBack(namespace, place, holder, exists).text}`;
    this.#halted = { reason: REASON.HaltedSecretMissing, message };
    this.#notifier.raise(this.#halted);
    return false;
  }
}
