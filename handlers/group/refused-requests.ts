/**
 * Refuses users' requests (promote, handover, restore) for a group that is halted because of a missing Secret. A request is an
 * annotation on the master Service. Without this refusal, the annotation would stay there unanswered.
 */
import { PATH } from "../../kube/paths.ts";
import type { Service } from "../../kube/types.ts";
import type { ServiceFact } from "../../model/facts.ts";
import { REQUEST } from "../../model/names.ts";
import type { Notice } from "../../model/plan.ts";
import { REASON } from "../../model/reasons.ts";
import { messageOf } from "../../model/text/error.ts";
import type { GroupNotifier } from "../act/notifier.ts";
import type { GroupOptions } from "../observe/source.ts";

/**
 * Removes the requests from the master Service and reports why they cannot be done. Only the leader does this. The
 * patch is conditional, so a request that was added meanwhile stays. If the patch fails, the next round tries again.
 * Never throws.
 */
export async function refuseRequests(options: GroupOptions, notifier: GroupNotifier, halted: Notice): Promise<void> {
  const { kube, group, source, log } = options;
  const service = source.masterService(source.masterServiceName());
  if (service === undefined || !source.leading()) return;
  const requests = requestsOn(service);
  if (requests.length === 0) return;
  const annotations = Object.fromEntries(requests.map(({ key }) => [key, null]));
  const metadata = { resourceVersion: service.resourceVersion, annotations };
  try {
    source.learnService(await kube.mergePatch<Service>(PATH.services(group.namespace, service.name), { metadata }));
  } catch (error) {
    log.debug(
      { reason: REASON.ActFailed, ...group, err: messageOf(error) },
      "a request could not be removed from the master Service",
    );
    return;
  }
  const asked = requests.map(({ key, value }) => `${key}=${value}`).join(" and ");
  notifier.report(
    REASON.RequestRefused,
    `redis-ha cannot carry out ${asked} now, and removed the request from Service ${service.name}. Repeat the request when ${halted.reason} is over: ${halted.message}`,
  );
}

export function requestsOn({ requests }: ServiceFact): { key: string; value: string }[] {
  return (["promote", "handover", "restore"] as const).flatMap((name) => {
    const value = requests[name];
    return value === undefined ? [] : [{ key: REQUEST[name], value }];
  });
}
