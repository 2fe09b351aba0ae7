/** The rules of docs/design/failover.md and of stuck rollouts that need facts for which a scenario has no words. */
import { expect, test } from "vitest";
import { withRolloutHelp } from "../../handlers/decide/diagnosis/what-helps.ts";
import { tooFewVoters, votesNeeded } from "../../handlers/decide/failover/missing-voters.ts";
import { findMaster } from "../../handlers/decide/find-master.ts";
import { redisUp, voters } from "../../model/members.ts";
import { freshMemory } from "../../model/memory.ts";
import { INJECTED } from "../../model/names.ts";
import { expand } from "./expand.ts";

const service = { selects: "a", record: "a epoch 7 volume=data-a" };
const contextOf = (facts, memory = {}) => ({ facts, found: findMaster(facts), memory: { ...freshMemory(facts.at), ...memory } });
const withPods = (facts, more) => ({
  ...facts,
  members: facts.members.map((member) => ({ ...member, pod: { ...member.pod, ...more } })),
});

test.for([
  [INJECTED.sentinelContainer, 1],
  ["redis", 2],
])("a new pod whose container %s keeps crashing makes %i voters", ([container, count]) => {
  const facts = expand({ redis: { a: "master 1000", b: "refused" }, sentinels: { a: "a 7 knows=a", b: "timeout" }, service });
  expect(voters(withPods(facts, { obstacle: { reason: "CrashLoopBackOff", container } }))).toBe(count);
});

test.for([
  [1000, 1],
  [1001, 2],
  [undefined, 2],
])("a scale-down leaves the master's PVC at offset %s, so a replica at 1000 needs %i votes", ([offset, votes]) => {
  const lines = { redis: { b: "replica a 1000 down=1s" }, sentinels: { b: "a 7 dead-peers=10.0.0.1" }, service };
  const facts = { ...expand(lines), scale: { workloads: [], unstarted: "unread" as const } };
  const context = contextOf(facts, { lostAt: facts.at - 20_000, master: { offset } });
  const [lost, best] = [{ ip: "10.0.0.1", port: 6379 }, redisUp(facts)[0]];
  expect(votesNeeded(context, lost, best)).toBe(votes);
  expect(tooFewVoters(context, "", lost, best, votes).notices?.[0]?.message.includes("PVC data-a")).toBe(votes > 1);
});

const APART = "didn't match pod anti-affinity rules";
const TWO = { a: "master 1000", b: "replica a 1000" };

test.for([
  ["an anti-affinity", TWO, "pending revision=2", APART, /maxUnavailable: 1/],
  ["a host port", TWO, "pending revision=2", "didn't have free ports", /maxUnavailable: 1/],
  ["a nodeSelector", TWO, "pending revision=2", "didn't match Pod's node affinity/selector", /^$/],
  ["a scale-up", TWO, "pending", APART, /^$/],
  ["a single old pod", { a: "master 1000" }, "pending revision=2", APART, /^$/],
  ["a StatefulSet", TWO, "stateful", "", /delete pod d/],
  ["a StatefulSet without a master", { a: "refused" }, "stateful", "", /^$/],
] as const)("the help for a rollout with %s", ([, redis, d, message, help]) => {
  const lines = { redis: { ...redis, d: "refused" }, pods: { d }, sentinels: { a: "a 7" }, service };
  const facts = withPods(expand(lines), { workload: { kind: "deployment", name: "cache" }, obstacle: { message } });
  expect(withRolloutHelp("", contextOf(facts), facts.members.at(-1).pod)).toMatch(help);
});
