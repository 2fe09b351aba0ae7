/** How a Redis writes its snapshot and its append-only file (redis 7 rdb.c and aof.c). */
import type { Proc } from "../world/world.ts";
import type { Children } from "./children.ts";
import type { Disk, Entry } from "./data.ts";
import type { Durations, Size } from "./size.ts";

export interface FileOwner {
  readonly name: string;
  readonly proc: Proc;
  readonly disk: Disk;
  readonly head: Entry;
  readonly replid: string;
  /** when the server applied its last write, by its clock, in ms since 1970 */
  readonly changedAt: number;
  readonly loading: boolean;
  readonly isMaster: boolean;
  readonly backlogFrom: number | undefined;
  readonly size: Size | undefined;
  readonly durations: Durations;
  readonly children: Children;
}

export class Files {
  readonly #server: FileOwner;
  /**
   * The state of the append-only file (aof_state). It is "off" while a copy is loaded, and "unfinished" until the rewrite
   * after that has ended. In both states the file on the disk has the data from before the copy.
   */
  aof: "on" | "off" | "unfinished";
  /** how many rewrites have begun */
  rewrites = 0;
  /** the number of writes at the last save, or at the start */
  savedWrites: number;
  /** how many snapshots this process has saved. It stands for the time of the last one */
  saves = 0;
  /** The server has started without the data of its files. It leaves them alone until it has received a copy. */
  isDeferred: boolean;

  constructor(server: FileOwner, isDeferred: boolean) {
    this.isDeferred = isDeferred;
    this.#server = server;
    this.aof = server.disk.kind === "aof" ? "on" : "off";
    this.savedWrites = isDeferred ? 0 : server.disk.head.writes;
  }

  /**
   * Writes the snapshot of a SAVE or of a normal shutdown. The caller has let `tookMs` pass. The boot script dates a
   * snapshot by the start of its save (snapshot_began in data.sh).
   */
  save(tookMs = this.#server.durations.saveMs): void {
    const { disk, loading, head, replid, proc, isMaster, backlogFrom } = this.#server;
    // A master that has had no replica has no backlog, and saves no replication ID (rdbPopulateSaveInfo).
    const savedId = isMaster && backlogFrom === undefined ? "" : replid;
    if (disk.kind === "rdb" && !loading) this.#write(proc.wallMs - tookMs, head, savedId);
  }

  /** BGSAVE */
  saveInBackground(): void {
    const server = this.#server;
    let { head, replid } = server;
    let beganAt = 0;
    server.children.start({
      work: "save",
      ms: server.durations.saveMs,
      forked: () => {
        ({ head, replid } = server);
        beganAt = server.proc.wallMs;
      },
      finished: () => {
        if (server.disk.kind === "rdb") this.#write(beganAt, head, replid);
      },
    });
  }

  /** BGREWRITEAOF. The new file also gets the writes that arrive meanwhile. */
  rewrite(): void {
    const server = this.#server;
    server.children.start({
      work: "rewrite",
      ms: server.durations.rewriteMs,
      forked: () => {
        this.rewrites += 1;
      },
      finished: () => {
        if (this.aof === "off") return;
        if (this.aof === "unfinished") server.proc.world.log(server.name, "has a complete append-only file again");
        this.aof = "on";
        this.#write();
      },
    });
  }

  /** Writes the data of a full copy that takes no time. */
  keepCopy(): void {
    this.isDeferred = false;
    if (this.#server.disk.kind !== "none") this.#write();
  }

  /**
   * Makes a received copy the server's snapshot, and stops all other work on files (readSyncBulkPayload).
   * @param beganAt when the master forked, by its clock
   */
  storeCopy(head: Entry, replid: string, beganAt: number): void {
    const { disk, children } = this.#server;
    this.append();
    this.isDeferred = false;
    this.aof = "off";
    children.cancel("rewrite");
    children.cancel("save");
    if (disk.kind === "rdb") this.#write(beganAt, head, replid);
    if (disk.kind === "aof") disk.copy = { head, beganAt };
  }

  /** Starts a new append-only file after a copy was loaded (restartAOFAfterSYNC). */
  restartAof(): void {
    if (this.#server.disk.kind !== "aof") return;
    this.aof = this.#server.size?.reusesCopy === true ? "on" : "unfinished";
    if (this.aof === "on") this.#write();
    else this.rewrite();
  }

  /**
   * Adds new writes to the append-only file. The file's mtime becomes the time of the last write command. Real Redis
   * behaves alike: an fsync, restart, ping or Sentinel hello leaves the mtime unchanged (test/boot/data.test.ts).
   */
  append(): void {
    const { disk, loading, head, changedAt } = this.#server;
    if (this.aof === "on" && !loading && head.writes !== disk.head.writes) this.#write(changedAt);
  }

  #write(modifiedAt = this.#server.proc.wallMs, head = this.#server.head, replid = this.#server.replid): void {
    if (this.isDeferred) return;
    Object.assign(this.#server.disk, { head, replid, modifiedAt });
    this.savedWrites = head.writes;
    this.saves += 1;
  }
}
