/** The facts of a healthy installation with a healthy group, and functions that make other objects for a test. */
import { makeAuthority } from "../../../certs/authority.ts";
import type { Facts } from "../../../cli/doctor/findings.ts";
import type { NetworkPolicy } from "../../../cli/doctor/network.ts";
import type { PrintedGroup } from "../../../cli/status/printed.ts";
import type { CoreEvent, Deployment, MutatingWebhookConfiguration, Pod, Service } from "../../../kube/types.ts";

export const NOW = Date.now();
const DAY = 86_400_000;
const bundle = async (life: number, from: number): Promise<string> =>
  Buffer.from((await makeAuthority(life, from)).cert).toString("base64");
/** Three values for the webhook's caBundle. `good` expires in a year, `ending` in 36 hours, and `old` has expired. */
export const bundles = {
  good: await bundle(365 * DAY, NOW),
  ending: await bundle(10 * DAY, NOW - 8.5 * DAY),
  old: await bundle(DAY, NOW - 8 * DAY),
};

export const webhook = (caBundle: string, failurePolicy = "Fail"): MutatingWebhookConfiguration =>
  ({
    webhooks: [{ name: "pods.redis-ha.io", clientConfig: { caBundle }, failurePolicy }],
  }) as unknown as MutatingWebhookConfiguration;

export function redis(
  name: string,
  more: {
    node?: string;
    annotations?: object;
    image?: string;
    labels?: object;
    cluster?: string;
    volume?: boolean;
    /** The Secret that holds the password. Defaults to the Secret that redis-ha creates. */
    password?: { name: string; key: string } | "none";
  } = {},
): Pod {
  const { cluster = "cache", password = { name: "cache-redis-ha", key: "password" } } = more;
  const env = [
    { name: "REDIS_HA_CLUSTER", value: cluster },
    ...(password === "none" ? [] : [{ name: "REDIS_HA_PASSWORD", valueFrom: { secretKeyRef: password } }]),
  ];
  return {
    metadata: {
      name,
      uid: name,
      namespace: "shop",
      creationTimestamp: new Date(NOW).toISOString(),
      ownerReferences: [{ apiVersion: "apps/v1", kind: "ReplicaSet", name: "cache-7d9f", uid: "r", controller: true }],
      labels: {
        "redis-ha.io/cluster": cluster,
        "redis-ha.io/instance": name,
        "redis-ha.io/has-redis": "true",
        "redis-ha.io/has-sentinel": "true",
        app: "cache",
        "pod-template-hash": "7d9f",
        ...more.labels,
      },
      annotations: {
        "redis-ha.io/cluster": cluster,
        "redis-ha.io/container": "redis",
        "redis-ha.io/status": '{"version":"0.1.0"}',
        ...more.annotations,
      },
    },
    spec: {
      nodeName: more.node ?? `node-${name}`,
      containers: [{ name: "redis", image: more.image ?? "redis:7", env, volumeMounts: [{ name: "data", mountPath: "/data" }] }],
      volumes: more.volume === false ? [] : [{ name: "data", persistentVolumeClaim: { claimName: name } }],
    },
    status: { phase: "Running" },
  } as unknown as Pod;
}

export const group = (state: PrintedGroup["state"], more: Partial<PrintedGroup> = {}): PrintedGroup =>
  ({ namespace: "shop", cluster: "cache", state, notices: [], halted: undefined, ...more }) as unknown as PrintedGroup;

export const budget = (namespace: string, name: string) => ({ namespace, name, selector: { matchLabels: { app: "cache" } } });

/** One of the Deployments of redis-ha. */
export const DEPLOYMENT: Deployment = {
  spec: {
    replicas: 2,
    selector: {},
    template: { spec: { containers: [{ name: "redis-ha", image: "registry.invalid/redis-ha:0.1.0" }] } },
  },
  status: { readyReplicas: 2 },
};

export const healthy = (): Facts => ({
  version: "0.1.0",
  system: "redis-ha-system",
  kubernetes: "1.37",
  now: NOW,
  serverNow: NOW + 300,
  nodeLeases: [{ node: "node-1", renewTime: new Date(NOW - 4000).toISOString() }],
  deployments: { webhook: DEPLOYMENT, handlers: DEPLOYMENT },
  separateHandlers: [],
  ownPods: [{ metadata: { name: "one" } }],
  readiness: { one: "ok" },
  webhook: webhook(bundles.good),
  rights: [{ what: "patch services", allowed: true }],
  systemLabels: { "kubernetes.io/metadata.name": "redis-ha-system" },
  namespaceLabels: new Map([["shop", { "pod-security.kubernetes.io/enforce": "baseline" }]]),
  policies: [],
  pods: ["a", "b", "c"].map((name) => redis(name)),
  services: [],
  budgets: [budget("shop", "mine")],
  events: [],
  groups: [group("ok")],
  proxy: "kube-proxy in mode iptables",
  dnsEndpoints: 2,
  tlsSecrets: [],
  unread: [],
});

export const event = (count: number, agoMs: number): CoreEvent =>
  ({
    reason: "SelectorRepaired",
    count,
    metadata: { namespace: "shop" },
    involvedObject: { kind: "Service", name: "cache-master" },
    lastTimestamp: new Date(NOW - agoMs).toISOString(),
  }) as unknown as CoreEvent;

export const service = (name: string, selector: Readonly<Record<string, string>> | undefined, more: object = {}): Service =>
  ({ metadata: { namespace: "shop", name }, spec: { selector, ...more } }) as Service;

export const DENY_ALL: NetworkPolicy = {
  metadata: { name: "deny", namespace: "shop" },
  spec: { podSelector: {}, policyTypes: ["Ingress"] },
};

/** Facts for a group with the master Service cache-master. The Events from `event()` refer to this Service. */
export const WITH_SERVICE = {
  groups: [group("ok", { service: "cache-master" })],
  services: [service("cache-master", undefined)],
};
