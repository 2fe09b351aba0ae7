/** Parsers for the values of annotations. Each parser returns undefined for an invalid value. */
import { parseDuration } from "./duration.ts";

export type Auth =
  | { readonly kind: "generated" }
  | { readonly kind: "secret"; readonly name: string; readonly key: string }
  /** whatever the container's own arguments, variables or files set, which may be no password */
  | { readonly kind: "container" }
  | { readonly kind: "none" };

/** Whether the group may let in a client without a password. */
export const mayBeOpen = ({ auth, authOptional }: { readonly auth: Auth; readonly authOptional?: true | undefined }): boolean =>
  auth.kind === "none" || auth.kind === "container" || authOptional === true;

const DNS_LABEL = /^[a-z]([-a-z0-9]*[a-z0-9])?$/;
const SECRET_NAME = /^secret:([a-z0-9]([-a-z0-9.]{0,251}[a-z0-9])?)$/;
const SECRET_REFERENCE = /^secret:([a-z0-9]([-a-z0-9.]{0,251}[a-z0-9])?)\/([-._a-zA-Z0-9]{1,253})$/;
const CONTAINER_NAME = /^[a-z0-9]([-a-z0-9]{0,61}[a-z0-9])?$/;

export function oneOf<const T extends string>(...values: readonly T[]): (text: string) => T | undefined {
  return (text) => values.find((value) => value === text);
}

export function wholeNumber(minimum: number, maximum: number): (text: string) => number | undefined {
  return (text) => {
    if (!/^(0|[1-9][0-9]{0,9})$/.test(text)) return undefined;
    const value = Number(text);
    return value >= minimum && value <= maximum ? value : undefined;
  };
}

export function duration(minimumMs: number): (text: string) => number | undefined {
  return (text) => {
    const value = parseDuration(text);
    return value !== undefined && value >= minimumMs ? value : undefined;
  };
}

export function wholeSeconds(text: string): number | undefined {
  const value = parseDuration(text, "s");
  return value !== undefined && value >= 1_000 && value % 1_000 === 0 ? value / 1_000 : undefined;
}

export function dnsLabel(text: string, length: number): string | undefined {
  return text.length <= length && DNS_LABEL.test(text) ? text : undefined;
}

/**
 * Matches NAME=QUANTITY, such as `memory=64Mi`. It accepts a subset of the Kubernetes quantity format:
 * https://kubernetes.io/docs/reference/kubernetes-api/common-definitions/quantity/
 */
const RESOURCE = /^([a-z0-9][-a-z0-9./]{0,100})=(\d{1,15}(\.\d{1,9})?([mkMGT]|[KMGT]i)?)$/;

/**
 * The maximum number of entries in the annotation `injected-resources`. The list must stay small: the handlers keep a
 * copy in memory for each pod, and the webhook copies the list into its patches.
 */
const MAX_RESOURCES = 16;

export function parseResources(text: string): Readonly<Record<string, string>> | undefined {
  const entries = text.split(",", MAX_RESOURCES + 1);
  if (entries.length > MAX_RESOURCES) return undefined;
  const found = entries.map((one) => RESOURCE.exec(one.trim()));
  const pairs = found.flatMap((match) => (match?.[1] === undefined || match[2] === undefined ? [] : [[match[1], match[2]]]));
  return pairs.length === found.length ? Object.fromEntries(pairs) : undefined;
}

export function parseAuth(text: string): Auth | undefined {
  if (text === "generated" || text === "none" || text === "container") return { kind: text };
  const match = SECRET_REFERENCE.exec(text);
  const [name, key] = [match?.[1], match?.[3]];
  return name === undefined || key === undefined ? undefined : { kind: "secret", name, key };
}

/**
 * Reads the name of a master in Sentinel. Sentinel allows letters, digits and ".-_" (sentinel.conf). This function
 * refuses the dot, so that a chosen name never equals the default name of another group (NAMESPACE.CLUSTER).
 */
export const sentinelMasterName = (text: string): string | undefined => (/^[\w-]{1,63}$/.test(text) ? text : undefined);

export const containerName = (text: string): string | undefined => (CONTAINER_NAME.test(text) ? text : undefined);

/** Reads the name of a Secret, with or without `secret:` before it. */
export const secretNamed = (text: string): string | undefined => secretOf(text) ?? secretOf(`secret:${text}`);

/** Returns NAME from `secret:NAME`. */
export const secretOf = (text: string): string | undefined => SECRET_NAME.exec(text)?.[1];

export const volumeName = (text: string): string | undefined => (/^[a-z0-9-]{1,63}$/.test(text) ? text : undefined);

export const storageSize = (text: string): string | undefined => (/^[1-9]\d{0,5}[MGT]i?$/.test(text) ? text : undefined);

export const storageClassName = (text: string): string | undefined =>
  /^[a-z0-9]([a-z0-9.-]{0,251}[a-z0-9])?$/.test(text) ? text : undefined;

export const volumeNames = (text: string): string[] | undefined =>
  /^[a-z0-9-]{1,63}(,[a-z0-9-]{1,63}){0,7}$/.test(text) ? text.split(",") : undefined;
