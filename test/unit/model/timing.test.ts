/** Checks that the time limits of model/timing.ts agree with each other and with the limits in the boot scripts. */
import { readdirSync, readFileSync } from "node:fs";
import { describe, expect, test } from "vitest";
import {
  DOWN_AFTER_DEFAULT_MS,
  DOWN_AFTER_FLOOR_MS,
  RECOVERY_WAIT_DEFAULT_MS,
} from "../../../model/settings/annotation-table.ts";
import {
  CERTIFICATES,
  CONNECTION,
  FAILOVER,
  GUARD,
  LEADERSHIP,
  PROXIES,
  RECOVERY,
  ROUTINE,
  ROUTING,
  SECRETS,
  SENTINELS,
  TRANSFER,
} from "../../../model/timing.ts";
import { DEFAULT_GRACE_S } from "../../../webhook/pod/env.ts";

const sum = (times: readonly number[]): number => times.reduce((total, ms) => total + ms, 0);
const MAX_SYNC_MS = PROXIES.minSyncMs + Math.max(...PROXIES.syncMs);

test("handlers/decide declares no time limit", () => {
  const folder = new URL("../../../handlers/decide/", import.meta.url);
  // Matches hard-coded durations, such as `const WAIT_MS`, `waitMs: 500` or `ageMs > 500`. `waitMs: 0` is allowed.
  const limit = /const \w+_(?:MS|S|SECONDS)\b.*|\w+Ms(?::| =| [<>]=?) [1-9].*/g;
  const files = readdirSync(folder, { recursive: true, encoding: "utf8" }).filter((file) => file.endsWith(".ts"));
  const found = files.flatMap((file) =>
    [...readFileSync(new URL(file, folder), "utf8").matchAll(limit)].map(([text]) => `${file}: ${text}`),
  );
  expect(found).toEqual([]);
});

describe("GUARD", () => {
  const { tickMs, lateMs, isolatedMs, lostMs, closeMs, workingMs, busyMs, pauseMs, repeatMs } = GUARD;
  const PING_MS = 1000; // the time limit of `to_redis` in docker/boot/guard-task

  test("a master pauses before a peer shortens down-after, whatever the phases of their ticks", () => {
    expect(isolatedMs + 2 * tickMs).toBeLessThan(lostMs);
  });

  test("the handlers have noticed the silence by then", () => expect(lateMs + CONNECTION.answerMs).toBeLessThan(lostMs));

  test("a pause lasts for several renewals", () => expect(3 * repeatMs).toBeLessThan(pauseMs));

  test("the short down-after lasts until the default one is over", () =>
    expect(closeMs).toBeGreaterThanOrEqual(DOWN_AFTER_DEFAULT_MS));

  test("a server counts as busy well before down-after, and until the next check has ended", () => {
    expect(2 * (workingMs + PING_MS)).toBeLessThan(DOWN_AFTER_DEFAULT_MS);
    expect(workingMs + PING_MS + SENTINELS.pingMs).toBeLessThan(busyMs);
  });
});

describe("LEADERSHIP", () => {
  const { leaseMs, renewMs, marginMs } = LEADERSHIP;

  test("one renewal may time out, and the next one begins before the holder stops", () => {
    const pauseMs = renewMs / 4 + 100; // the longest backoff after a failed write in kube/lease.ts
    expect(renewMs + renewMs + pauseMs).toBeLessThan(leaseMs - marginMs);
  });

  test("a new leader still completes a change of master after the slowest patch", () => {
    expect(ROUTING.patchMs + ROUTING.waitMs + leaseMs).toBeLessThan(LEADERSHIP.inheritMs);
  });

  test("the Lease lasts whole seconds", () => expect(leaseMs % 1000).toBe(0));
});

describe("TRANSFER", () => {
  const { pauseMs, catchUpMs, promoteWithinMs, answerMs, demoteMs, retireMs } = TRANSFER;

  test("the pause lasts until the hold begins", () => {
    expect(promoteWithinMs + CONNECTION.answerMs).toBeLessThan(pauseMs);
  });

  test("the replicas may take their full time to become equal, and the sentinels theirs to vote", () => {
    expect(catchUpMs + FAILOVER.voteMs).toBeLessThan(promoteWithinMs);
  });

  test("the pause of a fence lasts while the offsets are read and the server is demoted", () => {
    expect(TRANSFER.fenceOffsetsMs + demoteMs + answerMs).toBeLessThan(pauseMs);
  });

  test("the old master stays a master until every proxy has applied a change that had to wait for a sync", () => {
    const drainMs = ROUTING.drainMs.reduce((sum, ms) => sum + ms, 0);
    expect(drainMs).toBeGreaterThan(MAX_SYNC_MS + Math.max(...PROXIES.syncMs) + PROXIES.lagMs);
    expect(ROUTING.waitMs + drainMs).toBeLessThan(retireMs);
  });
});

describe("FAILOVER", () => {
  const { silentReplicaMs, reportMs, hintMs, nextTryMs } = FAILOVER;

  test("a silent replica gets a second connection before the failover goes on without it", () => {
    expect(CONNECTION.answerMs).toBeLessThan(CONNECTION.trySecondAfterMs);
    expect(CONNECTION.trySecondAfterMs + CONNECTION.secondOpenMs).toBeLessThan(silentReplicaMs);
  });

  test("a sentinel may take its full time to answer a hello before the wait for a majority ends", () => {
    expect(SENTINELS.helloAnswerMs).toBeLessThan(FAILOVER.agreeMs);
  });

  test("a master is reported as silent after an attempt to connect", () => {
    expect(reportMs).toBeGreaterThanOrEqual(CONNECTION.handshakeMs);
  });

  test("Sentinel has the time to promote before a hint is dropped and before the next try", () => {
    expect(Math.min(hintMs, nextTryMs.sentinel)).toBeGreaterThan(TRANSFER.bySentinelMs.promotion);
  });
});

describe("RECOVERY", () => {
  test("the short waits end before the default of recovery-wait", () => {
    expect(Math.max(RECOVERY.pendingMs, RECOVERY.volumeWithoutPodMs)).toBeLessThan(RECOVERY_WAIT_DEFAULT_MS);
  });

  test("a volume without a pod is still awaited in the next round", () => {
    expect(ROUTINE.roundMs).toBeLessThan(RECOVERY.volumeWithoutPodMs);
  });
});

test("a Secret is read sooner than usual while it is unknown or a login fails", () => {
  expect(Math.max(SECRETS.unknownTlsMs, SECRETS.deniedMs)).toBeLessThan(ROUTINE.secretMs.least);
});

test("the wait for a plain replica lasts longer than a handshake", () => {
  expect(CONNECTION.handshakeMs).toBeLessThan(CONNECTION.plainReplicaMs);
});

describe("PROXIES and ROUTING", () => {
  test("if nothing else changes, the proxies are free before the wait ends", () => {
    // Allow for two syncs of kube-proxy, because a change that arrives during a sync must wait for the next sync.
    expect(2 * MAX_SYNC_MS + PROXIES.lagMs).toBeLessThan(PROXIES.waitMs);
  });

  test("clients are disconnected again after the slowest proxy has applied the change", () => {
    const [late = 0] = ROUTING.disconnectLateMs;
    expect(sum(ROUTING.disconnectAgainMs) + late).toBeGreaterThan(MAX_SYNC_MS + PROXIES.lagMs);
  });

  test("clients of a master that came back are disconnected for a minute", () => {
    expect(sum(ROUTING.disconnectReturnedMs)).toBeGreaterThan(60_000);
  });

  test("a patch on a dead connection is tried again within the total time limit", () => {
    expect(ROUTING.tryMs + ROUTING.readAfterTryMs + ROUTING.maxRetryAfterMs).toBeLessThan(ROUTING.patchMs);
  });

  test("the pause between two repairs of the selector does not reset their count", () => {
    expect(ROUTING.repairEveryMs + ROUTINE.roundMs).toBeLessThan(ROUTING.repairQuietMs);
  });

  test("a patch waits for the slowest admission webhook that Kubernetes allows", () => {
    expect(ROUTING.patchMs).toBeGreaterThan(30_000);
  });
});

describe("SENTINELS", () => {
  const helloMs = 2000; // sentinel.c, SENTINEL_PUBLISH_PERIOD

  test("a sentinel that was reset finds its peers again before the next one is reset", () => {
    expect(SENTINELS.resetMs).toBeGreaterThanOrEqual(helloMs + SENTINELS.infoMs);
  });

  test("the sentinels have time to announce a new master to each other before redis-ha configures those that missed it", () => {
    expect(SENTINELS.helloSpreadMs).toBeGreaterThan(helloMs);
  });

  test("a master is pinged before it counts as down, also after a late reconnection", () => {
    const reconnectMs = 1000; // sentinel.c, SENTINEL_PING_PERIOD
    expect(reconnectMs + SENTINELS.pingMs).toBeLessThan(DOWN_AFTER_FLOOR_MS);
  });
});

describe("the boot scripts", () => {
  /** Returns the number that `pattern` captures in a boot script. All matches must have the same number. */
  const read = (script: string, pattern: RegExp): number => {
    const text = readFileSync(new URL(`../../../docker/boot/${script}`, import.meta.url), "utf8");
    const found = new Set([...text.matchAll(new RegExp(pattern, "gm"))].map(([, digits]) => Number(digits)));
    expect(found.size, `${script}: ${pattern.source}`).toBe(1);
    return [...found][0] ?? Number.NaN;
  };

  describe("prestop", () => {
    const graceS = read("lib.sh", /REDIS_HA_GRACE_S:-(\d+)/);
    const reserveS = read("prestop", /bound=\$\(\(HA_GRACE_S - (\d+)\)\)/);
    const attemptS = read("prestop", /^attempt_s=(\d+)/);

    test("has the same default of the grace period as the webhook", () => expect(graceS).toBe(DEFAULT_GRACE_S));

    test("a replica answers until every proxy has applied a change that had to wait for a sync", () => {
      // Subtract 1 s: the script counts whole seconds, so its wait can end almost a second early.
      const shortestWaitS = read("prestop", /^replica_wait_s=(\d+)/) - 1;
      expect(shortestWaitS * 1000).toBeGreaterThan(MAX_SYNC_MS + Math.max(...PROXIES.syncMs) + PROXIES.lagMs);
    });

    test("gives the handlers enough time to wait for kube-proxy and to promote", () => {
      const factor = read("prestop", /handlers_wait_s=\$\(\(short_wait_s \* (\d+)\)\)/);
      const handlersS = Math.min(read("prestop", /REDIS_HA_PRESTOP_HANDLERS_S:-(\d+)/) * factor, (graceS - reserveS) / 2);
      expect(handlersS * 1000).toBeGreaterThan(PROXIES.waitMs + TRANSFER.promoteWithinMs);
    });

    test("knows how long its own hand-over takes", () => {
      const equalS = read("prestop", /now\) - from\)\) -le (\d+)/);
      const failoverS = read("prestop", /cli (\d+) "\$sentinel" "\$HA_SENTINEL_PORT" sentinel failover/);
      const promotionS = read("prestop", /now\) - waited\)\) -le (\d+)/);
      expect(2 * equalS + failoverS + promotionS).toBeLessThanOrEqual(attemptS);
    });
  });

  test("a sentinel's answers about a former master expire before the new master can be down", () => {
    expect(5 * SENTINELS.askMs).toBeLessThan(GUARD.downAfterMs.lost);
  });

  test("watch.sh ends a hold only when no handler can still promote and announce a successor", () => {
    expect(read("watch.sh", /held_since\)\) -gt (\d+)/) * 1000).toBeGreaterThan(TRANSFER.promoteWithinMs + FAILOVER.agreeMs);
  });

  test("watch.sh acts only after the time that the handlers need for a failover", () => {
    const { silentReplicaMs, voteMs, agreeMs } = FAILOVER;
    const failoverMs = silentReplicaMs + voteMs + agreeMs;
    expect(failoverMs).toBeLessThan(read("watch.sh", /REDIS_HA_DOWN_AFTER_MS:-(\d+)/));
    expect(failoverMs).toBeLessThan(read("watch.sh", /"\$observed_s" -ge (\d+) \] && majority/) * 1000);
  });

  test("a sentinel starts before it counts as missing, even without a slot", () => {
    expect(read("sentinel", /REDIS_HA_SLOT_WAIT_S:-(\d+)/) * 1000).toBeLessThanOrEqual(SENTINELS.startMs);
  });

  test("all sentinels have had their turn to take up a certificate before a former one is reported", () => {
    const turnMs = read("sentinel", /REDIS_HA_TURN_S:-(\d+)/) * 1000;
    const turns = read("sentinel", /turn_s % (\d+)\)\) -eq/);
    const kubeletMs = 120_000;
    expect(kubeletMs + turns * turnMs).toBeLessThan(CERTIFICATES.reportMs);
    expect(CERTIFICATES.reportMs).toBeLessThan(CERTIFICATES.formerMs);
  });
});
