/** From a server's INFO to the answer "does this group take writes?", in the status, on the page and in the metrics. */

import { Registry } from "prom-client";
import { describe, expect, test } from "vitest";
import { states } from "../../../cli/doctor/group-checks.ts";
import { printedGroup } from "../../../cli/status/read.ts";
import { renderGroup, renderList } from "../../../cli/status/render.ts";
import { PLAIN } from "../../../cli/terminal.ts";
import type { GroupView } from "../../../handlers/observe/source.ts";
import { verdictOf } from "../../../handlers/page/content/verdict.ts";
import { registerGroupMetrics } from "../../../handlers/status/group-metrics.ts";
import { groupStatus } from "../../../handlers/status/group-status.ts";
import { groupSummary } from "../../../handlers/status/group-summary.ts";
import { REASON } from "../../../model/reasons.ts";
import { refusalOf } from "../../../model/status/writes.ts";
import { MIB } from "../../../model/text/amounts.ts";
import { ADOPTION, FULL, type Info, type Round, STOPPED, viewAfter } from "../../monitoring/views.ts";
import { START } from "../../scenarios/words.ts";
import { healthy } from "../cli/doctor-facts.ts";

const printed = (view: GroupView): ReturnType<typeof printedGroup> =>
  printedGroup(groupStatus(view), { pods: [], services: [] }, START);
const linesOf = (view: GroupView): string[] => renderGroup(printed(view), PLAIN, START);
const causeAfter = (...rounds: Round[]): string | undefined => refusalOf(groupSummary(viewAfter(...rounds)).writes)?.cause;
const master = (a: Info, at = "0s"): Round => ({ at, info: { a } });

async function metricsOf(view: GroupView): Promise<string[]> {
  const registry = new Registry();
  registerGroupMetrics(registry, () => [view]);
  return (await registry.metrics()).replaceAll(/namespace="shop",group="cache",?/g, "").split("\n");
}

describe("a Service that does not lead to the master", () => {
  const STAYED: Round = { service: { selects: "b", record: "b epoch 6" } };

  test.each<[string, Round]>([
    ["it selects a replica", STAYED],
    ["it selects no pod", { service: { selects: "x", endpoints: "none" } }],
    ["it selects all pods", { service: { selects: "x", endpoints: "a b c" } }],
    ["it does not exist", { service: null }],
  ])("%s: writes fail, but not in the seconds of a change", (_, round) => {
    expect(causeAfter(round, { ...round, at: "2900ms" })).toBeUndefined();
    expect(causeAfter(round, { ...round, at: "3s" })).toBe("not-routed");
  });

  test("the time runs while a round waits for the API server, and the metric of the alert has the cause", async () => {
    const view = { ...viewAfter(STAYED), at: START + 3000 };
    expect(linesOf(view)[0]).toContain("degraded  writes fail: Service cache-master does not lead to the master a");
    expect(await metricsOf(view)).toContain('redis_ha_group_writes_refused{cause="not-routed"} 1');
  });

  test("another selector is no fault while only the master is behind it", () => {
    const round: Round = { service: { selects: "x", endpoints: "a" } };
    expect(causeAfter(round, { ...round, at: "10s" })).toBeUndefined();
  });
});

describe("a master that refuses writes", () => {
  const WAITING = { a: "a 7 unanswered=2s", b: "a 7 unanswered=2s", c: "a 7 unanswered=2s" };

  test.each<[string, string, Round]>([
    ["maxmemory", "it is above maxmemory", master(FULL)],
    ["maxmemory", "there is no room for a client's buffers", master({ ...FULL, used_memory: 20 * MIB - 1000 })],
    ["maxmemory", "no key can expire", master({ ...FULL, maxmemory_policy: "volatile-lru", db0: "keys=9,expires=0" })],
    ["cannot-save", "its last save failed", { leading: false, redis: { a: "master 1000 cannot-save" } }],
    ["too-few-replicas", "no replica is connected", { redis: { b: "replica a 0 syncing", c: "replica a 0 syncing" } }],
    ["too-few-replicas", "it counts no good replica", master({ min_slaves_good_slaves: 0 })],
    ["paused", "a change of master holds it", { leading: false, redis: { a: "master 1000 lag=0" } }],
    ["paused", "Valkey reports a pause", master({ paused_actions: "write" })],
    ["paused", "it blocks all sentinels", { ...master({ blocked_clients: 3 }), sentinels: WAITING }],
    ["maxclients", "all connections are in use", master({ maxclients: 100, connected_clients: 98, connected_slaves: 2 })],
  ])("%s: %s", (cause, _, round) => {
    expect(groupSummary(viewAfter(round))).toMatchObject({ state: "degraded", writes: { accepted: false, cause } });
  });

  test.each<[string, Round]>([
    ["it is near maxmemory", master({ ...FULL, used_memory: 19 * MIB })],
    ["a full cache evicts", master({ ...FULL, maxmemory_policy: "allkeys-lru" })],
    ["keys can expire", master({ ...FULL, maxmemory_policy: "volatile-ttl", db0: "keys=9,expires=0", db1: "keys=2,expires=2" })],
    ["the replicas' buffers do not count", master({ ...FULL, mem_not_counted_for_evict: 5 * MIB })],
    ["only a replica is full", { info: { b: FULL } }],
    ["only a replica cannot save", { redis: { b: "replica a 1000 cannot-save" } }],
    ["it needs no replica", { redis: { a: "master 1000 min=0", b: "replica a 0 syncing", c: "replica a 0 syncing" } }],
    ["workers wait in BLPOP", master({ blocked_clients: 50, paused_actions: "none" })],
    ["the sentinels are cut off, and not blocked", { sentinels: WAITING }],
    ["its counters are old", master({ ...FULL, used_memory: 19 * MIB, errorstat_OOM: "count=7" })],
  ])("but writes work if %s", (_, round) => {
    expect(groupSummary(viewAfter(round)).writes).toEqual({ accepted: true });
  });

  test("one late answer is not a missing master", () => {
    const view = viewAfter({}, { at: "1s", redis: { a: "timeout was-master" } });
    expect(groupSummary(view).writes).toBeUndefined();
    expect(linesOf(view)).toEqual(
      expect.arrayContaining(["  master   a, whose answer is late", "  next: wait for an answer of the master a"]),
    );
  });

  test("without a master the cause is the load, if a pod loads its data", () => {
    expect(causeAfter({ redis: { a: "refused" } })).toBe("no-master");
    expect(causeAfter({ redis: { a: "master 1000 loading" } })).toBe("loading");
  });

  test("large values that are refused below maxmemory count until keys are deleted, or no more are refused", () => {
    const near = { ...FULL, used_memory: 19 * MIB };
    const refused = { ...near, errorstat_OOM: "count=1" };
    const before = [master(near), master(refused, "1s")];
    expect(causeAfter(...before, master(refused, "5s"))).toBe("maxmemory");
    expect(causeAfter(...before, master({ ...refused, used_memory: 10 * MIB }, "5s"))).toBeUndefined();
    expect(causeAfter(...before, master(refused, "20s"))).toBeUndefined();
  });

  test("status, the page and the metrics give the same answer", async () => {
    const view = viewAfter(master({ ...FULL, maxclients: 100, connected_clients: 7 }));
    const why = "the master a has reached its maxmemory of 20 MiB (OOM)";
    expect(linesOf(view)[0]).toBe(`shop/cache  degraded  writes fail: ${why}`);
    expect(linesOf(view)).toContainEqual(expect.stringMatching(/^ {2}next: delete keys/));
    expect(renderList([printed(view)], PLAIN, START)).toContain(`  ! shop/cache: writes fail: ${why}`);
    expect(verdictOf(groupStatus(view), [])).toMatchObject({
      state: { word: "degraded", tone: "bad" },
      headline: expect.stringMatching(/^Writes fail: .*maxmemory/),
    });
    expect(await metricsOf(view)).toEqual(
      expect.arrayContaining([
        "redis_ha_group_takes_writes{} 0",
        'redis_ha_group_writes_refused{cause="maxmemory"} 1',
        'redis_ha_group_warning{reason="MaxmemoryReached"} 1',
        `redis_ha_group_maxmemory_used_bytes{} ${21 * MIB}`,
        `redis_ha_group_maxmemory_bytes{} ${20 * MIB}`,
        `redis_ha_group_memory_used_bytes{} ${21 * MIB}`,
        "redis_ha_group_connections{} 7",
        "redis_ha_group_maxclients{} 100",
      ]),
    );
    expect(linesOf(viewAfter(master(FULL), { at: "1s" }))[0]).toBe("shop/cache  ok  takes writes");
  });

  test("a warning ends with the pod that it names", () => {
    const closed = { info: { c: { client_output_buffer_limit_disconnections: 1 } } };
    const rounds: Round[] = [{}, { ...closed, at: "1s" }];
    expect(groupSummary(viewAfter(...rounds, { ...closed, at: "2s" })).warnings).toEqual(["BufferLimitReached"]);
    expect(groupSummary(viewAfter(...rounds, { at: "2s", redis: { c: null }, sentinels: { c: null } })).warnings).toBeUndefined();
  });
});

describe("an intended condition", () => {
  const ENDING: Round = {
    redis: { ...STOPPED.redis, a: "master 1000 min=0" },
    sentinels: { ...STOPPED.sentinels, a: "a 7" },
    pods: { a: "terminating" },
  };
  const GROWING: Round = {
    redis: { a: "master 1000 min=0", c: "refused" },
    service: { selects: "a", record: "a epoch 7 since=-10s reason=Adopted" },
  };

  test.each<[string, Round, RegExp]>([
    ["adopting", ADOPTION, /clients still use p, and pod a is in a full sync/],
    ["adopting", { ...ADOPTION, leading: false }, /clients still use p/],
    ["adopting", GROWING, /a has taken over, and 2 of 3 pods have the data/],
    ["stopped", ENDING, /the last pods are terminating: a/],
    ["stopped", STOPPED, /scaled to 0/],
    ["leaving", { ...ENDING, outside: { p: "replica a 0 syncing" } }, /pod p, which runs without redis-ha, is in a full sync/],
    ["left", { ...STOPPED, workloadsWant: "plain-pods" }, /runs without redis-ha again/],
  ])("%s shows its progress, and advises no repair (%#)", async (condition, round, progress) => {
    const view = viewAfter(round);
    const lines = linesOf(view);
    expect(lines.slice(0, 2)).toEqual([expect.stringMatching(`^shop/cache  ${condition}`), expect.stringMatching(progress)]);
    expect(lines.join("\n")).not.toMatch(/next:|repair|fail|are needed|!/);
    expect(verdictOf(groupStatus(view), [])).toMatchObject({ advice: [], state: { tone: expect.stringMatching(/busy|mute/) } });
    expect(await metricsOf(view)).toContain(`redis_ha_group_intended{condition="${condition}"} 1`);
  });

  test.each<Round>([STOPPED, { ...STOPPED, workloadsWant: "plain-pods" }])(
    "no master is awaited where none will come (%#)",
    (round) => {
      const view = viewAfter({}, round);
      expect(view.plan?.memory.lostAt).toBeDefined();
      expect(groupStatus(view).passing).toBeUndefined();
    },
  );

  test("the clients of a plain Redis write on during its adoption, unless it is full", () => {
    expect(groupSummary(viewAfter(ADOPTION))).toMatchObject({ state: "masterless", writes: { accepted: true } });
    expect(causeAfter({ ...ADOPTION, info: { p: FULL } })).toBe("maxmemory");
  });

  test.each<[string, Round]>([
    ["the workload wants pods and gets none", { ...STOPPED, workloadsWant: "pods" }],
    ["the plain Redis of an adoption is silent", { ...ADOPTION, service: { record: null }, outside: { p: "timeout" } }],
    ["the master is silent", { redis: { a: "timeout" } }],
  ])("it is an outage if %s", (_, round) => {
    const { intended, writes } = groupSummary(viewAfter(round));
    expect([intended, refusalOf(writes)?.cause]).toEqual([undefined, "no-master"]);
  });
});

test("a halted adoption says that the plain Redis still serves, also before any server was read", () => {
  const halted = { reason: REASON.HaltedSecretMissing, message: "Secret login does not exist" };
  const view = { ...viewAfter(ADOPTION), halted };
  const plainPod = view.facts?.outsiders[0]?.pod;
  expect(linesOf(view)[0]).toBe(`shop/cache  halted  clients still use ${plainPod}, which runs without redis-ha`);
  expect(linesOf({ ...view, facts: undefined, plainPod })[0]).toBe(linesOf(view)[0]);
  expect(groupSummary({ ...viewAfter({}), halted, plainPod }).stillServing).toBeUndefined();
});

describe("a server that does not answer, and that Kubernetes calls Ready", () => {
  const reach = { isReady: true } as const;
  const SILENT = "timeout for=2m";
  const all = (state: string) => ({ a: state, b: state, c: state });
  const MASTERLESS = 'redis_ha_group_state{state="masterless"} 1';

  test.each<[string, Round]>([
    ["only the master", { redis: { a: SILENT } }],
    ["all servers", { redis: all(SILENT), sentinels: all(SILENT) }],
    ["all servers behind a proxy", { redis: all("refused for=2m"), sentinels: all("refused for=2m") }],
  ])("is no outage: %s", async (_, round) => {
    const view = viewAfter({ ...round, reach }, { ...round, reach, at: "2m" });
    expect(groupSummary(view).warnings, "an alert still fires").toContain(round.sentinels ? REASON.QuorumLost : REASON.Stalled);
    expect(linesOf(view)[0]).toContain("gets no answer from a, which Kubernetes calls Ready");
    expect(linesOf(view).join()).not.toMatch(/writes fail|--force|next master/);
    expect(verdictOf(groupStatus(view), [])).toMatchObject({ state: { word: "degraded" }, master: "a" });
    expect(await metricsOf(view)).not.toContain(MASTERLESS);
  });

  test.each<[string, Round]>([
    ["the pod is not Ready", { reach: {} }],
    ["a sentinel reports it as down", { sentinels: { b: "a 7 s_down" } }],
    ["no sentinel watches it", { sentinels: all("idle") }],
    ["the replicas have lost it too", { redis: { a: SILENT, b: "replica a 1000 down=60s", c: "replica a 1000 down=60s" } }],
  ])("but it is one if %s", async (_, round) => {
    const view = viewAfter({ reach, redis: { a: SILENT }, ...round });
    expect(linesOf(view)[0]).toContain("writes fail");
    expect(await metricsOf(view)).toContain(MASTERLESS);
  });

  test("a master that was last seen at its maxclients is an outage", () => {
    const last = viewAfter(master({ maxclients: 100, connected_clients: 100 })).facts?.members[0]?.redis;
    const view = viewAfter({ reach, redis: { a: SILENT } });
    Object.assign(view.facts?.members[0]?.redis ?? {}, { last });
    expect(groupSummary(view).state).toBe("masterless");
  });

  test.each([SILENT, "refused"])("an adoption waits, and offers no command that discards the data: %s", (p) => {
    const round = { ...ADOPTION, service: { record: null }, outside: { p } };
    const lines = linesOf(viewAfter({ ...round, reach })).join();
    expect(lines).toMatch(/adopting.*gets no answer from p/);
    expect(lines).not.toMatch(/writes fail|start-empty|next:/);
    expect(causeAfter(round)).toBe("no-master");
  });

  test.each<Round>([
    { ...ADOPTION, service: { record: null }, outside: { p: "refused" } },
    { redis: all(SILENT), sentinels: all(SILENT) },
  ])("a service mesh is named, with its own step (%#)", (round) => {
    expect(linesOf(viewAfter({ ...round, reach: { ...reach, mesh: "Istio" } })).join()).toMatch(/mesh Istio.*PERMISSIVE/);
    expect(linesOf(viewAfter({ ...round, reach })).join()).not.toContain("mesh");
  });
});

test.each([REASON.QuorumLost, REASON.EndpointsLate, REASON.WaitingForLastMaster, REASON.HaltedSecretMissing])(
  "status, doctor and the page give the same next step for %s",
  (reason) => {
    const view = { ...viewAfter({}), halted: { reason, message: "it happened" } };
    const [found] = states({ ...healthy(), groups: [printed(view)] });
    expect(linesOf(view)).toContain(`  next: ${found?.mend}`);
    expect(verdictOf(groupStatus(view), []).advice[0]?.commands.map(({ text }) => text)).toEqual(found?.advice?.commands);
  },
);
