/**
 * Tests the policies that do routine maintenance (`UPKEEP_POLICIES` in handlers/decide/order.ts). No such policy may
 * stop the later policies from running, and their order must not change the result.
 */
import fc from "fast-check";
import { expect, test } from "vitest";
import { findMaster } from "../../handlers/decide/find-master.ts";
import { UPKEEP_POLICIES, type UpkeepPolicy } from "../../handlers/decide/order.ts";
import type { Step } from "../../handlers/decide/policy.ts";
import type { GroupFacts } from "../../model/facts.ts";
import type { Memory } from "../../model/memory.ts";
import { facts, memory } from "./arbitrary.ts";

function run(policies: readonly UpkeepPolicy[], given: GroupFacts, before: Memory) {
  const steps: Record<string, Step> = {};
  const states = new Set<string>();
  let after = before;
  for (const { policy } of policies) {
    const step = policy({ facts: given, found: findMaster(given), memory: after });
    steps[policy.name] = step;
    if (step.state !== undefined) states.add(step.state);
    after = { ...after, ...step.memory };
  }
  return { steps, states, after };
}

test("the order of the upkeep does not matter", () => {
  fc.assert(
    fc.property(facts, memory, (given, before) => {
      const result = run(UPKEEP_POLICIES, given, before);
      expect(run([...UPKEEP_POLICIES].reverse(), given, before)).toEqual(result);
      expect(Object.values(result.steps).filter(({ stop }) => stop === true)).toEqual([]);
      // The policies must not return different group states. decide() keeps only the first, so the order would matter.
      expect(result.states.size).toBeLessThan(2);
    }),
    { numRuns: Number(process.env.PROPERTY_RUNS ?? 600) },
  );
});
