/** Reads what objects of several kinds have in common. Pure. */
import type { Node, ObjectRef, Pod } from "./types.ts";

export const isReady = ({ status }: Pod | Node): boolean =>
  status?.conditions?.some((one) => one.type === "Ready" && one.status === "True") === true;

export function refOf(
  apiVersion: string,
  kind: string,
  metadata: Partial<Record<"namespace" | "name" | "uid", string | undefined>> = {},
): ObjectRef {
  const { namespace, name = "", uid } = metadata;
  return {
    apiVersion,
    kind,
    name,
    ...(namespace === undefined ? {} : { namespace }),
    ...(uid === undefined ? {} : { uid }),
  };
}
