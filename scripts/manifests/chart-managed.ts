/** The parts of the chart's templates for managed clusters (docs/production.md). scripts/manifests/chart.ts puts them in place. */
import { POD_SECURITY_RULE } from "../../cli/install/namespace-rules.ts";
import { NODE_PORTS } from "../../cli/install/webhook-network.ts";
import { WEBHOOK_PORT } from "../../cli/serve/serve-command.ts";
import { ADMIN_PORT, POD_SECURITY, WEBHOOK_CONFIGURATION } from "../../model/names.ts";

const lines = (...all: string[]): string => `${all.join("\n")}\n`;

/** The defaults are repeated, because `helm upgrade --reuse-values` passes only the values that the old chart had. */
export const NETWORK_VARIABLES = lines(
  `{{- $port := (.Values.webhook).port | default ${WEBHOOK_PORT} | int }}`,
  "{{- $hostNetwork := (.Values.webhook).hostNetwork | default false }}",
  `{{- $adminPort := ternary (add1 $port | int) ${ADMIN_PORT} $hostNetwork }}`,
);

const NETWORK_CHECKS = lines(
  "{{- if eq $port $adminPort }}",
  `{{- fail "webhook.port: ${ADMIN_PORT} is the admin port of the webhook's pods" }}`,
  "{{- end }}",
  "{{- if $hostNetwork }}",
  `{{- $taken := list ${NODE_PORTS.join(" ")} }}`,
  "{{- if or (has $port $taken) (has $adminPort $taken) }}",
  '{{- fail (printf "webhook.port: in the host network the webhook needs the ports %d and %d, but each node uses %v" $port $adminPort $taken) }}',
  "{{- end }}",
  `{{- if ne "privileged" (dig "metadata" "labels" "${POD_SECURITY.label}" "privileged" (lookup "v1" "Namespace" "" .Release.Namespace)) }}`,
  `{{- fail (printf "webhook.hostNetwork needs: kubectl label namespace %s ${POD_SECURITY.label}=privileged --overwrite" .Release.Namespace) }}`,
  "{{- end }}",
  "{{- end }}",
);

/** The changes of the webhook's Deployment that `withNetwork` makes for `redis-ha install`. */
export const NETWORK_CHANGES: readonly (readonly [place: string, template: string])[] = [
  ["kind: Deployment\n", `kind: Deployment\n${NETWORK_VARIABLES}${NETWORK_CHECKS}`],
  ["maxUnavailable: 0\n", "maxUnavailable: {{ ternary 1 0 $hostNetwork }}\n"],
  [`prometheus.io/port: "${ADMIN_PORT}"\n`, 'prometheus.io/port: "{{ $adminPort }}"\n'],
  [`containerPort: ${WEBHOOK_PORT}\n`, "containerPort: {{ $port }}\n"],
  [`containerPort: ${ADMIN_PORT}\n`, "containerPort: {{ $adminPort }}\n"],
  [
    "      enableServiceLinks: false\n",
    lines("      enableServiceLinks: false", "      {{- if $hostNetwork }}", "      hostNetwork: true", "      {{- end }}"),
  ],
  [
    "            - --no-handlers\n",
    lines(
      "            - --no-handlers",
      `            {{- if ne $port ${WEBHOOK_PORT} }}`,
      "            - --webhook-port={{ $port }}",
      "            {{- end }}",
      "            {{- if $hostNetwork }}",
      "            - --admin-port={{ $adminPort }}",
      "            {{- end }}",
    ),
  ],
];

const OWN_KEYS = ["kubernetes.io/metadata.name", "redis-ha.io/injection", POD_SECURITY_RULE.label?.key];

/**
 * Finds the terms that AKS has added to the installed selectors. The annotation of the configuration stops further
 * changes, but AKS still owns a selector that it has changed. Server-side apply passes only with the same value.
 */
export const FIND_AKS_TERMS = lines(
  `{{- $installed := lookup "admissionregistration.k8s.io/v1" "MutatingWebhookConfiguration" "" "${WEBHOOK_CONFIGURATION}" }}`,
  "{{- $ofAks := list }}",
  '{{- range dig "metadata" "managedFields" (list) $installed }}',
  '{{- if and (eq .manager "admissionsenforcer") (not $ofAks) }}',
  '{{- range dig "namespaceSelector" "matchExpressions" (list) (first $installed.webhooks) }}',
  `{{- if not (has .key (list ${OWN_KEYS.map((key) => `"${key}"`).join(" ")})) }}{{ $ofAks = append $ofAks . }}{{ end }}`,
  "{{- end }}",
  "{{- end }}",
  "{{- end }}",
);

export const AKS_TERMS = lines("        {{- range $ofAks }}", "        - {{ toJson . }}", "        {{- end }}");
