/** Passes a user's Service on to the group that its workload has joined. Pure. */
import { selects } from "../../../kube/selector.ts";
import type { Pod, Service } from "../../../kube/types.ts";
import { ANNOTATION, LABEL, MARK, masterServiceName, REQUEST } from "../../../model/names.ts";
import { isClaim } from "../../../model/reasons.ts";
import { hasEnded } from "../../../model/workloads/job-pods.ts";
import { NO_MASTER_YET } from "../../decide/objects/service-specs.ts";
import { ownKeys, selectorPatch } from "../../decide/rules/master-selector.ts";
import { followsMaster, masterRecord } from "../../observe/services/service-fact.ts";
import { groupOf } from "../../observe/watch/pod-spec.ts";
import { originalServiceOf } from "../give-back.ts";
import { recordAnnotations } from "./take-over.ts";

/** The marks that describe the user's Service. All others belong to the former group. */
const OF_SERVICE: readonly string[] = [MARK.originalSelector, MARK.firstSelector, MARK.originalPublish, MARK.podHostname];

export interface NextGroup {
  readonly cluster: string;
  readonly patch: object;
}

/**
 * Returns undefined unless the Service's own selector selects the pods of exactly one group, and that group is ready for it.
 * @param pods the injected pods of the Service's namespace that may get it
 * @param services the Services of the groups in that namespace
 */
export function nextGroupOf(service: Service, pods: readonly Pod[], services: readonly Service[]): NextGroup | undefined {
  const { name, resourceVersion, labels } = service.metadata ?? {};
  const matchLabels = originalServiceOf(service).selector ?? {};
  if (Object.keys(matchLabels).length === 0) return undefined;
  const selected = pods.filter((pod) => !hasEnded(pod) && selects({ matchLabels }, pod.metadata?.labels ?? {}));
  const [cluster, ...others] = new Set(selected.flatMap((pod) => groupOf(pod) ?? []));
  if (cluster === undefined || others.length > 0 || cluster === labels?.[LABEL.cluster]) return undefined;

  const ofGroup = services.filter(({ metadata }) => metadata?.labels?.[LABEL.cluster] === cluster);
  const routed = ofGroup.find(leadsToMaster);
  // A group gets no master while another group has the Service with its default name, so it cannot be waited for.
  const hasDefaultName = name === masterServiceName(cluster);
  if (routed === undefined && !hasDefaultName) return undefined;
  const isNamed = hasDefaultName || selected.some(({ metadata }) => metadata?.annotations?.[ANNOTATION.masterService] === name);

  const ofFormerGroup = [...Object.values(MARK), ...Object.values(REQUEST)].filter((key) => !OF_SERVICE.includes(key));
  const annotations = {
    ...Object.fromEntries(ofFormerGroup.map((key) => [key, null])),
    ...recordAnnotations(routed),
    ...(!isNamed && { [MARK.follows]: "true" }),
  };
  const instance = routed?.spec?.selector?.[LABEL.instance] ?? NO_MASTER_YET;
  const master = pods.find(({ metadata }) => metadata?.labels?.[LABEL.instance] === instance);
  const kept = ownKeys({ originalSelector: matchLabels }, { labels: master?.metadata?.labels ?? matchLabels });
  const selector = selectorPatch(cluster, instance, service.spec?.selector ?? {}, kept);
  return {
    cluster,
    patch: { metadata: { resourceVersion, labels: { [LABEL.cluster]: cluster }, annotations }, spec: { selector } },
  };
}

function leadsToMaster(service: Service): boolean {
  const record = followsMaster(service) ? undefined : masterRecord(service);
  return record !== undefined && !isClaim(record);
}
