/** The servers, the sentinels, the boot scripts and the handlers' loop are real. The rival candidate is a stand-in. */
import { expect, onTestFinished, test } from "vitest";
import { voteForRival } from "../servers/split-vote.ts";
import { serverBinary } from "../servers/supported.ts";
import { startManagedGroup } from "./managed-group.ts";
import { GROUP, type Pod } from "./pod.ts";
import { Sandbox } from "./sandbox.ts";
import { until } from "./wait.ts";

const WAIT_MS = 60_000;
const HOUR_MS = String(3_600_000);

test("the handlers promote a replica during an election that no sentinel can win", async () => {
  const sandbox = await Sandbox.make(await serverBinary("redis 8.0"));
  onTestFinished(() => sandbox.close());
  const { pods, handlers } = await startManagedGroup(sandbox);
  onTestFinished(() => handlers.close());
  const master = await until("a master", async () => handlers.master, WAIT_MS);
  const replicas = pods.filter((pod) => pod !== master);
  const [candidate, voter] = replicas as [Pod, Pod];
  await until("a write", async () => (await master.call("set", "before", "1"))[0] === "OK", WAIT_MS);
  for (const pod of replicas) {
    await until("the key on a replica", async () => (await pod.call("get", "before"))[0] === "1", WAIT_MS);
    await until("all sentinels", async () => (await pod.monitored())["num-other-sentinels"] === "2", WAIT_MS);
  }

  handlers.stop();
  // Without the handlers, the election would now last for an hour.
  await candidate.callSentinel("sentinel", "debug", "election-timeout", HOUR_MS);
  for (const pod of replicas) await pod.callSentinel("sentinel", "set", GROUP, "failover-timeout", HOUR_MS);
  await voteForRival((...words) => voter.callSentinel(...words), master.ip);
  master.kill();
  await until("an election", async () => (await candidate.monitored())["failover-state"] === "wait_start", WAIT_MS);
  handlers.start();

  const successor = await until("another master", async () => replicas.find((pod) => pod === handlers.master), WAIT_MS);
  await handlers.untilNotice("FailedOver");
  expect(await successor.call("get", "before")).toEqual(["1"]);
  for (const pod of replicas) {
    await until("the new master in a sentinel", async () => (await pod.monitored()).ip === successor.ip, WAIT_MS);
    expect(await pod.sentinel.log()).not.toMatch(/\+elected-leader|-failover-abort/);
  }
});
