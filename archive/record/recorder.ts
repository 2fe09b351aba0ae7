/**
 * Records the stream of the pod's Redis. A base comes over a second link, so the server never buffers the stream
 * while a base is stored, and a base outlives a break of the stream's link.
 */
import { randomBytes } from "node:crypto";
import type { ArchiveSummary, Recording } from "../../model/archive/archiver.ts";
import type { GroupId } from "../../model/facts.ts";
import { framesOfFile } from "../format/blocks.ts";
import { History, sinceOf } from "../format/history.ts";
import { FORMAT, MIB } from "../format/limits.ts";
import { type Base, type Entry, keyOf } from "../format/names.ts";
import { groupNote } from "../format/notes.ts";
import { needsBase } from "../format/upkeep-plan.ts";
import { pagesOf } from "../read/objects.ts";
import type { Store } from "../store/store.ts";
import { type Endpoint, LinkError } from "../stream/connection.ts";
import type { Link, Position } from "../stream/link.ts";
import { attach, type ReplicaState, sharedPlace } from "./attach.ts";
import { Clock, Cutter, type Resumption } from "./cutter.ts";
import { Inventory } from "./inventory.ts";
import { RECORD, type RecordLimits } from "./limits.ts";
import { type MasterState, untilUnwelcome } from "./master.ts";
import { Outbox, pause } from "./outbox.ts";
import { lasting } from "./overview.ts";
import { removeSpool, Spool } from "./spool.ts";
import { trickling } from "./trickle.ts";
import { keepUp } from "./upkeep.ts";

export interface RecorderOptions {
  readonly store: Store;
  readonly owner: string;
  readonly group?: GroupId | undefined;
  readonly retentionMs: number;
  /** called for each connection, because passwords and certificates change */
  readonly endpoint: () => Endpoint | Promise<Endpoint>;
  readonly log?: ((message: string) => void) | undefined;
  /** aborted once the pod is being deleted */
  readonly terminating?: AbortSignal | undefined;
  /** a folder of its own for the pieces that wait for the store; absent: they wait only in memory */
  readonly spoolFolder?: string;
  readonly limits?: Partial<RecordLimits>;
  /** for tests */
  readonly now?: () => number;
}

/** A base on its way to the store. */
interface BaseUpload {
  readonly replid: string;
  readonly cancel: AbortController;
  stored?: Base;
}

const HAS_LAST = "it has the last writes of its master";
const textOf = (error: unknown): string => (error as Error).message;

export class Recorder {
  readonly #options: RecorderOptions;
  readonly #limits: RecordLimits;
  readonly #names: Pick<Base, "history" | "writer">;
  readonly #clock: Clock;
  readonly #inventory: Inventory;
  readonly #outbox: Outbox;
  readonly #stopping = new AbortController();
  readonly #givenUp = new AbortController();
  readonly #running: Promise<void>;
  readonly #problems: Partial<Record<"list" | "link" | "base" | "upkeep" | "command" | "versions", string | undefined>> = {};
  /** present while it has a link */
  #cutter: Cutter | undefined;
  #replid = "";
  /** the stream after the archive's end cannot be recorded */
  #mustSkip = false;
  #wantsBase = false;
  /** it has all writes of a master that refuses more */
  #hasLast = false;
  /** how much it has read of the base that it is storing */
  #baseBytes: number | undefined;
  #upload: BaseUpload | undefined;
  #baseRetry = { at: 0, pauseMs: 0 };

  /** Begins at once. */
  constructor(options: RecorderOptions) {
    this.#options = options;
    this.#limits = { ...RECORD, pieceMs: options.store.location.intervalMs ?? RECORD.pieceMs, ...options.limits };
    this.#names = { history: options.owner, writer: randomBytes(6).toString("hex") };
    this.#clock = new Clock(options.now ?? Date.now);
    this.#inventory = new Inventory(options.store, options.owner);
    const spool = options.spoolFolder === undefined ? undefined : new Spool(options.spoolFolder, this.#limits);
    this.#outbox = new Outbox(this.#inventory, this.#limits, this.#givenUp.signal, spool);
    this.#running = this.#run(this.#stopping.signal);
  }

  get recording(): Recording {
    const { list, link, base } = this.#problems;
    const [{ error }, { reached: last, shared }] = [this.#outbox, this.#inventory.overview];
    const isRestorable = last?.replid === this.#replid && last.since > 0;
    const linked = isRestorable && this.#cutter?.since !== 0 ? "streaming" : "base";
    const stage = this.#cutter === undefined ? "waiting" : linked;
    return {
      owner: this.#options.owner,
      stage: this.#stopping.signal.aborted ? "stopping" : stage,
      replid: this.#replid,
      storedOffset: isRestorable ? (this.#stored() ?? last).offset : 0,
      progress: this.#baseBytes === undefined ? undefined : { done: this.#baseBytes },
      error: list ?? error ?? link ?? (stage === "base" ? base : undefined),
      shared,
      warning: (stage === "streaming" ? base : undefined) ?? this.#warning(),
    };
  }

  get summary(): ArchiveSummary | undefined {
    const { overview, isListed } = this.#inventory;
    return isListed ? lasting(overview.summary, this.#stored() ? this.#clock.now() : 0) : undefined;
  }

  /** Stores what has arrived, without the usual delay. */
  flush(): void {
    this.#cutter?.flush();
  }

  /** Waits a while until it has read all that a server has sent before its end. */
  async drain(): Promise<void> {
    const late = AbortSignal.timeout(this.#limits.stopMs);
    while (this.#cutter !== undefined && !late.aborted) await pause(this.#limits.tickMs, late);
  }

  /** Stores what has arrived, or gives up if the store takes nothing. Never rejects. */
  async stop(): Promise<void> {
    const timer = setTimeout(() => this.#givenUp.abort(), this.#limits.stopMs);
    this.#outbox.onStored = () => timer.refresh();
    this.#stopping.abort();
    this.#upload?.cancel.abort();
    await this.#running;
    await this.#outbox.emptied;
    clearTimeout(timer);
    if (this.#options.spoolFolder !== undefined) removeSpool(this.#options.spoolFolder);
    if (this.#outbox.waiting.length > 0) this.#options.log?.(`the last pieces were not stored: ${this.#outbox.error}`);
  }

  get #own(): History | undefined {
    return this.#inventory.catalog.named(this.#options.owner);
  }

  /** The link's place, if every write before it is restorable. */
  #stored(): Position | undefined {
    const [cutter, { error, waiting }] = [this.#cutter, this.#outbox];
    if (!cutter?.since || cutter.hasWrites || error || waiting.some(({ kind }) => kind !== "idle")) return undefined;
    return this.#inventory.overview.reached && cutter;
  }

  #warning(): string | undefined {
    const [damaged] = this.#inventory.damaged;
    const damage = damaged ? `the object ${keyOf(damaged)} is damaged` : this.#inventory.overview.missing;
    if (damage) return `${damage}; \`redis-ha archive --verify\` shows what is restorable`;
    if (this.#outbox.isSpooling)
      return `the store of ${this.#options.store.name} is behind, so new writes wait on the node's disk; check the store and the network`;
    if (this.#clock.aheadMs > FORMAT.skewMs)
      return "the archive has times that this node has not reached; check the nodes' clocks";
    return this.#problems.upkeep ?? this.#problems.command ?? this.#problems.versions;
  }

  async #run(signal: AbortSignal): Promise<void> {
    while (!this.#inventory.isListed && !signal.aborted) {
      this.#problems.list = await this.#inventory.list(signal).then(() => undefined, textOf);
      if (this.#problems.list) await pause(this.#limits.storeRetryMs, signal);
    }
    // A group that returns must not seem to overlap with its former life.
    const latest = this.#clock.now() + FORMAT.skewMs;
    for (const { until } of this.#inventory.catalog.histories) this.#clock.pass(Math.min(until, latest));
    await Promise.all([this.#keepLinked(signal), this.#keepBases(signal), this.#keepUp(signal)]);
  }

  async #keepLinked(signal: AbortSignal): Promise<void> {
    let linkedAt = performance.now();
    while (!signal.aborted) {
      if (!(await this.#outbox.makeRoom())) await this.#outbox.emptied;
      try {
        await this.#record(signal);
        linkedAt = performance.now();
      } catch (error) {
        if (!signal.aborted && performance.now() - linkedAt > this.#limits.linkPatienceMs) this.#problems.link = textOf(error);
      }
      await pause(this.#problems.link ? this.#limits.storeRetryMs : this.#limits.linkRetryMs, signal);
    }
  }

  /** Where a link continues the archive: after its last restorable object, or else after the pieces that await their base. */
  #continuation(history: History, state: ReplicaState): { end: Entry; place: Position } | undefined {
    if (this.#mustSkip) return undefined;
    const [{ end }, place] = [history, sharedPlace(history, state)];
    if (end && place) return { end, place };
    const last = this.#outbox.waiting.at(-1) ?? this.#inventory.last;
    const awaitsBase = this.#upload?.replid === state.replid && last?.replid === state.replid;
    return awaitsBase && last.offset >= state.backlog ? { end: last, place: last } : undefined;
  }

  /**
   * Decides whether a new link needs a base. One that is on its way stays if the link has left no hole behind it.
   * @param upload the one that was running when the link chose its start
   */
  #reviewBase(cutter: Cutter, resumption: Resumption | undefined, upload: BaseUpload | undefined): void {
    if (resumption === undefined || upload?.replid !== cutter.replid) {
      upload?.cancel.abort();
      this.#wantsBase = resumption === undefined;
    } else if (upload.stored) cutter.follow(upload.stored);
  }

  /** Records for the life of one link. Rejects if it gets none. */
  async #record(signal: AbortSignal): Promise<void> {
    const { owner, endpoint } = this.#options;
    let history = new History(owner, []);
    let end: Entry | undefined;
    let upload: BaseUpload | undefined;
    const { link, head, master, close } = await attach(await endpoint(), signal, {
      wantsLast: (state) => this.#wantsLast(state, signal),
      startAt: (state) => {
        history = new History(owner, [...(this.#own?.entries ?? []), ...this.#outbox.waiting]);
        const continuation = this.#continuation(history, state);
        [end, upload] = [continuation?.end, this.#upload];
        return continuation?.place ?? state;
      },
    });
    this.#clock.pass(history.until);
    const resumption = end && { end, head, since: sinceOf(end) || (history.chain.route(end)?.origin.time ?? 0) };
    const context = { names: this.#names, clock: this.#clock, outbox: this.#outbox, limits: this.#limits };
    const cutter = new Cutter(context, link, resumption);
    this.#cutter = cutter;
    this.#replid = link.replid;
    this.#reviewBase(cutter, resumption, upload);
    this.#problems.link = undefined;
    this.#options.log?.(`${resumption ? "continues" : "begins with a new base"} at offset ${link.offset} of ${link.replid}`);

    const ended = new AbortController();
    const ticks = setInterval(() => cutter.tick(), this.#limits.tickMs);
    const leave = (): void => {
      if (!ended.signal.aborted) this.#upload?.cancel.abort();
      close();
    };
    const hasAll = (offset: number): boolean => cutter.offset >= offset && cutter.since > 0;
    const watched = master === "open" ? untilUnwelcome(endpoint, hasAll, ended.signal).then(leave) : undefined;
    const why = await this.#read(link, cutter, master === "refusing" ? head : Infinity);
    close();
    this.#hasLast = why === HAS_LAST;
    if (!signal.aborted) this.#options.log?.(`the recording is interrupted: ${why}`);
    clearInterval(ticks);
    ended.abort();
    cutter.close();
    this.#cutter = undefined;
    await watched;
  }

  /** When all pods end, the master has confirmed writes after the recorder's replica has gone. */
  async #wantsLast(master: MasterState, signal: AbortSignal): Promise<boolean> {
    this.#hasLast &&= master === "refusing";
    if (master !== "refusing" || this.#hasLast || !this.#options.terminating?.aborted) return false;
    // The former recorder has gone on since the last listing, and the backlog may not reach so far back.
    await this.#inventory.list(signal);
    return true;
  }

  /** Returns why the link has ended. */
  async #read(link: Link, cutter: Cutter, lastOffset: number): Promise<string> {
    const { commandBytes } = this.#limits;
    if (cutter.offset >= lastOffset) return HAS_LAST;
    try {
      for await (const batch of link.commands()) {
        cutter.add(batch);
        if (cutter.offset >= lastOffset) return HAS_LAST;
        if (batch.heldBytes > commandBytes) throw new Error(`a command or transaction had more than ${commandBytes / MIB} MiB`);
        if (!(await this.#outbox.makeRoom())) break;
      }
      const { error, spoolRefusal } = this.#outbox;
      const noRoom = spoolRefusal ? `, and ${spoolRefusal}` : "";
      this.#problems.link = `the store of ${this.#options.store.name} is too slow for the writes${noRoom}`;
      return error ? error + noRoom : this.#problems.link;
    } catch (error) {
      if (!(error instanceof LinkError)) {
        this.#mustSkip = true;
        this.#problems.command = `${textOf(error)}, which costs a gap and a new base`;
      }
      return textOf(error);
    }
  }

  async #keepBases(signal: AbortSignal): Promise<void> {
    for (; !signal.aborted; await pause(this.#limits.tickMs, signal)) {
      // The replica forks only for a store that takes pieces.
      if (!this.#wantsBase || this.#outbox.error || !this.#inventory.last || performance.now() < this.#baseRetry.at) continue;
      if (this.#cutter === undefined) continue;
      this.#upload = { replid: this.#cutter.replid, cancel: new AbortController() };
      await this.#tryBase(this.#upload);
      this.#upload = undefined;
      this.#baseBytes = undefined;
    }
  }

  async #tryBase(upload: BaseUpload): Promise<void> {
    const [{ signal }, { baseRetryMs, longestBaseRetryMs }] = [upload.cancel, this.#limits];
    try {
      const base = await this.#storeBase(upload.replid, signal);
      signal.throwIfAborted();
      upload.stored = base;
      this.#cutter?.follow(base);
      this.#options.log?.(`stored the base ${keyOf(base)}`);
      if (!this.#mustSkip) this.#problems.command = undefined;
      this.#problems.base = undefined;
      this.#wantsBase = false;
      this.#mustSkip = false;
      this.#baseRetry = { at: 0, pauseMs: 0 };
    } catch (error) {
      // One break of the snapshot's link is no problem: every failover causes it.
      const wasInterrupted = signal.aborted || error instanceof LinkError;
      const why = signal.aborted ? "the recording was interrupted" : textOf(error);
      const problem = `a base was not stored: ${why}`;
      this.#options.log?.(problem);
      if (!wasInterrupted || this.#baseRetry.pauseMs > 0) this.#problems.base = problem;
      const pauseMs = Math.min(2 * this.#baseRetry.pauseMs || baseRetryMs, longestBaseRetryMs);
      this.#baseRetry = { at: performance.now() + pauseMs, pauseMs };
    }
  }

  async #storeBase(replid: string, signal: AbortSignal): Promise<Base> {
    const { endpoint, store, retentionMs } = this.#options;
    const { link } = await attach(await endpoint(), signal);
    try {
      if (link.replid !== replid) throw new Error("its Redis has another master now");
      const [time, chosen] = [this.#clock.unique(), store.location.history ?? ""];
      const base: Base = { ...this.#names, kind: "base", time, replid, offset: link.offset, retentionMs, chosen, bytes: 0 };
      const snapshot = this.#counted(trickling(link.snapshot(), this.#limits));
      await this.#inventory.put(base, framesOfFile(snapshot), signal, this.#limits.basePatienceMs);
      return base;
    } finally {
      link.close();
    }
  }

  async *#counted(chunks: AsyncIterable<Buffer>): AsyncGenerator<Buffer, void> {
    for await (const chunk of chunks) {
      this.#baseBytes = (this.#baseBytes ?? 0) + chunk.length;
      yield chunk;
    }
  }

  /** Names the group in the store, and looks at the bucket's rules. Neither matters enough to stop a recording. */
  async #introduce(signal: AbortSignal): Promise<void> {
    const { store, owner, group } = this.#options;
    if (group && !this.#inventory.notes.groups.has(owner)) await store.put(groupNote(owner, group), [], signal).catch(textOf);
    this.#problems.versions = await store.versionsWarning(signal);
  }

  async #keepUp(signal: AbortSignal): Promise<void> {
    const [{ owner, retentionMs, now = Date.now }, { upkeepMs, idleUpkeepMs }] = [this.#options, this.#limits];
    await this.#introduce(signal);
    for (let doneAt = 0; ; ) {
      // So the cost of a second is the same for every size of the archive.
      const pages = pagesOf(this.#inventory.size);
      await pause(upkeepMs * (doneAt === 0 ? 1 : pages), signal);
      if (signal.aborted) return;
      const isBusy = this.#problems.upkeep || this.#inventory.hasChanged;
      if (!isBusy && now() - doneAt < idleUpkeepMs * pages) continue;
      doneAt = now();
      const failure = await keepUp({ inventory: this.#inventory, owner, retentionMs, now: doneAt, signal }).catch(textOf);
      this.#problems.upkeep = failure && !signal.aborted ? `merging or retention has failed: ${failure}` : undefined;
      await this.#introduce(signal);
      // A piece from before the last base or fork says nothing about the next base.
      const { last } = this.#inventory;
      if (last?.since && last.since === this.#cutter?.since) this.#wantsBase ||= needsBase(this.#own, last, now(), retentionMs);
    }
  }
}
