/** Reads the names that a StatefulSet gives its pods. */

/** Kubernetes writes the name of each pod of a StatefulSet into this label. */
export const POD_NAME_LABEL = "statefulset.kubernetes.io/pod-name";

/** Splits `NAME-ORDINAL`; undefined: no pod of a StatefulSet has such a name. */
export function placeInStatefulSet(pod: string): { readonly set: string; readonly ordinal: number } | undefined {
  const [, set, ordinal] = /^([a-z0-9.-]{1,61})-(\d{1,4})$/.exec(pod) ?? [];
  return set === undefined ? undefined : { set, ordinal: Number(ordinal) };
}

export function areOfOneStatefulSet(pod: string, other: string): boolean {
  const set = placeInStatefulSet(pod)?.set;
  return set !== undefined && set === placeInStatefulSet(other)?.set;
}
