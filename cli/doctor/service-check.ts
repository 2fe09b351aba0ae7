/** This check of `redis-ha doctor` finds user-created Services that can send clients to replicas. Pure. */
import { selects } from "../../kube/selector.ts";
import type { Service } from "../../kube/types.ts";
import { ANNOTATION, LABEL } from "../../model/names.ts";
import { shell } from "../../model/shell.ts";
import { type Check, finding } from "./findings.ts";
import { annotate, groupsOf } from "./group-pods.ts";

/**
 * Finds the user's Services that select both the master and replicas, as in many Helm charts. Writes that reach a
 * replica fail. The finding has only the level "hint", because read-only clients are not affected.
 * Headless Services are skipped, because a StatefulSet needs one for the DNS names of its pods.
 */
export const clientServices: Check = (facts) => {
  const ofUsers = facts.services.filter((service) => !usesOurLabels(service));
  return groupsOf(facts).flatMap(({ name, namespace, redis }) => {
    if (redis.length < 2) return [];
    return ofUsers
      .filter(({ metadata, spec }) => metadata?.namespace === namespace && spec?.clusterIP !== "None")
      .filter(({ metadata }) => redis.every(({ fact }) => fact.settings.masterService !== metadata?.name))
      .filter((service) => redis.some(({ pod }) => leadsTo(service, pod.metadata?.labels ?? {})))
      .map(({ metadata }) => {
        const service = metadata?.name ?? "?";
        const consent = `${ANNOTATION.cluster}=${redis[0]?.fact.settings.cluster}`;
        return finding(
          "hint",
          "services",
          `Service ${namespace}/${service} selects Redis pods of ${name} whatever their role is. Replicas refuse writes`,
          `${shell`kubectl -n ${namespace} annotate service ${service} ${consent}`}; ${annotate(redis[0]?.pod, ANNOTATION.masterService, service)}   (then it leads to the master; not needed if its clients only read)`,
        );
      });
  });
};

/** Whether the selector has labels of redis-ha, as in the Services that redis-ha makes. */
const usesOurLabels = ({ spec }: Service): boolean =>
  [LABEL.cluster, LABEL.role].some((key) => spec?.selector?.[key] !== undefined);

const leadsTo = ({ spec }: Service, labels: Readonly<Record<string, string>>): boolean =>
  Object.keys(spec?.selector ?? {}).length > 0 && selects({ matchLabels: spec?.selector ?? {} }, labels);
