/**
 * Reads the status of the groups from the handlers' admin port, through a port-forward with the user's own credentials.
 */
import type { IncomingMessage } from "node:http";
import { managedNamespaceOf } from "../handlers/other-handlers.ts";
import { isNotFound, KubeError } from "../kube/error.ts";
import { PATH } from "../kube/paths.ts";
import { type Labels, withLabels } from "../kube/selector.ts";
import type { Pod } from "../kube/types.ts";
import { parseJson } from "../model/limits/long-values.ts";
import { ADMIN_PORT, HANDLERS_LABELS, NODE_AGENT, OWN_LABELS } from "../model/names.ts";
import { type GroupStatus, isWellFormed, STATUS_VERSION, type StatusAnswer } from "../model/status/status.ts";
import { mergeTimelines } from "../model/status/timeline.ts";
import { messageOf } from "../model/text/error.ts";
import type { Target } from "./target.ts";
import { harmlessValue } from "./terminal.ts";
import { VERSION } from "./version.ts";

/**
 * Limits the size of a response, because a compromised pod could send endless data. 32 MiB is enough for 1,000 groups
 * of 30 KiB each.
 */
export const POD_ANSWER = { most: 32 * 1024 * 1024 } as const;

/**
 * The status of the groups, or the reason why the request failed. `mayLackGroups` means that `groups` may be
 * incomplete. It is true if an invalid entry was dropped. It is also true for a request across all namespaces if
 * separate handlers run, because the handlers of some namespace may be down.
 */
export type Answer =
  | { readonly ok: true; readonly groups: readonly GroupStatus[]; readonly mayLackGroups?: boolean }
  | { readonly ok: false; readonly why: string; readonly isForbidden?: boolean };

/** Running pods of redis-ha in the system namespace; by default those of the webhook and of the handlers. */
export async function ownPods(target: Pick<Target, "kube" | "system">, labels: Labels = OWN_LABELS): Promise<Pod[]> {
  const { items } = await target.kube.list<Pod>(PATH.pods(target.system), { query: withLabels(labels) });
  return items
    .filter(({ spec }) => spec?.serviceAccountName !== NODE_AGENT.name)
    .filter(({ status, metadata }) => status?.phase === "Running" && metadata?.deletionTimestamp === undefined);
}

/** Returns the running handlers pods that manage `target.namespace`. Without a namespace, any handlers pod matches. */
export async function handlerPods(target: Pick<Target, "kube" | "system"> & Partial<Target>): Promise<Pod[]> {
  const pods = await ownPods(target, HANDLERS_LABELS);
  return pods.filter((pod) => target.namespace === undefined || manages(pod, target.namespace));
}

/** The error text if `handlerPods` finds no pod. */
export const noHandlers = ({ system, namespace }: Partial<Target>): string =>
  `no pod of redis-ha-handlers runs in namespace ${system}${namespace === undefined ? "" : ` for the groups of namespace ${namespace}`}`;

/**
 * Requests the status of the groups from each pod that `handlerPods` returns. For each group, prefers the status from
 * the Lease holder, and then the newest status. Merges the changes of master that the pods recorded.
 */
export async function askHandlers(target: Target): Promise<Answer> {
  try {
    const pods = await handlerPods(target);
    if (pods.length === 0) return { ok: false, why: noHandlers(target) };
    const asked = await Promise.all(pods.map((pod) => askPod(target, pod)));
    const answers = asked.filter((one) => one.ok);
    const failed = asked.find((one) => !one.ok);
    if (answers.length === 0 && failed !== undefined) return failed;
    const areSeparate = target.namespace === undefined && pods.some((pod) => managedNamespaceOf(pod) !== undefined);
    const mayLackGroups = areSeparate || answers.some((one) => one.mayLackGroups);
    return { ok: true, groups: merge(answers.flatMap(({ groups }) => groups)), mayLackGroups };
  } catch (error) {
    return failure(error);
  }
}

type Cluster = Pick<Target, "kube" | "system">;

/** @throws Error unless the pod answers with the status 200 */
export async function openAtPod(
  { kube, system }: Cluster,
  pod: string,
  path: string,
  signal: AbortSignal,
): Promise<IncomingMessage> {
  const answer = await kube.forward({ namespace: system, pod, port: ADMIN_PORT, path, signal });
  if (answer.statusCode === 200) return answer;
  answer.destroy();
  throw new Error(`pod ${pod} answers with the HTTP status ${answer.statusCode}`);
}

const READ_MS = 15_000;

/** Returns the JSON at a path of a pod's admin port. */
export async function readFromPod<T>(cluster: Cluster, pod: string, path: string): Promise<T> {
  const pieces: Buffer[] = [];
  let bytes = 0;
  for await (const piece of await openAtPod(cluster, pod, path, AbortSignal.timeout(READ_MS))) {
    bytes += piece.length;
    if (bytes > POD_ANSWER.most) throw new Error(`the answer of pod ${pod} is larger than ${POD_ANSWER.most} bytes`);
    pieces.push(piece);
  }
  return harmlessValue(parseJson(Buffer.concat(pieces).toString()) as T);
}

/** Requests /groups from one pod. Drops malformed groups, and groups in namespaces that the pod does not manage. */
async function askPod(target: Target, pod: Pod): Promise<Answer> {
  try {
    const { namespace = "", cluster } = target;
    const query = cluster === undefined ? "" : `?${new URLSearchParams({ namespace, cluster })}`;
    const answer = readAnswer(await readFromPod(target, pod.metadata?.name ?? "", `/groups${query}`));
    if (!answer.ok) return answer;
    const groups = answer.groups.filter((group) => isWellFormed(group) && manages(pod, group.namespace));
    return { ok: true, groups, mayLackGroups: groups.length < answer.groups.length };
  } catch (error) {
    return failure(error);
  }
}

/** The version that the handlers run. Returns undefined if none answers, or if they differ, as during an upgrade. */
export async function askVersion(target: Target): Promise<string | undefined> {
  const pods = await handlerPods(target).catch((): Pod[] => []);
  const answers = await Promise.allSettled(
    pods.map(({ metadata }) => readFromPod<Partial<StatusAnswer>>(target, metadata?.name ?? "", "/groups")),
  );
  const [version = "", ...others] = new Set(answers.flatMap((one) => (one.status === "fulfilled" ? [one.value.program] : [])));
  return others.length === 0 && VERSION_FORM.test(version) ? version : undefined;
}

const manages = (pod: Pod, namespace: string): boolean => (managedNamespaceOf(pod) ?? namespace) === namespace;

/** A compromised handlers pod can send any text as its version, so print the version only if it has this form. */
const VERSION_FORM = /^[\w.+-]{1,64}$/;

/** Checks that this program supports the format version of a `/groups` response. Pure. */
export function readAnswer(answer: unknown): Answer {
  const { version = 0, program = "", groups = [] } = answer as Partial<StatusAnswer>;
  if (version === STATUS_VERSION)
    return Array.isArray(groups) ? { ok: true, groups } : { ok: false, why: "their answer is malformed" };
  const other = `the redis-ha in the cluster${VERSION_FORM.test(program) ? ` (${program})` : ""}`;
  return {
    ok: false,
    why:
      version > STATUS_VERSION
        ? `${other} is newer than this program (${VERSION}); install the program of that version`
        : `${other} is older than this program (${VERSION}); upgrade it (docs/upgrade.md), or use the program of its version`,
  };
}

export const proxyPath = (namespace: string, pod: string, path: string, port: number = ADMIN_PORT): string =>
  `${PATH.pods(namespace)}/${encodeURIComponent(pod)}:${port}/proxy/${path}`;

const failure = (error: unknown): Answer => ({
  ok: false,
  why: reasonOf(error),
  isForbidden: error instanceof KubeError && error.status === 403,
});

export function reasonOf(error: unknown): string {
  if (error instanceof KubeError && error.status === 403)
    return `you may not reach the handlers through the API server (${error.message}); this needs the rights to list pods and to use pods/portforward in the namespace of redis-ha`;
  if (isNotFound(error)) return `the handlers were not found (${(error as Error).message}); try again, or run redis-ha doctor`;
  return messageOf(error);
}

/** One status for each group, sorted by name. */
export function merge(all: readonly GroupStatus[]): GroupStatus[] {
  const groups = Map.groupBy(all, ({ namespace, cluster }) => `${namespace}/${cluster}`);
  return [...groups]
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .flatMap(([, seen]) => {
      const [best] = [...seen].sort((a, b) => Number(b.leading) - Number(a.leading) || (b.readAt ?? 0) - (a.readAt ?? 0));
      return best === undefined ? [] : [{ ...best, changes: mergeTimelines(...seen.map(({ changes }) => changes)) }];
    });
}
