/**
 * Manages the Secret that holds the password of redis-ha's own user, for groups with `redis-ha.io/users: separate`.
 * Creates the Secret, reads it, and restores it if it was deleted.
 */

import { ADVICE } from "../../model/advice/catalogue.ts";
import type { PodFact } from "../../model/facts.ts";
import { ENV, SECRET_KEY, systemSecretName } from "../../model/names.ts";
import type { Notice } from "../../model/plan.ts";
import { REASON } from "../../model/reasons.ts";
import { messageOf } from "../../model/text/error.ts";
import { SECRETS } from "../../model/timing.ts";
import type { SecretPlace } from "../../model/users/passwords.ts";
import { USER } from "../../model/users/separate-users.ts";
import type { GroupNotifier } from "../act/notifier.ts";
import { BackgroundTask } from "../limits/background-task.ts";
import { secretPeriodMs } from "../limits/schedule.ts";
import type { GroupOptions } from "../observe/source.ts";
import type { UserCredential } from "../redis/redis-client.ts";
import { createSecret, newPassword, readPassword } from "./password-secret.ts";

/** The maximum number of logins to keep. A tenant can replace the Secret any number of times. */
const MAX_LOGINS = 16;

export class SystemSecret {
  readonly #options: GroupOptions;
  readonly #notifier: GroupNotifier;
  /** the logins of redis-ha, the newest first; if the Secret was replaced, also those with its former passwords */
  #logins: readonly UserCredential[] = [];
  readonly #reading = new BackgroundTask();
  #halted: Notice | undefined;

  constructor(options: GroupOptions, notifier: GroupNotifier) {
    this.#options = options;
    this.#notifier = notifier;
  }

  /** The logins of redis-ha for pods with separate users, the newest first. */
  get logins(): readonly UserCredential[] {
    return this.#logins;
  }

  /** The notice that explains why the Secret halts the group, or undefined if it does not halt the group. */
  get halted(): Notice | undefined {
    return this.#halted;
  }

  /** Called when the group has no pods left. The Secret is read again for new pods, because it may be gone by then. */
  onEmpty(): void {
    this.#reading.makeDue();
    this.#halted = undefined;
  }

  /**
   * Reads the Secret, and creates it if it is missing. Returns false if the running pods have a password that redis-ha
   * cannot find out. Rejects if the API server does not answer and no password is known.
   * @param denied whether a Redis or a sentinel has refused the login
   */
  async ensure(pods: readonly PodFact[], denied: boolean): Promise<boolean> {
    const separate = pods.filter(({ settings, ended }) => settings.users !== undefined && !ended);
    if (separate.length === 0) {
      // Forget the password: the unused Secret may be deleted, and later created again with another password.
      this.#logins = [];
      this.#halted = undefined;
      return true;
    }
    if (this.#logins.length === 0) return await this.#read(separate);
    if (this.#reading.isDue(denied ? SECRETS.deniedMs : secretPeriodMs(this.#options.schedule))) {
      const { log, group } = this.#options;
      this.#reading.start(
        () => this.#read(separate),
        (error) => log.debug({ reason: REASON.ActFailed, ...group, err: messageOf(error) }, "the Secret could not be read"),
      );
    }
    return true;
  }

  async #read(pods: readonly PodFact[]): Promise<boolean> {
    const { kube, group } = this.#options;
    this.#reading.restartInterval();
    const place = this.#place;
    let password = await readPassword(kube, group, place);
    if (!password) {
      const running = pods.find(({ started }) => started);
      const known = this.#logins[0]?.password;
      if (running !== undefined && known === undefined) return this.#halt(running);
      // Create the Secret as immutable. If its password could change, old and new pods could not log in to each other.
      if (await createSecret(kube, group, known ?? newPassword(), place, true))
        this.#notifier.report(
          known === undefined ? REASON.SecretCreated : REASON.SecretRestored,
          `created Secret ${place.name} with the password of redis-ha's own user`,
        );
      password = await readPassword(kube, group, place);
      if (!password) throw new Error(`Secret ${place.name} has no password under the key ${place.key}`);
    }
    this.#halted = undefined;
    if (this.#logins[0]?.password === password) return true;
    const former = this.#logins.filter((one) => one.password !== password);
    this.#logins = [{ username: USER.system, password }, ...former].slice(0, MAX_LOGINS);
    return true;
  }

  #halt({ name, settings }: PodFact): false {
    const { namespace } = this.#options.group;
    const holder = { pod: name, container: settings.container, variable: ENV.systemPassword };
    const message =
      `Secret ${this.#place.name} is gone, and redis-ha does not know the password of ${name}, so no master can be chosen or moved; ` +
      ADVICE.putPasswordBack(namespace, this.#place, holder, false).text;
    this.#halted = { reason: REASON.HaltedSecretMissing, message };
    this.#notifier.raise(this.#halted);
    return false;
  }

  get #place(): SecretPlace {
    return { name: systemSecretName(this.#options.group.cluster), key: SECRET_KEY };
  }
}
