/**
 * Shell, C and CEL cannot import model/. This writes the names and limits that they repeat into their files, in place. So a
 * pod reads no further file, and each value stays beside its comment.
 */
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { INJECTED, MARK, PLACEHOLDER, REDIS_PORT, REQUEST, SENTINEL_PORT } from "../../model/names.ts";
import { DOWN_AFTER_DEFAULT_MS } from "../../model/settings/annotation-table.ts";
import { CERTIFICATES, GUARD, SENTINELS, TRANSFER } from "../../model/timing.ts";
import { RULES, USER } from "../../model/users/separate-users.ts";

/** A pattern that matches only the copied value, and the value. */
type Copy = readonly [place: RegExp, value: string | number];

const variable = (name: string, value: string | number): Copy => [new RegExp(`(?<=^${name}=).*`, "gm"), value];
/** The default in `${NAME:-default}`. */
const defaultOf = (name: string, value: string | number): Copy => [new RegExp(`(?<=\\$\\{${name}:-)[^}]+`, "g"), value];
const constant = (name: string, value: number): Copy => [new RegExp(`(?<= ${name} = )\\d+`, "g"), value];

const GUARD_LIMITS_MS = {
  LATE: GUARD.lateMs,
  ISOLATED: GUARD.isolatedMs,
  LOST: GUARD.lostMs,
  CLOSE: GUARD.closeMs,
  STOPPED: GUARD.stoppedMs,
  WORKING: GUARD.workingMs,
  BUSY: GUARD.busyMs,
  REPEAT: GUARD.repeatMs,
  REFRESH_DELAY: GUARD.refreshDelayMs,
  PAUSE: GUARD.pauseMs,
  RESIGN_AFTER: GUARD.resignAfterMs,
  REPLICA_CHECK: GUARD.replicaCheckMs,
  SETTLED: GUARD.settledMs,
  VERDICT_MAX: GUARD.verdictMaxMs,
} as const;

/** Only pods get `groupRuns`. */
const OF_SERVICES = [...Object.values(MARK), ...Object.values(REQUEST)].filter((key) => key !== MARK.groupRuns);

/** By the path of the file in the repository. */
export const MODEL_COPIES: Readonly<Record<string, readonly Copy[]>> = {
  "docker/guard/clock.h": [
    constant("TICK_MS", GUARD.tickMs),
    ...Object.entries(GUARD_LIMITS_MS).map(([name, ms]) => constant(name, ms / GUARD.tickMs)),
  ],
  "docker/boot/lib.sh": [
    defaultOf("REDIS_HA_HOME", INJECTED.mountPath),
    defaultOf("REDIS_HA_POD_INFO", INJECTED.podInfoMountPath),
    defaultOf("REDIS_HA_PORT", REDIS_PORT),
    defaultOf("REDIS_HA_SENTINEL_PORT", SENTINEL_PORT),
    defaultOf("REDIS_HA_PLACEHOLDER_HOST", PLACEHOLDER.host),
    variable("HA_PLACEHOLDER_PORT", PLACEHOLDER.port),
    variable("HA_SYSTEM_USER", USER.system),
    variable("HA_LOST_DOWN_AFTER_MS", GUARD.downAfterMs.lost),
    variable("HA_BUSY_DOWN_AFTER_MS", GUARD.downAfterMs.busy),
    variable("HA_UNANSWERED_MS", SENTINELS.unansweredMs),
  ],
  "docker/boot/users.sh": [
    variable("HA_REPLICA_USER", USER.replica),
    variable("HA_APPLICATION_RULES", `'${RULES.application}'`),
    variable("HA_DISCOVERY_RULES", `'${RULES.discovery}'`),
    [/(?<="\$HA_SYSTEM_PASSWORD"\) )[^"]+/g, RULES.system],
    [/(?<="\$replica_password"\) )[^"]+/g, RULES.replica],
  ],
  "docker/boot/guard-task": [variable("CLOSE_MS", GUARD.closeMs), variable("STILL_LOST_MS", GUARD.stillLostMs)],
  "docker/boot/hold.sh": [variable("hold_ms", TRANSFER.holdMs)],
  "docker/boot/watch.sh": [defaultOf("REDIS_HA_DOWN_AFTER_MS", DOWN_AFTER_DEFAULT_MS)],
  "docker/boot/tls.sh": [[/(?<=-mmin -)\d+/g, CERTIFICATES.formerMs / 60_000]],
  "manifests/base/handlers-policy.yaml": [[/(?<=resource == 'services' \?\n {8}\[)[^\]]+/g, celItems(OF_SERVICES)]],
};

function celItems(keys: readonly string[]): string {
  const lines = Map.groupBy(keys, (_, index) => Math.floor(index / 4)).values();
  return [...lines].map((line) => line.map((key) => `'${key}'`).join(", ")).join(",\n        ");
}

/** @throws Error if a value has no place in the text */
export function withCopies(text: string, copies: readonly Copy[]): string {
  return copies.reduce((result, [place, value]) => {
    if (result.search(place) < 0) throw new Error(`nothing matches ${place}; correct scripts/manifests/model-copies.ts`);
    return result.replaceAll(place, () => String(value));
  }, text);
}

export function writeModelCopies(): void {
  for (const [path, copies] of Object.entries(MODEL_COPIES)) {
    const file = join(import.meta.dirname, "../..", path);
    writeFileSync(file, withCopies(readFileSync(file, "utf8"), copies));
  }
}
