import type { Kube } from "../kube/client.ts";
import type { Logger } from "../report/log.ts";
import type { Metrics } from "../report/metrics.ts";
import type { Reporter } from "../report/report.ts";

export interface HandlersOptions {
  readonly kube: Kube;
  readonly reporter: Reporter;
  readonly log: Logger;
  readonly metrics: Metrics;
  /** the namespace of redis-ha, which has the Lease */
  readonly namespace: string;
  readonly identity: string;
  /**
   * whether the Lease's holder is an earlier process that has certainly ended. If so, this process takes the Lease at
   * once. Default: never
   */
  readonly isEarlierProcess?: (holder: string) => boolean;
  /** watch only this namespace, so that a Role is enough; nodes are then not watched. Default: all namespaces */
  readonly watchNamespace?: string | undefined;
  /** manage only this namespace, with a Lease of its own; unlike with `watchNamespace`, nodes are still watched */
  readonly handlersFor?: string | undefined;
  /** watch the metadata of Secrets, so that unchanged ones are not requested again; needs more rights */
  readonly watchSecrets?: boolean;
  /** annotations that users may not set; on a running pod they are ignored */
  readonly forbidden?: ReadonlySet<string>;
  /** whether crowded pods are evicted; otherwise they are only reported */
  readonly rebalance?: boolean;
}

/** The namespace that these handlers manage, in the form that the watches take. Empty: all namespaces. */
export function scopeOf({ handlersFor, watchNamespace }: HandlersOptions): { readonly namespace?: string } {
  const namespace = handlersFor ?? watchNamespace;
  return namespace === undefined ? {} : { namespace };
}
