/**
 * Kubernetes can reuse a pod's IP address for a pod of another tenant. These checks keep passwords and write commands
 * from reaching that new pod (docs/design/security.md). They apply per connection, because an open connection stays with its pod.
 */
import type { Redis } from "ioredis";
import { steadyNow } from "../../model/clock.ts";
import { BOOT_REPORT_PARAMETER } from "../../model/names.ts";
import { parseBootReport } from "../../model/servers/boot-report.ts";
import { copyOf } from "../../model/text/short.ts";
import { ADDRESS } from "../../model/timing.ts";
import { flatFields } from "./reply-fields.ts";

/**
 * Whether a pod still has its IP address.
 * - "held": the pod has the address.
 * - "left": the pod has ended, is gone, has no sandbox or has another address.
 * - "unknown": the handlers' cached copy of the pod is stale.
 */
export type AddressState = "held" | "left" | "unknown";

/** The pod that a link expects at its address. */
export interface AddressOwner {
  /** whether the pod still has the address. Must be current even if a tenant delays the rounds of the group */
  readonly state: () => AddressState;
  /** the pod UID that the server's boot report must contain; absent for a server without one, such as a sentinel */
  readonly uid?: string;
  /** gets the run ID of the server of each new connection; absent if `state` needs none */
  readonly noteRunId?: (runId: string) => void;
}

/** The latest list request that returned a pod. */
export interface Listing {
  /** its start time */
  readonly at: number;
  readonly terminating?: boolean;
}

/**
 * Returns the AddressOwner for a pod that the handlers read with list requests and do not watch. The pod could end
 * unnoticed, so its state becomes "unknown" when the listing is more than ADDRESS.listedMs old.
 *
 * Such a pod has no boot report. If another process answers at its address, that is either a restarted container or
 * another pod. The state is then "unknown" until a later listing shows the pod, and not as terminating: the kubelet frees
 * the address before it reports the end of a pod.
 */
export function listedOwner(uid: string, listing: () => Listing): AddressOwner {
  let lastRunId: string | undefined;
  let replacedAt: number | undefined;
  return {
    uid,
    noteRunId(runId) {
      if (lastRunId !== undefined && runId !== lastRunId) replacedAt = steadyNow();
      lastRunId = runId;
    },
    state() {
      const { at, terminating = false } = listing();
      if (replacedAt !== undefined && at >= replacedAt && !terminating) replacedAt = undefined;
      return replacedAt !== undefined || steadyNow() - at > ADDRESS.listedMs ? "unknown" : "held";
    },
  };
}

/**
 * Whether a link may connect without the risk of sending a password to the wrong pod. TLS is always safe, because the
 * certificate is checked before anything is sent.
 * @param lostForMs time since the link lost a working connection; undefined: it had none, or a retry has failed
 */
export function mayConnect(
  { owner, tls }: { readonly owner?: AddressOwner | undefined; readonly tls?: unknown },
  hasPassword: boolean,
  lostForMs?: number,
): boolean {
  const state = owner?.state() ?? "held";
  if (state === "held" || tls !== undefined || (state === "left" && !hasPassword)) return true;
  // Always allow the first retry right after a lost connection. A fast failover starts when that retry is refused.
  return lostForMs !== undefined && lostForMs < ADDRESS.doubtMs;
}

const READS = /^(PING|ROLE|INFO|(CONFIG GET|ACL LIST|SENTINEL (MYID|MASTER|SENTINELS|REPLICAS|GET-MASTER-ADDR-BY-NAME)))( |$)/;

/** For each connection: whether its server belongs to the expected pod. No entry: not known yet. */
const isOwnServer = new WeakMap<Redis, boolean>();

/**
 * Sends the first PING of a connection, and identifies the server in the same round trip. Rejects if the PING fails.
 */
export async function greet(redis: Redis, owner: AddressOwner | undefined): Promise<void> {
  const ping = redis.call("PING");
  const config = owner?.uid === undefined ? undefined : redis.call("CONFIG", "GET", BOOT_REPORT_PARAMETER);
  const info = owner?.noteRunId === undefined ? undefined : redis.call("INFO", "server");
  const [answer, reply, server] = await Promise.allSettled([ping, config, info]);
  const runId = server.status === "fulfilled" ? /^run_id:(\S{1,64})/m.exec(String(server.value))?.[1] : undefined;
  if (runId !== undefined) owner?.noteRunId?.(copyOf(runId));
  const text = reply.status === "fulfilled" ? flatFields(reply.value).get(BOOT_REPORT_PARAMETER) : undefined;
  const report = parseBootReport(text ?? "");
  if (report !== undefined) isOwnServer.set(redis, report.podUid === owner?.uid);
  else if (owner?.state() === "held") isOwnServer.set(redis, true);
  if (answer.status === "rejected") throw answer.reason;
}

/**
 * Whether the commands may be sent on this connection. Reads are always allowed. Other commands require that the
 * server's boot report has the expected pod's UID. Without a boot report, the pod must be known to have the address.
 */
export function maySend(redis: Redis, owner: AddressOwner | undefined, commands: readonly (readonly string[])[]): boolean {
  if (owner === undefined) return true;
  if (!isOwnServer.has(redis) && owner.state() === "held") isOwnServer.set(redis, true);
  const onlyReads = (words: readonly string[]): boolean => READS.test(words.join(" ")) || words.join(" ") === "SENTINEL DEBUG";
  return isOwnServer.get(redis) === true || commands.every(onlyReads);
}
