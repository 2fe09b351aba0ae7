/** Measures the memory and the open connections of the handlers' processes through /proc. */
import { readdirSync, readFileSync, readlinkSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import { PATH } from "../../kube/paths.ts";
import { withLabels } from "../../kube/selector.ts";
import type { Pod } from "../../kube/types.ts";
import { HANDLERS_LABELS, SYSTEM_NAMESPACE } from "../../model/names.ts";
import { containerPid } from "../../scripts/cluster/cluster.ts";
import type { K8s } from "../../scripts/driver/k8s.ts";
import type { Sample } from "./flat.ts";

const CONTAINER = "redis-ha";
const EVERY_MS = 5000;

export async function handlerPods(k8s: K8s): Promise<Pod[]> {
  return (await k8s.kube.list<Pod>(PATH.pods(SYSTEM_NAMESPACE), { query: withLabels(HANDLERS_LABELS) })).items;
}

/** The measurements of one process. */
export interface HandlerProcess {
  readonly pod: string;
  readonly pid: number;
  readonly samples: Sample[];
}

/** Measures each process of the handlers every few seconds, until `stop` is called. */
export class HandlersWatch {
  readonly processes = new Map<number, HandlerProcess>();
  readonly #k8s: K8s;
  readonly #cluster: string;
  readonly #loop: Promise<void>;
  #over = false;
  /** true while all groups are whole and no fault is active. Connection counts are compared only at such times */
  calm = true;

  constructor(k8s: K8s, cluster: string) {
    this.#k8s = k8s;
    this.#cluster = cluster;
    this.#loop = this.#run();
  }

  async stop(): Promise<readonly HandlerProcess[]> {
    this.#over = true;
    await this.#loop;
    return [...this.processes.values()];
  }

  async #run(): Promise<void> {
    while (!this.#over) {
      // Ignore errors: the API server may be stopped, or a process may end while it is measured. The next iteration
      // tries again.
      await this.#look().catch(() => undefined);
      await sleep(EVERY_MS);
    }
  }

  async #look(): Promise<void> {
    for (const { metadata } of await handlerPods(this.#k8s)) {
      const pod = metadata?.name ?? "";
      const pid = await containerPid(SYSTEM_NAMESPACE, pod, CONTAINER, { name: this.#cluster }).catch(() => undefined);
      if (pid === undefined) continue;
      const measured = this.processes.get(pid) ?? { pod, pid, samples: [] };
      this.processes.set(pid, measured);
      measured.samples.push({ at: Date.now(), rssMiB: residentMiB(pid), sockets: sockets(pid), calm: this.calm });
    }
  }
}

function residentMiB(pid: number): number {
  const [, kb = "0"] = /^VmRSS:\s+(\d+)/m.exec(readFileSync(`/proc/${pid}/status`, "utf8")) ?? [];
  return Math.round(Number(kb) / 102.4) / 10;
}

function sockets(pid: number): number {
  const folder = `/proc/${pid}/fd`;
  return readdirSync(folder).filter((fd) => {
    try {
      return readlinkSync(`${folder}/${fd}`).startsWith("socket:");
    } catch {
      return false; // it was closed just now
    }
  }).length;
}
