/** Runs client/main.ts in a node's network, with the DNS of a pod. So it keeps its ledger when that node is drained. */
import { spawn } from "node:child_process";
import { EventEmitter, once } from "node:events";
import { join } from "node:path";
import { nodeCommand } from "../../scripts/cluster/cluster.ts";
import { withClusterDns } from "../../scripts/driver/cluster-dns.ts";
import type { Login } from "./client/libraries.ts";
import type { Calls } from "./client/main.ts";
import { startDnsCache } from "./dns-cache.ts";

/** This node never loses its power. */
export const CLIENT_NODE = "node-1";
const ANSWER_MS = 180_000;

export interface RunningClient {
  call<Name extends keyof Calls>(name: Name, ...args: Parameters<Calls[Name]>): Promise<Awaited<ReturnType<Calls[Name]>>>;
  stop(): void;
}

export function startClient(application: string, login: Login, { cluster, namespace, folder, hasDnsCache }): RunningClient {
  const dnsCache = hasDnsCache ? startDnsCache(cluster, CLIENT_NODE) : undefined;
  const withDns = withClusterDns(namespace, folder, dnsCache?.address);
  const main = [process.execPath, join(import.meta.dirname, "client/main.ts"), application, JSON.stringify(login)];
  const [program = "", ...words] = nodeCommand(CLIENT_NODE, [...withDns, ...main], { name: cluster });
  const child = spawn(program, words, { stdio: ["ignore", "inherit", "inherit", "ipc"], serialization: "advanced" });
  const answers = new EventEmitter();
  child.on("message", (answer: { id: string }) => answers.emit(answer.id, answer));
  return {
    call: async (name, ...args) => {
      const id = crypto.randomUUID();
      child.send({ id, name, args });
      const [{ result, error }] = await once(answers, id, { signal: AbortSignal.timeout(ANSWER_MS) }).catch(() => {
        throw new Error(`the client of ${application} has not finished ${name} within ${ANSWER_MS / 1000} s`);
      });
      if (error !== undefined) throw new Error(error);
      return result;
    },
    stop: () => {
      child.kill();
      dnsCache?.stop();
    },
  };
}
