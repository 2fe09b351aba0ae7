/** The figures of the archive that need a cluster: the writes that a lost namespace costs, and the gap of a failover. */
import { ARCHIVER } from "../../model/settings/archive-settings.ts";
import { down, up } from "../../scripts/cluster/cluster.ts";
import { containerPid } from "../../scripts/cluster/containers.ts";
import { ClientPod } from "../../scripts/driver/client-pod.ts";
import { type Group, WHOLE_MS } from "../../scripts/driver/group.ts";
import { connectK8s, installFromSources, signal } from "../../scripts/driver/k8s.ts";
import {
  archiveAt,
  type Comeback,
  loseAndReturn,
  quickstartWith,
  startInNewNamespace,
  untilArchived,
} from "../../scripts/driver/lost-namespace.ts";
import { startStore } from "../../scripts/driver/store.ts";
import { say, waitUntil } from "../../scripts/driver/wait.ts";
import { underFault } from "../../test/e2e/lib/fault.ts";
import { makeNamespace } from "../../test/e2e/lib/namespace.ts";

const CLUSTER = "bench-archive";
const EXPECTED = { replicas: 2, sentinels: 3 };
const KILLS = 7;

export interface OnCluster {
  readonly lostNamespace: readonly Comeback[];
  readonly frozenFirst: readonly Comeback[];
  /** after kill -9 of the master; both groups take turns */
  readonly gapsMs: { readonly plain: readonly number[]; readonly archived: readonly number[] };
}

export async function measureOnCluster(runs: number): Promise<OnCluster> {
  await up({ name: CLUSTER, restartBackoffMaxS: 1 });
  const k8s = connectK8s({ cluster: CLUSTER });
  try {
    await installFromSources(k8s, CLUSTER);
    await startStore(CLUSTER);
    const client = await ClientPod.start(k8s, await makeNamespace(k8s));
    const manifest = quickstartWith(archiveAt("bench"));
    let archived = await startInNewNamespace(k8s, client, "archived", manifest);
    const lose = async (times: number, first?: typeof freeze): Promise<Comeback[]> => {
      const comebacks: Comeback[] = [];
      for (let run = 1; run <= times; run++) {
        const { group, comeback } = await loseAndReturn(archived, manifest, first);
        archived = group;
        comebacks.push(comeback);
        say(`lost namespace ${run} of ${times}: ${JSON.stringify(comeback)}`);
      }
      return comebacks;
    };
    const lostNamespace = await lose(runs);
    const frozenFirst = await lose(Math.min(runs, KILLS), freeze);
    await client.command(await archived.throughService(), "FLUSHALL", "ASYNC");
    const plain = await startInNewNamespace(k8s, client, "plain", quickstartWith({}));
    const gapsMs = { plain: [] as number[], archived: [] as number[] };
    for (let kill = 0; kill < Math.min(runs, KILLS); kill++) {
      gapsMs.plain.push(await gapOfKill(plain));
      await untilArchived(archived);
      gapsMs.archived.push(await gapOfKill(archived));
    }
    return { lostNamespace, frozenFirst, gapsMs };
  } finally {
    k8s.close();
    await down({ name: CLUSTER });
  }
}

/** Stops all servers and archivers at once, as a loss of power would. A deletion alone leaves time to store the last writes. */
async function freeze(group: Group): Promise<void> {
  const pids = (await group.pods()).flatMap(({ metadata }) =>
    ["redis", ARCHIVER.container].map((container) =>
      containerPid(group.namespace, metadata?.name ?? "", container, { name: CLUSTER }),
    ),
  );
  for (const pid of await Promise.all(pids)) process.kill(pid, "SIGSTOP");
}

async function gapOfKill(group: Group): Promise<number> {
  const { k8s, client, namespace } = group;
  await waitUntil("a whole group", WHOLE_MS, async () => await group.whole(EXPECTED));
  await client.startWriters(await group.throughService());
  const kill = (pod: string): Promise<void> => signal(k8s, namespace, pod, "redis", "SIGKILL");
  const { window } = await underFault(group, `kill -9 in ${namespace}`, EXPECTED, kill);
  await client.stopWriters();
  return window.gapMs;
}
