/**
 * Notices that a client has replaced the password of the user `default` on one server, or has added one. The connections of the
 * handlers stay logged in, so they can read it. It is kept only in memory, until the pods have it from their manifest.
 */
import type { PodFact, RedisUp } from "../../../model/facts.ts";
import { copyOf } from "../../../model/text/short.ts";
import { afterReview, afterRule, afterSetting, hashesOf, type SetPassword } from "../../decide/rules/run-time-password.ts";
import { flatFields } from "../../redis/reply-fields.ts";

/** As for the passwords of a group's Secret. */
const MAX = { length: 1024, passwords: 16 } as const;

interface Process {
  readonly runId: string;
  readonly startedWith: string;
  /** its setting requirepass, and the hashes that it accepts: at the last reading, or as the handlers have set them since */
  setting: string;
  accepts?: string;
  /** it has started after the change, so its clients never had a right to the former password */
  readonly isLate: boolean;
}

export class RunTimePassword {
  /** undefined: the group has the password of its manifest */
  set: SetPassword | undefined;
  /** by pod UID */
  readonly processes = new Map<string, Process>();
  #configured: string | undefined;
  /** the hashes that a client has added beside the group's password (true), or has removed again (false) */
  readonly #further = new Map<string, boolean>();

  /** Takes a server's replies to CONFIG GET, and to ACL LIST if this round has asked for it. */
  note(uid: string, { runId, role, report }: RedisUp, config: unknown, users: unknown): void {
    const reply = flatFields(config).get("requirepass");
    if (reply === undefined || reply.length > MAX.length) return;
    const setting = copyOf(reply);
    const hasOwnRule = (report?.defaultUser ?? "requirepass") !== "requirepass";
    let known = this.processes.get(uid);
    if (known?.runId !== runId) {
      known = { runId, startedWith: setting, setting, isLate: this.set !== undefined };
      this.processes.set(uid, known);
      // The user's own rule may have been edited to revoke one of them, so it decides at each start.
      if (hasOwnRule) this.#further.clear();
    }
    if (known.setting !== setting) {
      Object.assign(known, { setting, accepts: hashesOf(setting).join() });
      this.set = afterSetting(this.set, setting);
    } else if (Array.isArray(users)) this.noteRule(uid, users, role === "master" && !hasOwnRule);
  }

  /**
   * Takes a reply to ACL LIST.
   * @param isSource what it has at its first reading counts as added, so that further passwords outlast these handlers
   */
  noteRule(uid: string, users: readonly unknown[], isSource = false): void {
    const known = this.processes.get(uid);
    if (known === undefined) return;
    const rule = String(users.find((line) => typeof line === "string" && line.startsWith("user default ")));
    const hashes = (rule.match(/(?<= #)[\da-f]{64}/g) ?? []).slice(0, MAX.passwords).map(copyOf).sort();
    const before = known.accepts;
    known.accepts = hashes.join();
    if (before === undefined && isSource) for (const hash of hashes) this.#further.set(hash, this.#further.get(hash) ?? true);
    if (before === undefined || before === known.accepts || hashes.length === 0) return;
    for (const hash of [...hashes, ...before.split(",")])
      if (hashes.includes(hash) !== before.includes(hash)) this.#further.set(hash, hashes.includes(hash));
    this.set = afterRule(this.set, known.setting, hashes);
  }

  /** The handlers have given this pod's server the password, so its next reply is no news. */
  noteSent(known: Process, { hashes, text }: SetPassword): void {
    Object.assign(known, { setting: text ?? known.setting, accepts: hashes.toSorted().join() });
  }

  noteSpread(sent: SetPassword, isSpread: boolean): void {
    if (this.set === sent) this.set = { ...sent, isSpread };
  }

  /** The ACL rules that give this pod's server the further passwords. An open server gets none, because they would lock it. */
  rulesFor(uid: string): string[] {
    const known = this.processes.get(uid);
    const present = known?.accepts ?? hashesOf(known?.setting ?? "").join();
    const due = [...this.#further].filter(([hash, isValid]) => present !== "" && isValid !== present.includes(hash));
    return due.map(([hash, isValid]) => `${isValid ? "#" : "!"}${hash}`);
  }

  /** Leaves the group's own passwords to the orderly change, which must be able to revoke them. */
  reviewFurther(pods: readonly PodFact[], ofGroup: readonly (string | undefined)[]): void {
    const own = [...ofGroup, ...[...this.processes.values()].map(({ setting }) => setting)].flatMap((one) => hashesOf(one ?? ""));
    for (const hash of ["", ...own, ...[...this.#further.keys()].slice(0, -MAX.passwords)]) this.#further.delete(hash);
    if (this.set !== undefined || pods.some(({ settings }) => settings.authOptional === true)) this.#further.clear();
  }

  /** @param configured the password in the group's Secret */
  review(all: readonly PodFact[], configured: string | undefined, mustSpread: boolean): void {
    const pods = all.filter(({ hasRedis, ended }) => hasRedis && !ended);
    for (const uid of this.processes.keys()) if (!pods.some((pod) => pod.uid === uid)) this.processes.delete(uid);
    const demandedBy = ({ uid, settings }: PodFact): string =>
      settings.authOptional === true ? "" : (this.processes.get(uid)?.startedWith ?? configured ?? "");
    this.set &&= afterReview(this.set, {
      configured,
      configuredBefore: this.#configured,
      demanded: pods.map(demandedBy),
      mustSpread,
    });
    this.#configured = configured;
  }
}
