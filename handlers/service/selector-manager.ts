/** Finds which program wrote the selector of a Service, from the field managers that the API server records. Pure. */
import type { Service } from "../../kube/types.ts";
import { MANAGED_BY } from "../../model/names.ts";

/** How many characters of a program's name a message shows. Programs choose their names, of up to 128 characters. */
const LONGEST_NAME = 60;

/**
 * The program that wrote the present `spec.selector`, such as kubectl-patch or helm; undefined: redis-ha, or not known.
 * The whole selector is one field with one owner (`+mapType=atomic`, k8s.io/api/core/v1/types.go, ServiceSpec). A
 * program that removed the selector owns nothing and is not found.
 */
export function selectorManager({ metadata }: Service): string | undefined {
  const writers = (metadata?.managedFields ?? []).filter(
    ({ manager = MANAGED_BY, fieldsV1 }) => manager !== MANAGED_BY && ownsSelector(fieldsV1),
  );
  const [newest] = writers.sort((a, b) => Date.parse(b.time ?? "") - Date.parse(a.time ?? ""));
  return newest?.manager?.replaceAll(/[^\w .:/@-]/g, "?").slice(0, LONGEST_NAME);
}

function ownsSelector(fields: unknown): boolean {
  const spec = fieldOf(fields, "f:spec");
  return fieldOf(spec, "f:selector") !== undefined;
}

const fieldOf = (fields: unknown, name: string): unknown =>
  typeof fields === "object" && fields !== null ? Reflect.get(fields, name) : undefined;
