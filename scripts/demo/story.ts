/** Tells the README's story: a plain Redis becomes a group and loses two masters, while the same clients keep writing. */
import { table } from "../../cli/terminal.ts";
import { PATH } from "../../kube/paths.ts";
import { ClientFailed, ClientPod } from "../driver/client-pod.ts";
import { Group } from "../driver/group.ts";
import { type K8s, signal } from "../driver/k8s.ts";
import type { Comeback } from "../driver/lost-namespace.ts";
import type { Gaps } from "../writer/default-client.ts";
import { adopt, countFirstKeys, FIRST_KEYS, startPlain } from "./adoption.ts";
import { showArchive, showFile } from "./backup.ts";
import { type Fault, observe } from "./fault.ts";
import { showLostNode } from "./lost-node.ts";
import { type Noticed, noticedRows } from "./noticed.ts";
import { bold, command, dim, green, headline, line, red, timeline } from "./output.ts";

const EXPECTED = { replicas: 2, sentinels: 3 };
const WRITERS = 8;
/** A longer stall of the writers' own process shows in the gaps, so the demo mentions it. */
const NOTABLE_STALL_MS = 100;

/** The results of the steps that `--all` adds. A step that did not run has null. */
interface Extras {
  /** the keys that came back from a file */
  restoredKeys: number | null;
  archive: Comeback | null;
  lostNodeGapsMs: Gaps | null;
}

/** What `--json` writes. */
export interface Result extends Extras {
  /** the time from the annotation until the group was complete */
  readyMs: number;
  /** the longest time without an acknowledged write after the master's process was killed */
  gapMs: number;
  lostWrites: number;
  acknowledgedWrites: number;
  /** the masters in order */
  masters: string[];
  adoption: Noticed;
  steps: Fault[];
}

export async function tellStory(k8s: K8s, namespace: string, withExtras: boolean): Promise<Result> {
  const client = await ClientPod.create(k8s, namespace);
  const group = new Group(k8s, client, namespace);

  headline("3. A plain Redis, with keys and writers");
  await startPlain(group);
  await client.startWriters(await group.throughService(), { writers: WRITERS, pauseMs: 5 });
  line(
    `It has ${FIRST_KEYS} keys. ${WRITERS} writers in another pod add more through the Service, and reconnect after an error.`,
  );

  headline("4. One command makes it a group");
  const { readyMs, noticed: adoption } = await adopt(group, EXPECTED);
  const complete = `a master, ${EXPECTED.replicas} replicas and ${EXPECTED.sentinels} sentinels`;
  line(`After ${bold(`${(readyMs / 1000).toFixed(1)} s`)} there are ${green(complete)}.`);

  headline("5. The master is killed");
  await client.calm();
  const killed = await observe(group, killText(k8s), EXPECTED, adoption.lostWrites, (master) => kill(group, master));
  timeline(killed.moments);

  headline("6. The new master's pod is deleted");
  await client.calm();
  const lostSoFar = adoption.lostWrites + killed.fault.lostWrites;
  const deleted = await observe(group, "kubectl delete pod", EXPECTED, lostSoFar, async (master) => {
    command(`kubectl delete pod ${master.name}`);
    await k8s.kube.remove(PATH.pods(namespace, master.name));
  });
  timeline(deleted.moments);

  await client.stopWriters();
  const { acked, missing } = await client.verify(await group.throughService());
  const keptKeys = await countFirstKeys(group);
  if (keptKeys !== FIRST_KEYS) throw new Error(`the group has only ${keptKeys} of the ${FIRST_KEYS} keys of the plain Redis`);
  headline("What the writers noticed");
  printNoticed([adoption, killed.fault, deleted.fault]);
  const lost = missing === 0 ? green("none was lost") : red(`${missing} were lost`);
  line(`Of ${acked} acknowledged writes, ${lost}. All ${keptKeys} keys of the plain Redis are there.`);
  if (killed.fault.lostWrites > 0)
    line(dim("Redis replicates asynchronously, so a killed master can take its last writes with it (docs/promise.md)."));

  return {
    readyMs,
    gapMs: killed.fault.gapMs,
    lostWrites: missing,
    acknowledgedWrites: acked,
    masters: [killed.fault.from, killed.fault.to, deleted.fault.to],
    adoption,
    steps: [killed.fault, deleted.fault],
    ...(withExtras ? await showExtras(group) : { restoredKeys: null, archive: null, lostNodeGapsMs: null }),
  };
}

async function showExtras(group: Group): Promise<Extras> {
  headline("7. A backup to a file, a FLUSHALL, and a restore");
  const restoredKeys = await showFile(group);

  headline("8. A second group with redis-ha.io/archive loses its whole namespace");
  const archive = (await showArchive(group)) ?? null;

  headline("9. With the node agent: the master's node loses its power, under clients without any setting");
  const lostNodeGapsMs = (await showLostNode(group, EXPECTED)) ?? null;
  return { restoredKeys, archive, lostNodeGapsMs };
}

function printNoticed(events: readonly Noticed[]): void {
  for (const row of table(noticedRows(events))) line(row);
  const stallMs = Math.max(...events.map(({ clientStallMs }) => clientStallMs));
  if (stallMs > NOTABLE_STALL_MS)
    line(dim(`This machine is busy: the writers' own process once waited ${Math.round(stallMs)} ms for a CPU.`));
}

const killText = (k8s: K8s): string =>
  "cluster" in k8s.where ? "kill -9 of the master's process" : "SHUTDOWN NOSAVE on the master";

/**
 * Kills the master. The demo can send signals only in a cluster of scripts/cluster. In any other cluster (--context, kind
 * or minikube), it uses SHUTDOWN NOSAVE instead.
 */
async function kill(group: Group, master: { name: string; ip: string }): Promise<void> {
  const { k8s, namespace } = group;
  if ("cluster" in k8s.where) {
    await signal(k8s, namespace, master.name, "redis", "SIGKILL");
    return;
  }
  try {
    await group.client.commands(await group.at(master.ip), [["SHUTDOWN", "NOSAVE", "NOW", "FORCE"]]);
  } catch (error) {
    if (!(error instanceof ClientFailed)) throw error;
  }
}
