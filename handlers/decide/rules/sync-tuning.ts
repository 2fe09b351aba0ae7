/** The settings that redis-ha changes on a server that sends full syncs (docs/design/data.md). Pure. */

import type { RedisUp } from "../../../model/facts.ts";
import type { Settings, Tuned, Tuning } from "../../../model/servers/full-syncs.ts";
import { MIB } from "../../../model/text/amounts.ts";
import { STOCK_BACKLOG } from "./backlog.ts";

export const BUFFER = "client-output-buffer-limit";
export const BACKLOG = "repl-backlog-size";
export const DELAY = "repl-diskless-sync-delay";
export const DISKLESS = "repl-diskless-sync";

export const STOCK_BUFFER = { hard: 256 * MIB, text: `${256 * MIB} ${64 * MIB} 60` } as const;

const REPLICA_LIMITS = /(?<=\b(?:slave|replica) )\d{1,15} \d{1,15} \d{1,9}\b/;

/** `HARD SOFT SECONDS` for replicas in the value of BUFFER. */
export const replicaLimitsOf = (settings: Settings = {}): string | undefined => REPLICA_LIMITS.exec(settings[BUFFER] ?? "")?.[0];

/** The size at which a replica's buffer is closed, at once or after some time. Infinity without a limit. */
export const lowestLimitOf = (settings: Settings | undefined): number =>
  Math.min(...(replicaLimitsOf(settings)?.split(" ", 2) ?? []).map(Number).filter((bytes) => bytes > 0));

type Server = Pick<RedisUp, "settings" | "runId" | "report" | "version">;

/** The sizes of the buffers are copied to the replicas and outlive their server. A pause belongs to one server. */
export const isOfPause = ({ setting }: Tuned): boolean => setting === DELAY || setting === DISKLESS;

export function isInEffect(change: Tuned, { settings, runId }: Server): boolean {
  if (change.setting === BUFFER) return change.is === `replica ${replicaLimitsOf(settings)}`;
  return change.is === settings?.[change.setting] && (change.runId === runId || !isOfPause(change));
}

export const isTuned = (setting: string, server: Server, tuning: Tuning): boolean =>
  tuning.some((change) => change.setting === setting && isInEffect(change, server));

const withStockBuffer = (settings: Settings): Settings => ({
  [BUFFER]: (settings[BUFFER] ?? "").replace(REPLICA_LIMITS, STOCK_BUFFER.text),
});

/** Release 0.4.0 kept no record, but marked its values. It added one of these to the delay, by the value of DISKLESS. */
const MARKED_DELAY = { diskless: 100_000_000, disk: 200_000_000 } as const;
const MARKED_BUFFER = / 0 7\d{6}$/;

function beforeMarks({ settings = {}, report, version }: Server): Settings {
  const [delay, backlog] = [Number(settings[DELAY]), Number(settings[BACKLOG])];
  const isBacklogMarked = backlog > MIB && backlog % 1024 === 1 && report?.backlog !== undefined;
  const stockBacklog = version.startsWith("valkey") ? STOCK_BACKLOG.valkey : STOCK_BACKLOG.redis;
  return {
    ...(delay >= MARKED_DELAY.disk && { [DISKLESS]: "no" }),
    ...(delay >= MARKED_DELAY.diskless && { [DELAY]: String(delay % MARKED_DELAY.diskless) }),
    ...(MARKED_BUFFER.test(replicaLimitsOf(settings) ?? "") && withStockBuffer(settings)),
    ...(isBacklogMarked && { [BACKLOG]: String(report.backlog || stockBacklog) }),
  };
}

/** The changes that end a pause, and that undo what release 0.4.0 has left. */
export function toPutBack(server: Server, tuning: Tuning): Settings {
  const pause = tuning.filter((change) => isOfPause(change) && isInEffect(change, server));
  return { ...beforeMarks(server), ...Object.fromEntries(pause.map(({ setting, was }) => [setting, was])) };
}

/** The user's own values. Lacks a backlog that redis-ha has sized, because its default is redis-ha's too. */
export function beforeTuning(server: Server, tuning: Tuning): Settings {
  const { settings = {} } = server;
  const own = { ...settings, ...toPutBack(server, tuning), ...(isTuned(BUFFER, server, tuning) && withStockBuffer(settings)) };
  const { [BACKLOG]: _, ...withoutBacklog } = own;
  return isTuned(BACKLOG, server, tuning) ? withoutBacklog : own;
}
