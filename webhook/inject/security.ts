/** Security contexts of the injected containers. They always meet the Pod Security standard "restricted". */
import { asNumber, at, type JsonObject } from "../json.ts";
import type { PodView } from "./view.ts";

const RESTRICTED = {
  allowPrivilegeEscalation: false,
  capabilities: { drop: ["ALL"] },
  readOnlyRootFilesystem: true,
  runAsNonRoot: true,
  seccompProfile: { type: "RuntimeDefault" },
} as const;

/** The user ID that the boot image sets. The ID is numeric, so runAsNonRoot also works without runAsUser. */
const BOOT_IMAGE_USER = 65_532;

/**
 * The boot container usually has no runAsUser, because OpenShift allows only the user IDs assigned to the namespace.
 * The exception is a pod with runAsUser: 0. The container would inherit root, and the kubelet would refuse to start it
 * because of runAsNonRoot. So in such a pod the container gets the user of its image.
 */
export function bootSecurity(pod: JsonObject): JsonObject {
  const root = at(pod, "spec", "securityContext", "runAsUser") === 0;
  return root ? { ...RESTRICTED, runAsUser: BOOT_IMAGE_USER } : RESTRICTED;
}

/**
 * Gives the sentinel a numeric user ID, because runAsNonRoot refuses an image that starts as root or as a named user.
 * The ID comes from the Redis container or the pod. If that ID is missing or 0, the webhook's flag `--sentinel-user`
 * sets the ID or leaves it to the platform. Any ID works, because /redis-ha/sentinel is world-writable.
 */
export function sentinelSecurity(view: PodView): JsonObject {
  const own = asNumber(at(view.target.object, "securityContext", "runAsUser"));
  const podWide = asNumber(at(view.pod, "spec", "securityContext", "runAsUser"));
  const user = own ?? podWide;
  if (user === undefined || user === 0) {
    const { sentinelUser } = view.context.config;
    return sentinelUser === undefined ? bootSecurity(view.pod) : { ...RESTRICTED, runAsUser: sentinelUser };
  }
  return own === undefined ? RESTRICTED : { ...RESTRICTED, runAsUser: own };
}
