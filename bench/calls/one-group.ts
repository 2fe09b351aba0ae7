/** Times the calls on a real cluster with one group, which has an archive, and one plain Redis. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { PATH } from "../../kube/paths.ts";
import { withLabels } from "../../kube/selector.ts";
import type { Pod } from "../../kube/types.ts";
import { ANNOTATION, HANDLERS_LABELS, SYSTEM_NAMESPACE } from "../../model/names.ts";
import { down, kubeconfigPath, up } from "../../scripts/cluster/cluster.ts";
import { ClientPod } from "../../scripts/driver/client-pod.ts";
import { Group, WHOLE_MS } from "../../scripts/driver/group.ts";
import { connectK8s, installFromSources, type K8s } from "../../scripts/driver/k8s.ts";
import { archiveAt, quickstartWith, untilArchived } from "../../scripts/driver/lost-namespace.ts";
import { giveStoreLogin, startStore } from "../../scripts/driver/store.ts";
import { waitUntil } from "../../scripts/driver/wait.ts";
import type { Random } from "../../test/simulation/world/random.ts";
import { forEachKey } from "../keys.ts";
import { ofGroups, ofKeys, ofManifests, ofRealPods, PERIOD_FILE, withoutInput } from "./calls.ts";
import type { Stopwatch } from "./stopwatch.ts";

const CLUSTER = "bench-calls";
const NAMESPACE = "default";
const IMAGE = "docker.io/library/redis:7";
const FEW = { prefix: "few", count: 100 } as const;

export async function withOneGroup(
  stopwatch: Stopwatch,
  random: Random,
  large: { readonly workloads: number; readonly keys: number },
): Promise<void> {
  await up({ name: CLUSTER, images: [IMAGE] });
  const k8s = connectK8s({ cluster: CLUSTER });
  try {
    stopwatch.useCluster(kubeconfigPath({ name: CLUSTER }));
    const group = await startGroup(k8s);
    await stopwatch.shell("redis-ha install --dry-run >install.yaml");
    await stopwatch.time("", withoutInput);
    const { items } = await k8s.kube.list<Pod>(PATH.pods(SYSTEM_NAMESPACE), { query: withLabels(HANDLERS_LABELS) });
    await stopwatch.time("1 group", [
      ...ofGroups("cache", items[0]?.metadata?.name ?? "", () => stopwatch.firstPaint("cache")),
      ...ofRealPods((await group.master()).name),
    ]);
    for (const count of new Set([1, large.workloads])) {
      const names = Array.from({ length: count }, (_, at) => `app-${random.integer(0, 9999)}-${at}`);
      const write = (file: string, make: (name: string) => string): void =>
        writeFileSync(join(stopwatch.folder, file), names.map(make).join("\n---\n"));
      write("annotated.yaml", (name) => quickstartWith({}).replaceAll("cache", name));
      write("plain.yaml", plainRedis);
      await stopwatch.time(counted(count, "workload"), ofManifests());
    }
    for (const count of new Set([1000, large.keys])) await withKeys(stopwatch, group, count, random);
  } finally {
    k8s.close();
    await down({ name: CLUSTER });
  }
}

export const counted = (count: number, noun: string): string =>
  `${count.toLocaleString("en-US")} ${noun}${count === 1 ? "" : "s"}`;

const plainRedis = (name: string): string =>
  quickstartWith({})
    .replace(`${ANNOTATION.cluster}:`, "team:")
    .replace("replicas: 3", "replicas: 1")
    .replace("ports:", 'args: [--dir, /tmp, --enable-debug-command, "yes", --repl-diskless-sync-delay, "0"]\n          ports:')
    .replaceAll("cache", name);

async function startGroup(k8s: K8s): Promise<Group> {
  await installFromSources(k8s, CLUSTER);
  await startStore(CLUSTER);
  await giveStoreLogin(k8s, NAMESPACE);
  await k8s.kubectl(["apply", "-f", "-"], { input: `${quickstartWith(archiveAt("calls"))}\n---\n${plainRedis("plain")}` });
  const group = new Group(k8s, await ClientPod.start(k8s, NAMESPACE), NAMESPACE);
  await untilWhole(group);
  return group;
}

const untilWhole = (group: Group): Promise<unknown> =>
  waitUntil("a whole group", 4 * WHOLE_MS, () => group.whole({ replicas: 2, sentinels: 3 }, { lists: false }));

async function withKeys(stopwatch: Stopwatch, group: Group, count: number, random: Random): Promise<void> {
  await untilWhole(group);
  const onKeys = async (keys: { prefix: string; count: number }, call: string): Promise<void> =>
    await forEachKey(group.client, await group.throughService(), keys, call);
  const set = `redis.call('SET', key, string.rep(redis.sha1hex(key), 2):sub(1, ${random.integer(20, 60)}))`;
  await onKeys(FEW, set);
  await onKeys({ prefix: "key", count: count - FEW.count }, set);
  await untilArchived(group);
  await stopwatch.shell(
    "redis-ha backup cache live.rdb --yes; kubectl exec -i deployment/plain -- sh -c 'cat >/tmp/dump.rdb && redis-cli debug reload nosave' <live.rdb",
  );
  const lose = async (): Promise<void> => {
    // The period must not reach back to the call that has brought these keys back.
    await untilArchived(group);
    const since = new Date().toISOString();
    await onKeys(FEW, "redis.call('DEL', key)");
    await untilArchived(group);
    writeFileSync(join(stopwatch.folder, PERIOD_FILE), `--since ${since} --until ${new Date().toISOString()}`);
  };
  for (const call of ofKeys(new Date().toISOString(), lose)) {
    await untilWhole(group);
    await stopwatch.time(counted(count, "key"), [call]);
  }
}
