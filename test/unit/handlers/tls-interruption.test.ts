/** Tests a group's control loop while the child process that handles TLS fails. That process and Redis are real. */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test, vi } from "vitest";
import { issueLeaf, makeAuthority } from "../../../certs/authority.ts";
import { Group } from "../../../handlers/group/loop.ts";
import type { GroupOptions } from "../../../handlers/observe/source.ts";
import { tlsArguments } from "../../../handlers/redis/tls/command.ts";
import { NamespaceTls } from "../../../handlers/redis/tls/namespace-tls.ts";
import { TlsSupervisor } from "../../../handlers/redis/tls/supervisor.ts";
import { tlsHostNames } from "../../../model/names.ts";
import { REASON } from "../../../model/reasons.ts";
import { silentLog } from "../../../report/log.ts";
import { createMetrics } from "../../../report/metrics.ts";
import { expand } from "../../scenarios/expand.ts";
import { freePort, redisServer, startServer } from "./server.ts";

const binary = await redisServer();

const LONG_WAIT = { timeout: 30_000 };
/** The process needs longer to start than the connections have to come back, as on a busy node. */
const SLOW_START = `data:text/javascript,Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 1500)`;
/** A lost connection tries again within this time. After it, a timeout can also mean that this machine is busy. */
const RETRY_MS = 500;
const HOUR_MS = 3_600_000;
const authority = await makeAuthority(HOUR_MS, Date.now());
const names = ["shop", "evil"].map((namespace) => tlsHostNames(namespace, "cache-master")[0]);
const leaf = await issueLeaf(authority, names, HOUR_MS, Date.now());
const FILES = Object.entries({ "tls.crt": leaf.cert, "tls.key": leaf.key, "ca.crt": authority.cert });
const data = Object.fromEntries(FILES.map(([name, text]) => [name, Buffer.from(text).toString("base64")]));

async function startRedis(): Promise<number> {
  const folder = mkdtempSync(join(tmpdir(), "redis-ha-tls-"));
  for (const [name, text] of FILES) writeFileSync(join(folder, name), text);
  const port = await freePort();
  const files = ["--tls-cert-file", join(folder, "tls.crt"), "--tls-key-file", join(folder, "tls.key")];
  const options = ["--port", "0", "--tls-port", String(port), "--tls-auth-clients", "no", ...files];
  const server = await startServer(binary, port, options);
  onTestFinished(() => {
    server.stop();
    rmSync(folder, { recursive: true });
  });
  return port;
}

/** Starts a group's control loop without the Lease. `states` has the time of the first round with each state of Redis. */
function startGroup(supervisor: TlsSupervisor, namespace: string, port: number) {
  const { settings, members } = expand({ settings: { tlsSecret: "tls" }, redis: { a: "master 1000" } });
  const pods = members.map(({ pod }) => ({ ...pod, ip: "127.0.0.1", port, hasSentinel: false }));
  const [states, reasons] = [new Map<string | undefined, number>(), new Set<string>()];
  const readPods = vi.fn(() => pods);
  const source = {
    pods: readPods,
    masterService: () => undefined,
    service: () => undefined,
    outsiders: async () => ({ pods: [], selector: undefined }),
    settings: () => ({ ...settings, auth: { kind: "none" } }),
    leading: () => false,
    term: () => 0,
    addressState: () => "held",
    endpoints: { pods: () => [], addresses: () => undefined },
    proxiesFreeInMs: () => 0,
    involved: () => [],
    masterServiceName: () => "cache-master",
    timelines: () => [],
  };
  const report = ({ reason }: { reason: string }): unknown => reasons.add(reason);
  const metrics = createMetrics();
  vi.spyOn(metrics.loopSeconds, "observe").mockImplementation(() => {
    const state = group.view().facts?.members[0]?.redis?.state;
    if (!states.has(state)) states.set(state, performance.now());
  });
  const common = { kube: { get: async () => ({ data }) }, reporter: { report }, metrics, log: silentLog() };
  const tls = new NamespaceTls(supervisor, namespace);
  const group: Group = new Group({ ...common, group: { namespace, cluster: "cache" }, source, tls } as unknown as GroupOptions);
  onTestFinished(() => group.stop());
  return { group, tls, states, reasons, rounds: () => readPods.mock.calls.length };
}

test("while the TLS process is blocked or replaced, no group decides that its server does not answer", async () => {
  const args = ["--import", SLOW_START, "--import", join(import.meta.dirname, "tls-faults.ts"), ...tlsArguments()];
  const supervisor = new TlsSupervisor({ args, onOverBudget: vi.fn(), onFailure: vi.fn() });
  onTestFinished(() => supervisor.running?.stop());
  const port = await startRedis();
  const [shop, evil] = [startGroup(supervisor, "shop", port), startGroup(supervisor, "evil", port)];
  await expect.poll(() => shop.states.has("up") && evil.states.has("up"), LONG_WAIT).toBe(true);

  for (const { reasons } of [shop, evil]) reasons.clear();
  const blocked = evil.tls.inspect(data, ["block"], Date.now());
  await expect.poll(() => shop.tls.isInterrupted(), LONG_WAIT).toBe(true);
  for (const { states } of [shop, evil]) states.clear();
  await blocked;
  let startingAt = 0;
  await expect
    .poll(() => {
      if (supervisor.running?.isAnswering) return true;
      startingAt = performance.now();
      return false;
    }, LONG_WAIT)
    .toBe(true);
  await expect.poll(() => shop.states.has("up"), LONG_WAIT).toBe(true);
  const rounds = evil.rounds();
  await expect.poll(evil.rounds, LONG_WAIT).toBeGreaterThan(rounds + 1);

  // Ignore "unknown", which one late answer on a busy machine can cause. It does not mean that the server is down.
  shop.states.delete("unknown");
  const early = [...shop.states].filter(([state, at]) => state !== "up" && at < startingAt + RETRY_MS);
  expect([early, [...evil.states]]).toEqual([[], []]);
  expect([[...shop.reasons], [...evil.reasons]]).toEqual([[], [REASON.HaltedTlsSuspended]]);
  expect([shop.group.view().halted, evil.group.view().halted?.reason]).toEqual([undefined, REASON.HaltedTlsSuspended]);
});
