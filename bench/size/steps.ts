/** What `bench:size` does to a set-up. Each step returns when the set-up is whole again. */
import { ANNOTATION } from "../../model/names.ts";
import { containerPid } from "../../scripts/cluster/cluster.ts";
import { PODS } from "../scale/real/workloads.ts";
import type { KindName } from "../throughput/setups.ts";
import type { SetUp, Whole } from "./setup.ts";

export interface Step {
  readonly what: string;
  /** the set-ups that have this step; default: all */
  readonly kinds?: readonly KindName[];
  /** A server dies without warning, so its last writes may be lost. */
  readonly sudden?: boolean;
  /** The step runs only if `--only` names it. */
  readonly extra?: boolean;
  /** No step can follow this one, so `--runs` does not repeat it. */
  readonly last?: boolean;
  run(setUp: SetUp, before: Whole, cluster: string): Promise<Whole>;
}

/** In the order in which they run. */
export const STEPS: Readonly<Record<string, Step>> = {
  adoption: {
    what: "one pod becomes three",
    kinds: ["bare", "redis-ha"],
    async run(setUp, { members }) {
      if (setUp.kind === "bare") {
        await setUp.kubectl("scale", setUp.workload, `--replicas=${PODS}`);
        return await setUp.untilWhole(PODS);
      }
      await setUp.kubectl("annotate", setUp.workload, `${ANNOTATION.cluster}=cache`, `${ANNOTATION.replicas}=${PODS}`);
      return await setUp.untilWhole(PODS, members);
    },
  },
  delete: {
    what: "the master's pod is deleted",
    async run(setUp, { master, members }) {
      await setUp.kubectl("delete", "pod", master.pod, "--wait=false");
      return await setUp.untilWhole(members.length, [master]);
    },
  },
  crash: {
    what: "`kill -9` of the master",
    sudden: true,
    async run(setUp, { master, members }, cluster) {
      process.kill(await containerPid(setUp.client.namespace, master.pod, "redis", { name: cluster }), "SIGKILL");
      return await setUp.untilWhole(members.length, [master]);
    },
  },
  rollout: {
    what: "rollout",
    async run(setUp, { members }) {
      await setUp.kubectl("rollout", "restart", setUp.workload);
      return await setUp.untilWhole(members.length, members);
    },
  },
  outage: {
    what: "all containers are killed",
    sudden: true,
    async run(setUp, { members }, cluster) {
      const pids = (await setUp.pods()).flatMap(({ metadata, status }) => {
        const containers = [...(status?.containerStatuses ?? []), ...(status?.initContainerStatuses ?? [])];
        const running = containers.filter(({ state }) => state?.running !== undefined);
        return running.map(({ name }) => containerPid(setUp.client.namespace, metadata?.name ?? "", name, { name: cluster }));
      });
      for (const pid of await Promise.all(pids)) process.kill(pid, "SIGKILL");
      return await setUp.untilWhole(members.length, members);
    },
  },
  stop: {
    what: "scaled to 0 and back",
    extra: true,
    async run(setUp, { members }) {
      await setUp.kubectl("scale", setUp.workload, "--replicas=0");
      await setUp.until("the end of all pods", async () => {
        const { length } = await setUp.pods();
        if (length > 0) throw new Error(`${length} are left`);
      });
      await setUp.kubectl("scale", setUp.workload, `--replicas=${members.length}`);
      return await setUp.untilWhole(members.length);
    },
  },
  "way-back": {
    what: "redis-ha is removed",
    kinds: ["redis-ha"],
    extra: true,
    last: true,
    async run(setUp, { members }) {
      await setUp.kubectl("scale", setUp.workload, "--replicas=1");
      await setUp.untilWhole(1);
      await setUp.kubectl("annotate", setUp.workload, `${ANNOTATION.cluster}-`, `${ANNOTATION.replicas}-`);
      return await setUp.untilWhole(1, members);
    },
  },
};
