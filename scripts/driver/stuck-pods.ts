/** Gives a group pods that never start. */
import { MARK } from "../../model/names.ts";
import { type Group, WHOLE_MS } from "./group.ts";
import { waitUntil } from "./wait.ts";

const patchOf = (spec: object): string => JSON.stringify({ spec: { template: { spec } } });

/** Patches for a workload. With the policy Never, no node asks a registry. */
export const MISTYPED_IMAGE = patchOf({ containers: [{ name: "redis", image: "redis:7-typo", imagePullPolicy: "Never" }] });
export const NO_FITTING_NODE = patchOf({ nodeSelector: { disk: "absent" } });

/** Waits until the Pending pods have their slots. After that, the handlers change nothing more about them. */
export async function untilStuck(group: Group): Promise<void> {
  await waitUntil("Pending pods with a slot", WHOLE_MS, async () => {
    const pending = (await group.pods()).filter(({ status }) => status?.phase === "Pending");
    const withSlot = pending.filter(({ metadata }) => metadata?.annotations?.[MARK.sentinelSlot] !== undefined);
    if (withSlot.length < Math.max(1, pending.length)) throw new Error(`${withSlot.length} of ${pending.length} have one`);
  });
}
