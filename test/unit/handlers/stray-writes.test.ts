import { expect, test } from "vitest";
import { strayWritesMessage } from "../../../handlers/group/writes-at-replicas.ts";
import { countStrayWrites, NO_STRAY_WRITES, writtenReplica } from "../../../handlers/lookups/stray-writes.ts";
import { findMaster } from "../../../handlers/policies/find-master.ts";
import { strayWriters } from "../../../handlers/policies/routing/stray-writers.ts";
import { freshMemory } from "../../../model/memory.ts";
import type { Usage } from "../../../model/status/causes.ts";
import { expand } from "../../scenarios/expand.ts";

test.for<[string, number[], string | undefined]>([
  ["errors that go on", [0, 0, 0, 0, 1, 2, 3], "b"],
  ["errors until the caches of DNS have expired", [0, 10, 20, 30, 40, 40, 40], undefined],
  ["old errors", [9, 9, 9, 9, 9, 9, 9], undefined],
  ["two tries of a person", [0, 0, 0, 0, 1, 1, 2], undefined],
  ["errors that have ended", [0, 0, 0, 0, 1, 2, 3, 3, 3, 3, 3, 3], undefined],
])("%s, counted each 10 s from a change of master", ([, counts, replica]) => {
  const facts = expand({ redis: { a: "master 9", b: "replica a 9" }, service: { selects: "a", record: "a epoch 7 since=-1s" } });
  let writes = NO_STRAY_WRITES;
  for (const [round, readOnlyErrors] of counts.entries()) {
    const usage = { readOnlyErrors } as Usage;
    const members = facts.members.map((one) => (one.redis?.state === "up" ? { ...one, redis: { ...one.redis, usage } } : one));
    writes = countStrayWrites(writes, {
      ...facts,
      members,
      at: facts.at + round * 10_000,
      wallTime: facts.wallTime + round * 10_000,
    });
  }
  expect(writtenReplica(writes)).toBe(replica);
});

test("the command changes no Service that is meant for replicas", () => {
  const group = { namespace: "shop", cluster: "cache" };
  const readers = { name: "redis-read", isHeadless: false, mayFollow: false };
  expect(strayWritesMessage(group, "cache-master", [readers])).toMatch(/redis-read or cache-replicas.*to Service cache-master$/);
  expect(strayWritesMessage(group, "cache-master", [readers, { ...readers, name: "redis", mayFollow: true }])).toContain(
    "kubectl -n shop annotate service redis redis-ha.io/leads-to=master",
  );
});

/** Runs the policy once a second with these counts of errors at the server b, and returns the actions by their second. */
function disconnections(counts, change = (facts, _second) => facts, history = []) {
  const start = expand({
    redis: { a: "master 9", b: "replica a 9" },
    sentinels: { a: "a 7", b: "a 7" },
    service: { selects: "a", record: "a epoch 7 since=0s", history },
  });
  let memory = freshMemory(start.at);
  const actions = new Map();
  for (const [second, readOnlyErrors] of counts.entries()) {
    const members = start.members.map((one) =>
      one.pod.name === "b" ? { ...one, redis: { ...one.redis, usage: { readOnlyErrors, clients: 3 } } } : one,
    );
    const facts = change({ ...start, members, at: start.at + second * 1000, wallTime: start.wallTime + second * 1000 }, second);
    const step = strayWriters({ facts, found: findMaster(facts), memory });
    memory = { ...memory, ...step.memory };
    for (const action of step.actions) actions.set(second, action);
  }
  return actions;
}

const rising = (seconds) => Array.from({ length: seconds }, (_, second) => second + 1);

test("writers are disconnected each time that the count of errors rises, and only the first time makes an Event", () => {
  const actions = disconnections([0, 0, 4, 4, 5, 5]);
  expect([...actions].map(([second, { member, isFirst }]) => [second, member.pod.name, isFirst])).toEqual([
    [2, "b", true],
    [4, "b", false],
  ]);
});

test("errors from the time without a master are answered as soon as the Service leads to one", () => {
  const routedLate = (facts, second) => (second < 3 ? { ...facts, endpoints: [] } : facts);
  expect([...disconnections([0, 1, 2, 2, 2], routedLate).keys()]).toEqual([3]);
});

test("only the leader disconnects", () => {
  expect(disconnections([0, 1, 2], (facts) => ({ ...facts, leading: false })).size).toBe(0);
});

test("a client that keeps coming back is disconnected less often", () => {
  expect([...disconnections(rising(91)).keys()].slice(-5)).toEqual([59, 60, 70, 80, 90]);
});

test("connections without a visible write are closed only at a former master, after the caches of DNS have expired", () => {
  const staleAges = (history) => {
    const actions = disconnections(rising(91), undefined, history);
    return [34, 35, 60, 90].map((second) => actions.get(second).staleAgeMs);
  };
  expect(staleAges(["b epoch 6"])).toEqual([undefined, 0, 0, 30_000]);
  expect(staleAges([])).toEqual([undefined, undefined, undefined, undefined]);
});
