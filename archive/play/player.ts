/** Takes one replay through its stages (model/archive/archiver.ts): it checks the source, and plays it to a Redis. */
import { randomBytes } from "node:crypto";
import { EventEmitter, once } from "node:events";
import { setTimeout as sleep } from "node:timers/promises";
import { REPLAY_ID_PREFIX, type Replay } from "../../model/archive/archiver.ts";
import { messageOf } from "../../model/text/error.ts";
import type { Endpoint } from "../stream/connection.ts";
import type { Feed } from "./feed.ts";
import { keepPersistedFields } from "./field-expiry.ts";
import { PLAY } from "./limits.ts";
import { type ReplayPlan, type Source, SourceError } from "./source.ts";
import { checkFormat, expiryWarning, readTarget, skippedCommands, type Target } from "./target.ts";

export type PlayerStatus = Omit<Replay, "id" | "source">;

const newReplayId = (): string => `${REPLAY_ID_PREFIX}${randomBytes(20).toString("hex")}`.slice(0, 40);

export class Player {
  readonly #source: Source;
  readonly #redis: () => Endpoint;
  readonly #cancel = new AbortController();
  readonly #finish = new AbortController();
  readonly #events = new EventEmitter();
  #status: PlayerStatus = { stage: "checking", replid: "", offset: 0 };
  readonly #warnings = new Set<string | undefined>();
  #feed: Feed | undefined;
  #failedLoads = 0;
  #pauseMs: number = PLAY.retryMs;

  /** Begins at once. `redis` returns the way to the server that will load the replay. */
  constructor(source: Source, redis: () => Endpoint) {
    this.#source = source;
    this.#redis = redis;
    this.#run().catch((error: unknown) => {
      this.#feed?.close();
      if (error instanceof SourceError && error.lineage) this.#set({ lineage: error.lineage });
      this.#set({ stage: "refused", error: messageOf(error), progress: undefined });
    });
  }

  get status(): PlayerStatus {
    const { stage, offset } = this.#status;
    return {
      ...this.#status,
      offset: stage === "playing" || stage === "following" ? (this.#feed?.offset ?? 0) : offset,
      warning: [...this.#warnings].filter(Boolean).join(". ") || undefined,
    };
  }

  /** Takes a Redis that has sent PSYNC. Returns false if it has to ask again later. */
  offer(feed: Feed): boolean {
    return this.#events.emit("feed", feed);
  }

  finish(): void {
    this.#finish.abort();
  }

  cancel(): void {
    this.#cancel.abort();
    this.#feed?.close();
  }

  /** Ends only by an error. */
  async #run(): Promise<never> {
    for (;;) {
      const attempt = new AbortController();
      const problem = await this.#attempt(AbortSignal.any([this.#cancel.signal, attempt.signal])).catch((error) => error);
      attempt.abort();
      this.#cancel.signal.throwIfAborted();
      if (problem instanceof SourceError) await this.#recover(problem);
      else if (problem !== undefined) throw problem;
      else this.#set({ stage: "checking" });
    }
  }

  /** Makes a plan and plays it. Returns if a follower has to start again. */
  async #attempt(signal: AbortSignal): Promise<void> {
    const plan = await this.#prepare(signal);
    do {
      this.#feed?.close();
      this.#set({ stage: "ready", replid: newReplayId(), offset: 0, last: plan.last, progress: undefined, error: undefined });
      const feed = await this.#nextFeed();
      try {
        await this.#play(plan, feed, AbortSignal.any([signal, feed.closed]));
      } catch (error) {
        if (feed.isOpen || signal.aborted) throw error;
        if (this.#status.stage === "playing" && ++this.#failedLoads >= PLAY.loads)
          throw new Error(
            `the server has failed ${PLAY.loads} times to load ${plan.name}; its log says why. It may lack memory, disk space, a module or databases`,
          );
        continue;
      }
      this.#warnings.add(await this.#source.played?.(plan));
      await this.#stayDone();
    } while (!plan.follows);
  }

  async #prepare(signal: AbortSignal): Promise<ReplayPlan> {
    const plan = await this.#source.plan(signal);
    if (!this.#hasCopy) this.#set({ stage: "checking", last: plan.last, lineage: plan.lineage, error: undefined });
    checkFormat(plan, await readTarget(this.#redis(), signal));
    await plan.check((progress) => this.#set({ progress }), signal);
    this.#warnings.clear();
    this.#warnings.add(plan.warning).add(expiryWarning(plan));
    return plan;
  }

  async #play(plan: ReplayPlan, feed: Feed, signal: AbortSignal): Promise<void> {
    let done = 0;
    const count = (bytes: number): void => {
      done += bytes;
      if (this.#status.stage === "playing") this.#set({ progress: { done, total: plan.bytes && Math.max(plan.bytes, done) } });
    };
    this.#set({ stage: "playing" });
    const target = await readTarget(this.#redis(), signal);
    await feed.load(this.#status.replid, plan.base(signal), count);
    for await (const { data, last = this.#status.last, caughtUp, error } of plan.commands(signal, this.#finish.signal)) {
      const commands = data.length === 1 ? (data[0] as Buffer) : Buffer.concat(data);
      if (commands.length > 0) await feed.send(target.product === "Redis" ? keepPersistedFields(commands) : commands);
      count(commands.length);
      this.#set({ last, error });
      if (plan.follows && caughtUp && this.#status.stage === "playing") {
        await this.#confirm(feed, target, signal);
        this.#set({ stage: "following", progress: undefined });
      }
    }
    await this.#confirm(feed, target, signal);
  }

  /** Waits until the Redis has applied all commands so far, and makes sure that it could run them. */
  async #confirm(feed: Feed, before: Target, signal: AbortSignal): Promise<void> {
    await feed.applied();
    const skipped = skippedCommands(before, await readTarget(this.#redis(), signal));
    if (skipped !== undefined && !this.#hasCopy) throw new SourceError("refused", skipped);
    this.#warnings.add(skipped);
    this.#failedLoads = 0;
    this.#pauseMs = PLAY.retryMs;
  }

  /** Returns only if the Redis comes back without the data, as after a restart. */
  async #stayDone(): Promise<void> {
    const { replid, offset, error } = this.status;
    this.#warnings.add(error && `the last writes of the source may be missing: ${error}`);
    this.#set({ stage: "done", offset, progress: undefined, error: undefined });
    for (;;) {
      const feed = await this.#nextFeed();
      if (feed.wanted.replid !== replid || feed.wanted.offset < offset) return feed.close();
      feed.resume();
    }
  }

  /** A follower keeps its copy until a new base is known to be good, because the copy may be all that is left. */
  async #recover(error: SourceError): Promise<void> {
    const { problem, message } = error;
    if (this.#hasCopy) {
      this.#set({ error: message, progress: undefined });
      if (problem !== "new-base" && this.#finish.signal.aborted) {
        await this.#feed?.applied();
        await this.#stayDone();
        return this.#set({ stage: "checking" });
      }
    } else {
      if (problem === "refused") throw error;
      this.#feed?.close();
      const stage = problem === "new-base" ? "checking" : problem;
      this.#set({ stage, error: problem === "empty" ? undefined : message, progress: undefined });
    }
    const wake = [this.#cancel.signal, ...(this.#finish.signal.aborted ? [] : [this.#finish.signal])];
    await sleep(this.#pauseMs, undefined, { signal: AbortSignal.any(wake) }).catch(() => this.#cancel.signal.throwIfAborted());
    this.#pauseMs = Math.min(2 * this.#pauseMs, PLAY.longestRetryMs);
  }

  get #hasCopy(): boolean {
    return this.#status.stage === "following" && this.#feed?.isOpen === true;
  }

  async #nextFeed(): Promise<Feed> {
    const [feed] = (await once(this.#events, "feed", { signal: this.#cancel.signal })) as [Feed];
    this.#feed?.close();
    this.#feed = feed;
    return feed;
  }

  #set(change: Partial<PlayerStatus>): void {
    this.#status = { ...this.#status, ...change };
  }
}
