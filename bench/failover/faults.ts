/** The faults of the benchmark: how each one is caused and undone. */
import { PATH } from "../../kube/paths.ts";
import type { Pod } from "../../kube/types.ts";
import { heal, partition, poweroff, poweron } from "../../scripts/cluster/cluster.ts";
import { signal } from "../../scripts/driver/k8s.ts";
import { busyScript } from "../../test/e2e/lib/guard.ts";
import type { Stack } from "./stack.ts";

export interface Victim {
  readonly stack: Stack;
  /** the master's pod and its node */
  readonly pod: string;
  readonly node: string;
}

export interface Fault {
  readonly what: string;
  /**
   * - "sudden": asynchronous replication may lose unsent writes.
   * - "planned": no write may be lost.
   * - "silent": the master stops answering, but does not close its connections.
   */
  readonly kind: "sudden" | "planned" | "silent";
  make(victim: Victim): Promise<void>;
  /** Ends the fault, for example with SIGCONT after SIGSTOP. */
  undo?(victim: Victim): Promise<void>;
  /**
   * Whether the master's process ends and Kubernetes starts it again. Plain Sentinel may then keep it as master.
   * So a run without redis-ha also accepts the former master (`masterMayReturn` in stack.ts).
   */
  readonly endsProcess?: boolean;
  /** If true, the fault runs only when `--only` lists it. */
  readonly extra?: boolean;
  /** If true, the benchmark accepts any pod as the master after the fault, even the former master. */
  readonly anyMaster?: boolean;
  /** If true, the sentinels refuse the hello message of redis-ha. The other solutions skip the fault. */
  readonly withoutHello?: boolean;
  /** If true, the servers have `appendfsync always`, and the master must stay. It is compared only with a plain Redis. */
  readonly alwaysFsync?: boolean;
}

const kubectl = async ({ stack }: Victim, ...args: string[]): Promise<void> => {
  await stack.k8s.kubectl(["-n", stack.namespace, ...args], { timeoutMs: 310_000 });
};

const redisSignal =
  (name: NodeJS.Signals) =>
  async ({ stack, pod }: Victim): Promise<void> =>
    await signal(stack.k8s, stack.namespace, pod, "redis", name);

/** Gives the pod's image another spelling of its name. The kubelet then restarts the container, as it does for a resize. */
async function restartContainer(victim: Victim): Promise<void> {
  const { stack, pod } = victim;
  const { spec } = await stack.k8s.kube.get<Pod>(PATH.pods(stack.namespace, pod));
  const image = spec?.containers.find(({ name }) => name === "redis")?.image ?? "";
  const shortName = image.replace(/^docker\.io\//, "");
  if (/^[^/]*[.:][^/]*\//.test(shortName)) throw new Error(`the fault restart needs an image of docker.io, not ${image}`);
  await kubectl(victim, "set", "image", `pod/${pod}`, `redis=${shortName === image ? `docker.io/${image}` : shortName}`);
}

const BUSY = { seconds: 4, replyMs: 14_000 } as const;

async function keepBusy({ stack, ...master }: Victim): Promise<void> {
  const target = await stack.addressOf(master);
  const [answer] = (await stack.paths[0]?.client.commands(target, [busyScript(BUSY.seconds)], BUSY.replyMs)) ?? [];
  if (answer === undefined || "error" in answer) throw new Error(`the script did not run: ${answer?.error}`);
}

const PLAIN = {
  kill9: { what: "kill -9 of the master's process", kind: "sudden", endsProcess: true, make: redisSignal("SIGKILL") },
  delete: {
    what: "kubectl delete pod of the master",
    kind: "planned",
    endsProcess: true,
    make: async ({ stack, pod }) => await stack.k8s.kube.remove(PATH.pods(stack.namespace, pod)),
  },
  drain: {
    what: "kubectl drain of the master's node",
    kind: "planned",
    endsProcess: true,
    make: async ({ stack, node }) => {
      const options = ["--ignore-daemonsets", "--delete-emptydir-data", `--pod-selector=${stack.selector}`, "--timeout=60s"];
      try {
        await stack.k8s.kubectl(["drain", node, ...options]);
      } finally {
        await stack.k8s.kubectl(["uncordon", node]);
      }
    },
  },
  handover: {
    what: "switchover on request",
    kind: "planned",
    make: async ({ stack }) => await stack.handover(),
  },
  sigstop: {
    what: "SIGSTOP of the master",
    kind: "silent",
    make: redisSignal("SIGSTOP"),
    undo: redisSignal("SIGCONT"),
  },
  partition: {
    what: "the master's node cut off",
    kind: "silent",
    make: async ({ stack, node }) => await partition(node, { name: stack.cluster }),
    undo: async ({ stack, node }) => await heal(node, { name: stack.cluster }),
  },
  busy: { what: `the master runs a script of ${BUSY.seconds} s`, kind: "silent", anyMaster: true, make: keepBusy },
  poweroff: {
    what: "the master's node without power",
    kind: "silent",
    extra: true,
    make: async ({ stack, node }) => await poweroff(node, { name: stack.cluster }),
    undo: async ({ stack, node }) => await poweron(node, { name: stack.cluster }),
  },
  force: {
    what: "kubectl delete pod --force --grace-period=0",
    kind: "sudden",
    endsProcess: true,
    extra: true,
    make: async (victim) => await kubectl(victim, "delete", "pod", victim.pod, "--force", "--grace-period=0", "--wait=false"),
  },
  restart: {
    what: "the kubelet restarts the master's container",
    kind: "planned",
    endsProcess: true,
    extra: true,
    make: restartContainer,
  },
  rollout: {
    what: "kubectl rollout restart of the whole group",
    kind: "planned",
    extra: true,
    anyMaster: true,
    make: async (victim) => {
      await kubectl(victim, "rollout", "restart", victim.stack.workload);
      await kubectl(victim, "rollout", "status", victim.stack.workload, "--timeout=300s");
    },
  },
  all: {
    what: "all pods of the group deleted at once",
    kind: "planned",
    extra: true,
    anyMaster: true,
    make: async (victim) => await kubectl(victim, "delete", "pods", "-l", victim.stack.selector, "--wait=false"),
  },
} satisfies Record<string, Fault>;

const withoutHello = (fault: Fault): Fault => ({ ...fault, what: `${fault.what}, without the hello`, withoutHello: true });

export const FAULTS: Readonly<Record<string, Fault>> = {
  ...PLAIN,
  "kill9-always": { ...PLAIN.kill9, what: "kill -9 with `appendfsync always`", anyMaster: true, alwaysFsync: true },
  "kill9-no-hello": withoutHello(PLAIN.kill9),
  "delete-no-hello": withoutHello(PLAIN.delete),
};
