/**
 * Tests that hostile members of one group do not delay commands to the Redis of another group. The risk exists because
 * one handlers process manages all groups.
 */
import { setTimeout as sleep } from "node:timers/promises";
import { afterAll, beforeAll, expect, test, vi } from "vitest";
import { Group, type GroupOptions } from "../../handlers/group/loop.ts";
import type { GroupSource } from "../../handlers/group/source.ts";
import { Link } from "../../handlers/redis/link.ts";
import type { PodFact } from "../../model/facts.ts";
import { silentLog } from "../../report/log.ts";
import { createMetrics } from "../../report/metrics.ts";
import { expand } from "../scenarios/expand.ts";
import { freePort, redisServer, startServer, type TestServer } from "../unit/handlers/server.ts";
import { startHostile } from "./start.ts";

const CALLS = 200;

let server: TestServer;
let neighbour: Link;
beforeAll(async () => {
  server = await startServer(await redisServer(), await freePort());
  neighbour = new Link({ host: "127.0.0.1", port: server.port, name: "test", onChange: () => undefined });
  await vi.waitUntil(() => neighbour.state === "up", 10_000);
}, 120_000);
afterAll(() => {
  neighbour.close();
  server.stop();
});

/** Returns the median duration of INFO at the healthy Redis, in ms. The median hides delays by other programs. */
async function medianMs(): Promise<number> {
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
function startGroup(pods: readonly PodFact[]): { group: Group; rounds: () => number } {
  const { settings, masterService } = expand({
    redis: { a: "master 1000" },
    sentinels: { a: "a 7" },
    service: { selects: "a", record: "a epoch 7" },
  });
  let rounds = 0;
  const source: GroupSource = {
    pods: () => {
      rounds += 1;
      return [...pods];
    },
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
  const group = new Group({
    kube: { get: () => Promise.reject(new Error("no API server")), mergePatch: () => Promise.reject(new Error("no API server")) },
    group: { namespace: "ns", cluster: "cache" },
    source,
    reporter: { report: () => undefined },
    metrics: createMetrics(),
    log: silentLog(),
    handlersNamespace: "redis-ha-system",
  } as unknown as GroupOptions);
  return { group, rounds: () => rounds };
}

test.each([
  ["a sentinel that publishes without end", "publisher"],
  ["replies of a megabyte", "large"],
  ["connections that are closed as soon as they are ready", "closer"],
  ["another role in each answer", "changing"],
] as const)("a hostile group does not delay calls to another group's Redis: %s", async (_, kind) => {
  const alone = await medianMs();
  const hostile = await startHostile(kind, 1, 5);
  const { group, rounds } = startGroup(hostile.pods);
  try {
    await expect.poll(rounds, { timeout: 10_000 }).toBeGreaterThan(1);
    const beside = await medianMs();
    console.log(`${kind}: ${alone.toFixed(2)} ms alone, ${beside.toFixed(2)} ms beside; ${rounds()} rounds`);
    expect(beside / alone).toBeLessThan(2);
  } finally {
    group.stop();
    hostile.stop();
  }
});
