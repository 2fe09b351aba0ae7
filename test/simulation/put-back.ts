/**
 * Stops a group after its faults, puts data back on a volume, and starts it. Checks the invariant INV5 (test/README.md): that
 * data is served, or is still on its volume while the group asks. If nothing is put back, the group serves its own data.
 */
import { REQUEST } from "../../model/names.ts";
import { REASON } from "../../model/reasons.ts";
import { NAMESPACE } from "./cluster/controllers.ts";
import type { SimPod } from "./cluster/pod.ts";
import { SERVICE, type SimGroup } from "./group.ts";
import { unwell } from "./health.ts";
import { append, type Disk, EMPTY, type Entry, keysOf, writesOf } from "./servers/data.ts";
import { ServiceFaults } from "./service-faults.ts";
import type { Stop } from "./stop-situations.ts";
import { START_TIME_MS } from "./world/world.ts";

const STEP_MS = 180_000;
const WORK_MS = 3000;

type Backup = Pick<Disk, "head" | "replid" | "modifiedAt">;

function takeBackup({ running, world }: SimGroup, { backup }: Stop): Backup {
  const master = running.find(({ isMaster }) => isMaster);
  const modifiedAt = Math.floor(START_TIME_MS + world.now);
  if (backup === "its own" && master !== undefined && master.head.keys > 0)
    return { head: master.head, replid: master.replid, modifiedAt };
  return { head: append(append(EMPTY, 0, "restored-1"), 0, "restored-2"), replid: "", modifiedAt };
}

function putBack({ api, world }: SimGroup, { name, disk }: SimPod, backup: Backup, { way }: Stop): void {
  world.log(name, `gets ${backup.head.keys} keys on its volume, by ${way}`);
  const placed = way === "new PVC" ? `saved:${backup.modifiedAt}` : `copied:${Math.floor(START_TIME_MS + world.now)}`;
  Object.assign(disk, backup, { copy: undefined, final: undefined, origin: `${placed}:${backup.modifiedAt}` });
  const claim = api.get("persistentvolumeclaims", NAMESPACE, `data-${name}`);
  if (way !== "new PVC" || claim === undefined) return;
  api.remove("persistentvolumeclaims", NAMESPACE, claim.metadata.name);
  api.put("persistentvolumeclaims", { ...claim, metadata: { name: claim.metadata.name, namespace: NAMESPACE } });
}

const haveSameKeys = (a: Entry, b: Entry): boolean => keysOf(a).join() === keysOf(b).join();

/** Returns what is wrong with the group's question. Otherwise runs the command that it has printed for this pod. */
async function answer(group: SimGroup, { name, disk }: SimPod, backup: Backup, stop: Stop): Promise<string | undefined> {
  const { world } = group;
  const deleted = group.pods.filter((pod) => stop.restarts === "all" || (stop.restarts === "that pod" && pod.name === name));
  for (const pod of deleted) pod.deleteGracefully();
  const isOffered = (): boolean =>
    group.halted?.startsWith(REASON.HaltedSourcesDiffer) === true && group.halted.includes(`${REQUEST.promote}=${name}`);
  const isBack = (): boolean => deleted.every(({ gone }) => gone) && group.running.some((one) => one.disk === disk);
  await world.run(world.now + STEP_MS, isBack);
  // The Service may still show the question from before the restart.
  await world.run(world.now + WORK_MS, () => false);
  await world.run(world.now + STEP_MS, isOffered);
  if (!haveSameKeys(disk.head, backup.head)) return `the data on the volume of ${name} was overwritten, and nobody had answered`;
  if (!isOffered()) return `the group does not offer ${name}: ${group.halted ?? "it no longer asks"}`;
  new ServiceFaults(group, () => undefined).annotate(REQUEST.promote, name);
  return undefined;
}

/** Returns how the invariant is broken, or undefined if it holds. The group must be healthy. */
export async function stopAndStart(group: SimGroup, stop: Stop | undefined): Promise<string | undefined> {
  if (stop === undefined) return undefined;
  const { world, writers, nodes, pods } = group;
  const pod = pods[stop.ordinal % pods.length];
  // The times of files and PVCs can be compared only if the clocks agree (docs/recovery.md).
  const hosts = [...nodes, ...group.handlers.flatMap(({ proc }) => proc?.host ?? [])];
  if (pod === undefined || hosts.some(({ clockOffset }) => clockOffset !== 0)) return undefined;
  const until = (isReached: () => boolean, ms = STEP_MS) => world.run(world.now + ms, isReached);

  const backup = takeBackup(group, stop);
  if (stop.isEmptied) for (const writer of writers) writer.deleteShare = 1;
  await until(() => false, WORK_MS);
  const sizes = new Map(group.workloads.filter(({ part }) => part.redis).map((workload) => [workload, workload.replicas]));
  // A client can stay connected to a stranger that has got a former master's address. Those writes never reached the group.
  const isRecent = ([write, at]: [string, number]): boolean =>
    at > world.now - WORK_MS && !group.strangers?.misdirected.has(write);
  const writtenBefore = writers.flatMap(({ acknowledged }) => [...acknowledged].filter(isRecent));
  for (const workload of sizes.keys()) workload.scale(0);
  await until(() => group.pods.length === 0);
  if (stop.deletesService) group.api.remove("services", NAMESPACE, SERVICE);
  await until(() => false, WORK_MS);
  const isUntouched = stop.way === "nothing is put back";
  if (!isUntouched) putBack(group, pod, backup, stop);

  let served: Entry | undefined;
  let isReplayed = false;
  group.ledger.onPromotion = ({ head, replid2 }) => {
    served ??= head;
    isReplayed ||= group.store.replays.has(replid2);
  };
  for (const [workload, replicas] of sizes) workload.scale(replicas);
  await until(() => served !== undefined || group.halted !== undefined);
  if (served === undefined && group.halted !== undefined) {
    const wrong = isUntouched ? `nobody has touched a volume, but: ${group.halted}` : await answer(group, pod, backup, stop);
    if (wrong !== undefined) return wrong;
  }
  await until(() => unwell(group) === undefined);
  if (served === undefined || unwell(group) !== undefined) return `not well after the stop: ${unwell(group)}`;
  if (isUntouched && isReplayed) return "the archive has replaced volumes that nobody has touched";
  const kept = writesOf(served);
  const isRight = isUntouched ? writtenBefore.every(([write]) => kept.has(write)) : haveSameKeys(served, backup.head);
  return isRight ? undefined : `the group has started with ${served.keys} keys, which a plain Redis would not have (${stop.way})`;
}
