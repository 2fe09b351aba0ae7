/** Makes an existing Service the master Service of a group (docs/design/kubernetes.md). */
import type { Kube } from "../../../kube/client.ts";
import { isConflict, isDenied, isNotFound } from "../../../kube/error.ts";
import { PATH } from "../../../kube/paths.ts";
import { readPart } from "../../../kube/read-part.ts";
import type { Service } from "../../../kube/types.ts";
import type { GroupId } from "../../../model/facts.ts";
import { ANNOTATION, LABEL, MARK } from "../../../model/names.ts";
import { originalOf } from "../../decide/objects/service-marks.ts";
import { askSlices } from "../../observe/services/endpoints-view.ts";
import { type Asked, awaitsConsent, lacksConsent, objection } from "../../observe/services/master-service.ts";
import { isOwn, ownerOf } from "../../observe/services/service-fact.ts";

/**
 * Restores the group's label on a Service after another program removed the label. Returns false if the Service does
 * not belong to the group.
 */
export async function relabel(kube: Kube, group: GroupId, name: string): Promise<boolean> {
  const path = PATH.services(group.namespace, name);
  try {
    const { isOfGroup, resourceVersion } = await readPart(kube, path, (service: Service) => ({
      isOfGroup: ownerOf(service) === group.cluster,
      resourceVersion: service.metadata?.resourceVersion,
    }));
    if (!isOfGroup) return false;
    await kube.mergePatch(path, { metadata: { resourceVersion, labels: { [LABEL.cluster]: group.cluster } } });
    return true;
  } catch (error) {
    // The Service was deleted or changed meanwhile. Report no problem: the next round checks it again.
    if (isConflict(error) || isNotFound(error)) return true;
    throw error;
  }
}

export interface TakeOverRequest extends Pick<Asked, "byAnnotation" | "pods" | "selectsGroup"> {
  readonly name: string;
  /** the group's master Service until now; its master record is copied */
  readonly former: Service | undefined;
  /** true: `former` stays the master Service, and this one only follows it */
  readonly follows?: boolean;
  /** for a headless Service that follows: the name of a pod in it that is to lead to the master too */
  readonly podHostname?: string | undefined;
}

/**
 * - "taken": the Service now has the group's label, and will appear in the watch.
 * - "retry": the next round must try again. The watch is stale, the Service changed meanwhile, or a read failed.
 * - `{ refused }`: the reason why the group may not use the Service. With `waits`, it creates no other master Service.
 */
export type TakeOverResult = "taken" | "retry" | { readonly refused: string; readonly waits?: boolean };

/**
 * Makes an existing Service the group's master Service, if that is allowed. Adds the group's label and saves the
 * original selector in an annotation. The policy `route` changes the selector later, when there is a master. The patch
 * includes the resourceVersion, so if two groups try at the same time, only one gets the Service.
 */
export async function takeOver(kube: Kube, group: GroupId, wanted: TakeOverRequest): Promise<TakeOverResult> {
  const { name, byAnnotation } = wanted;
  const path = PATH.services(group.namespace, name);
  try {
    const plan = await readPart(kube, path, (service: Service) => planTakeOver(service, group, wanted));
    // The group has this Service already, and the watch will show it soon.
    if (plan === undefined) return "retry";
    const slices = plan.hasSelector ? [] : await askSlices(kube, group.namespace, name);
    if (slices === undefined) return "retry";
    const endpointsByHand = slices.some(({ endpoints }) => (endpoints ?? []).length > 0);
    const refused = endpointsByHand ? plan.objectionWithEndpoints : plan.objection;
    if (refused !== undefined) return { refused, waits: plan.waits };
    return await kube.mergePatch(path, plan.patch).then(
      () => "taken",
      (error: unknown) => {
        if (plan.lacksConsent === undefined || !isDenied(error)) throw error;
        return { refused: plan.lacksConsent, waits: plan.waits };
      },
    );
  } catch (error) {
    if (byAnnotation && isNotFound(error))
      return { refused: `it does not exist; create it, or remove ${ANNOTATION.masterService}` };
    if (isConflict(error) || isNotFound(error)) return "retry";
    throw error;
  }
}

/** Returns the patch for the take-over and any reasons to refuse it; undefined if the group already has the Service. */
function planTakeOver(service: Service, group: GroupId, wanted: TakeOverRequest) {
  const { byAnnotation, pods, selectsGroup, former, follows, podHostname } = wanted;
  if (isOwn(service, group)) return undefined;
  const asked = { group, service, byAnnotation, pods, selectsGroup, endpointsByHand: false };
  const why = objection(asked);
  const role = follows === true ? { [MARK.follows]: "true", ...(podHostname && { [MARK.podHostname]: podHostname }) } : {};
  const annotations = why === undefined ? { ...recordAnnotations(former), ...originalOf(service, group), ...role } : {};
  const { resourceVersion } = service.metadata ?? {};
  return {
    hasSelector: Object.keys(service.spec?.selector ?? {}).length > 0,
    objection: why,
    objectionWithEndpoints: objection({ ...asked, endpointsByHand: true }),
    lacksConsent: lacksConsent(asked),
    waits: awaitsConsent(asked),
    patch: { metadata: { resourceVersion, labels: { [LABEL.cluster]: group.cluster }, annotations } },
  };
}

/** Copies the master record and the history of masters from the annotations of the former master Service. */
export function recordAnnotations(former: Service | undefined): Record<string, string> {
  const { [MARK.master]: master, [MARK.history]: history } = former?.metadata?.annotations ?? {};
  return {
    ...(master === undefined ? {} : { [MARK.master]: master }),
    ...(history === undefined ? {} : { [MARK.history]: history }),
  };
}
