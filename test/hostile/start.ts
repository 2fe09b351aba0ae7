/** Starts servers that misbehave on purpose (server.ts), and returns fake pods with their addresses. */
import { type ChildProcess, fork } from "node:child_process";
import { once } from "node:events";
import { join } from "node:path";
import type { PodFact } from "../../model/facts.ts";
import { SENTINEL_PORT } from "../../model/names.ts";
import { expand } from "../scenarios/expand.ts";
import { reserveNetwork } from "../servers/network.ts";

const REDIS_PORT = 26378;

export interface HostileServers {
  readonly pods: readonly PodFact[];
  /** the number of replies that the servers have sent; only the kinds `random` and `changing` count them */
  sent(): Promise<number>;
  stop(): void;
}

/**
 * Resolves when the servers listen.
 * @param kind see KINDS in server.ts
 * @param count the number of pods, each with a redis and a sentinel
 */
export async function startHostile(kind: string, seed: number, count: number): Promise<HostileServers> {
  const [sample] = expand({ redis: { a: "master 1000" }, sentinels: { a: "a 7" } }).members;
  if (sample === undefined) throw new Error("no pod");
  const network = await reserveNetwork();
  const pods = Array.from({ length: count }, (_, at) => {
    const name = `hostile-${at}`;
    return { ...sample.pod, name, uid: `${kind}-${name}`, ip: `${network}.${at + 1}`, port: REDIS_PORT };
  });
  const addresses = pods.flatMap(({ ip, port }) => [`${ip}:${port}`, `${ip}:${SENTINEL_PORT}`]);
  const child: ChildProcess = fork(join(import.meta.dirname, "server.ts"), [kind, String(seed), ...addresses]);
  const ended = once(child, "exit").then(() => Promise.reject(new Error(`the hostile servers (${kind}) ended`)));
  ended.catch(() => undefined);
  const answer = async (): Promise<unknown> => (await Promise.race([once(child, "message"), ended]))[0];
  await answer();
  return {
    pods,
    sent: async () => {
      child.send("sent?");
      return Number(await answer());
    },
    stop: () => void child.kill("SIGKILL"),
  };
}
