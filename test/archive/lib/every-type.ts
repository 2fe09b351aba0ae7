/** Data of each type that a server has, with each kind of expiry. */
import type { Server } from "./redis.ts";

const WRITES = [
  "SET type:string text EX 3600",
  "RPUSH type:list a b",
  "SADD type:set a b",
  "ZADD type:zset 1 a 2 b",
  "HSET type:hash a 1 b 2",
  "XADD type:stream 1-1 a 1",
  "XGROUP CREATE type:stream readers 0",
  "PFADD type:counter a b",
  "SETBIT type:bits 100000 1",
  // Redis 7.4 and Valkey 9
  "HEXPIRE type:hash 3600 FIELDS 1 a",
  // Redis 8.8
  "ARSET type:array 5 a",
  // Redis 8.12
  "SEXPIRE type:set 3600 MEMBERS 1 a",
  "BITCONVERT type:bits",
  "BLESS SET type:list NO-EVICT",
  // Valkey 9.2
  "PHSET type:paths /a/b FIELDS 1 a 1",
];

const hasCommand = async (server: Server, name: string): Promise<boolean> =>
  ((await server.call("COMMAND", "INFO", name)) as unknown[])[0] !== null;

/** Leaves out the commands that this server lacks. */
export async function addEveryType(server: Server): Promise<void> {
  for (const write of WRITES) {
    const [name = "", ...words] = write.split(" ");
    if (await hasCommand(server, name)) await server.call(name, ...words);
  }
}
