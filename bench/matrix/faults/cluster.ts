/** Faults and planned work in Kubernetes: pods, roll-outs, handlers, the API server, disks, addresses. */
import { readdirSync, rmSync, writeFileSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import { PATH } from "../../../kube/paths.ts";
import type { Pod } from "../../../kube/types.ts";
import { REDIS_PORT } from "../../../model/names.ts";
import { giveNext, signalDaemon } from "../../../scripts/cluster/cluster.ts";
import { SYSTEM } from "../../../scripts/driver/k8s.ts";
import { waitUntil } from "../../../scripts/driver/wait.ts";
import type { Faults, MatrixFault, Scene } from "../fault.ts";
import { handlerPids, kill, ofBenchmark, seconds, untilAnotherMaster, victimPid } from "./steps.ts";

const MIB = Buffer.alloc(2 ** 20, "x");
/** The time from the master's death to the second fault, in ms. A failover is under way then. */
const DURING_MS = 30;

async function scale({ stack }: Scene, replicas: number): Promise<void> {
  const { k8s, namespace, workload } = stack;
  await k8s.kubectl(["-n", namespace, "scale", workload, `--replicas=${replicas}`]);
  await waitUntil(`${replicas} pods`, 120_000, async () => {
    const pods = await stack.group.pods({ terminating: true });
    if (pods.length !== replicas) throw new Error(`${pods.length} pods`);
  });
}

const TAINT = "redis-ha-test/full=yes";
const OTHER_REDIS_KEYS = 100;

/** A redis of another application, without a password and with its own data. */
const OTHER_REDIS = {
  metadata: { name: "stranger", labels: { app: "stranger" } },
  spec: {
    terminationGracePeriodSeconds: 0,
    containers: [
      {
        name: "redis",
        image: "docker.io/library/redis:7",
        imagePullPolicy: "IfNotPresent",
        args: ["--protected-mode", "no", "--enable-debug-command", "yes"],
      },
    ],
  },
};

/**
 * Checks that the other application's Redis still has its own data. A changed role does not fail the run, because it
 * cannot be prevented. The sentinels still list the address as a replica, and send REPLICAOF to it after 8 s. A Redis
 * without a password accepts that command.
 */
async function otherRedisKeepsItsData(scene: Scene, ip: string): Promise<void> {
  const target = { host: ip, port: REDIS_PORT };
  const info = String(await scene.client.command(target, "INFO", "replication"));
  if (!info.includes("role:master")) scene.note("a sentinel made the redis of another application a replica");
  // A replica without a link to its master still shows its data.
  const size = await scene.client.command(target, "DBSIZE");
  if (size !== OTHER_REDIS_KEYS)
    throw new Error(`the other application's redis at the old address has ${size} keys instead of ${OTHER_REDIS_KEYS}`);
}

async function reuseAddress(scene: Scene): Promise<void> {
  const { stack, node, ip, pod } = scene;
  const { k8s, namespace, cluster } = stack;
  const otherPod = PATH.pods(namespace, "stranger");
  // Keep the replacement pod off this node, so that it cannot take the old master's IP address. Use a taint, because
  // redis-ha reacts to a cordon by moving the master.
  await k8s.kubectl(["taint", "node", node, `${TAINT}:NoSchedule`]);
  try {
    await k8s.kubectl(["-n", namespace, "delete", "pod", pod, "--force", "--grace-period=0"]);
    await waitUntil("the address to be free", 60_000, async () => giveNext(ip, { name: cluster, node }));
    await k8s.kube.create(PATH.pods(namespace), { ...OTHER_REDIS, spec: { ...OTHER_REDIS.spec, nodeName: node } });
    await waitUntil("the other application's redis at that address", 30_000, async () => {
      const found = await k8s.kube.get<Pod>(otherPod);
      if (found.status?.phase !== "Running") throw new Error(`the pod is ${found.status?.phase}`);
      if (found.status.podIP !== ip) throw new Error(`it got ${found.status.podIP}, not ${ip}`);
    });
    await waitUntil("its data", 10_000, async () => {
      await scene.client.command({ host: ip, port: REDIS_PORT }, "DEBUG", "POPULATE", String(OTHER_REDIS_KEYS));
    });
  } finally {
    await k8s.kubectl(["taint", "node", node, `${TAINT}:NoSchedule-`], { allowFailure: true });
  }
  await waitUntil("the group to be whole beside it", 60_000, async () => await stack.whole());
  // Give the sentinels time to turn the other application's Redis into a replica. They try that after 8 s.
  await seconds(10);
  await otherRedisKeepsItsData(scene, ip);
  await k8s.kubectl(["-n", namespace, "delete", "pod", "stranger", "--force", "--grace-period=0"]);
}

/**
 * Fills the master's disk, so that saving fails and redis-ha demotes the master. The demoted server then exits on the
 * disk error (replica-ignore-disk-write-errors) and restarts with a new PID. So the cleanup must look up the disk's
 * path under /proc/PID again.
 */
async function fillDisk(scene: Scene): Promise<void> {
  const disk = async (): Promise<string> => `/proc/${await victimPid(scene)}/root/data`;
  const folder = await disk();
  const full = `${folder}/full`;
  try {
    for (;;) writeFileSync(full, MIB, { flag: "a" });
  } catch (error) {
    scene.note(`${error instanceof Error && "code" in error ? error.code : error} with ${readdirSync(folder).join(", ")}`);
  }
  try {
    const target = await scene.stack.group.at(scene.ip);
    await scene.client.command(target, "BGSAVE");
    await seconds(20);
  } finally {
    await waitUntil("the disk to be free again", 60_000, async () => rmSync(`${await disk()}/full`));
  }
  // After a successful save the server takes writes again.
  await scene.client.command(await scene.stack.group.at(scene.ip), "BGSAVE").catch(() => undefined);
}

function apiStopped(time: number, during: boolean): MatrixFault {
  return {
    what: `the API server stopped for ${time} s, ${during ? `from ${DURING_MS} ms after the master's death on` : "nothing else"}`,
    allowed: during ? "death" : "none",
    act: async (scene) => {
      const server = (signal: NodeJS.Signals): void =>
        signalDaemon("control-plane", "kube-apiserver", signal, { name: scene.stack.cluster });
      if (during) {
        kill(await victimPid(scene));
        await sleep(DURING_MS);
      }
      server("SIGSTOP");
      try {
        await seconds(time);
      } finally {
        server("SIGCONT");
      }
    },
  };
}

export const CLUSTER: Faults = {
  delete: ofBenchmark("delete", "none"),
  force: ofBenchmark("force", "death"),
  drain: ofBenchmark("drain", "none"),
  handover: ofBenchmark("handover", "none"),
  rollout: ofBenchmark("rollout", "none"),
  "scale-1": {
    what: "scaled to one replica and back to three",
    allowed: "none",
    act: async (scene) => {
      await scale(scene, 1);
      await seconds(3);
      await scale(scene, 3);
    },
  },
  all: ofBenchmark("all", "none"),
  "handler-1": {
    what: "the leading handler killed together with the master",
    allowed: "death",
    act: async (scene) => {
      const [leading = 0] = await handlerPids(scene);
      kill(await victimPid(scene), leading);
      await untilAnotherMaster(scene);
    },
  },
  "handler-2": {
    what: `both handlers killed ${DURING_MS} ms after the master, during the failover`,
    allowed: "death",
    act: async (scene) => {
      const handlers = await handlerPids(scene);
      kill(await victimPid(scene));
      await sleep(DURING_MS);
      kill(...handlers);
      await untilAnotherMaster(scene);
    },
  },
  "handlers-restart": {
    what: "a rollout of the handlers, and the master killed in it",
    allowed: "death",
    varies: true,
    act: async (scene) => {
      const { k8s } = scene.stack;
      const pid = await victimPid(scene);
      await k8s.kubectl(["-n", SYSTEM, "rollout", "restart", "deployment/redis-ha-handlers"]);
      const later = 1 + (scene.run % 4);
      await seconds(later);
      kill(pid);
      scene.note(`killed ${later} s after its begin`);
      await untilAnotherMaster(scene);
      await k8s.kubectl(["-n", SYSTEM, "rollout", "status", "deployment/redis-ha-handlers", "--timeout=120s"], {
        timeoutMs: 130_000,
      });
    },
  },
  "api-stop": apiStopped(60, true),
  "api-stop-calm": apiStopped(30, false),
  "disk-full": {
    what: "the disk of the master full for 20 s while it saves",
    allowed: "none",
    smallDisk: true,
    act: fillDisk,
  },
  "address-reuse": {
    what: "the master's pod deleted by force, and another application's redis gets its address",
    allowed: "death",
    act: reuseAddress,
  },
};
