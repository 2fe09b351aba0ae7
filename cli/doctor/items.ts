/** Everything that doctor checks, in the order of its output. docs/production.md has a row for each item of its checklist. */

import type { PrintedPod } from "../status/printed.ts";
import { agentCoverage } from "./agent-coverage.ts";
import { announcements } from "./announcement-check.ts";
import { archives } from "./archive-check.ts";
import { archiveSecrets } from "./archive-secrets.ts";
import { argoCd } from "./argo-cd-check.ts";
import { certificates, clocks, dns, permissions, versions } from "./checks.ts";
import { unusedClaims } from "./claims-check.ts";
import { exposure } from "./exposure-check.ts";
import type { Check, Facts } from "./findings.ts";
import { gracePeriods } from "./grace-period.ts";
import { archived, encrypted, persistence } from "./group-advice.ts";
import { annotations, causes, guards, injection, passwords, selectors, states } from "./group-checks.ts";
import { groupsOf, printedPodsOf } from "./group-pods.ts";
import { installed } from "./install-check.ts";
import { alerts, pinnedImages, priorityClass } from "./installation-advice.ts";
import { networks } from "./network-check.ts";
import { nodeAgents } from "./node-agent.ts";
import { dedicatedNamespaces, podSecurity } from "./pod-security.ts";
import { proxies } from "./proxy.ts";
import { injectsPullSecrets, pullSecrets } from "./pull-secret-check.ts";
import { refusedPods } from "./refused-pods.ts";
import { cpu, memory } from "./resource-advice.ts";
import { budgets, imageTags, ownPasswords, sizes, startCode, volumes, writeSettings } from "./risks.ts";
import { runTimeChanges, runTimeMaxmemory } from "./run-time-check.ts";
import { clientServices, headlessServices } from "./service-check.ts";
import { survival } from "./survival-check.ts";
import { groupCertificates, tlsSecretsOf } from "./tls-secrets.ts";

export interface Item {
  readonly name: string;
  readonly about: "installation" | "groups";
  /** what is true if no check has a finding */
  readonly passed: string;
  readonly checks: readonly Check[];
  /** whether the facts suffice to say that the item has passed; absent: they always do */
  readonly isKnown?: (facts: Facts) => boolean;
  /** why they may not suffice; absent: a server or the cluster gave no answer */
  readonly whyUnknown?: string;
  /** whether there is anything to check; absent: there always is */
  readonly applies?: (facts: Facts) => boolean;
  /** a group or an installation works without it */
  readonly isForProduction?: true;
}

const hasDeployments = ({ deployments }: Facts): boolean => Object.values(deployments).every((one) => typeof one === "object");

/** The servers' state and settings are known only while the handlers report, and only of the servers that answer. */
const hasLiveStatus = ({ groups }: Facts): boolean =>
  groups.length > 0 && groups.every(({ source, master }) => source !== "kubernetes" && master !== undefined);

/** Whether the master of each group has given this answer. */
const serversSay =
  (field: keyof PrintedPod) =>
  (facts: Facts): boolean =>
    hasLiveStatus(facts) &&
    facts.groups.every(({ pods, master }) => pods.some((pod) => pod.name === master && pod[field] !== undefined));

const OF_INSTALLATION: readonly Omit<Item, "about">[] = [
  {
    name: "install",
    passed: "the webhook and the handlers each have two or more ready replicas",
    checks: [installed],
    isKnown: hasDeployments,
  },
  {
    name: "webhook",
    passed: "the API server has a valid CA for the webhook",
    checks: [certificates],
    isKnown: ({ webhook }) => webhook !== undefined,
  },
  {
    name: "rights",
    passed: "redis-ha has the rights that it needs",
    checks: [permissions],
    isKnown: ({ rights }) => rights !== undefined,
  },
  {
    name: "version",
    passed: "this program, redis-ha and the pods have one version",
    checks: [versions],
    isKnown: hasDeployments,
  },
  {
    name: "dns",
    passed: "the cluster's DNS has endpoints",
    checks: [dns],
    isKnown: ({ dnsEndpoints }) => dnsEndpoints !== undefined,
  },
  { name: "clock", passed: "the nodes' clocks agree", checks: [clocks], isKnown: ({ nodeLeases }) => nodeLeases !== undefined },
  {
    name: "proxy",
    passed: "kube-proxy or its replacement routes Services in a tested mode",
    checks: [proxies],
    isKnown: ({ proxy }) => proxy !== undefined,
    whyUnknown: "kube-system has no readable ConfigMap of kube-proxy or Cilium",
  },
  {
    name: "node-agent",
    passed: "the node agent works on each of its nodes",
    checks: [nodeAgents, agentCoverage],
    isKnown: ({ nodeAgent }) => nodeAgent !== undefined,
  },
  {
    name: "priority",
    passed: "redis-ha has a PriorityClass",
    checks: [priorityClass],
    isKnown: hasDeployments,
    isForProduction: true,
  },
  {
    name: "digests",
    passed: "the images of redis-ha are pinned by digest",
    checks: [pinnedImages],
    isKnown: hasDeployments,
    isForProduction: true,
  },
  {
    name: "alerts",
    passed: "a PrometheusRule has the alerts of redis-ha",
    checks: [alerts],
    isKnown: ({ hasAlerts }) => hasAlerts !== undefined,
    isForProduction: true,
  },
];

const OF_GROUPS: readonly Omit<Item, "about">[] = [
  { name: "group", passed: "no group reports a fault", checks: [states, causes, refusedPods, archives], isKnown: hasLiveStatus },
  {
    name: "pods",
    passed: "each group has enough pods, on separate nodes",
    checks: [survival, sizes],
    isKnown: hasLiveStatus,
  },
  { name: "injection", passed: "each annotated pod belongs to its group", checks: [injection] },
  {
    name: "settings",
    passed: "the annotations are valid and safe",
    checks: [annotations, writeSettings, argoCd],
    isKnown: hasLiveStatus,
  },
  {
    name: "guard",
    passed: "each pod's guard is ready to pause a master that is cut off",
    checks: [guards],
    isKnown: serversSay("guard"),
  },
  {
    name: "services",
    passed: "each Service of a group leads where it should",
    checks: [selectors, exposure, clientServices, headlessServices],
    isKnown: ({ services }) => services.length > 0,
  },
  {
    name: "network",
    passed: "no NetworkPolicy blocks a group's own traffic",
    checks: [networks],
    isKnown: ({ policies }) => policies !== undefined,
  },
  {
    name: "disruption",
    passed: "one PodDisruptionBudget protects each group",
    checks: [budgets],
    isKnown: ({ budgets }) => budgets !== undefined,
    applies: (facts) => groupsOf(facts).every(({ redis }) => redis.length > 1),
  },
  {
    name: "promotion",
    passed: "the sentinels accept the hello message that announces a new master",
    checks: [announcements],
    isKnown: ({ groups }) => groups.length > 0 && groups.every(({ announcement }) => announcement !== undefined),
  },
  {
    name: "run-time",
    passed: "a restart of all pods would not lose maxmemory, an adopted setting or an ACL user",
    checks: [runTimeChanges, runTimeMaxmemory],
    isKnown: serversSay("configuredMaxmemoryBytes"),
  },
  { name: "start", passed: "no hook, probe or command of a pod writes to its own server", checks: [startCode] },
  {
    name: "storage",
    passed: "the data outlasts the pods, and no PVC is shared or unused",
    checks: [volumes, unusedClaims],
    // Only a running server knows whether and where it saves.
    isKnown: (facts) => groupsOf(facts).every((group) => printedPodsOf(facts, group).some((pod) => pod.memory !== undefined)),
  },
  {
    name: "persistence",
    passed: "each pod writes an append-only file to its own volume",
    checks: [persistence],
    isKnown: serversSay("appendOnly"),
    applies: (facts) =>
      groupsOf(facts).every(({ redis }) => redis.every(({ fact }) => fact.volume !== undefined)) &&
      groupsOf(facts).every((group) => printedPodsOf(facts, group).every((pod) => pod.savesOutsideVolume === undefined)),
    isForProduction: true,
  },
  { name: "archive", passed: "each group has an archive", checks: [archived, archiveSecrets], isForProduction: true },
  {
    name: "memory",
    passed: "maxmemory is set, and twice as much memory is reserved",
    checks: [memory],
    isKnown: serversSay("memory"),
    isForProduction: true,
  },
  { name: "cpu", passed: "Redis has a CPU request and no CPU limit", checks: [cpu], isForProduction: true },
  {
    name: "grace-period",
    passed: "the grace period covers a switchover, and the last save or full sync",
    checks: [gracePeriods],
    isKnown: serversSay("memory"),
    isForProduction: true,
  },
  { name: "image", passed: "the server's image has a digest, or a tag other than latest", checks: [imageTags] },
  {
    name: "pull-secret",
    passed: "each namespace with a group has the pull Secret for the boot image",
    checks: [pullSecrets],
    applies: injectsPullSecrets,
  },
  {
    name: "password",
    passed: "the servers ask for a password, and no two groups name the same Secret",
    checks: [ownPasswords, passwords],
    isKnown: serversSay("hasPassword"),
  },
  { name: "tls", passed: "each group uses TLS", checks: [encrypted], isForProduction: true },
  {
    name: "certificates",
    passed: "the groups' certificates are valid",
    checks: [groupCertificates],
    isKnown: ({ tlsSecrets, pods }) => tlsSecrets.length >= tlsSecretsOf(pods).length,
    applies: ({ pods }) => tlsSecretsOf(pods).length > 0,
  },
  {
    name: "security",
    passed: "each namespace with a group enforces Pod Security",
    checks: [podSecurity, dedicatedNamespaces],
    isKnown: ({ namespaceLabels }) => namespaceLabels !== undefined,
  },
];

export const ITEMS: readonly Item[] = [
  ...OF_INSTALLATION.map((item): Item => ({ ...item, about: "installation" })),
  ...OF_GROUPS.map((item): Item => ({ ...item, about: "groups" })),
];
