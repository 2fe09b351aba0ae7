/**
 * Proves by a dry run that the API server reaches the webhook. Ready pods do not prove that: a firewall or an overlay
 * network can lie between them and the control plane.
 */
import type { Kube } from "../../kube/client.ts";
import { lacksRight } from "../../kube/error.ts";
import { PATH } from "../../kube/paths.ts";
import type { KubeObject } from "../../kube/types.ts";
import { ANNOTATION, POD_SECURITY } from "../../model/names.ts";
import { listChosenNamespaces } from "./separate-handlers.ts";
import type { WebhookNetwork } from "./webhook-network.ts";

export type WebhookCall =
  | { readonly result: "reached" }
  /** `failed`: the API server called the webhook in vain. `untried`: no dry run made it call the webhook */
  | { readonly result: "failed" | "untried"; readonly why: string };

const NAME = "redis-ha-dry-run";

/**
 * The webhook refuses this Deployment, because the group's name is invalid. Its refusal is the proof, and comes before
 * any quota or validating policy of the cluster could refuse the object for another reason.
 */
const REFUSED = {
  apiVersion: "apps/v1",
  kind: "Deployment",
  metadata: { name: NAME, annotations: { [ANNOTATION.cluster]: "Only a dry run" } },
  spec: {
    replicas: 0,
    selector: { matchLabels: { app: NAME } },
    template: { metadata: { labels: { app: NAME } }, spec: { containers: [{ name: "redis", image: "redis" }] } },
  },
};

/** How many namespaces are tried besides the likely ones. */
const MAX_OTHERS = 10;

/**
 * The API server calls the webhook only for namespaces that may have groups, so this tries one after the other. Never
 * throws.
 * @param likely the namespaces to try first
 */
export async function callWebhook(kube: Kube, likely: readonly string[]): Promise<WebhookCall> {
  const first = [...new Set([...likely, "default"])].slice(0, MAX_OTHERS);
  const call = await callInAny(kube, first);
  if (call.result !== "untried") return call;
  const others = (await otherNamespaces(kube)).filter((name) => !first.includes(name));
  return await callInAny(kube, others.slice(0, MAX_OTHERS), call);
}

async function callInAny(kube: Kube, namespaces: readonly string[], untried?: WebhookCall): Promise<WebhookCall> {
  let first = untried;
  for (const namespace of namespaces) {
    const call = await kube.create(PATH.deployments(namespace), REFUSED, { query: { dryRun: "All" } }).then(
      (): WebhookCall => ({ result: "untried", why: `the API server does not call it for namespace ${namespace}` }),
      (error: Error) => callOf(error, namespace),
    );
    if (call.result !== "untried") return call;
    first ??= call;
  }
  return first ?? { result: "untried", why: "there is no namespace for a dry run" };
}

/** Reads the API server's refusal of the dry run. Pure. */
export function callOf(error: Error, namespace: string): WebhookCall {
  if (/admission webhook "\w+\.redis-ha\.io" denied the request/.test(error.message)) return { result: "reached" };
  const why = /failed calling webhook "\w+\.redis-ha\.io": (?:failed to call webhook: )?(.*)/s.exec(error.message)?.[1];
  if (why !== undefined) return { result: "failed", why };
  const reason = lacksRight(error) ? "you may not create Deployments there" : error.message;
  return { result: "untried", why: `a dry run in namespace ${namespace} failed: ${reason}` };
}

/** The namespaces that `--only-namespaces` or `--require-pod-security` allow, as far as the user may list them. */
async function otherNamespaces(kube: Kube): Promise<string[]> {
  const query = { labelSelector: `${POD_SECURITY.label} in (${POD_SECURITY.levels.join(",")})`, limit: 100 };
  const [chosen, secured] = await Promise.all([
    listChosenNamespaces(kube).catch((): string[] => []),
    kube.list<KubeObject>("/api/v1/namespaces", { query }).then(
      ({ items }) => items.flatMap(({ metadata }) => metadata?.name ?? []),
      (): string[] => [],
    ),
  ]);
  return [...new Set([...chosen.filter((name) => secured.includes(name)), ...chosen, ...secured])];
}

/** What helps against this error of the API server. Pure. */
export function helpFor(why: string, { port, hostNetwork }: WebhookNetwork): string {
  if (/x509|tls:|certificate/.test(why))
    return "the network works, but a certificate is refused; redis-ha doctor and the log of the webhook say more";
  if (/no endpoints available|service "[^"]*" not found/.test(why))
    return "the Service redis-ha-webhook is missing or has no ready pod: redis-ha install";
  const open = `let the control plane reach port ${port} of the ${hostNetwork ? "nodes" : "webhook's pods, in the firewall and in NetworkPolicies"}`;
  if (hostNetwork) return open;
  const overlay = "with an overlay network on EKS: redis-ha install --host-network (Helm: webhook.hostNetwork=true)";
  if (why.includes("Address is not allowed")) return overlay;
  return `${open}; or on private GKE: redis-ha install --webhook-port=10250 (Helm: webhook.port=10250); or ${overlay}`;
}
