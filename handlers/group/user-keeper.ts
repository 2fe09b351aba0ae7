/**
 * Keeps the record of a group's users while this process leads: loads it, updates it in each round, stores it, and reports
 * conflicts. No round waits for the API server, so a failover never does.
 */
import { createHash } from "node:crypto";
import { steadyNow } from "../../model/clock.ts";
import type { GroupFacts } from "../../model/facts.ts";
import { BYTES } from "../../model/limits/size.ts";
import { passwordKeyName } from "../../model/names.ts";
import { REASON } from "../../model/reasons.ts";
import { messageOf } from "../../model/text/error.ts";
import { listed } from "../../model/text/short.ts";
import { DEFAULT_USER, printableName } from "../../model/users/acl-users.ts";
import type { UserRecord } from "../../model/users/user-record.ts";
import type { GroupNotifier } from "../act/notifier.ts";
import { findMaster } from "../decide/find-master.ts";
import { readServers, type Situation, type UserConflict, updateUserRecord } from "../decide/users/update-user-record.ts";
import { BackgroundTask } from "../limits/background-task.ts";
import { parseAndChargeCpu } from "../limits/cpu-budget.ts";
import type { ReplyMemory } from "../limits/reply-memory.ts";
import type { GroupOptions } from "../observe/source.ts";
import { hasKeptUsers, readKeptUsers, writeKeptUsers } from "../secrets/kept-users.ts";
import { plainText } from "../secrets/user-record-text.ts";

/**
 * - `writeMs`: the pause after a write. It limits what a server that changes its users all the time can cause.
 * - `failedMs`: the pause after a failed request.
 * - `tooLargeMs`: the pause after a record that did not fit into memory.
 * - `steadyMs`: a workload has replaced a deleted pod within this time.
 */
const PAUSE = { writeMs: 500, failedMs: 5000, tooLargeMs: 60_000, steadyMs: 15_000 } as const;

const SUBJECT = "record";

const MESSAGES: Readonly<Record<UserConflict["kind"], (pod: string, names: string) => string>> = {
  "both-changed": (pod, names) =>
    `the configuration of ${pod} has changed users that were also changed with ACL: ${names}. The configuration wins on all servers. If you still need the other change, add it to the configuration`,
  "older-change": (pod, names) =>
    `these users have other passwords in the group than in the configuration of ${pod}, and redis-ha has not seen which is newer: ${names}. The group keeps its own. If the configuration is right, make the same change with ACL on the master`,
  "outdated-line": (pod, names) =>
    `${pod} has started with an earlier or saved state of these users: ${names}. It gets the group's passwords, until all pods have been replaced and agree. To change a password at once, use ACL on the master`,
};

interface Held {
  readonly record: UserRecord;
  /** the checksum of its text */
  readonly version: string;
}

export class UserKeeper {
  readonly #options: GroupOptions;
  readonly #notifier: GroupNotifier;
  readonly #wake: () => void;
  readonly #task = new BackgroundTask();
  /** the term of leadership in which the stored record was read */
  #loadedIn: number | undefined;
  #held: Held | undefined;
  #storedVersion: string | undefined;
  #memory: ReplyMemory | undefined;
  /** what the last update has seen; the facts about users are weak, so that they can be freed */
  #judged: { readonly situation: string; readonly users: WeakSet<object> } | undefined;
  #pods = { uids: "", since: 0 };
  #notBefore = Number.NEGATIVE_INFINITY;

  constructor(options: GroupOptions, notifier: GroupNotifier, wake: () => void) {
    this.#options = options;
    this.#notifier = notifier;
    this.#wake = wake;
  }

  /** The record after this round's facts. Call it once in each round. */
  of(facts: GroupFacts): UserRecord | undefined {
    if (this.#loadedIn !== undefined && (!facts.leading || this.#loadedIn !== this.#options.source.term())) this.forget();
    if (!facts.leading || facts.secretUsers?.state === "forbidden" || steadyNow() < this.#notBefore || !this.#load())
      return undefined;
    if (readServers(facts).length === 0) return undefined;
    const found = findMaster(facts);
    const master = found.kind === "confirmed" ? found.member.pod.uid : undefined;
    this.#update(facts, { master, arePodsSteady: this.#arePodsSteady(facts) });
    // A write changes the Service's resourceVersion, so it would make the patch fail that moves the Service to a new master.
    if (master !== undefined && facts.masterService?.record?.uid === master) this.#store();
    return this.#held?.record;
  }

  /** Frees the record. The next round of a leader reads the stored one. */
  forget(): void {
    this.#memory?.close();
    this.#memory = undefined;
    this.#loadedIn = undefined;
    this.#held = undefined;
    this.#storedVersion = undefined;
    this.#judged = undefined;
  }

  /** Returns whether the stored record has been read, or there is none. */
  #load(): boolean {
    if (this.#loadedIn !== undefined) return true;
    const term = this.#options.source.term();
    if (!hasKeptUsers(this.#options)) {
      this.#loadedIn = term;
      return true;
    }
    const read = async (): Promise<void> => {
      const record = await readKeptUsers(this.#options);
      this.#loadedIn = term;
      this.#notifier.clear(REASON.UsersNotStored, SUBJECT);
      // The next update counts its memory. A group that has been stopped meanwhile could not free it.
      this.#held = record && { record, version: versionOf(plainText(record)) };
      this.#storedVersion = this.#held?.version;
      if (record === undefined) this.#notifier.report(REASON.UsersNotStored, this.#unreadable());
      this.#wake();
    };
    this.#task.start(read, (error) =>
      this.#noteFailure("cannot read the stored record of the users, and copies no user until it can", error),
    );
    return false;
  }

  #unreadable(): string {
    const secret = passwordKeyName(this.#options.group.cluster);
    return `the stored record of the users does not fit the key in Secret ${secret}, so redis-ha begins a new one from the master. Check with ACL LIST that no deleted user is back`;
  }

  #arePodsSteady({ members, at }: GroupFacts): boolean {
    const uids = members
      .map(({ pod }) => `${pod.uid} ${pod.terminating}`)
      .sort()
      .join();
    if (uids !== this.#pods.uids) this.#pods = { uids, since: at };
    return at - this.#pods.since >= PAUSE.steadyMs;
  }

  #update(facts: GroupFacts, situation: Situation): void {
    const lists = readServers(facts).map(({ users }) => users);
    const now = JSON.stringify([situation, this.#pods.uids, lists.length, facts.secretUsers?.state, facts.currentRevision]);
    const judged = this.#judged;
    if (judged?.situation === now && lists.every((users) => judged.users.has(users))) return;
    this.#judged = { situation: now, users: new WeakSet(lists) };
    parseAndChargeCpu(this.#options.cpu, () => {
      const updated = updateUserRecord(this.#held?.record, facts, situation);
      if (updated === "too-large") return this.#giveUp();
      if (updated.record !== undefined) this.#hold(updated.record);
      this.#report(updated.conflicts);
    });
  }

  #hold(record: UserRecord): void {
    const text = plainText(record);
    this.#memory ??= this.#options.replies?.();
    if (this.#memory?.reserveFacts("redis", bytesOf(record, text)) === false) this.#giveUp();
    else this.#held = { record, version: versionOf(text) };
  }

  #giveUp(): void {
    this.forget();
    this.#notBefore = steadyNow() + PAUSE.tooLargeMs;
    const message =
      "the record of this group's users is too large for redis-ha, which copies no user. Delete users that you no longer need";
    this.#notifier.raise({ reason: REASON.UsersNotStored, message }, SUBJECT);
  }

  #report(conflicts: readonly UserConflict[]): void {
    for (const [first, ...others] of Map.groupBy(conflicts, ({ kind, pod }) => `${kind} ${pod}`).values()) {
      if (first === undefined) continue;
      const names = listed([first, ...others].map(({ name }) => printableName(name)));
      this.#notifier.report(REASON.UserConflict, MESSAGES[first.kind](first.pod, names));
    }
  }

  #store(): void {
    const held = this.#held;
    if (held === undefined || !this.#task.isFree) return;
    const isPresent = hasKeptUsers(this.#options);
    if (isPresent ? held.version === this.#storedVersion : !isWorthStoring(held.record)) return;
    if (this.#options.output?.admit("writes") === false) return;
    const write = async (): Promise<void> => {
      await writeKeptUsers(this.#options, plainText(held.record));
      this.#storedVersion = held.version;
      this.#task.backOff.begin(PAUSE.writeMs);
      this.#notifier.clear(REASON.UsersNotStored, SUBJECT);
    };
    const problem = "cannot store the record of the users, so a restart of redis-ha and of all pods would undo changes with ACL";
    this.#task.start(write, (error) => this.#noteFailure(problem, error));
  }

  #noteFailure(problem: string, error: unknown): void {
    this.#task.backOff.begin(PAUSE.failedMs);
    this.#notifier.raise({ reason: REASON.UsersNotStored, message: `redis-ha ${problem}: ${messageOf(error)}` }, SUBJECT);
  }
}

const versionOf = (text: string): string => createHash("sha256").update(text).digest("base64");

/** Most groups have only the user `default`, as it was declared. They cause no request. */
const isWorthStoring = ({ users }: UserRecord): boolean =>
  [...users].some(([name, { change, former }]) => name !== DEFAULT_USER || change !== undefined || former.length > 0);

/** The lists of the servers count too: the record keeps that of a server which no longer answers. */
function bytesOf({ servers }: UserRecord, text: string): number {
  const lists = [...servers.values()].flatMap(({ rules }) => [...rules]);
  return lists.reduce((sum, [name, rules]) => sum + BYTES.key + name.length + rules.length, 3 * text.length);
}
