/** Times the calls with many groups. The API server and the handlers are real, and the servers are the stand-ins of bench:scale. */
import { down } from "../../scripts/cluster/cluster.ts";
import type { Random } from "../../test/simulation/world/random.ts";
import { startBed } from "../scale/bed.ts";
import { HandlersProcess } from "../scale/handlers.ts";
import { ofGroups } from "./calls.ts";
import { counted } from "./one-group.ts";
import type { Stopwatch } from "./stopwatch.ts";

const CLUSTER = "bench-calls";

export async function withManyGroups(stopwatch: Stopwatch, random: Random, count: number): Promise<void> {
  const names = Array.from({ length: count }, (_, at) => `cache-${at + 1}`);
  try {
    const { layout, servers } = await startBed(CLUSTER, names, undefined);
    const handlers = await HandlersProcess.start(layout, 0, { memory: "768" });
    await handlers.untilOk(count);
    stopwatch.useCluster(layout.kubeconfig);
    const calls = ofGroups(random.pick(names), "redis-ha-1", () => stopwatch.firstPaint("cache-1"));
    await stopwatch.time(counted(count, "group"), calls);
    await Promise.all([handlers.stop(), servers.stop()]);
  } finally {
    await down({ name: CLUSTER });
  }
}
