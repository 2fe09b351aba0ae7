/**
 * Finds the plain Redis that still has the clients, while redis-ha cannot manage the group and so reads no server. Such a round has
 * no facts, so this lookup is not in the table of index.ts.
 */
import type { PodFact } from "../../../model/facts.ts";
import { ifRead } from "../../../model/lookup.ts";
import { LOOKUP_MS } from "../../../model/timing.ts";
import type { GroupOptions } from "../source.ts";
import { Lookup } from "./lookup.ts";

/** The function returns the name of that pod; undefined: there is none, or the search has not ended yet. */
export function lookUpStillServing({
  source,
  log,
}: Pick<GroupOptions, "source" | "log">): (pods: readonly PodFact[]) => string | undefined {
  const lookup = new Lookup<{ readonly pod: string } | undefined>("the un-injected pods of the workload", log);
  const read = async (): Promise<{ readonly pod: string } | undefined> => {
    const outsiders = await source.outsiders(AbortSignal.timeout(LOOKUP_MS.stillServing));
    const serving = outsiders.pods.find(({ terminating }) => !terminating);
    return serving && { pod: serving.pod };
  };
  return (pods) => {
    const hadMaster = source.masterService(source.masterServiceName())?.record !== undefined;
    const isNeeded = !hadMaster && pods.length > 0;
    return ifRead(lookup.of(isNeeded ? { occasion: "halt", maxAgeMs: LOOKUP_MS.stillServing, read } : undefined))?.pod;
  };
}
