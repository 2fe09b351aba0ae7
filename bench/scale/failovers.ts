/** Measures failovers: from the death of a master's process until the master Service selects another pod. */
import { setTimeout as sleep } from "node:timers/promises";
import { connectKube } from "../../kube/client.ts";
import { PATH } from "../../kube/paths.ts";
import type { Service } from "../../kube/types.ts";
import { watchObjects } from "../../kube/watch.ts";
import { LABEL, masterName, masterServiceName } from "../../model/names.ts";
import { createLog } from "../../report/log.ts";
import type { Layout } from "../../test/cluster/layout.ts";
import type { ModelServers } from "./model-servers.ts";
import { NAMESPACE } from "./objects.ts";

/** A failover that takes longer counts as this long, in ms. */
const LONGEST_MS = 60_000;
/** The kubelet restarts a container about this long after its first failure, in ms. */
const RESTART_MS = 1000;
const PAUSE_MS = 1000;

/**
 * Kills `count` masters of these groups one after the other, and then a tenth of all masters together. Returns the
 * duration of each failover, in ms.
 */
export async function measureFailovers(
  layout: Layout,
  names: readonly string[],
  count: number,
  servers: ModelServers,
): Promise<{ alone: number[]; together: number[] }> {
  const kube = connectKube({ kubeconfig: layout.kubeconfig, userAgent: "bench" });
  const changed = new Map<string | undefined, (service: Service) => void>();
  const { log } = createLog({ level: "warn" });
  const path = PATH.services(NAMESPACE);
  const watch = watchObjects<Service>({
    kube,
    log,
    path,
    labelSelector: LABEL.cluster,
    onEvent: (_, one) => changed.get(one.metadata?.name)?.(one),
  });
  await watch.synced;
  const kill = async (name: string): Promise<{ ip: string; tookMs: Promise<number> }> => {
    const service = masterServiceName(name);
    const selected = (one: Service | undefined): string | undefined => one?.spec?.selector?.[LABEL.instance];
    const before = selected(watch.items().get(`${NAMESPACE}/${service}`));
    const moved = new Promise<number>((resolve) => {
      changed.set(service, (one) => {
        if (selected(one) !== before) resolve(Date.now());
      });
    });
    const { at, ip } = await servers.killMaster(masterName(NAMESPACE, name));
    return { ip, tookMs: Promise.race([moved, sleep(LONGEST_MS, at + LONGEST_MS, { ref: false })]).then((end) => end - at) };
  };
  const alone: number[] = [];
  for (let number = 0; number < count; number += 1) {
    const name = names[Math.floor((number * names.length) / count)] ?? "";
    const { ip, tookMs } = await kill(name);
    alone.push(await tookMs);
    await sleep(RESTART_MS);
    await servers.restart(masterName(NAMESPACE, name), ip);
    await sleep(PAUSE_MS);
  }
  const tenth = names.slice(-Math.ceil(names.length / 10));
  const together = await Promise.all(tenth.map(async (name) => (await kill(name)).tookMs));
  watch.stop();
  kube.close();
  return { alone, together };
}
