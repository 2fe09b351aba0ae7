/**
 * `npm run page` serves the status page with sample data, for work on its design. The sample groups cover most group
 * states. The first group loses its master every 20 s.
 */
import fastify from "fastify";
import type { GroupView } from "../../handlers/observe/source.ts";
import { createNews } from "../../handlers/page/server/news.ts";
import { servePage } from "../../handlers/page/server/routes.ts";
import type { PageSource } from "../../handlers/page/server/server-sent-events.ts";
import { REASON } from "../../model/reasons.ts";
import { MIB } from "../../model/text/amounts.ts";
import { readOptions } from "../../scripts/options.ts";
import type { Situation } from "../scenarios/expand.ts";
import { failover, handover, recorder, recordOf, STORE, viewOf } from "./group-view.ts";

const A = "cache-6f9d7b5c4-x8k2a";
const B = "cache-6f9d7b5c4-m4t7b";
const C = "cache-6f9d7b5c4-q9w3c";
const MEMORY = { used_memory: 96 * MIB, maxmemory: 256 * MIB };
const CYCLE_MS = 20_000;

export interface Feed extends PageSource {
  /** advances the groups to the time `now`; `npm run page` calls it four times a second, and tests call it as needed */
  step(now: number): void;
}

/**
 * Returns sample data for the page. The first group repeats a failover every CYCLE_MS. Its master dies for the first
 * time 8 s after `start`.
 */
export function sampleFeed(start: number): Feed {
  const news = createNews(() => time);
  let time = start;
  let views: GroupView[] = [];
  let lastStep = -1;
  const report = (reason: keyof typeof REASON, message: string, cluster = "cache", namespace = "shop"): void =>
    news.heard({ reason: REASON[reason], message, namespace, cluster });

  report(
    "HaltedManualRecovery",
    "recovery is manual. ledger-0 is the best choice for the master (offset 88 120 of the last master’s history)",
    "ledger",
    "billing",
  );
  report(
    "HandedOver",
    `${A} took over from ${C} (${C} is being deleted); 14 connections cut; paused 0.9, equal 1.7, voted 4.4, routed 96.3 ms`,
  );
  report("ReplicaAttached", `${C} follows ${A}`);

  const step = (now: number): void => {
    time = now;
    const cycle = Math.floor((now - start) / CYCLE_MS);
    const within = (now - start) % CYCLE_MS;
    // Every other cycle moves the master back.
    const [from, to] = cycle % 2 === 0 ? [A, B] : [B, A];
    const offset = 184_220_113 + Math.floor((now - start) * 3.7);
    const phase = within < 8000 ? 0 : within < 9200 ? 1 : within < 12_500 ? 2 : 3;
    const at = cycle * 4 + phase;
    const change = start + cycle * CYCLE_MS + 9150;
    if (at !== lastStep) {
      lastStep = at;
      if (phase === 1)
        report("MasterDead", `${from} is dead: it refuses connections, and 2 of its 2 replicas lost their link to it`);
      if (phase === 2)
        report(
          "FailedOver",
          `${from} is dead; ${to} is master now (voted 3.1, promoted 4.6, agreed 12.8, patched 21.4, endpoint 58.2 ms)`,
        );
      if (phase === 3) report("ReplicaAttached", `${from} follows ${to}`);
    }
    const cycles = Array.from({ length: cycle + (phase >= 2 ? 1 : 0) }, (_, n) => n).reverse();
    views = [
      viewOf(
        {
          namespace: "shop",
          cluster: "cache",
          nodes: { [A]: 1, [B]: 2, [C]: 3 },
          info: { [A]: MEMORY, [B]: MEMORY, [C]: MEMORY },
          situation: situations(from, to, offset)[phase] ?? {},
          since:
            phase >= 2
              ? { at: change, reason: REASON.FailedOver }
              : cycle > 0
                ? { at: change - CYCLE_MS, reason: REASON.FailedOver }
                : { at: start - 8_040_000, reason: REASON.HandedOver },
          history: [
            recordOf(C, start - 93_000_000, REASON.FailedOver, 6),
            recordOf(A, start - 261_000_000, REASON.Bootstrapped, 1),
          ],
          timelines: [
            ...cycles.map((n) => failover(start + n * CYCLE_MS + 9100, n % 2 === 0 ? A : B, n % 2 === 0 ? B : A)),
            handover(start - 8_040_400, C, A),
          ],
        },
        now,
      ),
      ...others(now),
    ];
  };
  step(start);
  return {
    replica: () => ({
      pod: "redis-ha-7c5d8f9b6-tz4kq",
      version: "0.1.0",
      startedAt: start - 9_000_000,
      leads: true,
      leader: "redis-ha-7c5d8f9b6-tz4kq",
      handlers: true,
    }),
    groups: () => views,
    news,
    failed: (error) => {
      throw error;
    },
    step,
  };
}

/**
 * Returns the group's state in each phase of a cycle:
 * - 0: `from` is the master.
 * - 1: `from` is dead.
 * - 2: `to` is the master.
 * - 3: `from` is back as a replica.
 */
function situations(from: string, to: string, offset: number): Situation[] {
  const watching = (pod: string, epoch: number): Record<string, string> => ({
    [A]: `${pod} ${epoch}`,
    [B]: `${pod} ${epoch}`,
    [C]: `${pod} ${epoch}`,
  });
  const service = { selects: from, record: `${from} epoch 7` };
  return [
    {
      redis: {
        [from]: `master ${offset} keys=48211`,
        [to]: `replica ${from} ${offset - 96} keys=48211`,
        [C]: `replica ${from} ${offset} keys=48211`,
      },
      sentinels: watching(from, 7),
      service,
    },
    {
      redis: {
        [from]: "refused",
        [to]: `replica ${from} ${offset} down=1s keys=48211`,
        [C]: `replica ${from} ${offset} down=1s keys=48211`,
      },
      sentinels: { ...watching(`${from}`, 7), [B]: `${from} 7 s_down`, [C]: `${from} 7 s_down`, [A]: `${from} 7` },
      service,
    },
    {
      redis: { [from]: "refused", [to]: `master ${offset} keys=48211`, [C]: `replica ${to} ${offset} keys=48211` },
      sentinels: watching(to, 8),
      service: { selects: to, record: `${to} epoch 8` },
    },
    {
      redis: {
        [from]: `replica ${to} ${offset - 310} keys=48211`,
        [to]: `master ${offset} keys=48211`,
        [C]: `replica ${to} ${offset} keys=48211`,
      },
      sentinels: watching(to, 8),
      service: { selects: to, record: `${to} epoch 8` },
    },
  ];
}

/** Returns the remaining sample groups, whose states never change. */
function others(now: number): GroupView[] {
  const HOUR = 3_600_000;
  const halted = viewOf(
    {
      namespace: "billing",
      cluster: "ledger",
      situation: {
        settings: { recovery: "manual" },
        redis: { "ledger-a": "replica none 88120 keys=9120 rdb=-60s", "ledger-b": "replica none 88040 keys=9118 rdb=-90s" },
        pods: { "ledger-a": "volume=data-ledger-a", "ledger-b": "volume=data-ledger-b" },
        sentinels: { "ledger-a": "idle", "ledger-b": "idle" },
        service: { record: "ledger-c epoch 3 volume=data-ledger-c", halted: "HaltedManualRecovery: recovery is manual" },
      },
      since: { at: now - 50 * HOUR, reason: REASON.Bootstrapped },
    },
    now,
  );
  const copying = viewOf(
    {
      namespace: "search",
      cluster: "index",
      situation: {
        redis: {
          "index-a": "master 5200100 keys=310442",
          "index-b": "replica index-a 4100200 syncing",
          "index-c": "refused for=41s",
        },
        sentinels: { "index-a": "index-a 4", "index-b": "index-a 4", "index-c": "refused" },
        service: { selects: "index-a", record: "index-a epoch 4" },
      },
      since: { at: now - 26 * HOUR, reason: REASON.HandedOver },
    },
    now,
  );
  const three = viewOf(
    {
      namespace: "shop",
      cluster: "sessions",
      archivers: { "sessions-replica-b": recorder(now) },
      situation: {
        settings: { archive: STORE },
        redis: {
          "sessions-first-a": "master 91200 keys=820",
          "sessions-replica-b": "replica sessions-first-a 91200 keys=820",
          "sessions-replica-c": "replica sessions-first-a 91200 keys=820",
        },
        sentinels: {
          "sessions-sentinel-d": "sessions-first-a 1",
          "sessions-sentinel-e": "sessions-first-a 1",
          "sessions-sentinel-f": "sessions-first-a 1",
        },
        service: { selects: "sessions-first-a", record: "sessions-first-a epoch 1" },
      },
      since: { at: now - 500 * HOUR, reason: REASON.Bootstrapped },
    },
    now,
  );
  const silent = viewOf(
    {
      namespace: "legacy",
      cluster: "queue",
      situation: {
        redis: {
          "queue-a": "timeout for=3s",
          "queue-b": "replica queue-a 777 down=3s",
          "queue-c": "replica queue-a 777 down=3s",
        },
        sentinels: { "queue-a": "timeout", "queue-b": "queue-a 2 s_down", "queue-c": "queue-a 2" },
        service: { selects: "queue-a", record: "queue-a epoch 2" },
      },
      since: { at: now - 90 * HOUR, reason: REASON.MasterRouted },
    },
    now,
  );
  const begin: GroupView = { group: { namespace: "team-b", cluster: "new" }, facts: undefined, plan: undefined, timelines: [] };
  const old = viewOf(
    {
      namespace: "team-b",
      cluster: "hanging",
      situation: {
        redis: { "hanging-a": "master 400 keys=12", "hanging-b": "replica hanging-a 400 keys=12" },
        sentinels: { "hanging-a": "hanging-a 1", "hanging-b": "hanging-a 1" },
        service: { selects: "hanging-a", record: "hanging-a epoch 1" },
      },
      since: { at: now - HOUR, reason: REASON.Bootstrapped },
    },
    now - 42_000,
  );
  return [halted, copying, three, silent, begin, old];
}

if (import.meta.main) {
  const values = readOptions("page", "Serves the status page with sample data.", {
    port: { type: "string", default: "8090", help: "the port" },
  });
  const feed = sampleFeed(Date.now());
  const app = fastify({ forceCloseConnections: true });
  servePage(app, feed);
  setInterval(() => feed.step(Date.now()), 250);
  console.log(`sample data:  ${await app.listen({ port: Number(values.port), host: "127.0.0.1" })}/`);
}
