/**
 * Property tests: whatever the state of a group is, redis-ha never acts on another application's address or process.
 */
import fc from "fast-check";
import { describe, expect, test } from "vitest";
import { decide } from "../../handlers/decide/decide.ts";
import { findMaster } from "../../handlers/decide/find-master.ts";
import type { Address, GroupFacts, MemberFact } from "../../model/facts.ts";
import type { Action, ForgetAction, Plan } from "../../model/plan.ts";
import { facts, memory } from "./arbitrary.ts";
import { besideOthers, memoryOfOthers } from "./other-applications.ts";

/** Few runs, so that the test is quick; PROPERTY_RUNS=20000 searches more thoroughly. */
const RUNS = { numRuns: Number(process.env.PROPERTY_RUNS ?? 1500) };
/** The time in ms between the two `decide` calls of a test. Most waits in the policies are shorter. */
const LATER_MS = 10_000;

/** Calls `decide` twice on random facts, and checks both plans. The second call gets the memory of the first. */
function always(check: (plan: Plan, given: GroupFacts) => void): void {
  const both = fc.oneof(
    { weight: 3, arbitrary: fc.tuple(besideOthers, memoryOfOthers) },
    { weight: 1, arbitrary: fc.tuple(facts, memory) },
  );
  fc.assert(
    fc.property(both, ([given, before]) => {
      const first = decide(given, before);
      check(first, given);
      const later = { ...given, at: given.at + LATER_MS };
      check(decide(later, first.memory), later);
    }),
    RUNS,
  );
}

/**
 * Returns the target addresses of an action, such as the master that a replica must follow. For a promotion, the
 * address of the lost master is not a target.
 */
function targetsOf(action: Action): readonly Address[] {
  switch (action.kind) {
    case "attach":
    case "fence":
    case "monitor":
    case "hello":
      return [action.master];
    case "cut":
      return [action.master, action.previous];
    case "forget":
      return [action.monitored.address];
    case "copy":
      return [action.from, action.to];
    case "adopt":
    case "release":
      return [action.outsider.address];
    case "route":
      return [{ ip: action.pod.ip ?? "", port: action.pod.port }];
    default:
      return [];
  }
}

/** The members whose redis gets commands from an action. */
function redisesOf(action: Action): readonly MemberFact[] {
  switch (action.kind) {
    case "promote":
      return [...action.candidates, ...action.others];
    case "handover":
      return [action.from, ...action.candidates, ...action.others];
    case "attach":
    case "demote":
    case "fence":
    case "pause":
    case "unpause":
    case "configure-redis":
    case "adopt":
    case "release":
      return [action.member];
    default:
      return [];
  }
}

/** The members whose sentinel gets commands from an action. */
function sentinelsOf(action: Action): readonly MemberFact[] {
  switch (action.kind) {
    case "promote":
    case "handover":
      return action.sentinels;
    case "sentinel-failover":
      return [action.sentinel, ...action.voters];
    case "forget":
      return [action.member, ...action.peers];
    case "monitor":
    case "hello":
    case "set-sentinel":
    case "restart-sentinel":
      return [action.member];
    default:
      return [];
  }
}

const same = (a: Address, b: Address): boolean => a.ip === b.ip && a.port === b.port;
const gone = ({ pod }: MemberFact): boolean => pod.ended || pod.orphan;

describe("no facts lead to an action", () => {
  test("on an address of another application; only members, and outsiders of an adoption or a release, are allowed", () => {
    always(({ actions }, given) => {
      const found = findMaster(given);
      const own = given.members.map(({ pod }): Address => ({ ip: pod.ip ?? "", port: pod.port }));
      const plain = given.outsiders.map(({ address }) => address);
      for (const action of actions) {
        const allowed = ["copy", "adopt", "release"].includes(action.kind) ? [...own, ...plain] : own;
        for (const address of targetsOf(action)) {
          if (allowed.some((one) => same(one, address))) continue;
          // One exception: a new or outdated sentinel may be told to monitor the lost master's address, like its peers.
          // Another application may have that address by now, but the election needs a majority that monitors it.
          const watched = given.members.some(
            ({ sentinel }) => sentinel?.state === "up" && sentinel.master !== undefined && same(sentinel.master.address, address),
          );
          const isNewVoter = action.kind === "hello" || (action.kind === "monitor" && !action.replace);
          const likeTheOthers = isNewVoter && found.kind === "named" && same(found.address, address) && watched;
          expect(likeTheOthers, `${action.kind} ${address.ip}`).toBe(true);
        }
      }
    });
  });

  test("on a process at a member's address that belongs, or could belong, to another application", () => {
    always(({ actions }) => {
      for (const action of actions) {
        for (const { pod, redis } of redisesOf(action)) {
          const uid = redis?.state === "up" ? redis.report?.podUid : "none";
          expect(uid ?? (pod.ended || pod.orphan ? "unknown" : pod.uid), `${action.kind} ${pod.name}`).toBe(pod.uid);
        }
        // If a pod has ended or was deleted, another application's sentinel may have its address. Commands to that
        // address are allowed only if the sentinel there monitors this group's master.
        for (const member of sentinelsOf(action)) {
          const watches = member.sentinel?.state === "up" && member.sentinel.master !== undefined;
          expect(gone(member) && !watches, `${action.kind} ${member.pod.name}`).toBe(false);
        }
      }
    });
  });

  test("that makes a sentinel forget a living member", () => {
    always(({ actions }, given) => {
      for (const action of actions) {
        if (action.kind !== "forget") continue;
        const listed = [...action.monitored.sentinels, ...action.monitored.replicas].map(({ ip }) => ip);
        for (const ip of action.deadEntries) {
          expect(listed).toContain(ip);
          const living = given.members.filter(({ pod }) => pod.ip === ip && !pod.ended);
          if (losesNoVote(action) && living.every(mayHaveLeft)) continue;
          // One exception: if a running sentinel has a new run ID, the stale entry with its old ID may be removed.
          const former = action.monitored.sentinels.some(
            (peer) => peer.ip === ip && living.some(({ sentinel }) => sentinel?.state === "up" && peer.runId !== sentinel.myId),
          );
          expect(living.length === 0 || former).toBe(true);
        }
      }
    });
  });
});

/** Whether the reset sentinel is told of each peer's address again. */
function losesNoVote({ monitored, peers, silentPeers, member }: ForgetAction): boolean {
  const told = [member.pod.ip, ...peers.map(({ pod }) => pod.ip), ...silentPeers.map(({ ip }) => ip)];
  const ids = peers.map(({ sentinel }) => (sentinel?.state === "up" ? sentinel.myId : undefined));
  return monitored.sentinels.every(({ ip, port, runId }) => port === 0 || told.includes(ip) || ids.includes(runId));
}

/** Whether there is a sign that the pod's Redis has left its address for good. Silence is none. */
function mayHaveLeft({ pod, redis }: MemberFact): boolean {
  const isOtherServer = redis?.state === "up" && redis.report !== undefined && redis.report.podUid !== pod.uid;
  return (
    pod.orphan || pod.nodeLost === "gone" || isOtherServer || (redis?.state === "refused" && (pod.terminating || !pod.started))
  );
}

test("the arbitrary facts lead to most kinds of actions", () => {
  const seen = new Set<string>();
  for (const [given, before] of fc.sample(fc.tuple(besideOthers, memoryOfOthers), { numRuns: 3000 })) {
    const first = decide(given, before);
    const second = decide({ ...given, at: given.at + LATER_MS }, first.memory);
    for (const { kind } of [...first.actions, ...second.actions]) seen.add(kind);
  }
  const wanted: Action["kind"][] = [
    "route",
    "promote",
    "handover",
    "sentinel-failover",
    "attach",
    "fence",
    "monitor",
    "hello",
    "forget",
  ];
  const others: Action["kind"][] = ["cut", "unpause", "copy", "adopt", "claim", "restore-record", "configure-redis"];
  expect([...seen]).toEqual(expect.arrayContaining([...wanted, ...others]));
});
