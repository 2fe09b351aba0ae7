/** Clients that know their Redis as `cache-0.cache-pods`, and what they must outlive. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect } from "vitest";
import { LABEL } from "../../../model/names.ts";
import { containerPid } from "../../../scripts/cluster/cluster.ts";
import { type K8s, PROJECT, signal } from "../../../scripts/driver/k8s.ts";
import { say, waitUntil } from "../../../scripts/driver/wait.ts";
import type { SeenByClient } from "../../../scripts/writer/named-client.ts";
import type { Cell } from "../../adoption-table.ts";
import { commandLine } from "./cli.ts";
import { type Plain, STEP_MS } from "./plain.ts";

export const POD_NAME = "cache-0.cache-pods";
export const ONE_POD: Cell = { kind: "StatefulSet", strategy: "default", pods: 1, storage: "memory" };

export interface Where {
  readonly k8s: K8s;
  readonly cluster: string;
  readonly namespace: string;
}

export interface NamedClients {
  /** Waits until both clients write, and returns what they saw since the last call. */
  writeAfter(step: string): Promise<SeenByClient>;
  stop(): void;
}

/** Runs scripts/writer/named-client.ts in the network of the pod `client`. */
export async function startNamedClients({ k8s, cluster, namespace }: Where, dnsCacheMs: number): Promise<NamedClients> {
  const { stdout: dnsServer } = await k8s.kubectl([
    "-n",
    "kube-system",
    "get",
    "service",
    "kube-dns",
    "-o",
    "jsonpath={.spec.clusterIP}",
  ]);
  const inPod = ["--net", `--target=${await containerPid(namespace, "client", "client", { name: cluster })}`];
  const clients = spawn("nsenter", [...inPod, process.execPath, join(PROJECT, "scripts/writer/named-client.ts")], {
    stdio: ["ignore", "inherit", "inherit", "ipc"],
    env: {
      ...process.env,
      REDIS_HOST: `${POD_NAME}.${namespace}.svc.cluster.local`,
      DNS_SERVER: dnsServer,
      DNS_CACHE_MS: String(dnsCacheMs),
    },
  });
  const writeAfter = async (step: string): Promise<SeenByClient> => {
    clients.send("");
    const [seen] = await once(clients, "message", { signal: AbortSignal.timeout(STEP_MS) }).catch((cause: unknown) => {
      throw new Error(`a client does not write after ${step}`, { cause });
    });
    say(`${step}: ${JSON.stringify(seen)}`);
    return seen;
  };
  return { writeAfter, stop: () => void clients.kill() };
}

/** A hand-over, a killed master and a restore. The clients must write again after each. */
export async function changeMasterThreeWays(
  { k8s, cluster, namespace }: Where,
  plain: Plain,
  clients: NamedClients,
  pods: number,
) {
  const redisHa = async (...words: string[]) => expect(await commandLine(cluster).run(...words)).toMatchObject({ code: 0 });
  const master = async () =>
    (await plain.pods()).find(({ metadata }) => metadata?.labels?.[LABEL.role] === "master")?.metadata?.name;

  await redisHa("switchover", "--yes", `${namespace}/cache`);
  await clients.writeAfter("a hand-over");
  await plain.untilGroup(pods);

  const killed = (await master()) ?? "";
  await signal(k8s, namespace, killed, "redis", "SIGKILL");
  await waitUntil("another master", STEP_MS, async () => expect((await master()) ?? killed).not.toBe(killed));
  await clients.writeAfter("kill -9");
  await plain.untilGroup(pods);

  const folder = mkdtempSync(join(tmpdir(), "redis-ha-backup-"));
  try {
    await redisHa("backup", `${namespace}/cache`, join(folder, "cache.rdb"));
    await redisHa("restore", `${namespace}/cache`, join(folder, "cache.rdb"), "--yes");
  } finally {
    rmSync(folder, { recursive: true });
  }
  await clients.writeAfter("a restore");
  await plain.untilGroup(pods);
}
