/**
 * Reads the status and the timelines of groups from the handlers' admin port. To check the real state of a group, use
 * group.ts, which does not rely on the handlers.
 */

import { handlerPods, readFromPod } from "../../cli/handlers.ts";
import type { GroupId } from "../../model/facts.ts";
import type { GroupStatus, StatusAnswer } from "../../model/status/status.ts";
import type { Timeline } from "../../model/status/timeline.ts";
import { type K8s, SYSTEM } from "./k8s.ts";

/** Sends a GET for `path` to the admin port of each replica of the handlers, and returns the responses. */
async function ofEach<T>(k8s: K8s, path: string): Promise<{ pod: string; answer: T }[]> {
  return await Promise.all(
    (await handlerPods({ kube: k8s.kube, system: SYSTEM })).map(async ({ metadata }) => {
      const pod = metadata?.name ?? "";
      return { pod, answer: await readFromPod<T>({ kube: k8s.kube, system: SYSTEM }, pod, path) };
    }),
  );
}

/** Each replica of the handlers, with its status of all groups. */
export async function groupStatuses(k8s: K8s): Promise<{ pod: string; groups: readonly GroupStatus[] }[]> {
  const answers = await ofEach<StatusAnswer>(k8s, "/groups");
  return answers.map(({ pod, answer }) => ({ pod, groups: answer.groups }));
}

/** The timelines of a group from each replica of the handlers, newest first. */
export async function timelines(k8s: K8s, namespace: string, cluster: string): Promise<Timeline[]> {
  const served = await ofEach<(GroupId & { timelines: Timeline[] })[]>(k8s, "/timelines");
  return served
    .flatMap(({ answer }) => answer.filter((one) => one.namespace === namespace && one.cluster === cluster))
    .flatMap((one) => one.timelines)
    .sort((one, other) => (one.startedAt < other.startedAt ? 1 : -1));
}
