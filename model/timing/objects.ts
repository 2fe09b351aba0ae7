/** The time limits of a pool's claims, and of a group's PodDisruptionBudgets and NetworkPolicies. */

/** Kubernetes detaches a disk from a dead node this long after its pod is gone (ReconcilerMaxWaitForUnmountDuration). */
export const DETACH_MS = 360_000;

/** How long a pod stays Pending for its zonal disk, so that an autoscaler adds a node to that zone. */
export const ZONE_WAIT_MS = 300_000;

/** A pod counts as lost this long after its grace period. */
export const POD_OVERDUE_MS = 60_000;

/**
 * The debounce delay for the plans "make" and "retire" (without `atOnce`). Without this delay, a group of one pod would
 * get a budget during a rolling update, when it briefly has two pods.
 */
export const BUDGET_STEADY_MS = 5000;

/** A plain Redis is no outsider any more when the role has moved, but its clients must still be disconnected. */
export const CLOSE_TRAFFIC_AFTER_MS = 15_000;
