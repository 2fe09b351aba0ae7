/** Loses the master in each way in each lasting state. The kinds of workload take turns. */
import { afterAll, expect, test } from "vitest";
import { inTurn } from "../in-turn.ts";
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

type Loss = keyof typeof LOSSES;

/** There are four losses and three workloads, so each workload meets each state and each loss. */
const casesOf = (losses: readonly Loss[]) =>
  inTurn(
    STATES.flatMap((state) => losses.map((loss) => ({ state, loss }))),
    Object.entries(WORKLOADS),
  ).map(([{ state, loss }, [workload, ofWorkload]]) => ({
    state,
    workload,
    loss,
    plan: { seed: 1, shape: { ...SHAPE, ...ofWorkload }, faults: lossInState(ofWorkload, state, LOSSES[loss], 40_000) },
  }));

test.for(casesOf(Object.keys(LOSSES) as Loss[]))("$workload, $state: $loss", async ({ plan }) => {
  expect(await pool.run(plan, false)).toMatchObject({ broken: "", why: "" });
});

test.for(casesOf(["crash"]))("$workload, $state: the handlers restart, and two masters crash", async ({ plan }) => {
  expect(await pool.run({ ...plan, faults: withRestartAndRepeat(plan.faults) }, false)).toMatchObject({ broken: "", why: "" });
});

test("a StatefulSet that is scaled to 1 beside a stalled pod gets a master without a person", async () => {
  const { broken, log } = await pool.run(
    { seed: 4, shape: { ...SHAPE, stateful: true }, faults: shrinksBesideStall(34_000) },
    true,
  );
  expect(broken).toBe("");
  expect(log.join("\n")).toMatch(/only 1 can vote[\s\S]*FailedOver/);
  expect(log.join("\n")).not.toContain("USER");
});
