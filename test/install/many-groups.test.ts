/** The handlers start beside many healthy groups. The servers are the stand-ins of `npm run bench:scale`. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { startBed } from "../../bench/scale/bed.ts";
import { watchFailovers } from "../../bench/scale/failovers.ts";
import { HandlersProcess } from "../../bench/scale/handlers.ts";
import { REASON } from "../../model/reasons.ts";
import { ROUTINE, SENTINELS } from "../../model/timing.ts";
import { down } from "../../scripts/cluster/cluster.ts";
import { waitUntil } from "../../scripts/driver/wait.ts";

const CLUSTER = "many-groups";
const GROUPS = 300;
/** The queue starts rounds at a limited rate, so after this many the first Warning about each group would have been due. */
const ROUNDS = GROUPS + (GROUPS * ROUTINE.everyMs.unsettled + 2 * SENTINELS.startMs) / ROUTINE.everyMs.unsettled;

test("300 groups are ok for leader and follower, stay so without a warning, and can fail over", async () => {
  onTestFinished(() => down({ name: CLUSTER }));
  const names = Array.from({ length: GROUPS }, (_, at) => `cache-${at + 1}`);
  const bed = await startBed(CLUSTER, names, undefined);
  const failovers = await watchFailovers(bed);
  onTestFinished(() => failovers.stop());
  const start = async (number: number): Promise<HandlersProcess> => {
    const handlers = await HandlersProcess.start(bed.layout, number, { memory: "512" });
    onTestFinished(() => handlers.stop());
    await handlers.untilOk(GROUPS);
    return handlers;
  };
  const [leader, follower] = [await start(0), await start(1)];
  const before = await leader.rounds();
  await waitUntil("further rounds", 300_000, async () => expect(await leader.rounds()).toBeGreaterThan(before + ROUNDS));

  await Promise.all([leader.untilOk(GROUPS), follower.untilOk(GROUPS)]);
  expect(readFileSync(join(bed.layout.logs, "redis-ha-0.log"), "utf8")).not.toContain(REASON.MasterUnreachable);
  await failovers.cause("killed process", names.slice(-1));
  await waitUntil("the failover", 60_000, async () => {
    const logs = [0, 1].map((number) => readFileSync(join(bed.layout.logs, `redis-ha-${number}.log`), "utf8"));
    expect(logs.join().includes(`"reason":"${REASON.FailedOver}"`)).toBe(true);
  });
});
