/** Finds out whether an installation is limited to named Secrets (docs/design/security.md). */
import type { Kube } from "../../kube/client.ts";
import { undefinedIfNotFound } from "../../kube/error.ts";
import { pathOf, SECRETS_ROLE } from "./manifests.ts";

/**
 * Whether redis-ha was installed with `--only-named-secrets`, which leaves SECRETS_ROLE without rules. Returns false
 * if redis-ha is not installed. Rejects after any API error other than 404.
 */
export async function hasOnlyNamedSecrets(kube: Kube): Promise<boolean> {
  const role = await kube.get<{ rules?: readonly unknown[] | null }>(pathOf(SECRETS_ROLE)).catch(undefinedIfNotFound);
  return role !== undefined && (role.rules ?? []).length === 0;
}
