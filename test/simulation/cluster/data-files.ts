/** Models docker/boot/data.sh: which of its files a starting server loads. */
import { HELD, MAX_LAG } from "../../../handlers/decide/rules/hold.ts";
import { STOP_MARK, STOP_PARAMETER } from "../../../handlers/decide/rules/stopping.ts";
import type { Disk } from "../servers/data.ts";
import type { RedisServer } from "../servers/redis.ts";

/** With `appendonly yes`, a snapshot is newer only if it began this many ms after the last change of the append-only file. */
const LATER_MS = 1000;

/** The fields of the boot report (model/servers/boot-report.ts) about the files. Their newest time is that of the data that is loaded. */
export function describeFiles({ kind, modifiedAt, origin, final }: Disk): string {
  const rdbAt = kind === "rdb" ? modifiedAt : 0;
  const aofAt = kind === "aof" ? modifiedAt : 0;
  // The model does not write the empty file that a server creates at its first start.
  const used = aofAt > 0 ? " aof-used=yes" : "";
  const savedAt = Math.floor(modifiedAt);
  const found = savedAt > 0 ? ` origin=${origin ?? `saved:${savedAt}:${savedAt}`}` : "";
  return `rdb=${Math.floor(rdbAt)}:1 aof=${Math.floor(aofAt)}:1 aof-on=${kind === "aof" ? "yes" : "no"}${used}${found}${final === undefined ? "" : ` final=${final}`}`;
}

/** Models final_position in stop-note.sh. The note of an earlier stop names an earlier master, so it need not be removed. */
export function noteStop(server: RedisServer, servers: readonly RedisServer[]): void {
  const master = servers.find(({ replid, isMaster, proc }) => isMaster && proc.alive && replid === server.replid);
  const isFinal = server.isMaster
    ? server.parameters.get(MAX_LAG) === HELD
    : server.parameters.get(STOP_PARAMETER) === STOP_MARK.saveNow && server.following.up && server.offset === master?.offset;
  const hasFile = server.disk.kind === "rdb" || (server.files.aof === "on" && server.children.running !== "rewrite");
  if (isFinal && hasFile) server.disk.final = `${server.replid}:${server.offset}`;
}

/** Models choose_data and snapshot_to_aof: a newer snapshot becomes the base of the append-only file. */
export function chooseData(disk: Disk): void {
  const { copy } = disk;
  if (copy === undefined || (disk.head.writes > 0 && disk.modifiedAt + LATER_MS >= copy.beganAt)) return;
  disk.head = copy.head;
  disk.modifiedAt = copy.beganAt;
}
