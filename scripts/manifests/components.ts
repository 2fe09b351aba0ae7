/** Makes the kustomize components in manifests/components from the rules in cli/install/namespace-rules.ts. */
import { mkdirSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { stringify } from "yaml";
import { asYaml, webhookConfiguration } from "../../cli/install/manifests.ts";
import { NAMESPACE_RULES, type NamespaceRule, refusalOf } from "../../cli/install/namespace-rules.ts";
import { WEBHOOK_CONFIGURATION } from "../../model/names.ts";
import { installObjects } from "./base.ts";

export const COMPONENTS = join(import.meta.dirname, "../..", "manifests", "components");
const HEAD = "# Made by `npm run manifests` from cli/install/namespace-rules.ts.\n";

/** Returns the YAML of the admission policy that enforces a namespace rule, and of the policy's binding. */
export const refusalYaml = (rule: NamespaceRule): string => asYaml(refusalOf(webhookConfiguration(installObjects()), rule));

/** The JSON patch that adds a rule to each webhook. */
function patchOf({ label, condition }: NamespaceRule): object[] {
  const { webhooks = [] } = webhookConfiguration(installObjects());
  return webhooks
    .flatMap((_, index) => [
      { op: "add", path: `/webhooks/${index}/namespaceSelector/matchExpressions/-`, value: label },
      { op: "add", path: `/webhooks/${index}/matchConditions/-`, value: condition },
    ])
    .filter(({ value }) => value !== undefined);
}

/** The generated files, by their path in manifests/components. */
export function componentFiles(): Map<string, string> {
  const files = NAMESPACE_RULES.flatMap((rule): [string, string][] => [
    [`${rule.name}/policy.yaml`, refusalYaml(rule)],
    [`${rule.name}/webhooks.yaml`, stringify(patchOf(rule), { lineWidth: 0, aliasDuplicateObjects: false })],
    [
      `${rule.name}/kustomization.yaml`,
      stringify({
        apiVersion: "kustomize.config.k8s.io/v1alpha1",
        kind: "Component",
        resources: ["policy.yaml"],
        patches: [{ target: { kind: "MutatingWebhookConfiguration", name: WEBHOOK_CONFIGURATION }, path: "webhooks.yaml" }],
      }),
    ],
  ]);
  return new Map(files.map(([path, text]) => [path, HEAD + text]));
}

/** Writes the generated files. */
export function writeComponents(): void {
  for (const [path, text] of componentFiles()) {
    mkdirSync(dirname(join(COMPONENTS, path)), { recursive: true });
    writeFileSync(join(COMPONENTS, path), text);
  }
}
