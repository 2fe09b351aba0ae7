/** Only a server with the history of the last master is elected (docs/design/failover.md). */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect } from "vitest";
import { masterServiceName } from "../../model/names.ts";
import { REASON } from "../../model/reasons.ts";
import { type Group, WHOLE_MS } from "../../scripts/driver/group.ts";
import { EXAMPLES, signal } from "../../scripts/driver/k8s.ts";
import { waitUntil } from "../../scripts/driver/wait.ts";
import { commandLine } from "./lib/cli.ts";
import { ownCluster } from "./lib/clusters.ts";
import { waitForEvent } from "./lib/events.ts";
import { guardLines, untilArmed, untilReplaced, withoutPackets } from "./lib/guard.ts";
import { type Space, test } from "./lib/scenario.ts";
import { untilSettled } from "./lib/settled.ts";

const THREE = { replicas: 2, sentinels: 3 };
const TEST = { timeout: 400_000 };
const KEYS = Array.from({ length: 50 }, (_, number) => `key-${number}`);

async function armedGroup(space: Space): Promise<Group> {
  const group = space.group();
  await space.apply({ yaml: readFileSync(join(EXAMPLES, "quickstart.yaml"), "utf8") });
  await untilSettled(group, THREE);
  await untilArmed(group);
  return group;
}

async function podsExcept(group: Group, name: string): Promise<string[]> {
  return (await group.pods()).flatMap(({ metadata }) => metadata?.name ?? []).filter((pod) => pod !== name);
}

/** Sends a command from inside the pod, so that it arrives while the pod is cut off. A paused write prints nothing. */
async function inPod({ k8s, namespace }: Group, pod: string, command: string): Promise<string> {
  const script = `timeout 2 redis-cli ${command} || true`;
  return (await k8s.kubectl(["-n", namespace, "exec", pod, "-c", "redis", "--", "sh", "-c", script])).stdout.trim();
}

async function writeKeys(group: Group): Promise<void> {
  await waitUntil("acknowledged writes", WHOLE_MS, async () => {
    const writes = KEYS.map((key) => ["SET", key, "written"]);
    const answers = await group.client.commands(await group.at((await group.master()).ip), writes);
    expect(answers).toEqual(KEYS.map(() => ({ reply: "OK" })));
  });
}

async function expectKeysOnEveryPod(group: Group): Promise<void> {
  await waitUntil("a whole group", WHOLE_MS, async () => await group.whole(THREE));
  // The link of a former master is up before its pause is lifted, and only then does it apply the replicated writes.
  await waitUntil("the keys on every pod", WHOLE_MS, async () => {
    for (const { status } of await group.pods())
      expect(await group.client.command(await group.at(status?.podIP ?? ""), "EXISTS", ...KEYS)).toBe(KEYS.length);
  });
}

/** How often a sentinel has won an election, and then found no server that it could promote. */
async function electionsWithoutCandidate(group: Group): Promise<number> {
  const { k8s, namespace } = group;
  const logs = await Promise.all(
    (await group.pods()).map(({ metadata }) =>
      k8s.kubectl(["-n", namespace, "logs", metadata?.name ?? "", "-c", "redis-ha-sentinel"]),
    ),
  );
  return logs.flatMap(({ stdout }) => stdout.match(/-failover-abort-no-good-slave/g) ?? []).length;
}

test("the new master stalls as a partition ends, and loses none of its writes", TEST, async ({ k8s, space }) => {
  const group = await armedGroup(space);
  const former = (await group.master()).name;
  const others = await podsExcept(group, former);
  const signalOthers = (name: NodeJS.Signals): Promise<unknown> =>
    Promise.all(others.map((pod) => signal(k8s, space.namespace, pod, "redis", name)));

  try {
    let before = 0;
    await withoutPackets(group, "", async () => {
      await untilReplaced(group, former);
      await writeKeys(group);
      await waitUntil("the former master to step down", WHOLE_MS, async () =>
        expect(await inPod(group, former, "set late write")).toMatch(/^READONLY/),
      );
      before = await electionsWithoutCandidate(group);
      // The replica stalls too. So the former master is the only server that Sentinel could elect.
      await signalOthers("SIGSTOP");
    });
    await waitUntil("an election without a candidate", WHOLE_MS, async () =>
      expect(await electionsWithoutCandidate(group)).toBeGreaterThan(before),
    );
    expect(await inPod(group, former, "role")).toMatch(/^slave/);
  } finally {
    await signalOthers("SIGCONT");
  }
  await expectKeysOnEveryPod(group);
});

test(
  "the master takes writes while its replicas copy, and is not replaced when it is cut off then",
  TEST,
  async ({ k8s, space }) => {
    const group = await armedGroup(space);
    const { name, ip } = await group.master();
    const replicas = await podsExcept(group, name);
    const configure = async (...words: string[]): Promise<unknown> =>
      await waitUntil(
        `CONFIG SET ${words[0]}`,
        WHOLE_MS,
        async () => await group.client.command(await group.at(ip), "CONFIG", "SET", ...words),
      );

    // One bulk import overflows the buffers of both replicas, and their copy does not begin until the test allows it.
    await configure("repl-diskless-sync-delay", "600", "repl-backlog-size", "16384");
    await configure("client-output-buffer-limit", "replica 65536 0 0");
    const bulk = "for i = 1, 40 do redis.call('SET', 'bulk-' .. i, string.rep('x', 100000)) end";
    await group.client.commands(await group.at(ip), [["EVAL", bulk, "0"]], 10_000);
    await waitForEvent(k8s, space.namespace, "Service", masterServiceName("cache"), REASON.WritesWithoutCopy, {
      withinMs: WHOLE_MS,
    });
    await writeKeys(group);
    const { stdout } = await commandLine(ownCluster()).run("status", `${space.namespace}/cache`);
    expect(stdout).toContain("exist nowhere else");
    await configure("client-output-buffer-limit", "replica 0 0 0");

    await withoutPackets(group, "", async () => {
      const expectNoWriteOnReplicas = async (): Promise<void> => {
        for (const pod of replicas) expect(await inPod(group, pod, "set side replicas")).toMatch(/^READONLY/);
      };
      await expectNoWriteOnReplicas();
      await waitUntil("an election without a candidate", WHOLE_MS, async () =>
        expect(await electionsWithoutCandidate(group)).toBeGreaterThan(0),
      );
      await expectNoWriteOnReplicas();
      await waitUntil("the master to step down", WHOLE_MS, async () =>
        expect(await inPod(group, name, "set side master")).toMatch(/^READONLY/),
      );
    });

    await waitUntil("the master to take writes again", WHOLE_MS, async () =>
      expect(await group.client.command(await group.at(ip), "SET", "after", "the partition")).toBe("OK"),
    );
    expect((await group.master()).name).toBe(name);
    expect((await guardLines(group, name)).join("\n")).toContain("makes this master a replica");
    for (const pod of replicas) {
      const log = await k8s.kubectl(["-n", space.namespace, "logs", pod, "-c", "redis"]);
      expect(log.stdout, `${pod} has never been a master`).not.toContain("MASTER MODE enabled");
    }

    // This comes last. A replica that has finished its full sync may replace a master that the sentinels do not reach yet.
    await configure("repl-diskless-sync-delay", "0");
    await expectKeysOnEveryPod(group);
  },
);
