/** Writes or deletes many keys through a client pod. */
import type { ClientPod } from "../scripts/driver/client-pod.ts";

/** A longer script would make the master look silent. */
const KEYS_AT_ONCE = 20_000;

/** @param call Lua, which gets `key`: PREFIX:1 and so on */
export async function forEachKey(
  client: ClientPod,
  server: Parameters<ClientPod["commands"]>[0],
  { prefix, count }: { readonly prefix: string; readonly count: number },
  call: string,
): Promise<void> {
  for (let from = 0; from < count; from += KEYS_AT_ONCE) {
    const script = `for i = ${from + 1}, ${Math.min(count, from + KEYS_AT_ONCE)} do local key = '${prefix}:' .. i ${call} end`;
    const [answer] = await client.commands(server, [["EVAL", script, "0"]], 10_000);
    if (answer === undefined || "error" in answer) throw new Error(`${script}: ${answer?.error}`);
  }
}
