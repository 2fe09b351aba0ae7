/** Checks the law ANSWER of test/README.md: what redis-ha says a change of master has lost agrees with the clients' record. */
import { masterRecord, serviceFact } from "../../handlers/observe/services/service-fact.ts";
import type { MasterRecord } from "../../model/facts.ts";
import { REASON } from "../../model/reasons.ts";
import { answersOf } from "../../model/status/loss.ts";
import { NAMESPACE } from "./cluster/controllers.ts";
import { SERVICE, type SimGroup } from "./group.ts";
import { type Entry, writesOf } from "./servers/data.ts";
import type { RedisServer } from "./servers/redis.ts";
import { START_TIME_MS } from "./world/world.ts";

const LOOK_MS = 50;

/** The time in which the master record named one process. */
interface Reign {
  readonly server: RedisServer;
  /** its data when the record was first seen */
  readonly head: Entry;
  record: MasterRecord;
  /** the group has ended after it, so the next master belongs to a new group */
  isLast?: true;
}

/** How often each answer was given. */
export type AnswerCounts = Record<string, number>;

export class AnswerLaw {
  readonly #group: SimGroup;
  #reigns: Reign[] = [];
  /** An answer has the time of the handlers' clock, which a fault may have changed. */
  readonly #clockOffsets = new Set([0]);
  #service: unknown;

  constructor(group: SimGroup) {
    this.#group = group;
    this.#lookOften();
    // After an outage of the API server, the record of an empty start can be replaced within milliseconds.
    const matches = (service): boolean => masterRecord(service)?.isEmpty === true;
    group.api.watch({ plural: "services", matches, onEvent: () => this.#look(), broken: () => undefined });
  }

  #lookOften(): void {
    this.#group.world.schedule(LOOK_MS, () => this.#lookOften());
    this.#look();
  }

  #look(): void {
    const { api, servers, handlers } = this.#group;
    const service = api.get("services", NAMESPACE, SERVICE);
    if (service === undefined || service === this.#service) return;
    this.#service = service;
    for (const { host } of handlers) this.#clockOffsets.add(host.clockOffset);
    const record = masterRecord(service);
    const last = this.#reigns.at(-1);
    if (last !== undefined && record === undefined) last.isLast = true;
    const atAddress = servers.filter(({ site }) => site.ip === record?.ip);
    // An empty master takes a new replication ID for its first replica, so a late record of that start has an outdated one.
    const isNewEmptyStart = record?.isEmpty === true && record.since !== last?.record.since;
    const server = atAddress.find(({ replid }) => replid === record?.replid) ?? (isNewEmptyStart ? atAddress.at(-1) : undefined);
    // An empty start is recorded a moment after its replication ID.
    if (
      last !== undefined &&
      record !== undefined &&
      (last.record.since === record.since || (record.isEmpty && server === last.server)) &&
      (server ?? last.server) === last.server
    )
      last.record = record;
    else if (server !== undefined && record !== undefined) this.#reigns.push({ server, head: server.head, record });
    for (const former of serviceFact(service)?.history ?? [])
      for (const reign of this.#reigns) if (reign.record.since === former.since && former.losses) reign.record = former;
  }

  /** @param lost each lost write, with its server and the time at which that server took it */
  judge(lost: readonly { write: string; server: RedisServer; at: number }[]): {
    wrong: string | undefined;
    counts: AnswerCounts;
  } {
    const counts: AnswerCounts = {};
    let wrong: string | undefined;
    let open: typeof lost = [];
    // A restarted master that ends before its first write is a part of the next change.
    this.#reigns = this.#reigns.filter((one, index, all) => {
      const isSameRecord = one.record.since === all[index - 1]?.record.since;
      const hasAnswer = one.record.losses?.some(({ runId }) => runId === one.server.runId) === true;
      return !isSameRecord || index === all.length - 1 || one.server.lastWriteAt > 0 || hasAnswer;
    });
    for (const [index, { server, head, record }] of this.#reigns.entries()) {
      const former = this.#reigns[index - 1];
      // The answer of an adoption is about the plain Redis.
      if (former === undefined || (former.isLast && record.reason === REASON.Adopted)) continue;
      const kept = writesOf(head);
      const endsAt = this.#reigns.slice(index).find((one) => one.server === former.server)?.record.since;
      const taken = lost.filter(
        (one) => one.server === former.server && one.at < timeOf(endsAt) && one.at >= this.#startOf(index - 1),
      );
      const gone = [...open, ...taken].filter(({ write }) => !kept.has(write));
      open = [...open, ...taken].filter(({ write }) => kept.has(write));
      const loss = record.losses?.find(({ runId }) => runId === server.runId);
      const [newest] = answersOf({ ...record, losses: loss ? [loss] : [] }, []);
      const kind = `${loss ? "stored" : record.reason} ${newest?.kind}${newest?.isSerious ? " with a Warning" : ""}`;
      counts[kind] = (counts[kind] ?? 0) + 1;
      const oldest = Math.min(...gone.map(({ at }) => at));
      const { since, lastMs = Number.POSITIVE_INFINITY } = loss ?? {};
      const bound = since === undefined ? former.server.lastWriteAt - lastMs : timeOf(since) - Math.max(...this.#clockOffsets);
      const isTrue = newest?.kind === "nothing" ? gone.length === 0 : newest?.kind !== "bounded" || oldest >= bound;
      if (!isTrue)
        wrong ??= `"${newest?.text}" is said of ${record.pod} (${kind}), but ${gone.length} writes are gone, the first from ${(oldest / 1000).toFixed(3)} s`;
    }
    return { wrong, counts };
  }

  /** A process that was the master before has had its earlier writes judged. */
  #startOf(index: number): number {
    const { server, record } = this.#reigns[index] ?? {};
    return this.#reigns.slice(0, index).some((one) => one.server === server) ? timeOf(record?.since) : 0;
  }
}

const timeOf = (iso: string | undefined): number =>
  iso === undefined ? Number.POSITIVE_INFINITY : Date.parse(iso) - START_TIME_MS;
