/** The result of `decide` has a limited size, even if hostile pods and servers report huge amounts of data. */
import { expect, test } from "vitest";
import { decide } from "../../../handlers/decide/decide.ts";
import type { MemberFact } from "../../../model/facts.ts";
import { freshMemory } from "../../../model/memory.ts";
import { REASON } from "../../../model/reasons.ts";
import { expand } from "../../scenarios/expand.ts";

const HEALTHY = expand({
  redis: { a: "master 1000 set=timeout=0", b: "replica a 1000 set=timeout=0" },
  sentinels: { a: "a 7", b: "a 7" },
  service: { selects: "a", record: "a epoch 7" },
});

const planWith = (change: (member: MemberFact) => MemberFact | MemberFact[]) =>
  decide({ ...HEALTHY, members: HEALTHY.members.flatMap(change) }, freshMemory(HEALTHY.at));

test("only a limited number of dead peers is tracked", () => {
  const sentinels = Array.from({ length: 1000 }, (_, at) => ({ runId: "", ip: `dead-${at}`, port: 26379, flags: [] }));
  const { memory } = planWith((member) => {
    const { sentinel } = member;
    if (sentinel?.state !== "up" || sentinel.master === undefined) return member;
    return { ...member, sentinel: { ...sentinel, master: { ...sentinel.master, sentinels } } };
  });
  expect(memory.deadSince.size).toBe(500);
});

test("one round copies a limited number of settings to a limited number of replicas", () => {
  const { actions } = planWith((member) => {
    const { redis } = member;
    if (redis?.state !== "up") return member;
    const settings = Object.fromEntries(Array.from({ length: 900 }, (_, at) => [`setting-${at}`, redis.role]));
    return Array(redis.role === "master" ? 1 : 50).fill({ ...member, redis: { ...redis, settings } });
  });
  const sizes = actions.flatMap((action) => (action.kind === "copy-settings" ? Object.keys(action.settings).length : []));
  expect(sizes).toEqual(Array(16).fill(32));
});

test("a long notice is shortened", () => {
  const { notices } = planWith((member) => ({ ...member, pod: { ...member.pod, settingErrors: ["x".repeat(10_000)] } }));
  expect(notices.find(({ reason }) => reason === REASON.InvalidSettings)?.message.length).toBe(4097);
});
