/** Tests the group status that the metrics, the web page and the command line show. */
import { expect, test } from "vitest";
import { decide } from "../../../handlers/decide/decide.ts";
import { groupStatus } from "../../../handlers/status/group-status.ts";
import type { RedisUp } from "../../../model/facts.ts";
import { freshMemory } from "../../../model/memory.ts";
import type { Notice } from "../../../model/plan.ts";
import { REASON } from "../../../model/reasons.ts";
import type { GroupStatus } from "../../../model/status/status.ts";
import { expand, type Situation } from "../../scenarios/expand.ts";
import { START } from "../../scenarios/words.ts";

const GROUP = { namespace: "shop", cluster: "cache" };

const HEALTHY: Situation = {
  redis: { a: "master 1000", b: "replica a 1000", c: "replica a 900" },
  sentinels: { a: "a 7", b: "a 7", c: "a 7" },
  service: { selects: "a", record: "a epoch 7 since=-60s" },
};

/** A group that has no master. redis-ha must not choose a new master, because `recovery` is manual. */
const HALTED: Situation = {
  settings: { recovery: "manual" },
  redis: { b: "replica none 500 keys=5", c: "replica none 900 keys=9" },
  sentinels: { b: "idle", c: "idle" },
  service: { record: "a epoch 7" },
};
const SERVICE_TEXT = "HaltedManualRecovery: c is the freshest";

function statusOf(situation: Situation, halted?: Notice, change = (redis: RedisUp): RedisUp => redis): GroupStatus {
  const plain = expand(situation);
  const members = plain.members.map((one) => (one.redis?.state === "up" ? { ...one, redis: change(one.redis) } : one));
  const facts = { ...plain, members };
  return groupStatus({ group: GROUP, facts, plan: decide(facts, freshMemory(START - 600_000)), halted, timelines: [] });
}

const secretMissing: Notice = { reason: REASON.HaltedSecretMissing, message: "Secret cache-redis-ha is gone" };

/** The expected fields of a status. The value undefined means that the field must be missing. */
type Expected = { readonly [Key in keyof GroupStatus]?: GroupStatus[Key] | undefined };

const SITUATIONS: readonly (readonly [name: string, Situation, Expected])[] = [
  [
    "a whole group",
    HEALTHY,
    {
      state: "ok",
      master: "a",
      since: new Date(START - 60_000).toISOString(),
      redis: { up: 3, all: 3, attached: 2 },
      sentinels: { up: 3, all: 3, watching: 3, needed: 2 },
      lagBytes: 100,
      successors: ["b", "c"],
      candidates: [],
    },
  ],
  [
    "the Service still records the old master: `since` is not known for the new one",
    { ...HEALTHY, service: { selects: "b", record: "b epoch 6" } },
    { master: "a", since: undefined, service: { name: "cache-master", exists: true, leadsTo: "b" } },
  ],
  [
    "the only replica is not connected: it does not count as attached, and there is no lag",
    { ...HEALTHY, redis: { a: "master 1000", b: "replica a 10 down=3s" } },
    { redis: { up: 2, all: 2, attached: 0 }, lagBytes: undefined },
  ],
  [
    "the master is silent",
    { ...HEALTHY, redis: { ...HEALTHY.redis, a: "timeout" } },
    { state: "masterless", master: undefined, since: undefined, lagBytes: undefined, halted: undefined },
  ],
  [
    "too few sentinels work: one is silent, and one is in TILT mode",
    { ...HEALTHY, sentinels: { a: "a 7", b: "timeout", c: "a 7 tilt" } },
    { state: "degraded", master: "a", sentinels: { up: 1, all: 3, watching: 1, needed: 2 } },
  ],
  [
    "a pod that has ended does not count",
    { ...HEALTHY, pods: { c: "ended" }, redis: { ...HEALTHY.redis, c: "refused" } },
    { redis: { up: 2, all: 2, attached: 1 } },
  ],
  [
    "halted, before the leader has written the reason on the Service",
    HALTED,
    { state: "halted", blocked: false, halted: expect.stringMatching(/^HaltedManualRecovery: /) },
  ],
  [
    "halted, on a replica of redis-ha that does not lead",
    { ...HALTED, leading: false, service: { ...HALTED.service, halted: SERVICE_TEXT } },
    {
      state: "halted",
      halted: SERVICE_TEXT,
      notes: [{ reason: "HaltedManualRecovery", message: "c is the freshest", level: "halted" }],
    },
  ],
  [
    "a master is back, and the Service still says halted",
    { ...HEALTHY, leading: false, service: { ...HEALTHY.service, halted: SERVICE_TEXT } },
    { state: "ok", halted: undefined, notes: [] },
  ],
];

test.each(SITUATIONS)("%s", (_, situation, expected) => {
  const status = statusOf(situation);
  expect(Object.fromEntries(Object.keys(expected).map((key) => [key, status[key as keyof GroupStatus]]))).toEqual(expected);
});

test("a group that redis-ha cannot work with is halted, although there is a master; other problems do not halt it", () => {
  const text = "HaltedSecretMissing: Secret cache-redis-ha is gone";
  expect(statusOf(HEALTHY, secretMissing)).toMatchObject({ state: "halted", blocked: true, halted: text, master: "a" });
  const status = statusOf(HEALTHY, { reason: REASON.ActFailed, message: "no answer" });
  expect(status).toMatchObject({ state: "ok", blocked: false, notes: [{ reason: "ActFailed", level: "warning" }] });
  expect(status).not.toHaveProperty("halted");
});

test("every replica of the handlers shows the same group in the same state", () => {
  const service = { ...HALTED.service, halted: SERVICE_TEXT };
  for (const situation of [HEALTHY, { ...HALTED, service }]) {
    const [leader, other] = [true, false].map((leading) => statusOf({ ...situation, leading }));
    expect(other?.state).toBe(leader?.state);
    expect(other?.halted).toBe(leader?.halted);
  }
});

test("a group that was not read yet has the state unknown, or halted if its Secret is missing", () => {
  const view = { group: GROUP, facts: undefined, plan: undefined, timelines: [] };
  expect(groupStatus(view)).toMatchObject({ ...GROUP, state: "unknown", blocked: false, notes: [], members: [] });
  expect(groupStatus({ ...view, halted: secretMissing })).toMatchObject({ state: "halted", blocked: true });
});

test("the lag uses the replica's own offset if that is newer than its acknowledgement", () => {
  // b has acknowledged offset 700, and its INFO reports 950. c has acknowledged 900 and does not answer redis-ha.
  const acknowledged = [
    { ip: "10.0.0.2", port: 6379, online: true, offset: 700, lagS: 1 },
    { ip: "10.0.0.3", port: 6379, online: true, offset: 900, lagS: 4 },
    { ip: "10.0.0.9", port: 6379, online: true, offset: 0, lagS: 99 },
  ];
  const redis = { a: "master 1000", b: "replica a 950", c: "timeout" };
  const status = statusOf({ ...HEALTHY, redis }, undefined, (one) =>
    one.role === "master" ? { ...one, replicas: acknowledged } : one,
  );
  expect(status.members[1]?.redis).toMatchObject({ lagBytes: 50, lagSeconds: 1 });
  expect(status).toMatchObject({ lagBytes: 100, lagSeconds: 4 });
});

test("a server that answers at the address of a deleted pod, but belongs to another pod, does not count", () => {
  const status = statusOf({ ...HEALTHY, pods: { c: "orphan" }, redis: { ...HEALTHY.redis, c: "replica a 900 of-pod=uid-z" } });
  expect(status.members[2]?.redis).toEqual({ state: "unknown", since: START });
  expect(status.redis.up).toBe(2);
});

test("without a master the servers are listed as the handlers rank them", () => {
  expect(statusOf(HALTED).candidates).toEqual([
    { pod: "c", keys: 9, offset: 900, replid: "history-1", lastMaster: false },
    { pod: "b", keys: 5, offset: 500, replid: "history-1", lastMaster: false },
  ]);
});

test("the recorded master is not listed first if Sentinel replaced it before the outage", () => {
  const { candidates } = statusOf({
    ...HALTED,
    redis: { d: "replica none 1 keys=80 replid=history-4 aof=-600s", e: "replica none 1 keys=90 replid=history-5 aof=-30s" },
    pods: { d: "volume=data-0", e: "volume=data-1" },
    sentinels: { d: "a 7", e: "b 8" },
    service: { record: "a epoch 7 volume=data-0" },
  });
  expect(candidates.map(({ pod }) => pod)).toEqual(["e", "d"]);
});

test("no password, name of a Secret or internal memory is served", () => {
  const settings = { auth: { kind: "secret", name: "top-hush", key: "pw" } } as never;
  expect(JSON.stringify(statusOf({ ...HEALTHY, settings }))).not.toMatch(/top-hush|secret|password|auth|memory/i);
});
