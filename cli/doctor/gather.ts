/**
 * Reads everything that doctor checks. Failed reads, other than a 404, are listed in `Facts.unread`.
 * Errors from a pod's /readyz are stored in `Facts.readiness`.
 */

import { managedNamespaceOf } from "../../handlers/other-handlers.ts";
import { isNotFound, isUnavailable, lacksRight } from "../../kube/error.ts";
import { listTrimmed } from "../../kube/pages.ts";
import { PATH } from "../../kube/paths.ts";
import type { Labels } from "../../kube/selector.ts";
import type {
  CoreEvent,
  Deployment,
  EndpointSlice,
  KubeObject,
  Lease,
  MutatingWebhookConfiguration,
  PersistentVolumeClaim,
  Pod,
  PodDisruptionBudget,
  Service,
  StatefulSet,
} from "../../kube/types.ts";
import { ANNOTATION, DEPLOYMENT, LABEL, WEBHOOK_CONFIGURATION } from "../../model/names.ts";
import { REASON } from "../../model/reasons.ts";
import { messageOf } from "../../model/text/error.ts";
import { Problem } from "../exit.ts";
import { ownPods, POD_ANSWER, proxyPath } from "../handlers.ts";
import { listSeparateHandlers } from "../install/separate-handlers.ts";
import { callWebhook } from "../install/webhook-call.ts";
import { readStatus } from "../status/read.ts";
import type { Target } from "../target.ts";
import { VERSION } from "../version.ts";
import { readNodesWithoutAgent } from "./agent-coverage.ts";
import { readMissingArchiveSecrets } from "./archive-secrets.ts";
import { type Facts, MISSING } from "./findings.ts";
import { readHasAlerts } from "./installation-advice.ts";
import type { NetworkPolicy } from "./network.ts";
import { readNodeAgent } from "./node-agent.ts";
import { readNamespaceLabels } from "./pod-security.ts";
import { readProxy } from "./proxy.ts";
import { readMissingPullSecrets } from "./pull-secret-check.ts";
import { askRights } from "./rights.ts";
import { readTlsSecrets } from "./tls-secrets.ts";
import { groupOfWorkload } from "./workloads.ts";

/** @param only the one group that will be checked */
export async function gather(target: Target, only?: string): Promise<Facts> {
  const { kube, system, namespace } = target;
  const unread: string[] = [];
  const forbidden: string[] = [];
  // If the API server does not answer, stop: a report would only list every part as not checked.
  const version = await kube.get<{ major: string; minor: string }>("/version").catch((error: unknown) => {
    const why = messageOf(error);
    if (isUnavailable(error)) throw new Problem(`could not read the cluster: ${why}`);
    unread.push(`the version of Kubernetes: ${why}`);
    return undefined;
  });
  const try_ = async <T>(what: string, work: Promise<T>): Promise<T | undefined> => {
    try {
      return await work;
    } catch (error) {
      if (lacksRight(error)) forbidden.push(what);
      else if (!isNotFound(error)) unread.push(`${what}: ${messageOf(error)}`);
      return undefined;
    }
  };
  const found = async <T>(what: string, work: Promise<T>): Promise<T | typeof MISSING | undefined> =>
    await try_(
      what,
      work.catch((error: unknown) => {
        if (isNotFound(error)) return MISSING;
        throw error;
      }),
    );
  const items = <T extends KubeObject>(what: string, path: string, query = {}): Promise<T[] | undefined> =>
    try_(what, listTrimmed<T>(kube, path, query));

  // Before the clock: a Lease that is renewed after the clock was read would look like a node whose clock is ahead.
  const leases = await items<Lease>("the nodes' leases", PATH.leases("kube-node-lease"));
  const before = Date.now();
  const review = try_(
    "the API server's clock",
    kube.create<{ metadata?: { creationTimestamp?: string } }>("/apis/authentication.k8s.io/v1/selfsubjectreviews", {}),
  ).then((answer) => ({ text: answer?.metadata?.creationTimestamp, now: (before + Date.now()) / 2 }));
  const pods = try_("pods", listTrimmed<Pod>(kube, PATH.pods(namespace), {}, isConcerned));
  const systemPods = try_("pods of redis-ha", ownPods(target));
  const nodeAgent = found("the node agent", readNodeAgent(target));
  const claims = items<PersistentVolumeClaim>("PersistentVolumeClaims", PATH.persistentVolumeClaims(namespace), {
    labelSelector: LABEL.cluster,
  });
  // Only hints depend on these, so a missing right must not change the exit code.
  const statefulSets = listTrimmed<StatefulSet>(kube, PATH.statefulSets(namespace), {}).catch(() => undefined);
  const isOfGroup = (deployment: Deployment): boolean => groupOfWorkload(deployment) !== undefined;
  const groupDeployments = listTrimmed<Deployment>(kube, PATH.deployments(namespace), {}, isOfGroup).catch(() => undefined);
  const refused = { fieldSelector: "reason=FailedCreate,involvedObject.kind=StatefulSet" };
  const failedCreates = listTrimmed<CoreEvent>(kube, PATH.events(namespace), refused).catch(() => undefined);
  const hasAlerts = readHasAlerts(kube).catch(() => undefined);
  const nodesWithoutAgent = readNodesWithoutAgent(target).catch(() => undefined);
  const separate = try_("the Deployments of separate handlers", listSeparateHandlers(kube, system));
  const [clock, all, own, separateHandlers = []] = await Promise.all([review, pods, systemPods, separate]);
  const concerned = all ?? [];
  const withGroups = [...new Set(concerned.map(({ metadata }) => metadata?.namespace ?? ""))];
  const withOwnHandlers = separateHandlers.flatMap((deployment) => managedNamespaceOf(deployment) ?? []);
  const [
    ofWebhook,
    ofHandlers,
    webhook,
    systemNamespace,
    policies,
    services,
    budgets,
    events,
    dns,
    groups,
    rights,
    readiness,
    tlsSecrets,
    proxy,
    namespaceLabels,
    webhookCall,
  ] = await Promise.all([
    found("the Deployment of the webhook", kube.get<Deployment>(PATH.deployments(system, DEPLOYMENT.webhook))),
    found("the Deployment of the handlers", kube.get<Deployment>(PATH.deployments(system, DEPLOYMENT.handlers))),
    found("the webhook configuration", kube.get<MutatingWebhookConfiguration>(PATH.webhookConfigurations(WEBHOOK_CONFIGURATION))),
    try_("the system namespace", kube.get<{ metadata?: { labels?: Labels } }>(`/api/v1/namespaces/${system}`)),
    items<NetworkPolicy>("NetworkPolicies", collection("networking.k8s.io/v1", namespace, "networkpolicies")),
    items<Service>("Services", PATH.services(namespace)),
    items<PodDisruptionBudget>("PodDisruptionBudgets", PATH.podDisruptionBudgets(namespace)),
    items<CoreEvent>("Events", PATH.events(namespace), { fieldSelector: `reason=${REASON.SelectorRepaired}` }),
    items<EndpointSlice>("the DNS Service", PATH.endpointSlices("kube-system"), { labelSelector: "k8s-app=kube-dns" }),
    try_("the groups", readStatus(target, only)),
    try_("the rights of redis-ha", askRights(target, withGroups, withOwnHandlers)),
    readyz(target, own ?? []),
    readTlsSecrets(target, concerned, try_),
    try_("the network", readProxy(kube)),
    try_("the labels of the namespaces", readNamespaceLabels(kube, namespace)),
    callWebhook(kube, namespace === undefined ? withGroups : [namespace]),
  ]);
  // Nothing else tells a team that the handlers are down.
  if (forbidden.length > 0) unread.push(...new Set(groups?.flatMap(({ sourceProblem }) => sourceProblem ?? [])));
  return {
    version: VERSION,
    system,
    kubernetes: version === undefined ? undefined : `${version.major}.${version.minor.replace(/\D.*$/, "")}`,
    now: clock.now,
    // creationTimestamp is rounded down to whole seconds, so add the average error of 500 ms.
    serverNow: clock.text === undefined ? undefined : Date.parse(clock.text) + 500,
    nodeLeases: leases?.flatMap(({ metadata, spec }) =>
      spec?.renewTime === undefined ? [] : [{ node: metadata?.name ?? "?", renewTime: spec.renewTime }],
    ),
    deployments: { webhook: ofWebhook, handlers: ofHandlers },
    separateHandlers,
    nodeAgent: await nodeAgent,
    nodesWithoutAgent: await nodesWithoutAgent,
    ownPods: own ?? [],
    readiness,
    webhook,
    webhookCall,
    rights,
    systemLabels: systemNamespace?.metadata?.labels ?? { "kubernetes.io/metadata.name": system },
    namespaceLabels,
    policies: policies === undefined ? undefined : [...policies, ...(await systemPolicies(target, items))],
    pods: concerned,
    statefulSets: await statefulSets,
    groupDeployments: await groupDeployments,
    failedCreates: await failedCreates,
    missingArchiveSecrets: await readMissingArchiveSecrets(kube, concerned),
    missingPullSecrets: await readMissingPullSecrets(kube, ofWebhook, concerned),
    hasAlerts: await hasAlerts,
    claims: all && (await claims),
    services: services ?? [],
    budgets: budgets?.map(({ metadata, spec }) => ({
      namespace: metadata?.namespace ?? "",
      name: metadata?.name ?? "?",
      selector: spec?.selector,
    })),
    events: events ?? [],
    groups: groups ?? [],
    dnsEndpoints:
      dns === undefined || dns.length === 0
        ? undefined
        : dns.flatMap(({ endpoints }) => (endpoints ?? []).filter(({ conditions }) => conditions?.ready !== false)).length,
    tlsSecrets,
    proxy,
    unread,
    forbidden,
  };
}

const collection = (group: string, namespace: string | undefined, plural: string): string =>
  `/apis/${group}/${namespace === undefined ? "" : `namespaces/${namespace}/`}${plural}`;

/**
 * Reads the NetworkPolicies of redis-ha's own namespace, because they can block the handlers' connections. Returns []
 * if doctor checks that namespace or all namespaces, because `gather` has then read these policies already.
 */
async function systemPolicies(
  { namespace, system }: Target,
  items: <T extends KubeObject>(what: string, path: string) => Promise<T[] | undefined>,
): Promise<NetworkPolicy[]> {
  if (namespace === undefined || namespace === system) return [];
  return (
    (await items<NetworkPolicy>("NetworkPolicies of redis-ha", collection("networking.k8s.io/v1", system, "networkpolicies"))) ??
    []
  );
}

/** Whether the pod has the label or the annotation `redis-ha.io/cluster`. */
function isConcerned({ metadata }: Pod): boolean {
  return metadata?.labels?.[LABEL.cluster] !== undefined || metadata?.annotations?.[ANNOTATION.cluster] !== undefined;
}

async function readyz({ kube, system }: Target, pods: readonly Pod[]): Promise<Record<string, string>> {
  const answers = await Promise.all(
    pods.map(async ({ metadata, spec }): Promise<[string, string]> => {
      const port = spec?.containers[0]?.ports?.find((one) => one.name === "admin")?.containerPort;
      const name = metadata?.name ?? "";
      // A SyntaxError means that the pod is ready: the request succeeded, and kube.get() then failed to parse the plain
      // text "ok" as JSON.
      const says = await kube.get(proxyPath(system, name, "readyz", port), POD_ANSWER).then(
        () => "ok",
        (error: unknown) => (error instanceof SyntaxError ? "ok" : (error as Error).message),
      );
      return [name, says];
    }),
  );
  return Object.fromEntries(answers);
}
