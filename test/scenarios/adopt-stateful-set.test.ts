/** Tests the policy `adopt` where the names of pods matter: in a StatefulSet. The pods a, b and c are cache-0 to cache-2. */
import { expect, test } from "vitest";
import { decide } from "../../handlers/decide/decide.ts";
import { freshMemory } from "../../model/memory.ts";
import { expand, type Situation } from "./expand.ts";
import { render } from "./render.ts";
import { START } from "./words.ts";

function planFor(situation: Situation): { readonly actions: string[]; readonly message: string } {
  const facts = expand({ sentinels: { c: "idle" }, service: {}, ...situation });
  const named = (letter: string): string => `cache-${"abc".indexOf(letter)}`;
  const members = facts.members.map((member) => ({ ...member, pod: { ...member.pod, name: named(member.pod.name) } }));
  const outsiders = facts.outsiders.map((outsider) => ({ ...outsider, pod: named(outsider.pod) }));
  const { actions, notices } = decide({ ...facts, members, outsiders }, freshMemory(START - 60_000));
  return { actions: actions.map(render), message: notices.map(({ message }) => message).join("\n") };
}

const EMPTY = { c: "replica none 0 keys=0" };
const LOADED = { c: "replica none 0 keys=90 replid=from-aof" };
const SEPARATE = { a: "master 500 no-report", b: "master 70 replid=other no-report" };

test("a former replica that has loaded its append-only file copies the master", () => {
  const outside = { a: "master 500 no-report", b: "replica a 500 no-report" };
  expect(planFor({ redis: LOADED, outside }).actions).toEqual(["copy from a to c"]);
});

test("its data is kept if no other pod replicates", () => {
  const { actions, message } = planFor({ redis: LOADED, outside: { ...SEPARATE, b: "master 0 keys=0 replid=other no-report" } });
  expect([actions, message]).toEqual([[], expect.stringContaining("have different data")]);
});

test("the only master with data is copied, although it is not the first pod", () => {
  const outside = { ...SEPARATE, a: "master 0 keys=0 no-report" };
  expect(planFor({ redis: EMPTY, outside }).actions).toEqual(["copy from b to c"]);
});

test("the group waits while two masters have different data, and names both ways on", () => {
  const { actions, message } = planFor({ redis: EMPTY, outside: SEPARATE });
  expect(actions).toEqual([]);
  expect(message).toMatch(/exec cache-1 -- redis-cli replicaof 10.0.0.1 6379.*redis-ha.io\/adoption=start-empty$/);
});

test("with start-empty nothing is copied", () => {
  const { actions } = planFor({ redis: EMPTY, outside: SEPARATE, settings: { adoption: "start-empty" } });
  expect(actions).toEqual(["claim cache-2"]);
});
