/** Runs clients without any setting (scripts/writer/default-client.ts) against a group's master Service. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { isIPv6 } from "node:net";
import { join } from "node:path";
import { containerPid } from "../cluster/cluster.ts";
import type { Gaps } from "../writer/default-client.ts";
import { type Group, WHOLE_MS } from "./group.ts";
import { PROJECT } from "./k8s.ts";

export interface DefaultClients {
  /** Waits until each client has got on, and returns their longest silences. */
  goOn(): Promise<Gaps>;
  stop(): void;
}

/** @param pod the client pod whose network they use */
export async function startDefaultClients(group: Group, cluster: string, pod: string): Promise<DefaultClients> {
  const { port, password = "" } = await group.throughService();
  const ip = (await group.service()).spec?.clusterIP ?? "";
  const host = isIPv6(ip) ? `[${ip}]` : ip;
  const inPod = ["--net", `--target=${await containerPid(group.namespace, pod, "client", { name: cluster })}`];
  const clients = spawn("nsenter", [...inPod, process.execPath, join(PROJECT, "scripts/writer/default-client.ts")], {
    stdio: ["ignore", "inherit", "inherit", "ipc"],
    env: { ...process.env, REDIS_URL: `redis://:${encodeURIComponent(password)}@${host}:${port}` },
  });
  const goOn = async (): Promise<Gaps> => {
    clients.send("");
    const [gaps] = await once(clients, "message", { signal: AbortSignal.timeout(WHOLE_MS) }).catch((cause: unknown) => {
      throw new Error(`the clients have hung for ${WHOLE_MS / 1000} s`, { cause });
    });
    return gaps;
  };
  return { goOn, stop: () => void clients.kill() };
}
