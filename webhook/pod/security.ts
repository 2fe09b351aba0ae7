/** Security contexts of the injected containers. They meet the Pod Security standard "restricted" if the pod does. */
import type { InjectConfig } from "../config.ts";
import { asNumber, at, type JsonObject, objects } from "../json.ts";
import type { PodView } from "./view.ts";

const RESTRICTED = {
  allowPrivilegeEscalation: false,
  capabilities: { drop: ["ALL"] },
  readOnlyRootFilesystem: true,
  runAsNonRoot: true,
} as const;

/** The security context constraint under which OpenShift admits the pod. */
const constraintOf = (pod: JsonObject): unknown => at(pod, "metadata", "annotations", "openshift.io/scc");

/** OpenShift's `anyuid` refuses every seccomp profile. So there the containers get one only if the pod has one. */
function restricted(pod: JsonObject, config: InjectConfig | undefined): JsonObject {
  const isOpenShift = constraintOf(pod) !== undefined || (config !== undefined && config.sentinelUser === undefined);
  const parts = [at(pod, "spec"), ...objects(at(pod, "spec", "containers")).map(({ object }) => object)];
  const hasProfile = parts.some((part) => at(part, "securityContext", "seccompProfile") !== undefined);
  return isOpenShift && !hasProfile ? RESTRICTED : { ...RESTRICTED, seccompProfile: { type: "RuntimeDefault" } };
}

/** The user ID that the boot image sets. The ID is numeric, so runAsNonRoot also works without runAsUser. */
const BOOT_IMAGE_USER = 65_532;

/**
 * The boot container usually has no runAsUser, because OpenShift allows only the user IDs assigned to the namespace.
 * The exception is a pod with runAsUser: 0. The container would inherit root, and the kubelet would refuse to start it
 * because of runAsNonRoot. So in such a pod the container gets the user of its image.
 */
export function bootSecurity(pod: JsonObject, config?: InjectConfig): JsonObject {
  const root = at(pod, "spec", "securityContext", "runAsUser") === 0;
  return { ...restricted(pod, config), ...(root ? { runAsUser: BOOT_IMAGE_USER } : {}) };
}

/**
 * Gives the sentinel a numeric user ID, because runAsNonRoot refuses an image that starts as root or as a named user.
 * The ID comes from the Redis container or the pod. If that ID is missing or 0, the webhook's flag `--sentinel-user`
 * sets the ID or leaves it to the platform. Any ID works, because /redis-ha/sentinel is world-writable.
 */
export function sentinelSecurity(view: PodView): JsonObject {
  const own = asNumber(at(view.target.object, "securityContext", "runAsUser"));
  const podWide = asNumber(at(view.pod, "spec", "securityContext", "runAsUser"));
  const { config } = view.context;
  const base = restricted(view.pod, config);
  const user = own ?? podWide;
  if (user === undefined || user === 0) {
    // `anyuid` assigns no user.
    const sentinelUser = config.sentinelUser ?? (constraintOf(view.pod) === "anyuid" ? BOOT_IMAGE_USER : undefined);
    return sentinelUser === undefined ? bootSecurity(view.pod, config) : { ...base, runAsUser: sentinelUser };
  }
  return own === undefined ? base : { ...base, runAsUser: own };
}
