import fc from "fast-check";
import { expect, test } from "vitest";
import { partMeans } from "../../../bench/failover/results.ts";
import type { Sample } from "../../../bench/failover/run.ts";

const sample = (gapMs: number, gapToMs: number, steps: Readonly<Record<string, number>>): Sample =>
  ({ gapMs, gapToMs, steps: Object.entries(steps).map(([step, ms]) => ({ step, ms })) }) as unknown as Sample;

test("each part is the mean time since the step before, also if a run lacks a step or a step came after the first write", () => {
  const samples = [
    sample(100, 120, { begun: 10, promoted: 60, patched: 80, attached: 300 }),
    sample(60, 90, { begun: 50, patched: 95 }),
  ];
  const parts = partMeans(samples);
  expect(parts).toEqual([
    { step: "begun", ms: (-10 + 20) / 2 },
    { step: "promoted", ms: 50 / 2 },
    { step: "patched", ms: 20 / 2 },
    { step: "first write", ms: (40 + 40) / 2 },
  ]);
});

test("the parts add up to the mean gap", () => {
  const ms = fc.nat(500);
  const steps = fc.record({ begun: ms, promoted: ms, patched: ms }, { requiredKeys: [] });
  fc.assert(
    fc.property(fc.array(fc.tuple(ms, ms, steps), { minLength: 1 }), (runs) => {
      const parts = partMeans(runs.map((run) => sample(...run)));
      const meanGapMs = runs.reduce((sum, [gapMs]) => sum + gapMs, 0) / runs.length;
      expect(parts.reduce((sum, { ms }) => sum + ms, 0)).toBeCloseTo(meanGapMs);
    }),
  );
});
