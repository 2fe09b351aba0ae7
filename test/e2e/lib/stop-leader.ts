/**
 * Stops whichever replica of the handlers carries out a change of master. Setting a breakpoint stalls a process, and on a busy
 * machine the Lease can move at any moment. So each replica gets the breakpoint. Only the leader can reach it.
 */
import { PATH } from "../../../kube/paths.ts";
import type { Lease } from "../../../kube/types.ts";
import { LEASE } from "../../../model/names.ts";
import { messageOf } from "../../../model/text/error.ts";
import { type K8s, SYSTEM } from "../../../scripts/driver/k8s.ts";
import { waitUntil } from "../../../scripts/driver/wait.ts";
import { allHandlerPods } from "./handlers.ts";
import { type Breakpoint, type Moment, stopAt } from "./stop-at.ts";

const RENEWED_MS = 30_000;

export interface LeaderBreakpoint {
  /** Resolves with the replica that has reached the step. The others have no breakpoint from then on. */
  reached(withinMs: number): Promise<{ readonly pod: string; readonly stop: Breakpoint }>;
  close(): void;
}

/** Resolves when the breakpoints are set, and a replica leads that is no longer stalled by that. */
export async function stopLeaderAt(k8s: K8s, moment: Moment): Promise<LeaderBreakpoint> {
  const armed: { readonly pod: string; readonly stop: Breakpoint }[] = [];
  const close = (): void => {
    for (const { stop } of armed) stop.close();
  };
  try {
    for (const { metadata: { name: pod = "", deletionTimestamp } = {} } of await allHandlerPods(k8s))
      if (deletionTimestamp === undefined) armed.push({ pod, stop: await stopAt(k8s, pod, moment) });
    await untilRenewed(k8s);
  } catch (error) {
    close();
    throw error;
  }
  return {
    reached: async (withinMs) => {
      const hits = armed.map((one) => one.stop.reached(withinMs).then(() => one));
      const first = await Promise.any(hits).catch(({ errors }: AggregateError) => {
        throw new Error(`no replica reached the step ${moment.step}: ${errors.map(messageOf).join("; ")}`);
      });
      for (const other of armed) if (other !== first) other.stop.close();
      return first;
    },
    close,
  };
}

/** A Lease names its holder also while that is stalled, so only a new `renewTime` shows a replica that can act. */
async function untilRenewed(k8s: K8s): Promise<void> {
  const renewTime = async (): Promise<string> => String((await k8s.kube.get<Lease>(PATH.leases(SYSTEM, LEASE))).spec?.renewTime);
  const before = await renewTime();
  await waitUntil("the handlers to renew their Lease", RENEWED_MS, async () => {
    if ((await renewTime()) === before) throw new Error(`it was last renewed at ${before}`);
  });
}
