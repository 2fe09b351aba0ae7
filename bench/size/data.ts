/** The dataset of `bench:size`. */
import { randomBytes } from "node:crypto";
import type { ClientPod, Target } from "../../scripts/driver/client-pod.ts";

const VALUE_BYTES = 2000;
/** Each value is a slice of this text. Redis compresses each value by itself, and finds no repetition in one. */
const RANDOM_TEXT = randomBytes(2 * VALUE_BYTES).toString("base64");
/** The keys of one script. A longer script would make the server look dead. */
const BATCH = 5000;
const SCRIPT_MS = 14_000;

const VALUE = `string.sub(ARGV[3], i % ${VALUE_BYTES} + 1, i % ${VALUE_BYTES} + ${VALUE_BYTES})`;
const counting = (condition: string): string =>
  `local count = 0 for i = tonumber(ARGV[1]), tonumber(ARGV[2]) do if ${condition} then count = count + 1 end end return count`;

export const keysIn = (megabytes: number): number => Math.ceil((megabytes * 1e6) / VALUE_BYTES);

/** Switches the append-only file off meanwhile, because it would be rewritten each time that it doubles. */
export async function fill(client: ClientPod, master: Target, keys: number): Promise<void> {
  await client.commands(master, [["CONFIG", "SET", "appendonly", "no"]], SCRIPT_MS);
  await countKeys(client, master, keys, `redis.call("SET", "k" .. i, ${VALUE})`);
  await client.commands(master, [["CONFIG", "SET", "appendonly", "yes"]], SCRIPT_MS);
}

/** Counts the keys of the dataset that the server lacks, or whose value has another length. */
export async function missingKeys(client: ClientPod, server: Target, keys: number): Promise<number> {
  return await countKeys(client, server, keys, `redis.call("STRLEN", "k" .. i) ~= ${VALUE_BYTES}`);
}

/** Evaluates a Lua condition for each key number `i`, and counts how often it holds. */
async function countKeys(client: ClientPod, server: Target, keys: number, condition: string): Promise<number> {
  let count = 0;
  for (let first = 1; first <= keys; first += BATCH) {
    const last = Math.min(keys, first + BATCH - 1);
    const script = ["EVAL", counting(condition), "0", String(first), String(last), RANDOM_TEXT];
    const [answer] = await client.commands(server, [script], SCRIPT_MS);
    if (answer === undefined || "error" in answer) throw new Error(`the keys from k${first} on: ${answer?.error}`);
    count += Number(answer.reply);
  }
  return count;
}
