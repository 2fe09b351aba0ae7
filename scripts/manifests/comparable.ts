/** Normalizes Kubernetes objects, so that the output of different tools can be compared. */
import type { KubeObject } from "../../kube/types.ts";

const nameOf = ({ kind, metadata }: KubeObject): string => `${kind} ${metadata?.namespace ?? ""}/${metadata?.name}`;

/**
 * Returns the objects in a map whose key is kind, namespace and name. Sorts the fields and the environment variables of
 * each object. Collapses white space in texts, because kustomize changes line breaks.
 */
export function comparable(objects: readonly KubeObject[]): Map<string, unknown> {
  const tidy = (key: string, value: unknown): unknown => {
    if (key === "env" && Array.isArray(value))
      return value.toSorted((a: { name: string }, b: { name: string }) => (a.name < b.name ? -1 : 1));
    if (typeof value === "object" && value !== null && !Array.isArray(value))
      return Object.fromEntries(Object.entries(value).toSorted());
    return typeof value === "string" ? value.replaceAll(/\s+/g, " ").trim() : value;
  };
  return new Map(
    objects.map((object) => [nameOf(object), JSON.parse(JSON.stringify(object, tidy)) as unknown] as const).toSorted(),
  );
}
