/**
 * Rules that limit the namespaces in which the API server calls the webhook (docs/design/security.md). For each rule, a
 * ValidatingAdmissionPolicy refuses groups in the other namespaces. `npm run manifests` makes the kustomize components
 * and the chart from this file.
 */
import type { KubeObject, MutatingWebhookConfiguration } from "../../kube/types.ts";
import { ADVICE } from "../../model/advice/catalogue.ts";
import { HANDLERS_ACCOUNT, handlersAccount, LABEL, OWN_LABELS, POD_SECURITY, SYSTEM_NAMESPACE } from "../../model/names.ts";

type Webhook = NonNullable<MutatingWebhookConfiguration["webhooks"]>[number];

export interface NamespaceRule {
  /** the folder in manifests/components; the policy is named `redis-ha-NAME` */
  readonly name: string;
  /** added to the namespaceSelector of each webhook */
  readonly label?: { readonly key: string; readonly operator: "In"; readonly values: string[] };
  /** added to the matchConditions of each webhook */
  readonly condition?: { readonly name: string; readonly expression: string };
  /** the error for a refused request, with a command that fixes the cause; NAMESPACE is a placeholder */
  readonly message: string;
}

/**
 * The rule of `--require-pod-security`. Pod Security admission checks a pod after all mutating webhooks have run, so it
 * limits what a compromised webhook could add to the pod.
 */
export const POD_SECURITY_RULE: NamespaceRule = {
  name: "pod-security",
  label: { key: POD_SECURITY.label, operator: "In", values: [...POD_SECURITY.levels] },
  message:
    "redis-ha runs groups only in namespaces that enforce the Pod Security standard baseline or restricted. " +
    `An administrator can enforce it: ${ADVICE.enforcePodSecurity("NAMESPACE").commands[0]}`,
};

/**
 * The rule of `--only-namespaces`. A namespace counts as chosen if the handlers may patch the status of its pods. So
 * one RoleBinding enables both the handlers and the webhook in a namespace.
 */
export const CHOSEN_RULE: NamespaceRule = {
  name: "chosen-namespaces",
  condition: {
    name: "is-a-chosen-namespace",
    expression:
      `authorizer.serviceAccount('${SYSTEM_NAMESPACE}', '${HANDLERS_ACCOUNT}').group('').resource('pods')` +
      ".subresource('status').namespace(request.namespace).check('patch').allowed()",
  },
  message:
    "redis-ha runs groups only in chosen namespaces. On a shared cluster, these should also be dedicated namespaces. " +
    "If namespaces have separate handlers, see docs/tenants.md. Otherwise an administrator can choose this one: " +
    ADVICE.grantNamespace("NAMESPACE", SYSTEM_NAMESPACE).text,
};

export const NAMESPACE_RULES: readonly NamespaceRule[] = [CHOSEN_RULE, POD_SECURITY_RULE];

const API_VERSION = "admissionregistration.k8s.io/v1";

/** Adds the rule to each webhook, so the API server calls the webhooks only in namespaces that meet the rule. */
export function withRule(configuration: MutatingWebhookConfiguration, rule: NamespaceRule): MutatingWebhookConfiguration {
  const webhooks = (configuration.webhooks ?? []).map((webhook) => ({
    ...webhook,
    matchConditions: plus(webhook.matchConditions, rule.condition),
    namespaceSelector: { matchExpressions: plus(webhook.namespaceSelector?.matchExpressions, rule.label) },
  }));
  return { ...configuration, webhooks };
}

/** Returns a deep copy of `list` with `more` appended. Without the copy, YAML would print shared objects as aliases. */
const plus = <T>(list: readonly T[] | undefined, more: T | undefined): T[] =>
  structuredClone([...(list ?? []), ...(more === undefined ? [] : [more])]);

/** The requests that can set labels on pods and Services. */
const LABELLING = {
  apiGroups: [""],
  apiVersions: ["v1"],
  resources: ["pods", "pods/status", "services", "services/status"],
  operations: ["CREATE", "UPDATE"],
  scope: "Namespaced",
};

/**
 * A CEL expression that matches requests that add or change the cluster or instance label of a pod or Service.
 * These labels make the handlers watch the object. Requests from the handlers are exempt, so that the handlers can
 * still update the Services of groups that are older than the rule.
 */
const SETS_WATCHED_LABEL = [
  "request.resource.resource in ['pods', 'services']",
  `request.userInfo.username != 'system:serviceaccount:${SYSTEM_NAMESPACE}:${HANDLERS_ACCOUNT}'`,
  `!request.userInfo.username.startsWith('system:serviceaccount:${SYSTEM_NAMESPACE}:${handlersAccount("")}')`,
  `['${LABEL.instance}', '${LABEL.cluster}'].exists(key, object.metadata.?labels[?key].hasValue() && ` +
    "(oldObject == null || object.metadata.?labels[?key] != oldObject.metadata.?labels[?key]))",
].join(" && ");

/**
 * Returns a ValidatingAdmissionPolicy and its binding. In namespaces that do not meet the rule, the policy refuses pods
 * and workloads that ask for redis-ha. It also refuses requests that set the cluster or instance label.
 * @param configuration the webhooks without any rule
 */
export function refusalOf(configuration: MutatingWebhookConfiguration, rule: NamespaceRule): KubeObject[] {
  // The filter skips the webhook for Services, whose failurePolicy is not Fail. Service updates can safely bypass that
  // webhook, because the handlers restore a changed selector.
  const webhooks = (configuration.webhooks ?? []).filter(({ failurePolicy }) => failurePolicy === "Fail");
  const name = `redis-ha-${rule.name}`;
  const otherNamespaces = rule.label === undefined ? undefined : { ...rule.label, operator: "NotIn" };
  const policy = {
    failurePolicy: "Fail",
    matchConstraints: {
      namespaceSelector: { matchExpressions: plus(webhooks[0]?.namespaceSelector?.matchExpressions, otherNamespaces) },
      resourceRules: structuredClone([...webhooks.flatMap(({ rules = [] }) => rules), LABELLING]),
    },
    matchConditions: [{ name: "is-for-redis-ha", expression: [...webhooks.map(isSentTo), SETS_WATCHED_LABEL].join(" || ") }],
    validations: [
      {
        expression: rule.condition?.expression ?? "false",
        reason: "Forbidden",
        messageExpression: `'${rule.message.replace("NAMESPACE", "' + request.namespace + '")}'`,
      },
    ],
  };
  return [
    { kind: "ValidatingAdmissionPolicy", spec: policy },
    { kind: "ValidatingAdmissionPolicyBinding", spec: { policyName: name, validationActions: ["Deny"] } },
  ].map(({ kind, spec }) => ({ apiVersion: API_VERSION, kind, metadata: { name, labels: { ...OWN_LABELS } }, spec }));
}

/** A CEL expression for the requests that the API server sends to this webhook. */
function isSentTo({ rules = [], matchConditions = [] }: Webhook): string {
  const listOf = (field: "resources" | "operations"): string =>
    `[${rules
      .flatMap((rule) => rule[field] ?? [])
      .map((word) => `'${word}'`)
      .join(", ")}]`;
  const conditions = matchConditions.map(({ expression }) => `(${expression.replaceAll(/\s+/g, " ")})`);
  return [
    `request.resource.resource in ${listOf("resources")}`,
    `request.operation in ${listOf("operations")}`,
    ...conditions,
  ].join(" && ");
}
