/**
 * Protects the next owner of a pod's address, which may be a pod of another tenant (ADR 0103). An open connection
 * cannot move to another pod, so the checks apply to each new connection.
 */
import type { Redis } from "ioredis";
import { parseBootReport } from "../../model/boot-report.ts";
import { steadyNow } from "../../model/clock.ts";
import { BOOT_REPORT_PARAMETER } from "../../model/names.ts";
import { ADDRESS } from "../../model/timing.ts";
import { flatFields } from "./replies.ts";

/**
 * held: the pod has the address. left: the pod has ended, is gone, has no sandbox or has another address. unknown: the
 * handlers' copy of the pod is outdated.
 */
export type AddressState = "held" | "left" | "unknown";

/** The pod that a link expects at its address. */
export interface AddressOwner {
  /** must not depend on the group's rounds, because a tenant can delay them */
  readonly state: () => AddressState;
  /** the pod UID in the server's boot report; absent: the server has no boot report, for example a sentinel */
  readonly uid?: string;
}

/**
 * The owner for a pod that the handlers know from list requests and do not watch. No event reports the end of such a
 * pod, so its state becomes "unknown" when the last list is older than ADDRESS.listedMs.
 * @param listedAt returns when the last list that had this pod began
 */
export const listedOwner = (uid: string, listedAt: () => number): AddressOwner => ({
  uid,
  state: () => (steadyNow() - listedAt() > ADDRESS.listedMs ? "unknown" : "held"),
});

/**
 * Whether a link may open a connection. The attempt right after a loss is always allowed, because its refusal starts a
 * fast failover. With TLS, the certificate is checked before anything is sent.
 * @param lostForMs how long ago the link lost a working connection; undefined: it had none, or an attempt has failed
 * since
 */
export function mayConnect(
  { owner, tls }: { readonly owner?: AddressOwner | undefined; readonly tls?: unknown },
  hasPassword: boolean,
  lostForMs?: number,
): boolean {
  const state = owner?.state() ?? "held";
  if (state === "held" || tls !== undefined || (state === "left" && !hasPassword)) return true;
  return lostForMs !== undefined && lostForMs < ADDRESS.doubtMs;
}

const READS = /^(PING|ROLE|INFO|(CONFIG GET|SENTINEL (MYID|MASTER|SENTINELS|REPLICAS|GET-MASTER-ADDR-BY-NAME)))( |$)/;

/** The verdict on the server of each connection. A connection is absent while its server is not identified. */
const isOwnServer = new WeakMap<Redis, boolean>();

/**
 * Sends the first PING of a connection, and identifies the server in the same round trip. Rejects if the PING fails.
 */
export async function greet(redis: Redis, owner: AddressOwner | undefined): Promise<void> {
  const ping = redis.call("PING");
  const config = owner?.uid === undefined ? undefined : redis.call("CONFIG", "GET", BOOT_REPORT_PARAMETER);
  const [answer, reply] = await Promise.allSettled([ping, config]);
  const text = reply.status === "fulfilled" ? flatFields(reply.value).get(BOOT_REPORT_PARAMETER) : undefined;
  const report = parseBootReport(text ?? "");
  if (report !== undefined) isOwnServer.set(redis, report.podUid === owner?.uid);
  else if (owner?.state() === "held") isOwnServer.set(redis, true);
  if (answer.status === "rejected") throw answer.reason;
}

/**
 * Whether the commands may go over this connection. A server gets only reading commands if its boot report names
 * another pod. So does a server without a boot report, until the pod is known to have the address.
 */
export function maySend(redis: Redis, owner: AddressOwner | undefined, commands: readonly (readonly string[])[]): boolean {
  if (owner === undefined) return true;
  if (!isOwnServer.has(redis) && owner.state() === "held") isOwnServer.set(redis, true);
  const onlyReads = (words: readonly string[]): boolean => READS.test(words.join(" ")) || words.join(" ") === "SENTINEL DEBUG";
  return isOwnServer.get(redis) === true || commands.every(onlyReads);
}
