/**
 * Tells a Deployment that its roll-out makes progress while a pod copies, loads or rewrites. Kubernetes counts only pods that
 * appear, become ready or end, and fails the roll-out `progressDeadlineSeconds` after the `lastUpdateTime` of the condition
 * Progressing. A higher deadline would change the user's manifest, and would also hide a roll-out that is stuck.
 */
import { isConflict, isNotFound } from "../../kube/error.ts";
import { PATH } from "../../kube/paths.ts";
import { BackgroundTask } from "../../model/background-task.ts";
import type { GroupFacts } from "../../model/facts.ts";
import type { Memory } from "../../model/memory.ts";
import { REASON } from "../../model/reasons.ts";
import { messageOf } from "../act/context.ts";
import { awaitsWork } from "../policies/long-work.ts";
import type { GroupOptions } from "./source.ts";

/** Deployments are not watched. Work that is shorter than this causes no request. */
const READ_EVERY_MS = 5000;
const AFTER_FAILURE_MS = 30_000;
/** The deadline is renewed when this share of it has passed. */
const RENEW_AT_SHARE = 1 / 4;

interface Condition {
  readonly type?: string;
  readonly status?: string;
  readonly reason?: string;
  readonly lastUpdateTime?: string;
}

export interface TimedDeployment {
  readonly metadata?: { readonly resourceVersion?: string };
  readonly spec?: { readonly progressDeadlineSeconds?: number };
  readonly status?: { readonly conditions?: readonly Condition[] };
}

/** The conditions with a renewed deadline; undefined: there is time, or the roll-out is complete, paused or has failed. */
export function renewedConditions({ spec, status }: TimedDeployment, wallTime: number): Condition[] | undefined {
  const conditions = status?.conditions ?? [];
  const progressing = conditions.find(({ type }) => type === "Progressing");
  if (progressing?.status !== "True" || progressing.reason === "NewReplicaSetAvailable") return undefined;
  const passedS = (wallTime - Date.parse(progressing.lastUpdateTime ?? "")) / 1000;
  const isDue = passedS >= RENEW_AT_SHARE * (spec?.progressDeadlineSeconds ?? Number.POSITIVE_INFINITY);
  const lastUpdateTime = new Date(wallTime).toISOString();
  return isDue ? conditions.map((one) => (one === progressing ? { ...one, lastUpdateTime } : one)) : undefined;
}

type Options = Pick<GroupOptions, "kube" | "group" | "log" | "reporter" | "source">;

export class ProgressDeadline {
  readonly #options: Options;
  readonly #task = new BackgroundTask();

  constructor(options: Options) {
    this.#options = options;
  }

  /** Starts a renewal in the background if one may be due. */
  keep(facts: GroupFacts, memory: Memory): void {
    if (!facts.leading || !awaitsWork(memory, facts.at)) this.#task.restartInterval();
    if (!this.#task.isDue(READ_EVERY_MS)) return;
    const { source, log, group } = this.#options;
    // A plain Redis has the Deployment of the group's pods.
    const concerned = facts.members.filter(({ pod }) => facts.outsiders.length > 0 || memory.work?.has(pod.uid) === true);
    const names = new Set(concerned.flatMap(({ pod }) => source.deploymentOf?.(pod) ?? []));
    this.#task.start(
      async () => {
        for (const name of names) await this.#renew(name, facts.wallTime);
      },
      (error) => {
        if (isConflict(error) || isNotFound(error)) return;
        this.#task.backOff.begin(AFTER_FAILURE_MS);
        log.warn({ ...group, err: messageOf(error) }, "the progress deadline of a Deployment could not be renewed");
      },
    );
  }

  async #renew(name: string, wallTime: number): Promise<void> {
    const { kube, group, reporter, source } = this.#options;
    const deployment = await kube.get<TimedDeployment>(PATH.deployments(group.namespace, name));
    const conditions = renewedConditions(deployment, wallTime);
    if (conditions === undefined) return;
    const metadata = { resourceVersion: deployment.metadata?.resourceVersion };
    await kube.mergePatch(PATH.deployments(group.namespace, name, "status"), { metadata, status: { conditions } });
    const message = `the progress deadline of Deployment ${name} begins anew, because a pod makes progress with its data`;
    reporter.report({ ...group, reason: REASON.DeadlineRenewed, message, involved: source.involved() });
  }
}
