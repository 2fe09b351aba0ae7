/** Reads from a pod how much memory its server may use. Pure. */
import type { Pod } from "../../../kube/types.ts";
import { MAX_NAME_LENGTH } from "../../../model/names.ts";
import type { ServerMemory } from "../../../model/servers/full-syncs.ts";
import { amountOf } from "../../../model/servers/resources.ts";
import { thousandths } from "../../../model/settings/quantity.ts";

const bytesOf = (quantity: unknown): number => thousandths(quantity) / 1000;

/** @param server the name of the container that runs Redis */
export function serverMemory({ spec, status }: Pod, server: string | undefined): ServerMemory {
  const container = spec?.containers.find(({ name }) => name === server);
  const wanted = container?.resources?.limits?.memory;
  // After a resize, the spec has the new limit before the container does.
  const running = status?.containerStatuses?.find(({ name }) => name === server);
  const isApplied = wanted !== undefined && running?.resources?.limits?.memory !== undefined;
  const ofPod = spec?.resources?.limits?.memory;
  const memoryLimit = amountOf(isApplied ? running : container, spec, "limits", "memory") / 1000;
  if (memoryLimit === 0) return {};
  const restarts = container?.resizePolicy?.some((one) => one.resourceName === "memory" && one.restartPolicy !== "NotRequired");
  if (container === undefined || ofPod !== undefined || restarts || container.name.length > MAX_NAME_LENGTH)
    return { memoryLimit };
  const withRequest = bytesOf(container.resources?.requests?.memory) === bytesOf(wanted);
  return { memoryLimit, resize: { container: container.name, withRequest } };
}
