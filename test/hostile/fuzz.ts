/**
 * Fuzzes the handlers' Redis and Sentinel connections with random replies, and prints the result as a line of JSON.
 * Unlike redis-ha (docs/design/security.md), this process also exits on an uncaught exception from ioredis.
 * Usage: `scripts/node test/hostile/fuzz.ts [REPLIES] [SEED]`
 */
import { setTimeout as sleep } from "node:timers/promises";
import { decide } from "../../handlers/decide/decide.ts";
import { GroupLinks } from "../../handlers/observe/servers/group-links.ts";
import { SentinelHints } from "../../handlers/observe/servers/sentinel-hints.ts";
import { freshMemory } from "../../model/memory.ts";
import { expand } from "../scenarios/expand.ts";
import { startHostile } from "./start.ts";

const wanted = Number(process.argv[2] ?? 100_000);
const seed = Number(process.argv[3] ?? Date.now() % 1_000_000);
console.error(`seed ${seed}`);
const servers = await startHostile("random", seed, 20);
const mib = (): number => Math.round(process.memoryUsage().rss / 2 ** 20);
const healthy = expand({ redis: { a: "master 1000" }, sentinels: { a: "a 7" } });
const hints = new SentinelHints();
const invalid = new Set<string>();
let sent = 0;
/** The baseline memory use in MiB. It is measured after a warm-up with a tenth of the replies. */
let baseline = 0;
/** The peak memory use (RSS) so far, in MiB. */
let peak = 0;

/**
 * Reads from the servers and makes a plan eight times, as a group's loop does. Each call opens new connections, to
 * avoid the reconnect backoff of several seconds after an invalid reply.
 */
async function group(): Promise<void> {
  const links = new GroupLinks({
    masterName: "ns.cache",
    wake: () => undefined,
    onEvent: (event) => hints.add(event, "ns.cache"),
  });
  links.sync(servers.pods, "password");
  let memory = freshMemory(Date.now());
  for (let round = 0; round < 8; round += 1) {
    await sleep(10);
    const members = await links.read(servers.pods);
    const at = Date.now();
    const plan = decide({ ...healthy, at, members, hint: hints.hint(at), epochHeard: hints.epochHeard }, memory);
    memory = plan.memory;
    for (const { redis } of members) if (redis?.state === "invalid") invalid.add(redis.invalidReply ?? "");
  }
  links.close();
}

const groups = Array.from({ length: 10 }, async () => {
  while (sent < wanted) await group();
});
while (sent < wanted) {
  await sleep(100);
  sent = await servers.sent();
  peak = Math.max(peak, mib());
  if (baseline === 0 && sent > wanted / 10) baseline = mib();
}
await Promise.all(groups);
servers.stop();
console.log(JSON.stringify({ seed, replies: sent, rssMiB: { baseline, peak }, invalid: [...invalid] }));
process.exit(0);
