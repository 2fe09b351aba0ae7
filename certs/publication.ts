/** Reads and writes the caBundle in the webhook configuration, and tracks how long each CA has been published. */

import type { Kube } from "../kube/client.ts";
import { PATH } from "../kube/paths.ts";
import type { MutatingWebhookConfiguration, PatchOperation } from "../kube/types.ts";
import type { Published } from "./certificate-plan.ts";
import { authoritiesOf } from "./inspect.ts";

/** The caBundle of each webhook in the configuration, as text. */
function bundlesOf(configuration: MutatingWebhookConfiguration): string[] {
  return (configuration.webhooks ?? []).map(({ clientConfig }) => Buffer.from(clientConfig.caBundle ?? "", "base64").toString());
}

/** Creates a tracker of how long each CA has been in the caBundle, measured with this process's monotonic clock. */
export function createPublication(monotonicMs: () => number = () => performance.now()) {
  let since: Map<string, number> | undefined;

  return {
    /**
     * Call this each time the webhook configuration is read. Pass undefined if the configuration does not exist, or if
     * a person writes its caBundle.
     */
    update(configuration: MutatingWebhookConfiguration | undefined, nowMs: number): Published {
      if (!configuration?.webhooks?.length) return { authorities: [], ageMs: () => Number.POSITIVE_INFINITY };
      const bundles = bundlesOf(configuration);
      // A CA counts as published only if every webhook trusts it.
      const [first = [], ...others] = bundles.map((bundle) => authoritiesOf(bundle, nowMs));
      const authorities = first.filter(({ pem }) => others.every((other) => other.some((one) => one.pem === pem)));
      // Record when each CA first appeared in the caBundle. CAs found at the first read get -Infinity: assume that
      // every API server already trusts them. `planServing` (certificate-plan.ts) uses the age to delay certificates of
      // a new CA.
      const before = since;
      const newSince = before ? monotonicMs() : Number.NEGATIVE_INFINITY;
      since = new Map(authorities.map(({ pem }) => [pem, before?.get(pem) ?? newSince]));
      const known = since;
      // Add 1 ms, because the age 0 is reserved for "not published".
      return { authorities, ageMs: ({ pem }) => (known.has(pem) ? monotonicMs() - (known.get(pem) ?? 0) + 1 : 0) };
    },
  };
}

/** Writes `bundle` to every webhook. Fails with a conflict if the configuration has changed since it was read. */
export async function publish(kube: Kube, configuration: MutatingWebhookConfiguration, bundle: string): Promise<void> {
  const caBundle = Buffer.from(bundle).toString("base64");
  const operations: PatchOperation[] = [
    { op: "replace", path: "/metadata/resourceVersion", value: configuration.metadata?.resourceVersion },
    ...(configuration.webhooks ?? []).map(
      (_webhook, index): PatchOperation => ({ op: "add", path: `/webhooks/${index}/clientConfig/caBundle`, value: caBundle }),
    ),
  ];
  await kube.jsonPatch(PATH.webhookConfigurations(configuration.metadata?.name ?? ""), operations);
}
