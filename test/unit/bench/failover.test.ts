/** Runs the failover benchmark against stand-ins for the cluster and for haproxy. */
import { afterEach, expect, test, vi } from "vitest";
import { FAULTS } from "../../../bench/failover/faults.ts";
import { failedRuns } from "../../../bench/failover/results.ts";
import { sample } from "../../../bench/failover/run.ts";
import { SentinelStack } from "../../../bench/failover/sentinel-stack.ts";
import type { ClientPod, Target } from "../../../scripts/driver/client-pod.ts";
import type { K8s } from "../../../scripts/driver/k8s.ts";

const site = vi.hoisted(() => ({ sentinelStack: vi.fn(), explain: vi.fn(), close: vi.fn(), k8s: { close: vi.fn() } }));
vi.mock("../../../bench/failover/site.ts", () => ({ Site: { open: async () => site } }));
vi.mock("../../../scripts/cluster/cluster.ts");

const MASTER = "redis-1";
const { argv } = process;
afterEach(() => {
  process.argv = argv;
  process.exitCode = undefined;
  vi.restoreAllMocks();
});

function replyOf({ host, port }: Target): unknown {
  if (port === 26379) return ["flags", "master", "num-other-sentinels", "2", "num-slaves", "2"];
  return host === MASTER ? "role:master\nslave0:state=online\nslave1:state=online" : "role:slave\nmaster_link_status:up";
}

/** A healthy group, whose haproxy takes `backends` in turns. */
function stackWith(backends: readonly string[], remove = async (): Promise<void> => undefined): SentinelStack {
  let turn = 0;
  const window = async () => ({ acked: 9, sinceAckMs: 0, gapMs: 5, gapStartedAt: new Date().toISOString() });
  const client = {
    commands: async (target: Target) => [{ reply: replyOf(target) }],
    command: async ({ host }: Target) => {
      if ((host === "haproxy" ? backends[turn++ % backends.length] : host) !== MASTER) throw new Error("READONLY");
    },
    verify: async ({ host }: Target) => {
      if (host !== MASTER) throw new Error("closed");
      return { acked: 9, missing: 2 };
    },
    startWriters: vi.fn(),
    calm: vi.fn(),
    window,
    stopWriters: window,
  } as unknown as ClientPod;
  const pod = { status: { conditions: [{ type: "Ready", status: "True" }] } };
  const k8s = { kube: { list: async () => ({ items: [pod, pod, pod] }), remove } } as unknown as K8s;
  const stack = new SentinelStack(k8s, "bench", "stand-in", { sentinel: client, haproxy: client });
  stack.master = async () => ({ pod: MASTER, node: "node-1" });
  return stack;
}

test("a group is not whole while haproxy also leads to the former master", async () => {
  await expect(stackWith([MASTER, "redis-0"]).whole()).rejects.toThrow("READONLY");
  await expect(stackWith([MASTER]).whole()).resolves.toBeUndefined();
});

test("acknowledged writes are looked up at the master itself", async () => {
  const samples = FAULTS.delete && (await sample(stackWith([MASTER]), "delete", FAULTS.delete, 4));
  expect(samples).toMatchObject([
    { solution: "sentinel", acked: 9, lost: 2 },
    { solution: "haproxy", acked: 9, lost: 2 },
  ]);
});

test("a forced failover that did not finish is a failed run", () => {
  const forced = { runs: [], failures: ["run 1: closed"] };
  expect(failedRuns({ about: {}, samples: [], failures: [], forced })).toEqual(["forced, run 1: closed"]);
});

test.each([
  ["finished", () => Promise.resolve(), undefined],
  ["failed", () => Promise.reject(new Error("closed")), 1],
])("the exit code after a run that %s", async (_, remove, code) => {
  site.sentinelStack.mockResolvedValue(stackWith([MASTER], remove));
  vi.spyOn(process, "on").mockReturnThis();
  vi.spyOn(process.stderr, "write").mockReturnValue(true);
  process.argv = ["node", "main.ts", "--only", "delete", "--solutions", "haproxy", "--runs", "1"];
  vi.resetModules();
  await import("../../../bench/failover/main.ts");
  expect(process.exitCode).toBe(code);
});
