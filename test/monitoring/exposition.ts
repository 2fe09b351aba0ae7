/** Renders the metrics of redis-ha with one group in the Prometheus text format. Omits the Node.js runtime metrics. */

import { VERSION } from "../../cli/version.ts";
import { decide } from "../../handlers/decide/decide.ts";
import type { GroupView } from "../../handlers/observe/source.ts";
import { registerGroupMetrics } from "../../handlers/status/group-metrics.ts";
import { freshMemory } from "../../model/memory.ts";
import { createMetrics } from "../../report/metrics.ts";
import { registerWebhookMetrics } from "../../webhook/metrics.ts";
import { expand, type Situation } from "../scenarios/expand.ts";
import { START } from "../scenarios/words.ts";

/** A healthy group of three pods. */
export const WHOLE: Situation = {
  redis: { a: "master 1000", b: "replica a 1000", c: "replica a 900" },
  sentinels: { a: "a 7", b: "a 7", c: "a 7" },
  service: { selects: "a", record: "a epoch 7" },
};

/** @param certificateUntil when the group's TLS certificate expires, in ms since 1970 */
export async function exposition(situation: Situation = WHOLE, certificateUntil?: number): Promise<string> {
  const facts = expand(situation);
  const view = { group: facts.group, facts, plan: decide(facts, freshMemory(START)), timelines: [] };
  return await expositionOf(certificateUntil === undefined ? view : { ...view, certificateUntil });
}

export async function expositionOf(view: GroupView): Promise<string> {
  const metrics = createMetrics();
  registerWebhookMetrics(metrics.registry);
  metrics.buildInfo.set({ version: VERSION }, 1);
  metrics.leaseHeld.set(1);
  metrics.handlersRunning.set(1);
  // Use today as the expiry date. promtool's test clock starts in 1970, so the expiry alert does not fire.
  metrics.certificateExpiry.set({ certificate: "leaf" }, Date.now() / 1000);
  registerGroupMetrics(metrics.registry, () => [view]);
  return await metrics.registry.metrics();
}
