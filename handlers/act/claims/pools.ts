/** Finds the pools of one group from its pods, and starts their rounds in the background, so that no failover waits for them. */

import { setTimeout as sleep } from "node:timers/promises";
import type { Pod } from "../../../kube/types.ts";
import type { PoolFact } from "../../../model/facts.ts";
import { REASON, type Reason } from "../../../model/reasons.ts";
import { originalOf } from "../../../model/volumes/pool.ts";
import { BackgroundTask, BackOff } from "../../limits/background-task.ts";
import { pooledClaimOf } from "../../observe/watch/pod-fact.ts";
import { type KeeperOptions, type Outcome, PoolKeeper } from "./keeper.ts";
import { OrdinalClaims } from "./ordinal-claims.ts";

interface Options extends Omit<KeeperOptions, "original"> {
  /** the pods of the group, from the watch */
  readonly pods: () => readonly Pod[];
}

/** Claims are not watched. Without a change of pods or master, they are read after these times, in ms. */
const EVERY_MS: Readonly<Record<Outcome, number>> = { again: 0, waiting: 2000, failed: 5000, calm: 15_000 };
/** The least time between two rounds. */
const PAUSE_MS = 100;
/** The first repeat comes soon, because the Deployment of a new group may not have been known yet. */
const REPEAT_WARNING_MS = { first: 3000, later: 300_000 } as const;

export class Pools {
  readonly #options: Options;
  #keepers = new Map<string, PoolKeeper>();
  readonly #ordinalClaims: OrdinalClaims;
  readonly #task = new BackgroundTask();
  /** the versions of pods and master that the last round saw, and how it ended */
  #last: { readonly seen: string; readonly outcome: Outcome } | undefined;
  #warned: { readonly message: string; readonly repeat: BackOff } | undefined;

  constructor(options: Options) {
    this.#options = options;
    this.#ordinalClaims = new OrdinalClaims({ ...options, say: this.#say });
  }

  /** undefined: the group has no pool, or several */
  fact(): PoolFact | "unread" | undefined {
    const [only, second] = this.#members().keys();
    return only === undefined || second !== undefined ? undefined : (this.#keepers.get(only)?.fact ?? "unread");
  }

  /** Starts a round if one is due, and calls `wake` after it. Cheap. */
  look(wake: () => void): void {
    if (this.#options.leading()) this.#ordinalClaims.look(this.#options.pods());
    if (this.#task.isRunning) return;
    const members = this.#members();
    if (members.size === 0 || !this.#options.leading()) {
      for (const keeper of this.#keepers.values()) keeper.fact = undefined;
      this.#last = undefined;
      return;
    }
    const seen = this.#seen();
    // A change of the pods or the master ends the wait, except after a failure: more rounds would only fail again.
    if (this.#last?.seen !== seen && this.#last?.outcome !== "failed") this.#task.makeDue();
    const work = async (): Promise<void> => {
      const outcome = await this.#round(members).catch((): Outcome => "failed");
      this.#last = { seen, outcome };
      this.#task.backOff.begin(EVERY_MS[outcome]);
      await sleep(PAUSE_MS, undefined, { ref: false });
    };
    const wakeIfUnsettled = (): void => {
      if (this.#last?.outcome !== "calm" || seen !== this.#seen()) wake();
    };
    this.#task.start(work, () => this.#task.backOff.begin(EVERY_MS.failed), wakeIfUnsettled);
  }

  #seen(): string {
    const { pods, master } = this.#options;
    return [master()?.uid, ...pods().map(({ metadata }) => metadata?.resourceVersion)].join();
  }

  /** One pod for each original claim. */
  #members(): Map<string, Pod> {
    const members = new Map<string, Pod>();
    for (const pod of this.#options.pods()) {
      const claim = pooledClaimOf(pod);
      if (claim !== undefined) members.set(originalOf(claim), pod);
    }
    return members;
  }

  async #round(members: ReadonlyMap<string, Pod>): Promise<Outcome> {
    this.#keepers = new Map([...this.#keepers].filter(([original]) => members.has(original)));
    let soonest: Outcome = "calm";
    for (const [original, member] of members) {
      const keeper = this.#keepers.get(original) ?? new PoolKeeper({ ...this.#options, original, say: this.#say });
      this.#keepers.set(original, keeper);
      const outcome = await keeper.round(member, this.#options.pods());
      if (EVERY_MS[outcome] < EVERY_MS[soonest]) soonest = outcome;
    }
    return soonest;
  }

  readonly #say = (reason: Reason, message: string): void => {
    const same = this.#warned?.message === message ? this.#warned : undefined;
    if (same?.repeat.isOver === false) return;
    if (reason === REASON.ClaimUnavailable)
      this.#warned = { message, repeat: new BackOff().begin(REPEAT_WARNING_MS[same ? "later" : "first"]) };
    this.#options.say(reason, message);
  };
}
