/** The faults of the fire drill. Each starts from a healthy group of three pods with the name `cache`. */
import { expect } from "vitest";
import { type Document, parseDocument } from "yaml";
import { PATH } from "../../../kube/paths.ts";
import type { Pod } from "../../../kube/types.ts";
import { ANNOTATION, DEPLOYMENT, LABEL } from "../../../model/names.ts";
import { containerPid } from "../../../scripts/cluster/cluster.ts";
import { WHOLE_MS } from "../../../scripts/driver/group.ts";
import { type K8s, SYSTEM } from "../../../scripts/driver/k8s.ts";
import { archiveAt, quickstartWith } from "../../../scripts/driver/lost-namespace.ts";
import { giveStoreLogin, startStore } from "../../../scripts/driver/store.ts";
import { waitUntil } from "../../../scripts/driver/wait.ts";

export interface Scene {
  readonly k8s: K8s;
  readonly cluster: string;
  readonly namespace: string;
  /** kubectl in the namespace; returns its output */
  kubectl(...args: string[]): Promise<string>;
  /** Registers a step that undoes the fault. It runs after the row, also after a failure. */
  atEnd(step: () => Promise<unknown>): void;
}

/** What the person on call finds out, and what no command of a runbook can do. */
export interface Caused {
  /** the values of the runbook's placeholders, besides NAMESPACE and GROUP */
  readonly words?: Readonly<Record<string, string>>;
  readonly repairOutside?: () => Promise<unknown>;
}

export interface Fault {
  readonly name: string;
  readonly alert: string;
  /** the labels of the alert, besides its name; `namespace` is checked for each alert that has `group` */
  readonly labels: Readonly<Record<string, string>>;
  /** the headings of the runbook below the alert's own chapter that apply */
  readonly sections?: readonly string[];
  /** other alerts that say something true about this fault. Every further one would mislead */
  readonly alsoTrue?: readonly string[];
  /** what the first line of `redis-ha status` says meanwhile */
  readonly status?: RegExp;
  /** what the page says meanwhile */
  readonly page?: string;
  /** the manifest of the group; default: the quickstart, which the rows share */
  readonly manifest?: (scene: Scene) => Promise<string>;
  readonly cause: (scene: Scene) => Promise<Caused>;
}

function quickstart(annotations: Readonly<Record<string, string>>, change: (manifest: Document) => void = () => {}): string {
  const manifest = parseDocument(quickstartWith(annotations));
  change(manifest);
  return String(manifest);
}

async function podsWith({ kubectl }: Scene, role?: string): Promise<string[]> {
  const selector = `${LABEL.cluster}=cache${role === undefined ? "" : `,${LABEL.role}=${role}`}`;
  return (await kubectl("get", "pods", "-l", selector, "-o", "jsonpath={.items[*].metadata.name}")).split(" ").filter(Boolean);
}

export const inRedis = async ({ kubectl }: Scene, pod: string, ...command: string[]): Promise<string> =>
  await kubectl("exec", pod, "-c", "redis", "--", ...command);

/** Stops a container's process, as if it hung. Returns the function that lets it go on. */
async function freeze(scene: Scene, namespace: string, pod: string, container: string): Promise<() => Promise<void>> {
  const pid = await containerPid(namespace, pod, container, { name: scene.cluster });
  const thaw = async (): Promise<void> => {
    // The runbook may have deleted the pod, and another process may have its ID by now.
    const now = await containerPid(namespace, pod, container, { name: scene.cluster }).catch(() => undefined);
    if (now === pid) process.kill(pid, "SIGCONT");
  };
  scene.atEnd(thaw);
  process.kill(pid, "SIGSTOP");
  return thaw;
}

const scaledDown =
  (deployment: string): Fault["cause"] =>
  async ({ k8s, atEnd }) => {
    const kubectl = async (...args: string[]): Promise<unknown> => await k8s.kubectl(["-n", SYSTEM, ...args]);
    atEnd(async () => {
      await kubectl("scale", "deployment", deployment, "--replicas=2");
      await kubectl("rollout", "status", "deployment", deployment);
    });
    await kubectl("scale", "deployment", deployment, "--replicas=0");
    return {};
  };

export const FAULTS: readonly Fault[] = [
  {
    name: "memory",
    alert: "RedisHaWritesRefused",
    labels: { group: "cache", cause: "maxmemory" },
    sections: ["Memory is full"],
    alsoTrue: ["RedisHaNearLimit"],
    status: /degraded {2}writes fail: the master \S+ has reached its maxmemory of 20 MiB/,
    page: "degraded",
    cause: async (scene) => {
      const [master = ""] = await podsWith(scene, "master");
      // The data alone must exceed the limit. Otherwise the handlers shrink the backlog, and writes succeed again.
      const push = "return redis.call('RPUSH', 'jobs', string.rep('x', 100000))";
      await inRedis(scene, master, "redis-cli", "-r", "220", "eval", push, "0");
      await inRedis(scene, master, "redis-cli", "config", "set", "maxmemory", "20mb");
      const answers = await inRedis(scene, master, "redis-cli", "eval", push, "0").catch(String);
      expect(answers).toContain("OOM command not allowed");
      return { words: { POD: master, KEY: "jobs" } };
    },
  },
  {
    name: "handlers",
    alert: "RedisHaDown",
    labels: {},
    cause: scaledDown(DEPLOYMENT.handlers),
  },
  {
    name: "webhook",
    alert: "RedisHaWebhookDown",
    labels: {},
    status: /ok {2}takes writes/,
    cause: scaledDown(DEPLOYMENT.webhook),
  },
  {
    name: "replica",
    alert: "RedisHaWritesAtReplica",
    labels: { group: "cache" },
    status: /degraded/,
    manifest: async () => quickstart({ [ANNOTATION.auth]: "none" }),
    cause: async ({ kubectl }) => {
      await kubectl("expose", "deployment", "cache", "--name=redis", "--port=6379", "--cluster-ip=None");
      // The resolver puts the pods of the own node first, and the master may be the only one there.
      const anyAddress = '"$(getent hosts redis | shuf -n 1 | cut -d " " -f 1)"';
      const write = `trap exit TERM; while sleep 0.5; do timeout 2 redis-cli -h ${anyAddress} incr n; done`;
      await kubectl("run", "writer", "--image=docker.io/library/redis:7", "--command", "--", "sh", "-c", write);
      return { words: { SERVICE: "redis" } };
    },
  },
  {
    name: "quorum",
    alert: "RedisHaQuorumLost",
    labels: { group: "cache" },
    status: /degraded {2}takes writes/,
    // The warning Stalled names the sentinels that hang.
    alsoTrue: ["RedisHaWarningStands"],
    // The kubelet waits for the whole grace period before it kills a stopped process.
    manifest: async () =>
      quickstart({}, (manifest) => manifest.setIn(["spec", "template", "spec", "terminationGracePeriodSeconds"], 15)),
    cause: async (scene) => {
      const replicas = await podsWith(scene, "replica");
      for (const pod of replicas) await freeze(scene, scene.namespace, pod, "redis-ha-sentinel");
      return { words: { POD: replicas[0] ?? "" } };
    },
  },
  {
    name: "disk",
    alert: "RedisHaWritesRefused",
    labels: { group: "cache", cause: "cannot-save" },
    sections: ["The disk is full"],
    alsoTrue: ["RedisHaWarningStands"],
    status: /writes fail: the master \S+ cannot save its data/,
    manifest: async () =>
      quickstart({}, (manifest) => {
        const pod = ["spec", "template", "spec"];
        manifest.setIn([...pod, "volumes"], [{ name: "data", emptyDir: { medium: "Memory", sizeLimit: "8Mi" } }]);
        manifest.setIn([...pod, "containers", 0, "volumeMounts"], [{ name: "data", mountPath: "/data" }]);
      }),
    cause: async (scene) => {
      // The replicas come first. A master hands its role over to a replica that can still save.
      for (const pod of [...(await podsWith(scene, "replica")), ...(await podsWith(scene, "master"))])
        await inRedis(scene, pod, "sh", "-c", "head -c 9000000 /dev/zero > /data/old-dump.rdb; redis-cli bgsave");
      return { words: { FILE: "old-dump.rdb" } };
    },
  },
  {
    name: "halt",
    alert: "RedisHaGroupHalted",
    labels: { group: "cache" },
    // Both hold while the new pods start.
    alsoTrue: ["RedisHaGroupMasterless", "RedisHaQuorumLost", "RedisHaReplicaMissing"],
    status: /halted {2}writes fail/,
    manifest: async () => quickstart({ [ANNOTATION.recovery]: "manual" }),
    cause: async (scene) => {
      await scaleToZero(scene);
      await scene.kubectl("scale", "deployment", "cache", "--replicas=3");
      const pod = await waitUntil("a new pod", WHOLE_MS, async () => (await podsWith(scene))[0] ?? Promise.reject("none yet"));
      return { words: { POD: pod } };
    },
  },
  {
    name: "store",
    alert: "RedisHaArchiveBehind",
    labels: { group: "cache" },
    // The archiver cannot merge either, which the warning ArchiveWarning says until its next try.
    alsoTrue: ["RedisHaWarningStands"],
    status: /takes writes/,
    manifest: async ({ k8s, cluster, namespace }) => {
      await startStore(cluster);
      await giveStoreLogin(k8s, namespace);
      return quickstart(archiveAt(namespace));
    },
    cause: async (scene) => {
      const [store] = (await scene.k8s.kube.list<Pod>(PATH.pods("storage"))).items;
      const repairOutside = await freeze(scene, "storage", store?.metadata?.name ?? "", "minio");
      await inRedis(scene, "deployment/cache", "redis-cli", "-h", "cache-master", "set", "unarchived", "yes");
      return { repairOutside };
    },
  },
];

export async function scaleToZero(scene: Scene): Promise<void> {
  await scene.kubectl("scale", "deployment", "cache", "--replicas=0");
  await waitUntil("all pods to end", WHOLE_MS, async () => expect(await podsWith(scene)).toEqual([]));
}
