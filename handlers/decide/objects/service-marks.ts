/** The labels and annotations with which a group takes over a user's Service. Pure. */
import type { Service } from "../../../kube/types.ts";
import type { ServiceCandidate } from "../../../model/adoption/services.ts";
import type { GroupId } from "../../../model/facts.ts";
import { LABEL, MANAGED_BY, MARK } from "../../../model/names.ts";

/**
 * The annotations that save the Service's selector and publishNotReadyAddresses, so that both can be restored later.
 * Empty if the Service already belonged to the group and only lost its label.
 */
export function originalOf({ metadata, spec }: Service, { cluster }: GroupId): Record<string, string> {
  const isManaged = metadata?.labels?.[LABEL.managedBy] === MANAGED_BY || spec?.selector?.[LABEL.cluster] === cluster;
  if (isManaged || metadata?.annotations?.[MARK.originalSelector] !== undefined) return {};
  return {
    [MARK.originalSelector]: JSON.stringify(spec?.selector ?? {}),
    ...(spec?.publishNotReadyAddresses === true ? { [MARK.originalPublish]: "true" } : {}),
  };
}

export function followerMarks({ resourceVersion, original, podHostname }: ServiceCandidate, { cluster }: GroupId): object {
  const annotations = { ...original, [MARK.follows]: "true", ...(podHostname && { [MARK.podHostname]: podHostname }) };
  return { metadata: { resourceVersion, labels: { [LABEL.cluster]: cluster }, annotations } };
}
