/** A process of the handlers holds the Lease under an identity: its pod's name and a new random suffix. */
import { randomBytes } from "node:crypto";

export const newIdentity = (pod: string): string => `${pod}_${randomBytes(4).toString("hex")}`;

/** The pod's name in an identity. */
export const podOfIdentity = (identity: string | undefined): string | undefined => identity?.replace(/_[0-9a-f]+$/, "");

/**
 * Whether the Lease holder is a process from before this pod's container restarted, and so has certainly ended.
 * Always false if `pod` is undefined: outside Kubernetes, two running processes can have the same host name.
 */
export const isEarlierProcessOf =
  (pod: string | undefined) =>
  (holder: string): boolean =>
    pod !== undefined && podOfIdentity(holder) === pod;
