/** Calls the Redis of a healthy group while the same process manages a group of hostile members. */
import { setTimeout as sleep } from "node:timers/promises";
import { Group } from "../../handlers/group/loop.ts";
import type { GroupOptions, GroupSource } from "../../handlers/observe/source.ts";
import { Link } from "../../handlers/redis/link.ts";
import type { PodFact } from "../../model/facts.ts";
import { silentLog } from "../../report/log.ts";
import { createMetrics } from "../../report/metrics.ts";
import { waitUntil } from "../../scripts/driver/wait.ts";
import { expand } from "../scenarios/expand.ts";
import { freePort, redisServer, startServer } from "../unit/handlers/server.ts";
import { startHostile } from "./start.ts";

const CALLS = 200;

export const KINDS = [
  ["a sentinel that publishes without end", "publisher"],
  ["replies of a megabyte", "large"],
  ["connections that are closed as soon as they are ready", "closer"],
  ["another role in each answer", "changing"],
] as const;

/** Returns the median duration of INFO at the healthy Redis, in ms. The median hides delays by other programs. */
async function medianMs(neighbour: Link): Promise<number> {
  const took: number[] = [];
  for (let call = 0; call < CALLS; call += 1) {
    await sleep(5);
    const began = performance.now();
    await neighbour.call(["INFO"], 5000);
    took.push(performance.now() - began);
  }
  return took.sort((a, b) => a - b)[CALLS / 2] ?? 0;
}

/** Starts the loop of a group that has no password. The loop runs as a non-leader, and all its API requests fail. */
function startGroup(pods: readonly PodFact[]): Group {
  const { settings, masterService } = expand({
    redis: { a: "master 1000" },
    sentinels: { a: "a 7" },
    service: { selects: "a", record: "a epoch 7" },
  });
  const source: GroupSource = {
    pods: () => [...pods],
    masterService: () => masterService,
    service: () => undefined,
    formerMasterServices: () => [],
    rivals: () => [],
    selectsPod: () => false,
    learnService: () => undefined,
    term: () => 0,
    addressState: () => "held",
    networkPolicies: () => ({ managed: undefined, taken: false, isolated: () => false }),
    outsiders: async () => ({ pods: [], selector: undefined }),
    settings: () => ({ ...settings, auth: { kind: "none" } }),
    leading: () => false,
    endpoints: { pods: () => [], addresses: () => undefined, until: async () => false },
    askEndpoints: () => undefined,
    budgets: () => [],
    proxiesFreeInMs: () => 0,
    involved: () => [],
    masterServiceName: () => "cache-master",
    timelines: () => [],
  };
  return new Group({
    kube: { get: () => Promise.reject(new Error("no API server")), mergePatch: () => Promise.reject(new Error("no API server")) },
    group: { namespace: "ns", cluster: "cache" },
    source,
    reporter: { report: () => undefined },
    metrics: createMetrics(),
    log: silentLog(),
    handlersNamespace: "redis-ha-system",
  } as unknown as GroupOptions);
}

/** Returns the median duration of a call without and with the hostile group. Throws if a call fails. */
export async function callBeside(kind: string): Promise<{ aloneMs: number; besideMs: number }> {
  using cleanup = new DisposableStack();
  const server = await startServer(await redisServer(), await freePort());
  cleanup.defer(() => server.stop());
  const neighbour = new Link({ host: "127.0.0.1", port: server.port, name: "test", onChange: () => undefined });
  cleanup.defer(() => neighbour.close());
  await waitUntil("the healthy Redis", 15_000, async () => await neighbour.call(["PING"], 5000));
  const aloneMs = await medianMs(neighbour);
  const hostile = await startHostile(kind, 1, 5);
  cleanup.defer(() => hostile.stop());
  const group = startGroup(hostile.pods);
  cleanup.defer(() => group.stop());
  return { aloneMs, besideMs: await medianMs(neighbour) };
}
