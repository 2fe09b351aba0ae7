/**
 * Tests that a planned change of master shows clients only a closed connection. REDIS_HA_HANDOVER=all repeats each kind
 * of change: 20 hand-overs, 20 deletions of the master's pod, 5 hand-overs beside a deleted replica, and 5 roll-outs.
 * A full run makes each change twice.
 */

import { expect } from "vitest";
import { PATH } from "../../kube/paths.ts";
import { REQUEST } from "../../model/names.ts";
import { gapText } from "../../scripts/driver/client-pod.ts";
import { type Group, WHOLE_MS } from "../../scripts/driver/group.ts";
import { say, waitUntil } from "../../scripts/driver/wait.ts";
import type { HoldersOptions } from "../../scripts/writer/holders.ts";
import { isExhaustive, isFullRun } from "../full-run.ts";
import { verdict } from "./lib/fault.ts";
import { test } from "./lib/scenario.ts";

const ALL = isFullRun("HANDOVER");
const timesOf = (usual: number, exhaustive: number): number => (isExhaustive("HANDOVER") ? exhaustive : ALL ? 2 : usual);
const EXPECTED = { replicas: 2, sentinels: 3 };
const EACH = 2;
/** The kinds of failure that are no reply of a server. */
const NO_REPLY = /^(closed|ECONN\w+|EPIPE|EHOSTUNREACH|\w+-timeout)$/;

interface Change {
  readonly what: string;
  readonly times: number;
  /** how many servers must continue by a partial resync; default: both */
  readonly continuing?: number;
  readonly make: (group: Group, master: string) => Promise<unknown>;
}

const handOver = ({ k8s, namespace }: Group) =>
  k8s.kube.mergePatch(PATH.services(namespace, "cache-master"), { metadata: { annotations: { [REQUEST.handover]: "any" } } });

const CHANGES: readonly Change[] = [
  { what: "hand-over", times: timesOf(1, 20), make: handOver },
  {
    what: "deletion of the master's pod",
    times: timesOf(1, 20),
    make: ({ k8s, namespace }, master) => k8s.kube.remove(PATH.pods(namespace, master)),
  },
  {
    // A drain does this if its node has the master and a replica.
    what: "hand-over beside a deleted replica",
    times: timesOf(0, 5),
    continuing: 1,
    make: async (group, master) => {
      const replica = (await group.redises()).find(({ pod }) => pod !== master);
      await group.k8s.kube.remove(PATH.pods(group.namespace, replica.pod));
      await handOver(group);
    },
  },
  {
    what: "roll-out",
    times: timesOf(0, 5),
    make: async ({ k8s, namespace }) => {
      await k8s.kubectl(["-n", namespace, "rollout", "restart", "deployment/cache"]);
      await k8s.kubectl(["-n", namespace, "rollout", "status", "deployment/cache", "--timeout=120s"], { timeoutMs: 130_000 });
    },
  },
];

async function infoOf(group: Group, ip: string): Promise<(field: string) => string> {
  const info = String(await group.client.command(await group.at(ip), "INFO"));
  return (field) => new RegExp(`^${field}:(\\S+)`, "m").exec(info)?.[1] ?? "";
}

/** Waits until the master has every holder, and the holders with blocking commands wait there. */
async function untilHeld(group: Group): Promise<void> {
  await waitUntil("all clients to wait at the master", 30_000, async () => {
    const info = await infoOf(group, (await group.master()).ip);
    expect(new Set((await group.client.holders()).map(({ server }) => server))).toEqual(new Set([info("run_id")]));
    expect(Number(info("blocked_clients"))).toBe(2 * EACH);
  });
}

/** The number of partial resyncs that each server has accepted, by its run_id. */
async function partialSyncs(group: Group): Promise<Map<string, number>> {
  // The handlers close the connections of the last master once more, seconds after the change.
  const infos = await waitUntil("an answer of each server", 30_000, async () =>
    Promise.all((await group.redises()).map(({ ip }) => infoOf(group, ip))),
  );
  return new Map(infos.map((info) => [info("run_id"), Number(info("sync_partial_ok"))]));
}

async function expectQuietChange(group: Group, { what, make, continuing = 2 }: Change): Promise<void> {
  const { client } = group;
  const [before, synced] = [await group.master(), await partialSyncs(group)];
  await client.window(true);
  await make(group, before.name);
  await waitUntil(`the old master and the other replica to continue after the ${what}`, WHOLE_MS, async () => {
    const master = await group.master();
    expect(master.name).not.toBe(before.name);
    const info = await infoOf(group, master.ip);
    expect(Number(info("sync_partial_ok")) - (synced.get(info("run_id")) ?? 0)).toBeGreaterThanOrEqual(continuing);
  });
  await waitUntil(`a whole group after the ${what}`, WHOLE_MS, async () => await group.whole(EXPECTED));
  await untilHeld(group);
  const window = await client.window();
  say(`${what}: ${gapText(window)}, errors ${JSON.stringify(window.errors)}`);
  expect(Object.keys(window.errors).filter((kind) => !NO_REPLY.test(kind))).toEqual([]);
  expect((await client.holders()).flatMap(({ kind, errors }) => errors.map((text) => `${kind}: ${text}`))).toEqual([]);
  expect((await infoOf(group, (await group.master()).ip))("sync_partial_err"), "refused partial resyncs").toBe("0");
}

for (const change of CHANGES) {
  const title = `${change.what}: clients that write, block or subscribe get no error reply and lose no write`;
  test.runIf(change.times > 0)(title, { timeout: 2 * WHOLE_MS + change.times * 60_000 }, async ({ sharedGroup: group }) => {
    const target = await group.throughService();
    // The consumer group exists already if an earlier test has run.
    await group.client.commands(target, [["XGROUP", "CREATE", "held:stream", "held", "$", "MKSTREAM"]]);
    const holders: HoldersOptions = { ...target, each: EACH, kinds: ["reading", "subscribed", "popping", "streaming"] };
    await group.client.startHolders(holders, EACH);
    await group.client.startWriters(target);
    await untilHeld(group);
    const since = (await group.timelines())[0]?.startedAt ?? "";
    for (let count = 0; count < change.times; count += 1) await expectQuietChange(group, change);
    const kinds = (await group.timelines()).filter(({ startedAt }) => startedAt > since).map(({ kind }) => kind);
    expect(
      kinds.filter((kind) => kind !== "handover"),
      "elections",
    ).toEqual([]);
    expect((await verdict(group)).missing).toBe(0);
  });
}
