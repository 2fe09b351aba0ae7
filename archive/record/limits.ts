/** The limits of a recorder. */
import { FORMAT, MIB, UPKEEP } from "../format/limits.ts";

export const RECORD = {
  /** The end of a restore waits this long for the note of its origin. */
  originMs: 5_000,
  pieceMs: FORMAT.pieceMs as number,
  /** A piece ends sooner at this size before compression. */
  pieceBytes: 7 * MIB,
  /** If no write comes for this much longer than `pieceMs`, a piece tells readers that the group is idle. */
  quietMs: 500,
  idleMs: FORMAT.idleMs as number,
  tickMs: 50,
  /** So many compressed bytes wait for the store in memory. */
  bufferBytes: 32 * MIB,
  /** So many more wait on disk: over two minutes at 15 MB/s. Beyond that, the recorder leaves its Redis. */
  spoolBytes: 2048 * MIB,
  /** The spool leaves this much of the disk free. By default, a kubelet evicts pods below 15%, and frees images only up to 20%. */
  freeDiskShare: 0.16,
  /** How long a request for a base is repeated while the store is away. The fork of the server lives meanwhile. */
  basePatienceMs: 120_000,
  /** Meanwhile the snapshot is read at about 256 KiB/s, up to this size (trickle.ts). */
  trickleMs: 250,
  trickleBytes: 32 * MIB,
  /** A larger command or transaction is not held in memory. A new base has its effect. */
  commandBytes: 32 * MIB,
  /** The pause before another try of the link, and of the store. */
  linkRetryMs: 100,
  storeRetryMs: 1_000,
  /** Each base costs the replica a fork, so the pause after one that was not stored doubles up to the second value. */
  baseRetryMs: 1_000,
  longestBaseRetryMs: 300_000,
  /** Every failover breaks the link. Only a longer break is an error. */
  linkPatienceMs: 5_000,
  /** How often it asks a master whether the link may stay. Well below the shortest min-replicas-max-lag. */
  masterLookMs: 200,
  /** How long it may read the last writes of a master that needs replicas, and how long writes are paused for that. */
  lastLinkMs: 400,
  lastPauseMs: 800,
  /** A recorder that stops gives up when the store has taken nothing for this long. */
  stopMs: 10_000,
  upkeepMs: UPKEEP.everyMs as number,
  idleUpkeepMs: UPKEEP.idleEveryMs as number,
  /** Its last pieces stay in memory for their merge, up to these limits. */
  keptPieces: 2_000,
  keptBytes: 8 * MIB,
};

export type RecordLimits = Readonly<typeof RECORD>;
