/** Builds the objects of an installation from manifests/install.yaml, which is bundled with the CLI. */

import { parseAllDocuments, stringify } from "yaml";
import type { KubeObject, MutatingWebhookConfiguration } from "../../kube/types.ts";
import { GROUPS_ROLE, SCALE_ROLE } from "../../model/names.ts";
import { imageBeside } from "../../model/settings/archive-settings.ts";
import { EXPORTER } from "../../model/settings/exporter.ts";
import { installYaml } from "./install-yaml.ts";
import { CHOSEN_RULE, type NamespaceRule, POD_SECURITY_RULE, refusalOf, withRule } from "./namespace-rules.ts";
import { withNodeAgent } from "./node-agent.ts";
import { type PullSecrets, withPullSecrets } from "./pull-secrets.ts";
import { withoutRebalance } from "./rebalance.ts";
import { withSeparateHandlers } from "./separate-handlers.ts";
import { DEFAULT_NETWORK, type WebhookNetwork, withNetwork } from "./webhook-network.ts";

export interface InstallOptions {
  /** image of the webhook and the handlers; default: the name in the manifests */
  readonly image?: string | undefined;
  /** image of the injected init container */
  readonly bootImage?: string | undefined;
  /** image of the injected redis_exporter; absent or empty: the default of the webhook */
  readonly exporterImage?: string | undefined;
  /** the namespaces in which groups may run; default: all */
  readonly onlyNamespaces?: readonly string[] | undefined;
  /** groups may run only in namespaces that enforce a Pod Security standard */
  readonly requirePodSecurity?: boolean | undefined;
  /** the handlers can read only the Secrets that an administrator grants by name */
  readonly onlyNamedSecrets?: boolean | undefined;
  /** each of `onlyNamespaces` gets its own Deployment of the handlers */
  readonly separateHandlers?: boolean | undefined;
  /** false: the handlers evict no pod */
  readonly rebalance?: boolean | undefined;
  /** each node runs the agent that ends the connections to lost pods */
  readonly nodeAgent?: boolean | undefined;
  /** how the API server reaches the webhook */
  readonly network?: WebhookNetwork | undefined;
  /** the login to a private registry */
  readonly pullSecrets?: PullSecrets | undefined;
}

/** The binding that gives the handlers their rights on groups in all namespaces. */
export const CLUSTER_WIDE_BINDING = {
  apiVersion: "rbac.authorization.k8s.io/v1",
  kind: "ClusterRoleBinding",
  metadata: { name: GROUPS_ROLE },
} as const;

/** The binding that lets the webhook read the workloads of all namespaces. */
export const SCALE_BINDING = { ...CLUSTER_WIDE_BINDING, metadata: { name: SCALE_ROLE } } as const;

/** With `onlyNamespaces`, each of these bindings becomes a RoleBinding of this name in each namespace. */
const IN_EACH_NAMESPACE = new Map([
  [GROUPS_ROLE, "redis-ha"],
  [SCALE_ROLE, SCALE_ROLE],
]);

/**
 * The role that lets the handlers read Secrets. The handlers bind it to their own ServiceAccount.
 * `--only-named-secrets` leaves the role without rules, so even existing bindings grant nothing (docs/design/security.md).
 */
export const SECRETS_ROLE = {
  apiVersion: "rbac.authorization.k8s.io/v1",
  kind: "ClusterRole",
  metadata: { name: "redis-ha-secrets" },
} as const;

interface Container {
  name: string;
  image: string;
  env?: { name: string; value?: string }[];
}

/** The webhook's environment variable that names the image of the init container. */
export const BOOT_IMAGE_VARIABLE = "REDIS_HA_BOOT_IMAGE";

/** The variable that names the archiver's image, if the webhook cannot derive it from the boot image. */
export const ARCHIVER_IMAGE_VARIABLE = "REDIS_HA_ARCHIVER_IMAGE";

function nameArchiverImage(container: Container, boot: { name: string; value?: string }): void {
  const env = (container.env ?? []).filter(({ name }) => name !== ARCHIVER_IMAGE_VARIABLE);
  if (imageBeside(boot.value ?? "") !== container.image)
    env.splice(env.indexOf(boot) + 1, 0, { name: ARCHIVER_IMAGE_VARIABLE, value: container.image });
  container.env = env;
}

/** Returns the objects to install, in the order in which they must be applied. */
export function manifests(options: InstallOptions = {}): KubeObject[] {
  const objects = parseAllDocuments(installYaml())
    .map((document) => withNetwork(document.toJS() as KubeObject, options.network ?? DEFAULT_NETWORK))
    .map((object) => (options.rebalance === false ? withoutRebalance(object) : object));
  for (const object of objects) {
    if (object.kind !== "Deployment") continue;
    const [container] = (object as { spec: { template: { spec: { containers: Container[] } } } }).spec.template.spec.containers;
    if (container === undefined) continue;
    container.image = options.image ?? container.image;
    const boot = container.env?.find(({ name }) => name === BOOT_IMAGE_VARIABLE);
    if (boot === undefined) continue;
    if (options.bootImage !== undefined) boot.value = options.bootImage;
    nameArchiverImage(container, boot);
    if (options.exporterImage) container.env?.push({ name: EXPORTER.imageVariable, value: options.exporterImage });
  }
  const [configuration, rules] = [webhookConfiguration(objects), rulesOf(options)];
  const { pullSecrets = { own: [], injected: [] } } = options;
  const parts = options.nodeAgent === true ? withNodeAgent(objects) : objects;
  return parts
    .map((object) => withPullSecrets(object, pullSecrets))
    .flatMap((object) => {
      // Apply the ValidatingAdmissionPolicies before the webhook configuration. Otherwise, for a moment, pods in excluded
      // namespaces would be neither injected nor refused.
      if (object === configuration)
        return [...rules.flatMap((rule) => refusalOf(configuration, rule)), rules.reduce(withRule, configuration)];
      if (options.onlyNamedSecrets === true && pathOf(object) === pathOf(SECRETS_ROLE)) return [{ ...object, rules: [] }];
      if (options.onlyNamespaces === undefined) return [object];
      const name = object.kind === "ClusterRoleBinding" ? IN_EACH_NAMESPACE.get(object.metadata?.name ?? "") : undefined;
      if (name === undefined)
        return options.separateHandlers === true ? withSeparateHandlers(object, options.onlyNamespaces) : [object];
      return options.onlyNamespaces.map((namespace) => ({
        ...object,
        kind: "RoleBinding",
        metadata: { ...object.metadata, name, namespace },
      }));
    });
}

const rulesOf = ({ onlyNamespaces, requirePodSecurity }: InstallOptions): NamespaceRule[] => [
  ...(onlyNamespaces === undefined ? [] : [CHOSEN_RULE]),
  ...(requirePodSecurity === true ? [POD_SECURITY_RULE] : []),
];

/** The webhook configuration among the objects of an installation. */
export function webhookConfiguration(objects: readonly KubeObject[]): MutatingWebhookConfiguration {
  const found = objects.find(({ kind }) => kind === "MutatingWebhookConfiguration");
  if (found === undefined) throw new Error("the manifests have no webhook configuration");
  return found as MutatingWebhookConfiguration;
}

/** The ValidatingAdmissionPolicy and its binding that this namespace rule adds to an installation. */
export const objectsOf = (rule: NamespaceRule): KubeObject[] => refusalOf(webhookConfiguration(manifests()), rule);

export const asYaml = (objects: readonly KubeObject[]): string =>
  objects.map((object) => stringify(object, { lineWidth: 0 })).join("---\n");

/** Kinds without a namespace. */
const OF_CLUSTER = new Set([
  "Namespace",
  "ClusterRole",
  "ClusterRoleBinding",
  "PriorityClass",
  "MutatingWebhookConfiguration",
  "ValidatingAdmissionPolicy",
  "ValidatingAdmissionPolicyBinding",
]);

/** Returns the path prefix for an `apiVersion`, such as `/apis/apps/v1`. */
export const apiRootOf = (apiVersion: string): string =>
  apiVersion.includes("/") ? `/apis/${apiVersion}` : `/api/${apiVersion}`;

/** The API path of an object. */
export function pathOf({ apiVersion = "", kind = "", metadata }: KubeObject): string {
  const place = OF_CLUSTER.has(kind) ? "" : `/namespaces/${metadata?.namespace ?? ""}`;
  return `${apiRootOf(apiVersion)}${place}/${pluralOf(kind.toLowerCase())}/${metadata?.name ?? ""}`;
}

/** The plural of a kind in API paths. The regular English plural is right for every kind that is installed. */
export function pluralOf(kind: string): string {
  if (kind.endsWith("y")) return `${kind.slice(0, -1)}ies`;
  return kind.endsWith("ss") ? `${kind}es` : `${kind}s`;
}
