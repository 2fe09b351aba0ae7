/** Finds out whether an installation is limited to named Secrets (docs/design/security.md). */
import type { Kube } from "../../kube/client.ts";
import { isNotFound } from "../../kube/error.ts";
import { pathOf, SECRETS_ROLE } from "./manifests.ts";

/**
 * Whether redis-ha was installed with `--only-named-secrets`, which leaves SECRETS_ROLE without rules. Returns false
 * if redis-ha is not installed. Rejects after any API error other than 404.
 */
export const hasOnlyNamedSecrets = (kube: Kube): Promise<boolean> =>
  kube.get<{ rules?: readonly unknown[] | null }>(pathOf(SECRETS_ROLE)).then(
    ({ rules }) => (rules ?? []).length === 0,
    (error: unknown) => (isNotFound(error) ? false : Promise.reject(error)),
  );
