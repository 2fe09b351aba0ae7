/** Doctor's check that each namespace with a group has the pull Secrets that the webhook adds to its pods. */
import type { Kube } from "../../kube/client.ts";
import type { Deployment, Pod } from "../../kube/types.ts";
import { ADVICE } from "../../model/advice/catalogue.ts";
import { imagesOf } from "../install/kept-images.ts";
import { lacksSecret, pullSecretsOf, registryHostOf } from "../install/pull-secrets.ts";
import { type Check, type Facts, finding, MISSING } from "./findings.ts";
import { namespacesWithGroups } from "./group-pods.ts";

const present = (webhook: Facts["deployments"]["webhook"]): Deployment | undefined => (webhook === MISSING ? undefined : webhook);

export const injectsPullSecrets = ({ deployments }: Facts): boolean =>
  pullSecretsOf(present(deployments.webhook)).injected.length > 0;

/** Returns NAMESPACE/SECRET for each one that is missing. */
export async function readMissingPullSecrets(
  kube: Kube,
  webhook: Facts["deployments"]["webhook"],
  pods: readonly Pod[],
): Promise<string[]> {
  const { injected } = pullSecretsOf(present(webhook));
  const namespaces = new Set(pods.flatMap(({ metadata }) => metadata?.namespace ?? []));
  const reads = [...namespaces].flatMap((namespace) =>
    injected.map(async (name) => ((await lacksSecret(kube, namespace, name)) ? [`${namespace}/${name}`] : [])),
  );
  return (await Promise.all(reads)).flat();
}

export const pullSecrets: Check = (facts) => {
  const webhook = present(facts.deployments.webhook);
  const host = registryHostOf(imagesOf(webhook).bootImage);
  return namespacesWithGroups(facts).flatMap((namespace) =>
    pullSecretsOf(webhook)
      .injected.filter((name) => facts.missingPullSecrets?.includes(`${namespace}/${name}`))
      .map((name) =>
        finding(
          "warning",
          "pull-secret",
          `namespace ${namespace} has no Secret ${name}, so a new pod of a group may not be able to start`,
          ADVICE.createPullSecret(namespace, name, host),
        ),
      ),
  );
};
