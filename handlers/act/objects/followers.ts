/** Makes the further Services of a group select the same pod as its master Service (docs/design/kubernetes.md). Pure. */
import type { Service } from "../../../kube/types.ts";
import type { PodFact } from "../../../model/facts.ts";
import { LABEL, MARK } from "../../../model/names.ts";
import { NO_MASTER_YET } from "../../decide/objects/service-specs.ts";
import { ownKeys, selectorDifference, selectorPatch } from "../../decide/rules/master-selector.ts";
import { originalServiceOf } from "../give-back.ts";

/**
 * The merge patch that a follower needs; undefined: it needs none.
 * @param follower a Service that follows the master Service, or that was the master Service before its name changed
 */
export function followerPatch(
  follower: Service,
  master: Service | undefined,
  cluster: string,
  pods: readonly PodFact[],
): object | undefined {
  const record = master?.metadata?.annotations?.[MARK.master];
  const instance = master?.spec?.selector?.[LABEL.instance];
  if (record === undefined || instance === undefined || instance === NO_MASTER_YET) return patchBeforeFirstMaster(follower);

  const { resourceVersion } = follower.metadata ?? {};
  const { selector = {}, publishNotReadyAddresses = false } = follower.spec ?? {};
  const originalSelector = originalServiceOf(follower).selector;
  // If the master's pod is gone, the user's labels stay for its successor.
  const labels = pods.find((pod) => pod.instance === instance)?.labels ?? originalSelector;
  const kept = ownKeys({ originalSelector }, { labels });
  // Without publishNotReadyAddresses a headless Service has no address until the master is Ready, and DNS caches that answer too.
  if (publishNotReadyAddresses && selectorDifference(selector, cluster, instance, kept) === undefined) return undefined;
  return {
    // The webhook accepts only a selector that agrees with the record on the same Service.
    metadata: { resourceVersion, annotations: { [MARK.master]: record } },
    spec: { selector: selectorPatch(cluster, instance, selector, kept), publishNotReadyAddresses: true },
  };
}

/**
 * Until the first master is confirmed, a follower's clients still need the plain Redis. The pod that copies it has the same
 * host name, so it must not be published before it is Ready.
 */
function patchBeforeFirstMaster({ metadata, spec }: Service): object | undefined {
  const sharesHostname = metadata?.annotations?.[MARK.podHostname] !== undefined;
  const selectsAllPods = spec?.selector?.[LABEL.instance] === undefined;
  if (!sharesHostname || !selectsAllPods || spec?.publishNotReadyAddresses !== true) return undefined;
  return { metadata: { resourceVersion: metadata?.resourceVersion }, spec: { publishNotReadyAddresses: false } };
}
