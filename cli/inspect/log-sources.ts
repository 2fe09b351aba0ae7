/** Finds the containers whose logs tell a group's story: those of its pods, and the handlers that manage it. */
import { PATH } from "../../kube/paths.ts";
import { withLabels } from "../../kube/selector.ts";
import type { Pod } from "../../kube/types.ts";
import { ENV, INJECTED, LABEL } from "../../model/names.ts";
import { ARCHIVER } from "../../model/settings/archive-settings.ts";
import { variablesOf } from "../archive/group.ts";
import { handlerPods, noHandlers } from "../handlers.ts";
import type { GroupName, Target } from "../target.ts";

/** What a container does. "other" is a container of the user, such as an exporter. */
export const PARTS = ["redis", "sentinel", "archiver", "boot", "handlers", "other"] as const;
export type Part = (typeof PARTS)[number];

/** One run of a container. */
export interface LogSource {
  /** differs for each run, and stays the same when the run becomes the previous one */
  readonly id: string;
  readonly namespace: string;
  readonly pod: string;
  readonly container: string;
  readonly part: Part;
  /** the run before the last restart, which usually holds the cause of a crash */
  readonly isPrevious: boolean;
  readonly isRunning: boolean;
}

export interface FoundSources {
  readonly sources: readonly LogSource[];
  /** why the handlers' lines are missing */
  readonly problems: readonly string[];
}

export async function findSources(target: Target, { namespace, cluster }: GroupName): Promise<FoundSources> {
  const problems: string[] = [];
  const inNamespace = { ...target, namespace };
  const [ofGroup, handlers] = await Promise.all([
    target.kube.list<Pod>(PATH.pods(namespace), { query: withLabels({ [LABEL.cluster]: cluster }) }),
    handlerPods(inNamespace).catch((error: Error) => {
      problems.push(`the handlers' lines are missing: ${error.message}`);
      return undefined;
    }),
  ]);
  if (handlers?.length === 0) problems.push(`the handlers' lines are missing: ${noHandlers(inNamespace)}`);
  const sources = [
    ...ofGroup.items.flatMap((pod) => sourcesOf(pod, (container) => partOf(pod, container))),
    ...(handlers ?? []).flatMap((pod) => sourcesOf(pod, () => "handlers")),
  ];
  return { sources, problems };
}

const INJECTED_PARTS: ReadonlyMap<string, Part> = new Map([
  [INJECTED.sentinelContainer, "sentinel"],
  [INJECTED.bootContainer, "boot"],
  [ARCHIVER.container, "archiver"],
]);

function partOf({ metadata, spec }: Pod, name: string): Part {
  const injected = INJECTED_PARTS.get(name);
  if (injected !== undefined) return injected;
  const isServer = ENV.masterName in variablesOf(spec?.containers.find((container) => container.name === name));
  if (!isServer) return "other";
  return metadata?.labels?.[LABEL.redis] === "true" ? "redis" : "sentinel";
}

function sourcesOf({ metadata = {}, status = {} }: Pod, partOfContainer: (container: string) => Part): LogSource[] {
  const { namespace = "", name: pod = "", uid } = metadata;
  const containers = [...(status.initContainerStatuses ?? []), ...(status.containerStatuses ?? [])];
  return containers.flatMap(({ name: container, restartCount, state, lastState }) => {
    const run = (number: number, isPrevious: boolean): LogSource => ({
      id: `${uid} ${container} ${number}`,
      namespace,
      pod,
      container,
      part: partOfContainer(container),
      isPrevious,
      isRunning: !isPrevious && state?.running !== undefined,
    });
    const hasRunBefore = lastState?.terminated !== undefined;
    // While a container waits for its restart, `restartCount` is still the number of the run that has ended.
    if (state?.running === undefined && state?.terminated === undefined) return hasRunBefore ? [run(restartCount, true)] : [];
    return [...(hasRunBefore ? [run(restartCount - 1, true)] : []), run(restartCount, false)];
  });
}
