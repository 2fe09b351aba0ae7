/**
 * A Deployment of one pod cannot grow during its roll-out, because Kubernetes would add pods of the old template. So the
 * webhook records the wanted number, and the handlers scale afterwards. Pure.
 */
import { ADOPTED } from "../names.ts";

/** The fields of a Deployment or StatefulSet that say how far its roll-out is. */
export interface Progress {
  readonly metadata?: { readonly generation?: number; readonly annotations?: Readonly<Record<string, string>> };
  readonly spec?: { readonly replicas?: number };
  readonly status?: { readonly observedGeneration?: number; readonly replicas?: number; readonly updatedReplicas?: number };
}

export interface Growth {
  readonly replicas: number;
  /** The wish holds only for this generation of the Deployment. So any scaling ends it, and none is undone. */
  readonly generation: number;
}

/** Whether pods of an earlier template may still run. */
export const isRollingOut = ({ metadata, status }: Progress): boolean =>
  (status?.observedGeneration ?? 0) < (metadata?.generation ?? 0) || (status?.updatedReplicas ?? 0) < (status?.replicas ?? 0);

/** The number of pods that the Deployment waits for; undefined: it waits for none. */
export function pendingReplicas({ metadata, spec }: Progress): number | undefined {
  // manifests/base/webhook.yaml also relies on this end of the record.
  const [, replicas, generation] =
    /"growth":\{"replicas":(\d{1,9}),"generation":(\d+)\}\}$/.exec(metadata?.annotations?.[ADOPTED] ?? "") ?? [];
  return spec?.replicas === 1 && Number(generation) === metadata?.generation ? Number(replicas) : undefined;
}
