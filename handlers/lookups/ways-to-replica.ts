/** Finds the Services that lead to a replica, while clients go on writing to it. */
import { pagesOf } from "../../kube/pages.ts";
import { PATH } from "../../kube/paths.ts";
import { selects } from "../../kube/selector.ts";
import type { Service } from "../../kube/types.ts";
import type { GroupFacts, PodFact, WayToReplica } from "../../model/facts.ts";
import { ANNOTATION, LABEL } from "../../model/names.ts";
import { LOOKUP_MS } from "../../model/timing.ts";
import type { GroupOptions } from "../group/source.ts";
import { isForReading, keepsAllPods, selectsOthers } from "../owned/existing-service.ts";
import { masterServers } from "../owned/further-services.ts";
import { isHeadless, listsPort } from "../owned/master-service.ts";
import { MAX_ORIGINAL_LABELS } from "../service/service-fact.ts";
import { Lookup } from "./lookup.ts";
import { countStrayWrites, NO_STRAY_WRITES, type StrayWrites, writtenReplica } from "./stray-writes.ts";

/** A tenant can create thousands of Services. */
const MAX = { services: 4, page: 100 } as const;

export function lookUpWaysToReplica(options: GroupOptions): (facts: GroupFacts) => GroupFacts["waysToReplica"] {
  const lookup = new Lookup<readonly WayToReplica[]>("the Services that lead to a replica", options.log);
  let writes: StrayWrites = NO_STRAY_WRITES;
  return (facts) => {
    writes = countStrayWrites(writes, facts);
    const name = writtenReplica(writes);
    if (name === undefined) return lookup.of(undefined);
    const replica = facts.members.find(({ pod }) => pod.name === name)?.pod;
    const read = async (): Promise<WayToReplica[]> =>
      replica === undefined ? [] : await waysTo(options, replica, [replica, ...masterServers(facts)]);
    // The clients can move between the replicas, and the same Services lead to all of them.
    return lookup.of({ occasion: "writes", maxAgeMs: LOOKUP_MS.waysToReplica, read, ifFailed: () => [] }, replica !== undefined);
  };
}

async function waysTo(options: GroupOptions, replica: PodFact, servers: readonly PodFact[]): Promise<WayToReplica[]> {
  const { kube, group, source, forbidden } = options;
  const found: (WayToReplica & { readonly selector: Record<string, string> })[] = [];
  const visit = (service: Service): void => {
    const selector = service.spec?.selector ?? {};
    const { length } = Object.keys(selector);
    if (found.length >= MAX.services || length === 0 || length > MAX_ORIGINAL_LABELS) return;
    if (!selects({ matchLabels: selector }, replica.labels ?? {}) || !listsPort(service, servers)) return;
    const isMeantSo = isForReading(service) || keepsAllPods(service) || LABEL.cluster in selector || LABEL.role in selector;
    const mayFollow = !isMeantSo && forbidden?.has(ANNOTATION.masterService) !== true;
    found.push({ name: service.metadata?.name ?? "", isHeadless: isHeadless(service), mayFollow, selector });
  };
  for await (const _ of pagesOf(kube, PATH.services(group.namespace), MAX.page, {}, visit))
    if (found.length >= MAX.services) break;
  const ways: WayToReplica[] = [];
  for (const { selector, ...way } of found) {
    const mayFollow = way.mayFollow && !(await selectsOthers(options, { spec: { selector } }, source.pods()));
    ways.push({ ...way, mayFollow });
  }
  return ways;
}
