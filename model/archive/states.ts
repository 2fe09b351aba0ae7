/** Questions about an archive or a restore. The page asks them too, so this file imports only types. */

import type { ArchiveStatus } from "../status/status.ts";
import type { Restoration } from "./restore.ts";

/** Whether the group must have no master now. No other policy may then choose one: a pod may have part of a replay. */
export const keepsMasterless = (restoration: Pick<Restoration, "step"> | undefined): boolean =>
  restoration?.step === "playing" || restoration?.step === "following" || restoration?.step === "undoing";

export const isRunning = (restoration: Pick<Restoration, "step"> | undefined): boolean =>
  restoration?.step === "checking" || keepsMasterless(restoration);

/** The alert RedisHaArchiveBehind has the same limit. */
export const ARCHIVE_BEHIND_MS = 60_000;

export const isBehind = ({ restorableUntil }: ArchiveStatus, now: number): boolean =>
  restorableUntil === undefined || now - restorableUntil > ARCHIVE_BEHIND_MS;
