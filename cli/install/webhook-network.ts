/**
 * The port of the webhook, and whether its pods use the network of their nodes. Some hosted control planes reach a
 * webhook only on certain ports, or only at the address of a node (docs/production.md). scripts/manifests/chart.ts makes the same
 * changes in the chart. Pure.
 */
import type { Deployment, KubeObject, PatchOperation } from "../../kube/types.ts";
import { ADMIN_PORT, DEPLOYMENT, POD_SECURITY } from "../../model/names.ts";
import { WEBHOOK_PORT } from "../serve/serve-command.ts";

export interface WebhookNetwork {
  readonly port: number;
  readonly hostNetwork: boolean;
}

export const DEFAULT_NETWORK: WebhookNetwork = { port: WEBHOOK_PORT, hostNetwork: false };

/** The webhook does not run as root, so it cannot open a lower port. The highest leaves room for the admin port. */
export const PORT_RANGE = { min: 1024, max: 65_534 } as const;
/** The ports of the kubelet and of kube-proxy, which are in use on every node. */
export const NODE_PORTS: readonly number[] = [10_248, 10_249, 10_250, 10_255, 10_256];

/** On a node, port 8080 is often in use, so the admin port follows the webhook's port. */
const adminPortOf = ({ port, hostNetwork }: WebhookNetwork): number => (hostNetwork ? port + 1 : ADMIN_PORT);

/** Says why the webhook cannot run with these settings; undefined if it can. */
export function networkProblem(network: WebhookNetwork): string | undefined {
  const { port, hostNetwork } = network;
  if (port < PORT_RANGE.min || port > PORT_RANGE.max)
    return `the webhook's port must be from ${PORT_RANGE.min} to ${PORT_RANGE.max}`;
  if (port === adminPortOf(network)) return `port ${port} is the admin port of the webhook's pods`;
  if (hostNetwork && [port, adminPortOf(network)].some((one) => NODE_PORTS.includes(one)))
    return `in the host network the webhook needs the ports ${port} and ${adminPortOf(network)}, but each node uses ${NODE_PORTS.join(", ")}`;
  return undefined;
}

export const isWebhook = ({ kind = "Deployment", metadata }: KubeObject): boolean =>
  kind === "Deployment" && metadata?.name === DEPLOYMENT.webhook;

/** The settings of the webhook's Deployment. Without a Deployment, the defaults. */
export function networkOf(deployment: Deployment | undefined): WebhookNetwork {
  const pod = deployment?.spec?.template.spec;
  const port = pod?.containers[0]?.ports?.find(({ name }) => name === "webhook")?.containerPort;
  return { port: port ?? WEBHOOK_PORT, hostNetwork: pod?.hostNetwork === true };
}

/** Returns one object of the default installation with these settings. */
export function withNetwork(object: KubeObject, network: WebhookNetwork): KubeObject {
  if (object.kind === "Namespace" && network.hostNetwork) {
    // The levels baseline and restricted forbid the host network.
    const labels = { ...object.metadata?.labels, [POD_SECURITY.label]: "privileged" };
    return { ...object, metadata: { ...object.metadata, labels } };
  }
  if (!isWebhook(object)) return object;
  const deployment = structuredClone(object) as Deployment;
  const { template, strategy } = deployment.spec ?? {};
  const container = template?.spec?.containers[0];
  if (!template?.spec || !template.metadata?.annotations || !container || !strategy?.rollingUpdate)
    throw new Error("the manifests have no complete Deployment of the webhook");
  const adminPort = adminPortOf(network);
  for (const one of container.ports ?? []) one.containerPort = one.name === "webhook" ? network.port : adminPort;
  if (network.port !== WEBHOOK_PORT) container.args?.push(`--webhook-port=${network.port}`);
  if (network.hostNetwork) {
    container.args?.push(`--admin-port=${adminPort}`);
    template.metadata.annotations["prometheus.io/port"] = String(adminPort);
    template.spec.hostNetwork = true;
    // Two pods cannot share a node's ports. Without a spare node, an old pod must end before a new one can start.
    strategy.rollingUpdate.maxUnavailable = 1;
  }
  return deployment;
}

/**
 * The patch that must precede the apply if the settings change. After `kubectl apply`, server-side apply would add the
 * new port and keep the old one, and the API server would refuse two ports with one name.
 */
export function networkChange(installed: Deployment, wanted: Deployment): PatchOperation[] {
  const [before, after] = [networkOf(installed), networkOf(wanted)];
  if (before.port === after.port && before.hostNetwork === after.hostNetwork) return [];
  const { ports, args } = wanted.spec?.template.spec?.containers[0] ?? {};
  return [
    { op: "add", path: "/spec/template/spec/containers/0/ports", value: ports },
    { op: "add", path: "/spec/template/spec/containers/0/args", value: args },
    { op: "add", path: "/spec/template/spec/hostNetwork", value: after.hostNetwork },
  ];
}
