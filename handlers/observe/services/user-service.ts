/** Converts the Services of a group's user into facts. Pure. */
import type { Service } from "../../../kube/types.ts";
import type { UserService } from "../../../model/adoption/services.ts";
import { readOnce } from "../../../model/derived.ts";
import { LABEL, LEADS_TO, MANAGED_BY, MARK } from "../../../model/names.ts";
import { copyOf } from "../../../model/text/short.ts";
import { followsMaster } from "./service-fact.ts";

/** Services with such a name are meant to lead to replicas too. */
const FOR_READING = /(^|-)(read|readonly|ro|replicas?|slaves?)$/;
/** A tenant can create thousands of Services. */
export const MAX_USER_SERVICES = 32;
const MAX_HOSTNAME_LENGTH = 63;

export const isForReading = ({ metadata }: Service): boolean => FOR_READING.test(metadata?.name ?? "");

export const isOfUser = ({ metadata }: Service): boolean => metadata?.labels?.[LABEL.managedBy] !== MANAGED_BY;

export function userService(service: Service): UserService {
  const { name = "", resourceVersion = "", creationTimestamp = 0, labels = {}, annotations = {} } = service.metadata ?? {};
  const { selector = {}, clusterIP } = service.spec ?? {};
  const hasLabel = LABEL.cluster in labels;
  const wasTaken = [MARK.originalSelector, MARK.follows, MARK.master].some((key) => key in annotations);
  const role = followsMaster(service) ? "follower" : "master";
  const isTakenBack = wasTaken && !hasLabel;
  const podHostname = annotations[MARK.podHostname];
  return {
    name,
    resourceVersion,
    createdAt: new Date(creationTimestamp).getTime(),
    isHeadless: clusterIP === "None",
    isForReading: isForReading(service),
    hasLabel,
    role: hasLabel && wasTaken ? role : undefined,
    leadsTo: [LEADS_TO.master, LEADS_TO.allPods].find((value) => value === annotations[LEADS_TO.key]),
    podHostname: podHostname && copyOf(podHostname.slice(0, MAX_HOSTNAME_LENGTH)),
    isRoutedByOwner: !(LABEL.instance in selector) && (isTakenBack || LABEL.cluster in selector || LABEL.role in selector),
  };
}

const readUserService = readOnce(userService);

/** @param labelled the Services that have the group's label */
export function userServices(labelled: readonly Service[]): UserService[] {
  const first = labelled.filter(isOfUser).slice(0, MAX_USER_SERVICES);
  return first.map((service) => readUserService(service));
}
