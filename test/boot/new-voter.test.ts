/**
 * A replica is replaced during a partition, and the new pod starts on the side without the master. Stopped processes
 * are the stand-in for the partition. The servers, the sentinels, the boot scripts and the handlers' loop are real.
 */
import { expect, onTestFinished, test } from "vitest";
import { serverBinary } from "../servers/supported.ts";
import { startContainers, startManagedGroup } from "./managed-group.ts";
import type { Pod } from "./pod.ts";
import { Sandbox } from "./sandbox.ts";
import { until } from "./wait.ts";

const follows = async (replica: Pod, master: Pod): Promise<boolean> =>
  (await replica.info("replication")).master_link_status === "up" && (await replica.role()).includes(master.ip);

test("a new sentinel does not help to elect a replica that lacks the writes of a silent master", async () => {
  const sandbox = await Sandbox.make(await serverBinary("redis 8.0"));
  onTestFinished(() => sandbox.close());
  const { pods, handlers } = await startManagedGroup(sandbox);
  onTestFinished(() => handlers.close());
  const master = await until("a master", async () => handlers.master, 60_000);
  const [drained, behind] = pods.filter((pod) => pod !== master) as [Pod, Pod];
  const isWhole = async (pod: Pod): Promise<boolean> =>
    (await pod.monitored())["num-other-sentinels"] === "2" && (pod === master || (await follows(pod, master)));
  for (const pod of pods) await until(`${pod.ip} to know the group`, () => isWhole(pod), 60_000);
  expect(await master.call("set", "before", "1")).toEqual(["OK"]);
  await until("the first key on the replica", async () => (await behind.call("get", "before"))[0] === "1");

  behind.redis.signal("SIGSTOP");
  await master.call("client", "kill", "type", "replica");
  await until("a write during the partition", async () => (await master.call("set", "during", "1"))[0] === "OK", 30_000);
  for (const process of [master.redis, master.sentinel]) process.signal("SIGSTOP");
  drained.kill();
  behind.redis.signal("SIGCONT");

  const replacement = await sandbox.pod(String(drained.slot));
  await sandbox.publish([master, behind, replacement]);
  handlers.register(replacement);
  handlers.pods = [master, behind, replacement];
  startContainers(replacement);
  expect(await handlers.untilNotice("WaitingForLastMaster")).toContain(`${master.uid} (${master.ip})`);
  expect(await replacement.sentinel.log()).toContain("starting without a master");
  await until("the master to be down", async () => (await behind.monitored()).flags?.includes("s_down"), 30_000);
  expect((await replacement.monitored()).ip).toBeUndefined();
  expect(await behind.call("get", "during")).not.toEqual(["1"]);

  for (const process of [master.redis, master.sentinel]) process.signal("SIGCONT");
  for (const pod of [behind, replacement])
    await until(`the write on ${pod.ip}`, async () => (await pod.call("get", "during"))[0] === "1", 60_000);
  await until("the new sentinel to watch the master", async () => (await replacement.monitored()).ip === master.ip, 30_000);
  expect(handlers.master).toBe(master);
});
