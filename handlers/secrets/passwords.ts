/**
 * Tracks the password in a group's Secret, and old passwords that servers may still accept or use. When the Secret
 * changes, this code first stores all passwords on the master Service. Only then the policy `passwordChange` gets the facts
 * with which it changes the servers (docs/design/security.md).
 */

import { workloadNamed } from "../../model/advice/kubectl.ts";
import { messageOf } from "../../model/text/error.ts";
import { hashOf } from "../../model/users/password-hash.ts";
import type { PasswordChange, SecretPlace } from "../../model/users/passwords.ts";
import { passwordSecretOf } from "../../model/users/passwords.ts";
import type { GroupNotifier } from "../act/notifier.ts";
import { BackgroundTask } from "../limits/background-task.ts";
import type { GroupOptions } from "../observe/source.ts";
import { KeptPasswords, limited } from "./kept-passwords.ts";

/** The delay before a retry if the passwords could not be stored on the master Service. */
const KEEP_AGAIN_MS = 5000;

export class GroupPasswords {
  readonly #options: GroupOptions;
  readonly #notifier: GroupNotifier;
  readonly #kept: KeptPasswords;
  /** the wanted password first, then older passwords with which a container may have been started */
  #all: readonly string[] = [];
  #inUse: string | undefined;
  /** whether this process has read the stored passwords since it started or became the leader */
  #readKept = false;
  /** whether this process has read the Secret since it became the leader; an earlier read may be stale */
  #hasReadSecret = false;
  readonly #keeping = new BackgroundTask();
  /** why the password in the Secret cannot be used */
  #unusable: string | undefined;
  /** why a change cannot begin */
  #notStored: string | undefined;

  constructor(options: GroupOptions, notifier: GroupNotifier) {
    this.#options = options;
    this.#notifier = notifier;
    this.#kept = new KeptPasswords(options);
  }

  /**
   * The password with which servers and sentinels log in to each other; undefined: the group has none, or it is not
   * known yet.
   */
  get inUse(): string | undefined {
    return this.#inUse;
  }

  /** The password in the Secret; undefined: there is none. */
  get wanted(): string | undefined {
    return this.#all[0];
  }

  /** All known passwords except `inUse`. A server may accept one of them when redis-ha logs in. */
  get others(): readonly string[] {
    return this.#all.filter((one) => one !== this.#inUse);
  }

  /** Why the password in the Secret is not used; undefined: nothing prevents it. */
  get problem(): string | undefined {
    return this.#unusable ?? this.#notStored;
  }

  /** Whether this process leads a change of the password. */
  get isChanging(): boolean {
    return this.#all.length > 1 && this.#options.source.leading();
  }

  /**
   * Returns the password that the group should have, without reading the Secret. Returns undefined if none is known.
   * Rejects if the stored passwords cannot be read from the API server.
   */
  async last(): Promise<string | undefined> {
    if (!this.#readKept) {
      const kept = await this.#kept.read();
      if (kept.length > 0) this.#all = kept;
      // Default to the oldest password: during a password change, all servers from before the change accept it.
      if (this.#inUse === undefined || !this.#all.includes(this.#inUse)) this.#inUse = this.#all.at(-1);
      this.#readKept = true;
    }
    return this.#all[0];
  }

  /**
   * Records the password from the group's Secret (undefined: no password). Returns the password that the group should
   * have. Rejects if the stored passwords cannot be read.
   */
  async take(value: string | undefined): Promise<string | undefined> {
    if (value === undefined) {
      [this.#all, this.#inUse] = [[], undefined];
      return undefined;
    }
    const wanted = await this.last();
    this.#hasReadSecret = this.#options.source.leading();
    const rest = this.#all.filter((one) => one !== value);
    const problem = value === wanted ? undefined : unusable(value, this.#options);
    // Always refuse an empty password. Refuse control characters only if the group already has a password.
    this.#unusable = wanted === undefined && value !== "" ? undefined : problem;
    if (this.#unusable !== undefined) {
      // Keep the unusable password at the end of the list, because a container may have been started with it.
      this.#all = value === "" ? rest : limited([...rest, value]);
    } else {
      this.#all = limited([value, ...rest]);
    }
    this.#inUse ??= this.#all[0];
    return this.#all[0];
  }

  /**
   * Starts to store the passwords, if that is needed. Returns whether they are stored, so that the servers may be changed.
   * @param hasMaster whether the last round found a master, and no change of master
   */
  store(hasMaster: boolean): boolean {
    if (!this.#options.source.leading()) [this.#readKept, this.#hasReadSecret] = [false, false];
    const mayStore = this.#all.length > 0 && this.#hasReadSecret;
    const isStored = mayStore && this.#kept.holds(this.#all);
    if (isStored || !this.isChanging) this.#notStored = undefined;
    // Do not write to a new group's Service before the group has a master. The write would change the
    // resourceVersion, and the conditional write of the first master record would fail.
    if (mayStore && !isStored && (hasMaster || this.#all.length > 1)) this.#keep();
    return isStored;
  }

  /** The facts about a change, without the answers of the servers; undefined unless `isChanging`. */
  change(): PasswordChange | undefined {
    if (!this.isChanging) return undefined;
    const { group, source } = this.#options;
    const [wanted = "", ...others] = this.#all.map(hashOf);
    const workloads = source.involved().filter(({ kind }) => kind !== "Service");
    return {
      wanted,
      others,
      inUse: hashOf(this.#inUse ?? ""),
      secret: placeOf(this.#options),
      workloads: workloads.map((one) => workloadNamed(group.namespace, one)),
    };
  }

  withHash(hash: string): string | undefined {
    return this.#all.find((one) => hashOf(one) === hash);
  }

  /** The Secret is read in the background, so it can have changed since a plan was made. */
  isWanted(hash: string): boolean {
    return hash === hashOf(this.#all[0] ?? "");
  }

  /** Takes over what a plan has decided. Both arguments are hashes. */
  settle(inUse: string, over: readonly string[]): void {
    this.#inUse = this.withHash(inUse) ?? this.#inUse;
    this.#all = this.#all.filter((one, at) => at === 0 || !over.includes(hashOf(one)));
  }

  /**
   * Stores the passwords in the background: a hanging API server must not delay a failover. The watch of the Service
   * then starts the next round.
   */
  #keep(): void {
    if (this.#options.source.service(this.#service) === undefined) return;
    const onError = (error: unknown): void => {
      this.#keeping.backOff.begin(KEEP_AGAIN_MS);
      this.#notifier.logFailure("the group's passwords could not be stored", { err: messageOf(error) });
      if (this.#all.length > 1) this.#notStored = notKept(messageOf(error), this.#options);
    };
    this.#keeping.start(() => this.#writeKept(), onError);
  }

  async #writeKept(): Promise<void> {
    // If another leader has changed the stored list, start from that list, so that none of its passwords is lost. Put
    // the Secret's password first, because the list may not include it yet.
    const kept = this.#kept.changed ? await this.#kept.read() : [];
    if (kept.length > 0) this.#all = limited([...new Set([...this.#all.slice(0, 1), ...kept])]);
    if (this.#inUse !== undefined && !this.#all.includes(this.#inUse)) [this.#inUse] = this.#all;
    if (!this.#kept.holds(this.#all)) await this.#kept.write(this.#all);
  }

  get #service(): string {
    return this.#options.source.masterServiceName();
  }
}

type Options = Pick<GroupOptions, "group" | "source">;

/**
 * Characters that a password must not contain. Redis and Sentinel write passwords into configuration files line by
 * line, and Valkey 9 refuses these characters.
 */
// biome-ignore lint/suspicious/noControlCharactersInRegex: they are what is looked for
const CONTROL = /[\u0000-\u001f\u007f]/;

/** Says why a running group cannot change to the password `value`. Returns undefined if it can. */
function unusable(value: string, options: Options): string | undefined {
  const { name, key } = placeOf(options);
  const stays = "The former password stays in use";
  if (value === "")
    return `Secret ${name} has no password under the key ${key}, or the password is too long. ${stays}, but new pods do not work. Store a password under this key`;
  if (!CONTROL.test(value)) return undefined;
  return (
    `the password in Secret ${name}, key ${key}, contains a line break or another control character. ${stays}. ` +
    "Store the password without this character: use `kubectl create secret --from-literal`, or `printf %s` instead of `echo`"
  );
}

/** A change begins only after the former password is stored (docs/design/security.md). */
const notKept = (why: string, options: Options): string =>
  `Secret ${placeOf(options).name} has a new password, but redis-ha could not store the former password. The former password stays in use, and redis-ha tries again every few seconds: ${why}`;

const placeOf = ({ group, source }: Options): SecretPlace => passwordSecretOf(group, source.settings()) ?? { name: "", key: "" };
