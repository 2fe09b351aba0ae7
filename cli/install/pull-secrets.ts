/** The Secrets with which the nodes log in to a private registry, for redis-ha's own pods and for the pods of groups. */
import type { Kube } from "../../kube/client.ts";
import { isNotFound } from "../../kube/error.ts";
import { PATH } from "../../kube/paths.ts";
import type { Deployment, KubeObject } from "../../kube/types.ts";
import { ADVICE } from "../../model/advice/catalogue.ts";
import { SYSTEM_NAMESPACE } from "../../model/names.ts";
import { variablesOf } from "../archive/group.ts";
import { Problem } from "../exit.ts";
import { isWebhook } from "./webhook-network.ts";

export interface PullSecrets {
  /** for the pods of redis-ha */
  readonly own: readonly string[];
  /** the webhook adds these to the pods of groups */
  readonly injected: readonly string[];
}

const INJECTED_VARIABLE = "REDIS_HA_BOOT_PULL_SECRETS";

export function pullSecretsOf(webhook: Deployment | undefined): PullSecrets {
  const pod = webhook?.spec?.template.spec;
  const injected = variablesOf(pod?.containers[0])[INJECTED_VARIABLE] ?? "";
  return {
    own: (pod?.imagePullSecrets ?? []).flatMap(({ name }) => name || []),
    injected: injected.split(",").flatMap((name) => name.trim() || []),
  };
}

/** @param name the value of `--pull-secret`; empty: no Secret */
export function pullSecretsFor(name: string | undefined, webhook: Deployment | undefined): PullSecrets {
  if (name === undefined) return pullSecretsOf(webhook);
  const names = name === "" ? [] : [name];
  return { own: names, injected: names };
}

/** Returns one object of an installation with these Secrets. */
export function withPullSecrets(object: KubeObject, { own, injected }: PullSecrets): KubeObject {
  if (object.kind !== "Deployment" && object.kind !== "DaemonSet") return object;
  const workload = structuredClone(object) as Deployment;
  const pod = workload.spec?.template.spec;
  if (pod === undefined) return object;
  if (own.length > 0) pod.imagePullSecrets = own.map((name) => ({ name }));
  if (injected.length > 0 && isWebhook(object))
    pod.containers[0]?.env?.push({ name: INJECTED_VARIABLE, value: injected.join(",") });
  return workload;
}

/** The host in the name of an image. */
export const registryHostOf = (image: string | undefined): string => /^[^/]*[.:][^/]*(?=\/)/.exec(image ?? "")?.[0] ?? "HOST";

/** A Secret that the user may not read counts as present. */
export const lacksSecret = (kube: Kube, namespace: string, name: string): Promise<boolean> =>
  kube.get(PATH.secrets(namespace, name)).then(() => false, isNotFound);

/** @throws Problem if the Secret is missing, because the new pods would only wait for their image */
export async function requirePullSecret(kube: Kube, name: string | undefined, image: string | undefined): Promise<void> {
  if (!name || !(await lacksSecret(kube, SYSTEM_NAMESPACE, name))) return;
  const lacksNamespace = await kube.get(`/api/v1/namespaces/${SYSTEM_NAMESPACE}`).then(() => false, isNotFound);
  throw new Problem(
    [
      `there is no Secret ${name} in namespace ${SYSTEM_NAMESPACE}, so nothing was changed. Create it, and run this command again:`,
      ...(lacksNamespace ? [`kubectl create namespace ${SYSTEM_NAMESPACE}`] : []),
      ADVICE.createPullSecret(SYSTEM_NAMESPACE, name, registryHostOf(image)).text,
    ].join("\n"),
  );
}
