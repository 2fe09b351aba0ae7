/** Decides which pods run the guard (docs/guard.md). */
import { DOWN_AFTER_DEFAULT_MS } from "./annotation-table.ts";
import { GUARD_PORT } from "./names.ts";
import type { GroupSettings } from "./settings.ts";

/**
 * Whether a pod runs the guard (ADR 0093). Without the annotation `guard`, the guard runs only if down-after has its
 * default value. The guard changes down-after, so it would override the user's own value.
 */
export function hasGuard({ guard, sentinel, port, downAfterMs }: GroupSettings): boolean {
  if (sentinel !== "sidecar" || port === GUARD_PORT) return false;
  return guard === undefined ? downAfterMs === DOWN_AFTER_DEFAULT_MS : guard === "enabled";
}
