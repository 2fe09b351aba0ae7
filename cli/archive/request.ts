/** Writes a request on the master Service, and follows the record of the restore to its end. */
import { setTimeout as sleep } from "node:timers/promises";
import { isConflict, isThrottled, isUnavailable } from "../../kube/error.ts";
import { PATH } from "../../kube/paths.ts";
import type { Service } from "../../kube/types.ts";
import type { Restoration } from "../../model/archive/restore.ts";
import { isRunning } from "../../model/archive/states.ts";
import { MARK } from "../../model/names.ts";
import type { MemberStatus } from "../../model/status/status.ts";
import { askStatus, lastRefusal } from "../change/follow.ts";
import { EXIT, Problem } from "../exit.ts";
import { restoreText } from "../status/archive-words.ts";
import type { Target } from "../target.ts";
import { progress } from "../terminal.ts";
import { failedUndo, findGroup, type Group, restorationOf } from "./group.ts";
import { needs } from "./in-pod.ts";
import { interruptible, type OutputFlags, say, warn } from "./output.ts";

export interface Request {
  readonly key: string;
  readonly value: string;
  /** the ID of the running restore that the request ends; absent: it begins one */
  readonly ends?: string;
}

/** Enough for a change of the leader. */
const TAKEN_WITHIN_MS = 120_000;
/** A small restore ends within seconds, so the first polls are quicker. */
const pollMs = (sinceMs: number): number => (sinceMs < 3000 ? 50 : 250);
const DETAILS_EVERY_MS = 2000;

function servicePath({ name, namespace, service }: Group): string {
  if (service === undefined) throw new Problem(`${name} has no master Service; see redis-ha status ${name}`, EXIT.refused);
  return PATH.services(namespace, service.metadata?.name ?? "");
}

/** Finds a missing right before the user is asked, or a file is sent. */
export async function requireRight({ kube }: Target, group: Group): Promise<void> {
  await kube.mergePatch(servicePath(group), {}, { query: { dryRun: "All" } }).catch(needs("patch services", group.namespace));
}

/** Returns the record with the outcome. */
export async function requestAndFollow(
  target: Target,
  group: Group,
  request: Request,
  flags: OutputFlags & { readonly timeout: number },
): Promise<Restoration> {
  const { key, value, ends } = request;
  const path = servicePath(group);
  const patched = await target.kube
    .mergePatch<Service>(path, { metadata: { annotations: { [key]: value } } })
    .catch(needs("patch services", group.namespace));
  const earlier = restorationOf(patched)?.id;
  const isOurs = ({ id, request }: Restoration): boolean =>
    ends === undefined ? id !== earlier && request === value : id === ends;
  let state = "waiting for the handlers";
  let detailsAt = performance.now();
  let shownStep = ends === undefined ? undefined : restorationOf(patched)?.step;
  const askedAt = performance.now();

  const show = async (record: Restoration): Promise<void> => {
    if (record.step !== shownStep) {
      state = restoreText(record, Date.now());
      say(flags, [`  ${state}`]);
      shownStep = record.step;
    }
    if (performance.now() - detailsAt < DETAILS_EVERY_MS) return;
    // Only the handlers know the progress, and the user may lack the right to ask them.
    const live = (await askStatus(target, group).catch(() => undefined))?.restore;
    state = restoreText(live?.id === record.id ? live : record, Date.now());
    detailsAt = performance.now();
  };
  const checkPending = async (service: Service, givesUp: boolean): Promise<void> => {
    const annotations = service.metadata?.annotations ?? {};
    if (annotations[key] !== value)
      throw new Problem(`the request was withdrawn, or another came first; see redis-ha status ${group.name}`, EXIT.refused);
    if (!givesUp || !(await withdraw(target, group, key, service))) return;
    const why = annotations[MARK.halted] ?? "See redis-ha doctor";
    throw new Problem(`the handlers did not take the request, so it is withdrawn and nothing was changed. ${why}`, EXIT.refused);
  };
  const follow = async (signal: AbortSignal): Promise<Restoration> => {
    for (; ; await sleep(pollMs(performance.now() - askedAt))) {
      const isLast = signal.aborted;
      const service = await target.kube.get<Service>(path).catch(unlessPassing);
      const record = restorationOf(service);
      if (record !== undefined && isOurs(record)) {
        if (!isRunning(record)) return record;
        await requireGoingOn(target, group, key, service);
        await show(record);
      } else if (service !== undefined) await checkPending(service, isLast || performance.now() - askedAt > TAKEN_WITHIN_MS);
      if (isLast) throw signal.reason;
    }
  };
  const goesOn = `the handlers go on. See redis-ha status ${group.name}${ends === undefined ? ", or stop them with --cancel" : ""}`;
  const record = await progress(() => state, interruptible(flags.timeout, goesOn, follow));
  if (record.step === "done") {
    const copying = interruptible(flags.timeout, "the replicas are still in their full sync", async (signal) => {
      while (!(await isInSync(target, group))) {
        signal.throwIfAborted();
        await sleep(pollMs(performance.now() - askedAt));
      }
    });
    await progress(`${record.pod} is master; waiting for its replicas`, copying).catch((error: Error) => warn(error.message));
  }
  return record;
}

/** @throws Problem if the record will not reach an outcome: the group is halted, or a follower's promotion was refused */
async function requireGoingOn(target: Target, group: Group, key: string, service: Service | undefined): Promise<void> {
  const halted = failedUndo(service);
  if (halted !== undefined) throw new Problem(`${group.name} is halted: ${halted}`, EXIT.refused);
  if (restorationOf(service)?.step !== "following" || service?.metadata?.annotations?.[key] !== undefined) return;
  // The Event is written after the request is removed.
  await sleep(DETAILS_EVERY_MS);
  const why = await lastRefusal(target, group, service?.metadata?.name ?? "").catch(() => undefined);
  throw new Problem(`${group.name} still follows its source: ${why ?? "the request was refused or withdrawn"}`, EXIT.refused);
}

/** A new master refuses writes until replicas have copied its data. Without the handlers' status, readiness has to do. */
async function isInSync(target: Target, group: Group): Promise<boolean> {
  const status = await askStatus(target, group).catch(() => undefined);
  if (status === undefined) {
    const { members } = await findGroup(target, group.name);
    return members.some(({ isMaster }) => isMaster) && members.every(({ isReady }) => isReady);
  }
  const { master, service, members } = status;
  const copies = ({ pod, redis, terminating }: MemberStatus): boolean =>
    pod !== master && !terminating && redis?.state === "up" && !(redis.linkUp && redis.lagBytes !== undefined);
  return master !== undefined && service.leadsTo === master && !members.some(copies);
}

function unlessPassing(error: unknown): undefined {
  if (!isUnavailable(error) && !isThrottled(error)) throw error;
}

/** A request that stayed would replace the data at a time when nobody expects it. Returns false if it was taken meanwhile. */
export async function withdraw({ kube }: Target, group: Group, key: string, { metadata }: Service): Promise<boolean> {
  try {
    await kube.mergePatch(servicePath(group), {
      metadata: { resourceVersion: metadata?.resourceVersion, annotations: { [key]: null } },
    });
    return true;
  } catch (error) {
    if (isConflict(error)) return false;
    throw error;
  }
}
