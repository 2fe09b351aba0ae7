/** Defines the faults that kill or stop the master's Redis process or the Sentinel processes. */
import { PATH } from "../../../kube/paths.ts";
import type { Pod } from "../../../kube/types.ts";
import { masterServiceName, REQUEST } from "../../../model/names.ts";
import { GUARD } from "../../../model/timing.ts";
import { limitMemory, oomKills } from "../../../scripts/cluster/cluster.ts";
import { waitUntil } from "../../../scripts/driver/wait.ts";
import { leader } from "../../../test/e2e/lib/handlers.ts";
import { stopAt } from "../../../test/e2e/lib/stop-at.ts";
import type { Faults, MatrixFault, Scene } from "../fault.ts";
import { kill, nameOf, ofBenchmark, others, seconds, sentinelPid, signalRedis, untilAnotherMaster, victimPid } from "./steps.ts";

const MEMORY_LIMIT = 64 * 2 ** 20;
/** A Lua script that allocates memory until the kernel kills Redis. It sends nothing to the replicas. */
const FILL_MEMORY = "local t = {} for i = 1, 1000000 do t[i] = string.rep('x', 1048576) .. i end return #t";
/**
 * The steps of a hand-over, in order. The first run kills the master at the first step, the second run at the second
 * step, and so on. The names come from transfer.ts and handover-by-votes.ts in handlers/act.
 */
const HANDOVER_STEPS = ["paused", "equal", "voted", "promoted", "agreed", "demoted", "patched", "routed", "cut"];
const REACHED_MS = 15_000;
/** Exit code after SIGKILL: 128 + 9. */
const KILLED_CODE = 137;

/**
 * Returns the ID of the master's current container. `untilKilledForMemory` needs the ID to ignore OOM kills of earlier
 * containers in the same pod.
 */
async function containerId({ stack, pod }: Scene): Promise<string> {
  const found = await stack.k8s.kube.get<Pod>(PATH.pods(stack.namespace, pod));
  const id = found.status?.containerStatuses?.find(({ name }) => name === "redis")?.containerID;
  if (id === undefined) throw new Error(`${pod} has no container redis yet`);
  return id;
}

/**
 * Waits until the kubelet reports the end of `container`, and checks that the kernel's OOM killer has run. The exit
 * code alone is no proof, because kill -9 gives the same code.
 * @param kills the kernel's count of OOM kills before the fault
 */
async function untilKilledForMemory({ stack, pod, note }: Scene, container: string, kills: number): Promise<void> {
  const ended = await waitUntil("the kernel to kill the master", 30_000, async () => {
    const found = await stack.k8s.kube.get<Pod>(PATH.pods(stack.namespace, pod));
    const status = found.status?.containerStatuses?.find(({ name }) => name === "redis");
    const ends = [status?.state?.terminated, status?.lastState?.terminated];
    const own = ends.find((end) => end?.containerID === container);
    if (own === undefined) throw new Error("its container still runs");
    return own;
  });
  note(`${ended.reason}, code ${ended.exitCode}, at ${ended.finishedAt}`);
  if (ended.exitCode !== KILLED_CODE || oomKills() === kills)
    throw new Error(
      `no death for memory: ${ended.reason}, code ${ended.exitCode}, and the kernel counts ${oomKills() - kills} more`,
    );
}

/**
 * Stops the master with SIGSTOP. A stop of more than `GUARD.stoppedMs` can cause a failover, which loses the writes
 * that the master has not sent to a replica.
 */
function stopped(stopS: number): MatrixFault {
  return {
    what: `SIGSTOP of the master for ${stopS} s`,
    allowed: stopS * 1000 > GUARD.stoppedMs ? "death" : "none",
    act: async (scene) => {
      await signalRedis(scene, scene.pod, "SIGSTOP");
      await seconds(stopS);
      await signalRedis(scene, scene.pod, "SIGCONT");
    },
  };
}

function sentinelsKilled(count: number): MatrixFault {
  return {
    what: `${count === 1 ? "one sentinel" : `${count} sentinels`} killed`,
    allowed: "none",
    act: async (scene) => {
      const pods = [...(await others(scene)).map(nameOf), scene.pod].slice(0, count);
      kill(...(await Promise.all(pods.map(async (pod) => await sentinelPid(scene, pod)))));
      await seconds(3);
    },
  };
}

/** Stops sentinels for 3 s, which puts them into TILT mode. In this mode a sentinel makes no decisions for 30 s. */
function tilted(count: number): MatrixFault {
  return {
    what: `${count === 1 ? "a sentinel" : `${count} sentinels`} in TILT (stopped for 3 s) while the master is killed`,
    allowed: "death",
    act: async (scene) => {
      const pods = [...(await others(scene)).map(nameOf), scene.pod].slice(0, count);
      const sentinels = await Promise.all(pods.map(async (pod) => await sentinelPid(scene, pod)));
      const master = await victimPid(scene);
      for (const pid of sentinels) process.kill(pid, "SIGSTOP");
      try {
        await seconds(3);
      } finally {
        for (const pid of sentinels) process.kill(pid, "SIGCONT");
      }
      await waitUntil("TILT", 5000, async () => {
        const inTilt = await scene.stack.group.inTilt();
        if (inTilt.length < count) throw new Error(`${inTilt.length} of ${count} sentinels are in TILT`);
      });
      kill(master);
      await untilAnotherMaster(scene);
    },
  };
}

export const PROCESSES: Faults = {
  kill9: ofBenchmark("kill9", "death"),
  "restart-empty": {
    what: "the master ends without saving, and its container restarts empty",
    allowed: "death",
    act: async (scene) => {
      const target = await scene.stack.group.at(scene.ip);
      // Ignore the error: SHUTDOWN closes the connection without a reply.
      await scene.client.commands(target, [["SHUTDOWN", "NOSAVE", "NOW", "FORCE"]]).catch(() => undefined);
      await untilAnotherMaster(scene);
    },
  },
  oom: {
    what: "the kernel kills the master for its memory",
    allowed: "death",
    act: async (scene) => {
      const { stack, pod, ip } = scene;
      const [container, kills] = [await containerId(scene), oomKills()];
      await limitMemory(stack.namespace, pod, "redis", MEMORY_LIMIT, { name: stack.cluster });
      const fillingMemory = scene.client.commands(await stack.group.at(ip), [["EVAL", FILL_MEMORY, "0"]]).catch(() => undefined);
      await untilKilledForMemory(scene, container, kills);
      await untilAnotherMaster(scene);
      await fillingMemory;
    },
  },
  "sigstop-3": stopped(3),
  "sigstop-8": stopped(8),
  "sigstop-30": stopped(30),
  "sentinels-1": sentinelsKilled(1),
  "sentinels-2": sentinelsKilled(2),
  "sentinels-3": sentinelsKilled(3),
  "master-and-sentinel": {
    what: "the master and a sentinel killed together",
    allowed: "death",
    varies: true,
    act: async (scene) => {
      // Kill the sentinel of a different pod in each run, to test that the failover works whichever sentinel is dead.
      const pods = [...(await others(scene)).map(nameOf), scene.pod];
      const pod = pods[scene.run % pods.length] ?? "";
      kill(await victimPid(scene), await sentinelPid(scene, pod));
      scene.note(`the sentinel of ${pod === scene.pod ? "the master's own pod" : "another pod"}`);
      await untilAnotherMaster(scene);
    },
  },
  "master-in-handover": {
    what: "the master killed during a switchover",
    allowed: "death",
    varies: true,
    act: async (scene) => {
      const { stack, run, note } = scene;
      const pid = await victimPid(scene);
      const step = HANDOVER_STEPS[run % HANDOVER_STEPS.length] ?? "";
      const breakpoint = await stopAt(stack.k8s, await leader(stack.k8s), { kind: "handover", step });
      try {
        await stack.k8s.kube.mergePatch(PATH.services(stack.namespace, masterServiceName(stack.group.cluster)), {
          metadata: { annotations: { [REQUEST.handover]: "any" } },
        });
        await breakpoint.reached(REACHED_MS);
        kill(pid);
        breakpoint.resume();
        note(`killed at: ${step}`);
        await untilAnotherMaster(scene);
      } finally {
        breakpoint.close();
      }
    },
  },
  tilt: tilted(1),
  "tilt-all": tilted(3),
};
