/** Lets requests act as another user, like `kubectl --as`. */
import type { Access, Credentials } from "./access.ts";

/** The names are those of a kubeconfig's user. */
export interface Impersonation {
  readonly as?: string | undefined;
  readonly "as-uid"?: string | undefined;
  readonly "as-groups"?: readonly string[] | undefined;
  readonly "as-user-extra"?: Readonly<Record<string, readonly string[]>> | undefined;
}

/** Node sends a header as Latin-1, and the API server reads it as UTF-8. */
const utf8 = (text: string): string => Buffer.from(String(text)).toString("latin1");

/** Escapes what a header's name cannot hold. Capitals too, because the API server reads the name in lower case. */
const escaped = (key: string): string =>
  utf8(key).replaceAll(/[^a-z0-9._-]/g, (byte) => `%${byte.charCodeAt(0).toString(16).padStart(2, "0")}`);

/** Returns the headers for the fields that are set. The API server refuses groups, a UID or extras without a user. */
export function impersonationHeaders(who: Impersonation): Credentials["headers"] {
  const headers: Record<string, string | string[]> = {};
  if (who.as) headers["impersonate-user"] = utf8(who.as);
  if (who["as-uid"]) headers["impersonate-uid"] = utf8(who["as-uid"]);
  if (who["as-groups"]?.length) headers["impersonate-group"] = who["as-groups"].map(utf8);
  for (const [key, values] of Object.entries(who["as-user-extra"] ?? {}))
    headers[`impersonate-extra-${escaped(key)}`] = values.map(utf8);
  return headers;
}

/** As with the flags of kubectl, each field of `who` replaces the same field of the kubeconfig. */
export const impersonating = (access: Access, who: Impersonation): Access => ({
  ...access,
  load: async (refused) => {
    const loaded = await access.load(refused);
    return { ...loaded, headers: { ...loaded.headers, ...impersonationHeaders(who) } };
  },
});
