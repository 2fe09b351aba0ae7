/** A server that does not answer the handlers, although Kubernetes finds no fault. Its clients may work. */
import type { Mesh } from "../workloads/mesh.ts";

/** What a pod's object says about whether its server can be reached. */
export interface Reach {
  /** its condition Ready is True, and it is not being deleted */
  readonly isReady?: true;
  readonly mesh?: Mesh;
}

export interface Unreached {
  readonly pod: string;
  readonly mesh?: Mesh | undefined;
}

export const unreachedText = ({ pod }: Unreached): string =>
  `redis-ha gets no answer from ${pod}, which Kubernetes calls Ready, and cannot tell whether writes work`;
