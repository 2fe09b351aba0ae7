/** The checks of a server that need only its pod's spec, for the webhook, `explain` and `doctor`. Pure. */
import type { Advice } from "../../model/advice/advice.ts";
import { ADVICE } from "../../model/advice/catalogue.ts";
import { type AdvisedWorkload, workloadIn } from "../../model/advice/kubectl.ts";
import { masterServiceName } from "../../model/names.ts";
import { amountOf } from "../../model/servers/resources.ts";
import { redisBytes } from "../../model/settings/redis-size.ts";
import type { GroupSettings } from "../../model/settings/settings.ts";
import { mebibytes } from "../../model/status/pod-remarks.ts";
import { asString } from "../json.ts";
import { optionOf } from "./configuration.ts";
import type { ServerInPod } from "./password-source.ts";
import { codeThatNeedsMaster } from "./start-code.ts";

export interface Server extends ServerInPod {
  readonly settings: GroupSettings;
  /** for the commands of the advice */
  readonly workload?: AdvisedWorkload;
}

export interface Remark {
  readonly problem: string;
  readonly advice: Advice;
  /** the default is "warning". Only `doctor` shows a hint */
  readonly level?: "hint" | "warning" | "broken";
}

/** Redis runs commands in one thread, and a snapshot in a second process. A limit below one core throttles even the first. */
const LEAST_CPU_LIMIT = 1000;

export const serviceOf = (settings: GroupSettings): string => settings.masterService ?? masterServiceName(settings.cluster);

export const SERVER_CHECKS = {
  maxmemory: ({ pod, container }: ServerInPod): Remark[] => {
    const given = optionOf(container, "maxmemory") ?? "";
    // A script may compute the value.
    if (!/^\d[\w.]{0,24}$/.test(given)) return [];
    const bytes = redisBytes(given);
    if (bytes === undefined)
      return [{ problem: `--maxmemory ${given}: the server will not start`, advice: ADVICE.useRedisUnits() }];
    const limit = amountOf(container, pod.spec, "limits", "memory") / 1000;
    if (limit === 0 || bytes < limit) return [];
    const problem = `--maxmemory ${given}: the server is killed before that, at its memory limit of ${mebibytes(limit)}`;
    return [{ problem, advice: ADVICE.fitMaxmemory(limit) }];
  },

  startCode: (server: Server): Remark[] =>
    codeThatNeedsMaster(server).map((place) => ({
      problem: `${place}, which starts as a replica and refuses that`,
      advice: ADVICE.writeThroughService(serviceOf(server.settings)),
    })),

  cpu: ({ pod, container, workload = workloadIn("NAMESPACE") }: Server): Remark[] => {
    const limit = amountOf(container, pod.spec, "limits", "cpu");
    const throttled = `has a CPU limit of ${limit}m. A throttled server answers late, and can be taken for dead`;
    if (limit > 0)
      return [{ problem: throttled, advice: ADVICE.removeCpuLimit(), level: limit < LEAST_CPU_LIMIT ? "warning" : "hint" }];
    if (amountOf(container, pod.spec, "requests", "cpu") > 0) return [];
    const problem = "has no CPU request, so on a busy node its servers get almost no CPU time";
    return [{ problem, advice: ADVICE.requestCpu(workload, String(container.name)), level: "hint" }];
  },

  image: ({ container, workload = workloadIn("NAMESPACE") }: Server): Remark[] => {
    const image = asString(container.image) ?? "";
    if (/[:@]/.test(image.split("/").at(-1) ?? "") && !image.endsWith(":latest")) return [];
    const problem = `runs ${image}: a pod that restarts may get another server version, and an older version cannot read the data of a newer one`;
    return [{ problem, advice: ADVICE.pinServerImage(workload, String(container.name), image.replace(/:latest$/, "")) }];
  },
};
