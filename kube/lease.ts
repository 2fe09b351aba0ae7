/**
 * Uses a Lease to elect the replica of redis-ha that may change Redis. A Lease cannot stop a former holder from acting,
 * so actions must still be conditional and idempotent. Expiry depends only on the local clock: a Lease has expired when
 * this process has seen no change of it for leaseDurationSeconds.
 */

import { setTimeout as sleep } from "node:timers/promises";
import type { Logger } from "../report/log.ts";
import type { Kube } from "./client.ts";
import { isConflict, isNotFound, KubeError } from "./error.ts";
import { PATH } from "./paths.ts";
import { versionOf } from "./store.ts";
import type { Lease } from "./types.ts";
import { watchObjects } from "./watch.ts";

export interface LeaderOptions {
  kube: Kube;
  namespace: string;
  name: string;
  /** Unique for this process, for example the pod's name and a random part that is new at each start. */
  identity: string;
  /**
   * Returns whether the holder is an earlier redis-ha process that has certainly ended. If so, this process takes the
   * Lease at once. By default, no holder counts as such a process.
   */
  isEarlierProcess?: (holder: string) => boolean;
  /** How long a holder keeps the Lease without renewing it. */
  leaseMs: number;
  /** How often the holder renews the Lease. */
  renewMs: number;
  /**
   * A safety margin. If renewals fail, the holder stops acting this long before its Lease expires. The other processes
   * wait for the full `leaseMs`.
   */
  marginMs: number;
  /** Called when the holder begins a renewal, so that other work can make way. */
  onRenewal?: (renewal: Promise<unknown>) => void;
  onGained: () => void;
  /** Called when this process has lost the Lease. The callback must at once stop all work that needs the Lease. */
  onLost: () => void;
  log: Logger;
}

export interface Leadership {
  readonly held: boolean;
  /** How many times this process has got the Lease. */
  readonly term: number;
  /** The identity of the last known holder, whose Lease may have expired; undefined: none, or not known yet. */
  readonly holder: string | undefined;
  /** The answer with which the API server has refused this process's writes of the Lease for REFUSED_LEASES times `leaseMs`. */
  readonly refusal: KubeError | undefined;
  /**
   * Releases the Lease, so that the next holder need not wait until it expires. First waits for the answer to a write that
   * is under way. A slower second try of it is harmless, because it names an old resourceVersion. The release takes at most 2 s.
   */
  stop(): Promise<void>;
}

/** The Lease as this process last saw it. `seenAt` is the time of that observation, by performance.now(). */
export interface ObservedLease {
  lease: Lease | undefined;
  seenAt: number;
}

export type LeaseStep = { kind: "create" } | { kind: "take" } | { kind: "renew" } | { kind: "wait"; ms: number };

/** Caps the duration read from the Lease. redis-ha writes a few seconds, but a compromised pod can write years. */
const MAX_LEASE_MS = 60_000;
/** `leaseTransitions` is an int32, so the count wraps to 0 here. Otherwise the API server would refuse the write. */
const TOO_MANY_TRANSITIONS = 2 ** 31;

/** An API server that has just started can refuse valid credentials for a moment. */
const REFUSED_LEASES = 2;

/** The next step of the election. Pure. */
export function nextStep(
  observed: ObservedLease,
  identity: string,
  nowMs: number,
  defaultLeaseMs: number,
  isEarlierProcess: (holder: string) => boolean = () => false,
): LeaseStep {
  if (!observed.lease) return { kind: "create" };
  const { holderIdentity, leaseDurationSeconds } = observed.lease.spec ?? {};
  if (holderIdentity === identity) return { kind: "renew" };
  if (!holderIdentity || isEarlierProcess(holderIdentity)) return { kind: "take" };
  const durationMs = leaseDurationSeconds ? Math.min(leaseDurationSeconds * 1000, MAX_LEASE_MS) : defaultLeaseMs;
  const leftMs = observed.seenAt + durationMs - nowMs;
  return leftMs <= 0 ? { kind: "take" } : { kind: "wait", ms: leftMs };
}

/** Takes part in the election until stop(). */
export function electLeader(options: LeaderOptions): Leadership {
  const { kube, identity, log, leaseMs, renewMs, marginMs } = options;
  // The API uses whole seconds. Rounding up is safe: it only makes the other processes wait longer.
  const durationSeconds = Math.ceil(leaseMs / 1000);
  const path = PATH.leases(options.namespace, options.name);
  const stopping = new AbortController();
  let observed: ObservedLease = { lease: undefined, seenAt: performance.now() };
  let everSeen = false;
  let held = false;
  let term = 0;
  /**
   * The time at which this process must stop acting as the holder, by performance.now(). The `held` getter checks this
   * deadline itself, because the `expiry` timer can fire late after a freeze of the process.
   */
  let heldUntil = 0;
  let expiry: NodeJS.Timeout | undefined;
  let wake = Promise.withResolvers<void>();
  let refused: { readonly error: KubeError; readonly since: number } | undefined;

  /**
   * Stores the Lease as last seen.
   * @param fresh true: the Lease comes from a GET, not from the watch. It is accepted even with a lower
   *   resourceVersion, because an etcd restore sets the versions back
   */
  function storeSeen(lease: Lease | undefined, fresh = false): void {
    // Ignore a stale version. A watch event can arrive after the answer to a newer write of this process.
    if (!fresh && everSeen && lease && observed.lease && versionOf(lease) <= versionOf(observed.lease)) return;
    everSeen = true;
    observed = { lease, seenAt: performance.now() };
    if (held && lease && lease.spec?.holderIdentity !== identity) lose("another holder");
    wake.resolve();
  }

  const isHolder = (): boolean => observed.lease?.spec?.holderIdentity === identity;

  function gain(sentAt: number): void {
    clearTimeout(expiry);
    heldUntil = Math.max(heldUntil, sentAt + leaseMs - marginMs);
    if (!stopping.signal.aborted) expiry = setTimeout(() => lose("not renewed in time"), heldUntil - performance.now());
    if (held || stopping.signal.aborted) return;
    held = true;
    term += 1;
    log.info({ identity }, "holding the lease");
    call(options.onGained);
  }

  function lose(why: string): void {
    clearTimeout(expiry);
    if (!held) return;
    held = false;
    log.warn({ identity, why }, "holding the lease no longer");
    call(options.onLost);
  }

  function call(callback: () => void): void {
    try {
      callback();
    } catch (error) {
      log.error({ err: error }, "a callback of the election threw");
    }
  }

  async function write(step: "create" | "take" | "renew"): Promise<void> {
    const sentAt = performance.now();
    const before = observed.lease;
    const now = new Date().toISOString().replace("Z", "000Z");
    const transitions = ((before?.spec?.leaseTransitions ?? 0) + (step === "take" ? 1 : 0)) % TOO_MANY_TRANSITIONS;
    const acquireTime = step === "renew" ? (before?.spec?.acquireTime ?? now) : now;
    const body: Lease = {
      apiVersion: "coordination.k8s.io/v1",
      kind: "Lease",
      metadata: { ...before?.metadata, namespace: options.namespace, name: options.name },
      spec: {
        holderIdentity: identity,
        leaseDurationSeconds: durationSeconds,
        acquireTime,
        renewTime: now,
        leaseTransitions: transitions,
      },
    };
    // stop() does not abort this request: it needs the resourceVersion from the answer to release the Lease.
    const request = { timeoutMs: leaseMs - marginMs - renewMs };
    const written =
      step === "create"
        ? await kube.create<Lease>(PATH.leases(options.namespace), body, request)
        : await kube.replace<Lease>(path, body, request);
    storeSeen(written);
    if (isHolder()) gain(sentAt);
  }

  /** A second request follows a slow one, whose connection may be dead. The first goes on: the API server may only be busy. */
  async function renew(): Promise<void> {
    const answered = new AbortController();
    const first = write("renew").finally(() => answered.abort());
    // Meanwhile the watch can have shown another holder, whose Lease a second request would take.
    const tryAgain = (): Promise<void> => (isHolder() && !stopping.signal.aborted ? write("renew") : first);
    const second = sleep(renewMs, undefined, { signal: answered.signal }).then(tryAgain);
    const renewal = Promise.any([first, second]).catch(() => first);
    if (held) options.onRenewal?.(renewal);
    await renewal;
  }

  /**
   * Waits for `ms`, or until stop(). If this process does not hold the Lease, a change of the Lease also ends the wait.
   */
  async function pause(ms: number): Promise<void> {
    wake = Promise.withResolvers();
    const timer = sleep(ms, undefined, { signal: stopping.signal }).catch(() => undefined);
    await (held ? timer : Promise.race([timer, wake.promise]));
  }

  async function run(): Promise<void> {
    const watch = watchObjects<Lease>({
      kube,
      path: PATH.leases(options.namespace),
      fieldSelector: `metadata.name=${options.name}`,
      onEvent: (type, lease) => storeSeen(type === "DELETED" ? undefined : lease),
      log,
    });
    stopping.signal.addEventListener("abort", () => watch.stop());
    await watch.synced;
    while (!stopping.signal.aborted) {
      const step = nextStep(observed, identity, performance.now(), leaseMs, options.isEarlierProcess);
      if (step.kind === "wait") {
        refused = undefined;
        await pause(step.ms + Math.random() * 100);
        continue;
      }
      // Pauses count from the request, so that a slow answer leaves the next renewal all of its time.
      const sentAt = performance.now();
      const pauseUntil = (ms: number): Promise<void> => pause(Math.max(0, sentAt + ms - performance.now()));
      try {
        await (step.kind === "renew" ? renew() : write(step.kind));
        refused = undefined;
        await pauseUntil(renewMs);
      } catch (error) {
        noteFailure(error, step.kind);
        if (isConflict(error) || isNotFound(error)) await lookAgain();
        await pauseUntil(renewMs / 4 + Math.random() * 100);
      }
    }
  }

  function noteFailure(error: unknown, step: string): void {
    const isRefusal = error instanceof KubeError && (error.status === 401 || error.status === 403);
    log[isRefusal && refused === undefined ? "warn" : "debug"]({ err: error, step }, "the lease could not be written");
    refused = isRefusal ? { error, since: refused?.since ?? performance.now() } : undefined;
  }

  async function lookAgain(): Promise<void> {
    try {
      storeSeen(await kube.get<Lease>(path, { timeoutMs: renewMs }), true);
    } catch (error) {
      if (isNotFound(error)) storeSeen(undefined, true);
    }
  }

  const running = run().catch((error: unknown) =>
    log.error({ err: error }, "leader election ended: this is a bug of redis-ha; restart this pod"),
  );

  return {
    get held() {
      return held && performance.now() < heldUntil;
    },
    get term() {
      return term;
    },
    get holder() {
      return observed.lease?.spec?.holderIdentity || undefined;
    },
    get refusal() {
      return refused !== undefined && performance.now() - refused.since >= REFUSED_LEASES * leaseMs ? refused.error : undefined;
    },
    stop: async () => {
      stopping.abort();
      lose("stopped");
      await running;
      const latest = observed.lease;
      if (latest?.spec?.holderIdentity !== identity) return;
      const released: Lease = { ...latest, spec: { ...latest.spec, holderIdentity: "", leaseDurationSeconds: 1 } };
      await kube.replace(path, released, { timeoutMs: 2000 }).catch((error: unknown) => {
        log.debug({ err: error }, "the lease could not be given back");
      });
    },
  };
}
