/**
 * Generates the templates of the Helm chart from the kustomize base and two overlays, so that kustomize and Helm
 * install the same objects. This file replaces the strings listed in CHANGES with Helm expressions. `npm run manifests`
 * writes the templates, and fails if the base no longer has one of these strings.
 */

import { readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { nodeAgentYaml } from "../../cli/install/install-yaml.ts";
import { asYaml } from "../../cli/install/manifests.ts";
import { CHOSEN_RULE, type NamespaceRule, POD_SECURITY_RULE } from "../../cli/install/namespace-rules.ts";
import { separateAccount } from "../../cli/install/separate-account.ts";
import { WEBHOOK_PORT } from "../../cli/serve/serve-command.ts";
import {
  GROUPS_ROLE,
  HANDLERS_FOR,
  handlersAccount,
  inUseLeaseName,
  NODE_AGENT,
  SCALE_ROLE,
  SYSTEM_NAMESPACE,
} from "../../model/names.ts";
import { EXPORTER } from "../../model/settings/exporter.ts";
import { baseFiles } from "./base.ts";
import { AKS_TERMS, FIND_AKS_TERMS, NETWORK_CHANGES, NETWORK_VARIABLES } from "./chart-managed.ts";
import { inserted, withAgentPlacement, withPlacement, withPodMetadata } from "./chart-pods.ts";
import { refusalYaml } from "./components.ts";

export const CHART = join(import.meta.dirname, "../..", "manifests", "chart");
const TEMPLATES = join(CHART, "templates");
const OVERLAYS = join(import.meta.dirname, "../..", "manifests", "overlays");
const HEAD =
  "{{- /* Made by `npm run manifests` from manifests/base; values go to the places that scripts/manifests/chart.ts names. */}}\n";

/** The chart omits the Namespace object, because Helm creates the namespace itself (--create-namespace). */
const LEFT_OUT = ["namespace.yaml"];

type Change = readonly [place: string, template: string];

/** The template for an image name. It is quoted, because a line break in a value could add fields to the pod. */
const imageOf = (key: string): string =>
  `{{ print .Values.${key}.repository ":" (.Values.${key}.tag | default .Chart.AppVersion) | quote }}`;

/** Compares with "false", because `helm upgrade --reuse-values` from an earlier chart leaves the value unset. */
const NO_REBALANCE: readonly string[] = [
  '            {{- if eq (toString .Values.rebalance) "false" }}',
  "            - --no-rebalance",
  "            {{- end }}",
];

/** Each part has a default, because `helm upgrade --reuse-values` from an earlier chart leaves the value unset. */
const EXPORTER_IMAGE_ENV: readonly string[] = [
  `            {{- $exporterRepository := (.Values.exporterImage).repository | default "${EXPORTER.repository}" }}`,
  `            {{- $exporterImage := print $exporterRepository ":" ((.Values.exporterImage).tag | default "v${EXPORTER.version}") }}`,
  `            {{- if ne $exporterImage "${EXPORTER.image}" }}`,
  `            - name: ${EXPORTER.imageVariable}`,
  "              value: {{ $exporterImage | quote }}",
  "            {{- end }}",
];

const PULL_SECRETS = `      {{- with .Values.image.pullSecrets }}
      imagePullSecrets:
        {{- range . }}
        - name: {{ . | quote }}
        {{- end }}
      {{- end }}`;

/** @param flag switches off the part of redis-ha that runs in the other Deployment: --no-webhook or --no-handlers */
function changesOfDeployment(flag: string): Change[] {
  return [
    ["  replicas: 2\n", "  replicas: {{ .Values.replicas }}\n"],
    [
      `          image: redis-ha\n          imagePullPolicy: IfNotPresent\n          args: [serve, ${flag}]\n`,
      [
        `          image: ${imageOf("image")}`,
        "          imagePullPolicy: {{ .Values.image.pullPolicy }}",
        "          args:",
        "            - serve",
        `            - ${flag}`,
        ...(flag === "--no-webhook" ? NO_REBALANCE : []),
        "            {{- range .Values.extraArgs }}",
        "            - {{ . | quote }}",
        "            {{- end }}",
        "",
      ].join("\n"),
    ],
    [
      "            - name: POD_NAME\n",
      [
        "            {{- with .Values.logLevel }}",
        "            - name: REDIS_HA_LOG_LEVEL",
        "              value: {{ . }}",
        "            {{- end }}",
        "            - name: POD_NAME",
        "",
      ].join("\n"),
    ],
    [
      "      priorityClassName: redis-ha\n",
      [
        "      priorityClassName: redis-ha",
        PULL_SECRETS,
        "      {{- with .Values.nodeSelector }}",
        "      nodeSelector:",
        "        {{- toYaml . | nindent 8 }}",
        "      {{- end }}",
        "",
      ].join("\n"),
    ],
    [
      "            requests:\n              cpu: 200m\n              memory: 96Mi\n            limits:\n              memory: 256Mi\n",
      "            {{- toYaml .Values.resources | nindent 12 }}\n",
    ],
  ];
}

const chosenBindings = (name: string, role: string, account: string): string => `{{- range .Values.onlyNamespaces }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: ${name}
  namespace: {{ . | quote }}
  labels:
    app.kubernetes.io/name: redis-ha
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: ${role}
subjects:
  - kind: ServiceAccount
    name: ${account}
    namespace: {{ $.Release.Namespace }}
{{- end }}
`;

/** With `onlyNamespaces`, replaces the ClusterRoleBinding at the end of a file with a RoleBinding in each namespace. */
const boundInChosen = (name: string, role: string, account: string): Change[] => [
  [
    "---\napiVersion: rbac.authorization.k8s.io/v1\nkind: ClusterRoleBinding\n",
    '{{- if and (ne (toString .Values.allNamespaces) "false") (not .Values.onlyNamespaces) }}\n---\napiVersion: rbac.authorization.k8s.io/v1\nkind: ClusterRoleBinding\n',
  ],
  [
    "    namespace: {{ .Release.Namespace }}\n",
    `    namespace: {{ .Release.Namespace }}\n{{- end }}\n${chosenBindings(name, role, account)}`,
  ],
];

/** The Helm conditions that switch on CHOSEN_RULE and POD_SECURITY_RULE. */
const IF_CHOSEN = '{{- if or .Values.onlyNamespaces (eq (toString .Values.allNamespaces) "false") }}';
const IF_POD_SECURITY = "{{- if .Values.requirePodSecurity }}";

const inRelease = (text: string): string => text.replaceAll(SYSTEM_NAMESPACE, "{{ .Release.Namespace }}");

const SECRET_RULES =
  'rules:\n  - apiGroups: [""]\n    resources: [secrets]\n    verbs: [get, patch]\n  - apiGroups: [""]\n    resources: [configmaps]\n    verbs: [get]\n';

/** The replacements for each file of the base. They apply after `inRelease` has replaced the namespace. */
const CHANGES: Readonly<Record<string, readonly Change[]>> = {
  "secret-rights.yaml": [
    [SECRET_RULES, `{{- if .Values.onlyNamedSecrets }}\nrules: []\n{{- else }}\n${SECRET_RULES}{{- end }}\n`],
  ],
  "group-rights.yaml": boundInChosen("redis-ha", GROUPS_ROLE, "redis-ha"),
  "scale-rights.yaml": boundInChosen(SCALE_ROLE, SCALE_ROLE, "redis-ha-webhook"),
  "webhook.yaml": [
    [
      "    namespaceSelector:\n",
      `      ${IF_CHOSEN}\n      - ${inRelease(JSON.stringify(CHOSEN_RULE.condition))}\n      {{- end }}\n    namespaceSelector:\n`,
    ],
    [
      "          values: [disabled]\n",
      `          values: [disabled]\n        ${IF_POD_SECURITY}\n        - ${JSON.stringify(POD_SECURITY_RULE.label)}\n        {{- end }}\n${AKS_TERMS}`,
    ],
    ["kind: MutatingWebhookConfiguration\n", `kind: MutatingWebhookConfiguration\n${FIND_AKS_TERMS}`],
  ],
  "handlers.yaml": [
    ...changesOfDeployment("--no-webhook"),
    ["{{ .Values.replicas }}", "{{ if .Values.separateHandlers }}0{{ else }}{{ .Values.replicas }}{{ end }}"],
  ],
  "deployment.yaml": [
    ...changesOfDeployment("--no-handlers"),
    ...NETWORK_CHANGES,
    [
      "              value: redis-ha-boot\n",
      [
        `              value: ${imageOf("bootImage")}`,
        // Otherwise the webhook derives the image (imageBeside), as it does with kustomize.
        '            {{- if ne (print .Values.image.repository "-boot:" .Values.image.tag) (print .Values.bootImage.repository ":" .Values.bootImage.tag) }}',
        "            - name: REDIS_HA_ARCHIVER_IMAGE",
        `              value: ${imageOf("image")}`,
        "            {{- end }}",
        ...EXPORTER_IMAGE_ENV,
        "            {{- with .Values.bootImage.pullPolicy }}",
        "            - name: REDIS_HA_BOOT_IMAGE_PULL_POLICY",
        "              value: {{ . }}",
        "            {{- end }}",
        "            {{- with .Values.bootImage.pullSecrets }}",
        "            - name: REDIS_HA_BOOT_PULL_SECRETS",
        '              value: {{ join "," . | quote }}',
        "            {{- end }}",
        "",
      ].join("\n"),
    ],
  ],
};

export interface Template {
  readonly name: string;
  readonly text: string;
}

/** Returns all generated templates. */
export function chartTemplates(): Template[] {
  const base = baseFiles()
    .filter(({ name }) => !LEFT_OUT.includes(name))
    .map(({ name, text }) => ({ name, text: HEAD + withValues(name, text, CHANGES[name] ?? []) }));
  const refusals = [refusal(CHOSEN_RULE, IF_CHOSEN), refusal(POD_SECURITY_RULE, IF_POD_SECURITY)];
  return [...base, separateHandlers(), uninstallHook(), monitoring(), networkPolicy(), nodeAgent(), ...refusals];
}

function withValues(name: string, text: string, changes: readonly Change[]): string {
  let done = inRelease(text);
  if (/^kind: (Deployment|DaemonSet)$/m.test(text)) done = withPodMetadata(done);
  if (/^kind: Deployment$/m.test(text)) done = withPlacement(done);
  for (const [place, template] of changes) {
    if (!done.includes(place))
      throw new Error(`manifests/base/${name} no longer contains "${place.trim()}": change scripts/manifests/chart.ts`);
    done = done.replaceAll(place, () => template);
  }
  return done;
}

/**
 * The template that gives each namespace in `onlyNamespaces` its own handlers: a ServiceAccount, a Deployment and a
 * PodDisruptionBudget. cli/install/separate-handlers.ts does the same for the command line.
 */
function separateHandlers(): Template {
  const changed = (file: string, changes: readonly Change[]): string =>
    withValues(file, baseFiles().find(({ name }) => name === file)?.text ?? "", [
      ...changes,
      ["  name: redis-ha-handlers\n", "  name: redis-ha-handlers-{{ $namespace }}\n"],
    ]);
  const deployment = changed("handlers.yaml", [
    ...changesOfDeployment("--no-webhook"),
    ["- --no-webhook\n", "- --no-webhook\n            - --handlers-for={{ $namespace }}\n"],
    ["serviceAccountName: redis-ha\n", `serviceAccountName: ${handlersAccount("{{ $namespace }}")}\n`],
  ]);
  const account = inRelease(asYaml(separateAccount("{{ $namespace }}")));
  // Reuse the PodDisruptionBudget of the shared handlers, which is the last YAML document in the file. Remove its last
  // selector rule, which would exclude the pods of the separate handlers.
  const budget = changed("pod-disruption-budget.yaml", [])
    .replace(/^.*---\n/s, "")
    .replace(/ *# Separate handlers.*/s, "");
  const objects = `---\n${account}---\n${deployment}---\n${budget}`.replaceAll(
    /^( +)app.kubernetes.io\/component: handlers\n/gm,
    (line, indent) => `${line}${indent}${HANDLERS_FOR}: {{ $namespace | quote }}\n`,
  );
  const lines = [
    "{{- if .Values.separateHandlers }}",
    '{{- if not .Values.onlyNamespaces }}{{ fail "separateHandlers needs onlyNamespaces" }}{{ end }}',
    "{{- range $namespace := .Values.onlyNamespaces }}",
    "{{- with $ }}",
    `${objects}{{- end }}`,
    "{{- end }}",
    "{{- end }}",
  ];
  return { name: "separate-handlers.yaml", text: `${HEAD}${lines.join("\n")}\n` };
}

/**
 * Helm deletes the object of a hook before it creates it, and manifests/base/in-use-policy.yaml refuses that while groups remain.
 * A Job that fails would leave the release in the state `uninstalling`, from which Helm does not upgrade.
 */
function uninstallHook(): Template {
  const lease = (namespace: string | undefined): string => `---
apiVersion: coordination.k8s.io/v1
kind: Lease
metadata:
  name: ${inUseLeaseName(namespace)}
  namespace: {{ $.Release.Namespace }}
  labels:
    app.kubernetes.io/name: redis-ha
  annotations:
    helm.sh/hook: pre-delete
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
`;
  const ofSeparate = `{{- range $namespace := .Values.onlyNamespaces }}\n${lease("{{ $namespace }}")}{{- end }}\n`;
  const text = `${HEAD}{{- if .Values.separateHandlers }}\n${ofSeparate}{{- else }}\n${lease(undefined)}{{- end }}\n`;
  return { name: "uninstall-hook.yaml", text };
}

function nodeAgent(): Template {
  const name = "node-agent.yaml";
  const text = withValues(name, withAgentPlacement(nodeAgentYaml()), [
    ["image: redis-ha\n", `image: ${imageOf("image")}\n`],
    ["IfNotPresent", "{{ .Values.image.pullPolicy }}"],
    ["      enableServiceLinks: false\n", `      enableServiceLinks: false\n${PULL_SECRETS}\n`],
    [String(NODE_AGENT.port), `{{ .Values.nodeAgent.port | default ${NODE_AGENT.port} }}`],
    ["/var/run/netns", '{{ .Values.nodeAgent.netnsFolder | default "/var/run/netns" | quote }}'],
  ]);
  // After `helm upgrade --reuse-values`, the values of an older chart lack these keys.
  return { name, text: `${HEAD}{{- if (.Values.nodeAgent).enabled }}\n${text}{{- end }}\n` };
}

function refusal(rule: NamespaceRule, condition: string): Template {
  return { name: `${rule.name}-policy.yaml`, text: `${HEAD}${condition}\n${inRelease(refusalYaml(rule))}{{- end }}\n` };
}

/** The monitoring objects. Their `{{ }}` belong to Prometheus, so they are escaped for Helm. */
function monitoring(): Template {
  const files = ["pod-monitor.yaml", "exporter-pod-monitor.yaml", "prometheus-rule.yaml"].map((name) =>
    readFileSync(join(OVERLAYS, "monitoring", name), "utf8"),
  );
  const text = files
    .join("---\n")
    .replaceAll(/\{\{|\}\}/g, (braces) => `{{ "${braces}" }}`)
    .replaceAll("runbook_url: docs/", "runbook_url: {{ .Values.monitoring.docs }}docs/")
    .replaceAll(/^ {2}labels:\n/gm, (key) => key + inserted(".Values.monitoring.labels", 4));
  return { name: "monitoring.yaml", text: `${HEAD}{{- if .Values.monitoring.enabled }}\n${text}{{- end }}\n` };
}

function networkPolicy(): Template {
  const name = "network-policy.yaml";
  const text = readFileSync(join(OVERLAYS, "network-policy", name), "utf8");
  const [place] = /^ +# Replace the value of cidr[\s\S]+?ADDRESS-OF-THE-API-SERVER\n/m.exec(text) ?? [];
  if (place === undefined)
    throw new Error(`overlays/network-policy/${name} lacks the address of the API server: change scripts/manifests/chart.ts`);
  const blocks = [
    "        {{- range .Values.networkPolicy.apiServer }}",
    "        - ipBlock:",
    "            cidr: {{ . }}",
    "        {{- end }}",
    "",
  ].join("\n");
  const named = text.replace("metadata:\n", "metadata:\n  namespace: {{ .Release.Namespace }}\n").replace(place, blocks);
  const withPort = named.replace(`- port: ${WEBHOOK_PORT}\n`, () => "- port: {{ $port }}\n");
  return { name, text: `${HEAD}{{- if .Values.networkPolicy.apiServer }}\n${NETWORK_VARIABLES}${withPort}{{- end }}\n` };
}

/** Templates that are written by hand. */
const BY_HAND = ["NOTES.txt"];

/** Deletes all templates except those in BY_HAND, and then writes the generated templates. */
export function writeChart(): void {
  for (const file of readdirSync(TEMPLATES)) if (!BY_HAND.includes(file)) rmSync(join(TEMPLATES, file));
  for (const { name, text } of chartTemplates()) writeFileSync(join(TEMPLATES, name), text);
}

export const writtenTemplates = (): Template[] =>
  readdirSync(TEMPLATES)
    .filter((name) => !BY_HAND.includes(name))
    .map((name) => ({ name, text: readFileSync(join(TEMPLATES, name), "utf8") }));
