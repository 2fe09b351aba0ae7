/** Loses the master in each lasting state. A full run tries every combination, and a smaller one each state once. */
import { afterAll, expect, test } from "vitest";
import { forChosen, isFullRun } from "../full-run.ts";
import { LOSSES, lossInState, STATES, shrinksBesideStall, WORKLOADS, withRestartAndRepeat } from "./lasting-situations.ts";
import { WorkerPool } from "./worker-pool.ts";

const pool = new WorkerPool(1);
afterAll(() => pool.end());

const SHAPE = {
  replicas: 3,
  nodes: 3,
  persistence: "aof",
  volume: true,
  downAfterMs: 5000,
  failoverTimeoutMs: 10_000,
  handlers: 2,
  shared: false,
  guard: true,
} as const;

const CASES = STATES.flatMap((state) =>
  Object.entries(WORKLOADS).flatMap(([workload, ofWorkload]) =>
    Object.entries(LOSSES).map(([loss, fault]) => ({
      state,
      workload,
      loss,
      plan: { seed: 1, shape: { ...SHAPE, ...ofWorkload }, faults: lossInState(ofWorkload, state, fault, 40_000) },
    })),
  ),
);

forChosen(
  test,
  CASES,
  ({ workload, loss }) => isFullRun() || (workload === "Deployment" && loss === "node without power"),
)("$workload, $state: $loss", async ({ plan }: (typeof CASES)[number]) => {
  expect(await pool.run(plan, false)).toMatchObject({ broken: "", why: "" });
});

forChosen(
  test,
  CASES.filter(({ loss }) => loss === "crash"),
  ({ workload }) => isFullRun() || workload === "Deployment",
)("$workload, $state: the handlers restart, and two masters crash", async ({ plan }: (typeof CASES)[number]) => {
  expect(await pool.run({ ...plan, faults: withRestartAndRepeat(plan.faults) }, false)).toMatchObject({ broken: "", why: "" });
});

test("a StatefulSet that is scaled to 1 beside a stalled pod gets a master without a person", async () => {
  const { broken, log } = await pool.run(
    { seed: 4, shape: { ...SHAPE, stateful: true }, faults: shrinksBesideStall(34_000) },
    true,
  );
  expect(broken).toBe("");
  expect(log.join("\n")).toMatch(/FailoverImpossible[\s\S]*FailedOver/);
  expect(log.join("\n")).not.toContain("USER");
});
