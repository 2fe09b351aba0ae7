/** What a pod reports about its damaged data files (docker/boot/repair.sh), and the request that repairs them. Pure. */
import type { PodFact } from "../../../model/facts.ts";

export interface Damage {
  /** the size of the files after a repair; 0: nothing can be loaded */
  readonly keptBytes: number;
  readonly cutBytes: number;
  /** what the repair cuts off, in the words of the boot script */
  readonly cutPart: string;
  /** the last write to the files that remain, in ms since 1970; 0: none remains */
  readonly writtenAt: number;
}

const REPORT =
  /^refused: the data files are damaged\. A repair keeps (\d{1,15}) bytes and cuts off (\d{1,15}) bytes \(([\w ;-]{1,80})\)(?:\. Last write: ([\dT:-]{19}Z))?$/;

/** Reads the last error of the pod's container. It stays in the pod's status after a later start has succeeded. */
export function damageOf({ lastError = "" }: Pick<PodFact, "lastError">): Damage | undefined {
  const [, kept, cut, cutPart, written = ""] = REPORT.exec(lastError) ?? [];
  if (cutPart === undefined) return undefined;
  return { keptBytes: Number(kept), cutBytes: Number(cut), cutPart, writtenAt: Date.parse(written) || 0 };
}

/** The value of the annotation REPAIR. It names the sizes, so that it allows no repair of a later damage. */
export const repairRequest = ({ keptBytes, cutBytes }: Damage): string => `keep-${keptBytes}-cut-${cutBytes}`;
