/**
 * Changes the master of groups whose sentinels refuse the hello message of redis-ha. The refusal is a stand-in
 * (refusing-sentinels.ts). The servers, the sentinels, the boot scripts and the handlers' loop are real.
 */

import { expect, onTestFinished, test } from "vitest";
import { groupStatus } from "../../handlers/status/group-status.ts";
import { PATH } from "../../kube/paths.ts";
import { masterServiceName, REQUEST } from "../../model/names.ts";
import type { Announcement } from "../../model/servers/announcement.ts";
import type { Pod } from "./pod.ts";
import { type Refusal, refuseHellos } from "./refusing-sentinels.ts";
import { until } from "./wait.ts";
import { GROUP_PASSWORD, Workload } from "./workload.ts";
import { Writer } from "./writer.ts";

const MANIFEST = { args: ["--repl-diskless-sync-delay", "0", "--appendonly", "yes"] };
const WAIT_MS = 60_000;
const TEST_MS = 300_000;

const CASES: readonly (readonly [Refusal, string])[] = [
  ["no other master", "valkey 9.1"],
  ["error", "redis 7.0"],
  ["ignored", "redis 8.0"],
];

const eventsOf = ({ handlers }: Workload, reason: string): string[] =>
  handlers.notices.filter((text) => text.startsWith(`${reason}: `));

async function untilAnnounced({ handlers }: Workload, by: Announcement["by"], pods: readonly Pod[] = []): Promise<void> {
  const isShown = async (): Promise<boolean> => {
    const view = handlers.view();
    const announcement = view && groupStatus(view).announcement;
    const sentinels = view?.facts?.members.map(({ sentinel }) => sentinel) ?? [];
    const areChecked = sentinels.every((sentinel) => sentinel?.state === "up" && sentinel.hello !== undefined);
    return areChecked && announcement?.by === by && pods.every(({ uid }) => announcement.why.includes(uid));
  };
  await until(`the status to say "${by}"`, isShown, WAIT_MS);
}

/** Waits until all sentinels name the master and know the whole group, and all priorities are the user's. */
async function calm(workload: Workload): Promise<Pod> {
  const master = await workload.whole();
  const { pods } = workload.handlers;
  const others = String(pods.length - 1);
  for (const pod of pods) {
    const knowsGroup = async (): Promise<boolean> => {
      const seen = await pod.monitored();
      const isComplete = seen["num-other-sentinels"] === others && Number(seen["num-slaves"]) >= pods.length - 1;
      return seen.ip === master.ip && seen.flags === "master" && isComplete;
    };
    await until(`the sentinel of ${pod.uid} to know the group`, knowsGroup, WAIT_MS);
    const hasPriority = async (): Promise<boolean> => pod === master || (await pod.info("replication")).slave_priority === "100";
    await until(`the priority of ${pod.uid}`, hasPriority, WAIT_MS);
    await pod.seesElectable();
  }
  return master;
}

function startWriter({ handlers }: Workload, plain?: Pod): Writer {
  const writer = new Writer(() => (handlers.master ?? plain)?.ip, GROUP_PASSWORD, { waitsForReplica: false });
  onTestFinished(() => writer.stop());
  return writer;
}

async function moreWrites(writer: Writer): Promise<void> {
  const before = writer.acknowledged.length;
  await until("more writes", async () => writer.acknowledged.length > before + 5, WAIT_MS);
}

async function expectKeys(master: Pod, keys: readonly string[]): Promise<void> {
  expect(keys.length).toBeGreaterThan(0);
  expect(await master.call("exists", ...keys)).toEqual([String(keys.length)]);
}

/** Requests a hand-over to the replica that redis-ha would choose last. */
async function handOver(workload: Workload, from: Pod): Promise<Pod> {
  const { handlers } = workload;
  const successor = handlers.pods.findLast((pod) => pod !== from) as Pod;
  const metadata = { annotations: { [REQUEST.handover]: successor.uid } };
  await handlers.api.kube.mergePatch(PATH.services("default", masterServiceName("cache")), { metadata });
  await until("the hand-over", async () => handlers.master !== from, WAIT_MS);
  // Until its end, the hand-over cuts the connections to the former master, also those of this test.
  await handlers.untilNotice("HandedOver");
  expect(await calm(workload)).toBe(successor);
  expect(eventsOf(workload, "HandoverAborted")).toEqual([]);
  return successor;
}

/** Kills the master's pod, whose sentinel then stays away. Only one replica has the last write. */
async function crash(workload: Workload, master: Pod): Promise<void> {
  const [behind, freshest] = workload.handlers.pods.filter((pod) => pod !== master) as [Pod, Pod];
  await until("a replica without a link", async () => {
    const [changed] = await behind.call("config", "set", "masterauth", "wrong");
    const [killed] = await behind.call("client", "kill", "type", "master");
    return changed === "OK" && killed === "1";
  });
  expect(await master.call("set", "last", "1")).toEqual(["OK"]);
  await until("the last write on one replica", async () => (await freshest.call("get", "last"))[0] === "1");
  expect(await behind.call("exists", "last")).toEqual(["0"]);
  master.kill();
  await behind.call("config", "set", "masterauth", GROUP_PASSWORD);
  await until("the failover", async () => workload.handlers.master !== master, WAIT_MS);
  expect(workload.handlers.master).toBe(freshest);
  await until("the other sentinel", async () => (await behind.monitored()).ip === freshest.ip, WAIT_MS);
  start(master);
  expect(await calm(workload)).toBe(freshest);
}

function start(pod: Pod): void {
  pod.startSentinel();
  pod.startRedis(MANIFEST.args);
}

/** After the usual 2 s, the sentinels of a busy machine can hold their own election before the handlers announce a master. */
async function withSlowSentinels(version: string, run: (workload: Workload) => Promise<void>): Promise<void> {
  await Workload.run(version, async (workload) => {
    const { handlers } = workload;
    handlers.stop();
    handlers.annotations["redis-ha.io/down-after"] = "8s";
    handlers.start();
    await run(workload);
  });
}

async function startGroup(workload: Workload): Promise<Pod> {
  while (workload.handlers.pods.length < 3) await workload.startMember(MANIFEST);
  return await calm(workload);
}

test("an adoption, a hand-over, a failover and a total outage", { timeout: TEST_MS }, async () => {
  refuseHellos(() => "no other master");
  await withSlowSentinels("valkey 9.1", async (workload) => {
    const { handlers } = workload;
    const plain = await workload.startPlain(MANIFEST);
    const writer = startWriter(workload, plain);
    await moreWrites(writer);
    const first = await workload.adopt(plain, MANIFEST);
    expect(await startGroup(workload)).toBe(first);
    await untilAnnounced(workload, "commands", handlers.pods);
    expect((await first.monitored())["config-epoch"], "the check changes no epoch").toBe("0");

    const second = await handOver(workload, first);
    expect((await second.info("stats")).sync_full).toBe("0");
    await moreWrites(writer);
    await writer.stop();
    await expectKeys(second, writer.acknowledged);

    await crash(workload, second);
    expect(eventsOf(workload, "AnnouncedWithoutHello").map((text) => /SENTINEL \w+/.exec(text)?.[0])).toEqual([
      "SENTINEL FAILOVER",
      "SENTINEL FAILOVER",
    ]);

    for (const pod of handlers.pods) pod.kill();
    await Promise.all(handlers.pods.flatMap(({ redis, sentinel }) => [redis.ended, sentinel.ended]));
    for (const pod of handlers.pods) start(pod);
    await handlers.untilNotice("Recovered");
    const recovered = await calm(workload);
    await expectKeys(recovered, [...writer.acknowledged, "last"]);
    expect(await recovered.call("set", "after", "1")).toEqual(["OK"]);
  });
});

test.each(CASES)(
  "%s, %s: a refusal against expectation costs no write, no second try and no full copy",
  async (refusal, version) => {
    let current: Refusal | undefined;
    refuseHellos(() => current);
    await Workload.run(version, async (workload) => {
      const first = await startGroup(workload);
      await untilAnnounced(workload, "hello");
      const writer = startWriter(workload);
      await moreWrites(writer);
      current = refusal;
      const second = await handOver(workload, first);
      await moreWrites(writer);
      await writer.stop();
      await expectKeys(second, writer.acknowledged);
      expect((await second.info("stats")).sync_full).toBe("0");
      await untilAnnounced(workload, "commands");
    });
  },
  TEST_MS,
);

test(
  "a sentinel that restarts with another version is checked again, and a group with both kinds fails over",
  async () => {
    let upgraded: Pod | undefined;
    refuseHellos((ip) => (ip === upgraded?.ip ? "no other master" : undefined));
    await withSlowSentinels("valkey 8.1", async (workload) => {
      const master = await startGroup(workload);
      await untilAnnounced(workload, "hello");
      const replica = workload.handlers.pods.find((pod) => pod !== master) as Pod;
      replica.sentinel.kill();
      await replica.sentinel.ended;
      upgraded = replica;
      replica.startSentinel();
      await untilAnnounced(workload, "commands", [replica]);
      expect(await calm(workload)).toBe(master);
      await crash(workload, master);
      expect(eventsOf(workload, "AnnouncedWithoutHello")).toHaveLength(1);
    });
  },
  TEST_MS,
);
