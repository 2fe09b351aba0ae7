/** Brings Kubernetes objects into one form, to compare the output of different tools. */
import type { KubeObject } from "../kube/types.ts";

const nameOf = ({ kind, metadata }: KubeObject): string => `${kind} ${metadata?.namespace ?? ""}/${metadata?.name}`;

/**
 * Returns the objects by kind, namespace and name, with sorted keys and environment variables. White space in texts
 * becomes single spaces, because kustomize changes line breaks.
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
