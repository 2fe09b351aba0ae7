/** Finds which program wrote the selector of a Service, from the field managers that the API server records. Pure. */
import type { Service } from "../../../kube/types.ts";
import { MANAGED_BY } from "../../../model/names.ts";

/** The maximum length of a program's name in a message. A program chooses its own name, of up to 128 characters. */
const MAX_MANAGER_LENGTH = 60;

/**
 * Returns the program that wrote the current `spec.selector`, such as helm. Returns undefined if redis-ha wrote it or
 * the writer is unknown. The whole selector is one managed field (`+mapType=atomic`, k8s.io/api/core/v1/types.go,
 * ServiceSpec). A program that removed the selector does not own that field, so it is not found.
 */
export function selectorManager({ metadata }: Service): string | undefined {
  const writers = (metadata?.managedFields ?? []).filter(
    ({ manager = MANAGED_BY, fieldsV1 }) => manager !== MANAGED_BY && ownsSelector(fieldsV1),
  );
  const [newest] = writers.sort((a, b) => Date.parse(b.time ?? "") - Date.parse(a.time ?? ""));
  return newest?.manager?.replaceAll(/[^\w .:/@-]/g, "?").slice(0, MAX_MANAGER_LENGTH);
}

function ownsSelector(fields: unknown): boolean {
  const spec = fieldOf(fields, "f:spec");
  return fieldOf(spec, "f:selector") !== undefined;
}

const fieldOf = (fields: unknown, name: string): unknown =>
  typeof fields === "object" && fields !== null ? Reflect.get(fields, name) : undefined;
