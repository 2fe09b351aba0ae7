/** These checks of `redis-ha doctor` find user-created Services that can send clients to replicas. Pure. */

import { keepsAllPods } from "../../handlers/act/objects/existing-service.ts";
import { followsMaster } from "../../handlers/observe/services/service-fact.ts";
import { isOfUser, userServices } from "../../handlers/observe/services/user-service.ts";
import { selects } from "../../kube/selector.ts";
import type { Service } from "../../kube/types.ts";
import { headlessNames } from "../../model/adoption/services.ts";
import { ADVICE } from "../../model/advice/catalogue.ts";
import { LABEL } from "../../model/names.ts";
import { type Check, type Facts, finding } from "./findings.ts";
import { type GroupPods, groupsOf } from "./group-pods.ts";

/**
 * Finds the user's Services that select both the master and replicas, as in many Helm charts. Writes that reach a
 * replica fail. The finding has only the level "hint", because read-only clients are not affected.
 * Headless Services are skipped, because a StatefulSet needs one for the DNS names of its pods. If clients do write
 * through one, the handlers report that (`WritesAtReplica`).
 */
export const clientServices: Check = (facts) => {
  const ofUsers = facts.services.filter((service) => !usesOurLabels(service) && !keepsAllPods(service));
  return groupsOf(facts).flatMap(({ name, namespace, cluster, redis }) => {
    if (redis.length < 2) return [];
    return ofUsers
      .filter(({ metadata, spec }) => metadata?.namespace === namespace && spec?.clusterIP !== "None")
      .filter(({ metadata }) => redis.every(({ fact }) => fact.settings.masterService !== metadata?.name))
      .filter((service) => redis.some(({ pod }) => leadsTo(service, pod.metadata?.labels ?? {})))
      .map(({ metadata }) => {
        const service = metadata?.name ?? "?";
        return finding(
          "hint",
          "services",
          `Service ${namespace}/${service} selects Redis pods of ${name} whatever their role is. Replicas refuse writes, so it suits only clients that read`,
          ADVICE.leadToMaster({ namespace, cluster }, [service]),
        );
      });
  });
};

/** The Services that lead from outside the cluster to the port of a group's Redis, as `NAME (TYPE)`. */
export function exposingServices({ services }: Facts, { namespace, redis }: GroupPods): string[] {
  const reachesRedis = (service: Service): boolean =>
    redis.some(({ pod, fact }) => {
      const ownPorts = [fact.port, ...(fact.portNames ?? [])];
      const hasPort = service.spec?.ports?.some(({ port, targetPort = port }) => ownPorts.includes(targetPort));
      return hasPort === true && leadsTo(service, pod.metadata?.labels ?? {});
    });
  return services
    .filter(({ metadata, spec }) => metadata?.namespace === namespace && ["NodePort", "LoadBalancer"].includes(spec?.type ?? ""))
    .filter(reachesRedis)
    .map(({ metadata, spec }) => `${metadata?.name} (${spec?.type})`);
}

/** Only a hint, because nothing shows by which name a client has connected. */
export const headlessServices: Check = (facts) =>
  groupsOf(facts).flatMap(({ name, namespace, cluster }) => {
    const ofGroup = facts.services.filter(
      ({ metadata }) => metadata?.namespace === namespace && metadata.labels?.[LABEL.cluster] === cluster,
    );
    const names = headlessNames(userServices(ofGroup));
    if (names.length === 0) return [];
    const withClusterIp = ofGroup.filter(
      ({ spec }) => spec?.clusterIP !== "None" && spec?.selector?.[LABEL.instance] !== undefined,
    );
    // The user's certificate and network policies know the user's own Service. One that only follows may be for another port.
    const forRedis = withClusterIp.filter((service) => !followsMaster(service));
    const prompt = (forRedis.find(isOfUser) ?? forRedis[0] ?? withClusterIp[0])?.metadata?.name;
    const message = `clients that reach ${name} as ${names.join(" or ")} find a new master only when their DNS cache expires, often after 30 s`;
    return [finding("hint", "services", message, ADVICE.useClusterIp(prompt))];
  });

/** Whether the selector has labels of redis-ha, as in the Services that redis-ha makes. */
const usesOurLabels = ({ spec }: Service): boolean =>
  [LABEL.cluster, LABEL.role].some((key) => spec?.selector?.[key] !== undefined);

const leadsTo = ({ spec }: Service, labels: Readonly<Record<string, string>>): boolean =>
  Object.keys(spec?.selector ?? {}).length > 0 && selects({ matchLabels: spec?.selector ?? {} }, labels);
