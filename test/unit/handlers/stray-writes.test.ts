import { expect, test } from "vitest";
import { strayWritesMessage } from "../../../handlers/group/writes-at-replicas.ts";
import type { Usage } from "../../../model/causes.ts";
import { countStrayWrites, NO_STRAY_WRITES, writtenReplica } from "../../../model/stray-writes.ts";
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
