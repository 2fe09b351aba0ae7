/**
 * Tests the rules that limit the webhook to certain namespaces (docs/design/security.md). test/e2e/chosen-namespaces.test.ts tests
 * these rules with a real API server.
 */
import { globSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { parseAllDocuments } from "yaml";
import { asYaml, manifests, objectsOf, pathOf, webhookConfiguration } from "../../../cli/install/manifests.ts";
import { CHOSEN_RULE, NAMESPACE_RULES, POD_SECURITY_RULE } from "../../../cli/install/namespace-rules.ts";
import { ADVICE } from "../../../model/advice/catalogue.ts";
import { SCALE_ROLE, SYSTEM_NAMESPACE } from "../../../model/names.ts";
import { COMPONENTS, componentFiles } from "../../../scripts/manifests/components.ts";

const limited = manifests({ onlyNamespaces: ["shop"], requirePodSecurity: true });
const parsed = (text: string): unknown[] => parseAllDocuments(text).map((one) => one.toJS());

test("the components match the rules (after a change: npm run manifests)", () => {
  const written = globSync("*/*", { cwd: COMPONENTS, exclude: ["node-agent/*"] }).map(
    (path) => [path, parsed(readFileSync(join(COMPONENTS, path), "utf8"))] as const,
  );
  expect(new Map(written)).toEqual(new Map([...componentFiles()].map(([path, text]) => [path, parsed(text)])));
});

test("the default installation has no rule", () => {
  const text = JSON.stringify(manifests());
  for (const word of ["redis-ha-pod-security", "redis-ha-chosen-namespaces"]) expect(text).not.toContain(word);
  expect(text.match(/authorizer[^)]*\)/g), "only the rules for foreign keys, Leases, Services and NetworkPolicies").toEqual([
    "authorizer.serviceAccount('redis-ha-system', 'redis-ha')",
    "authorizer.group('coordination.k8s.io')",
    "authorizer.group('')",
    "authorizer.group('networking.k8s.io')",
    "authorizer.group('')",
  ]);
});

test("each webhook gets both rules", () => {
  const { webhooks = [] } = webhookConfiguration(limited);
  expect(webhooks).toHaveLength(4);
  for (const { namespaceSelector, matchConditions } of webhooks) {
    expect(namespaceSelector?.matchExpressions).toContainEqual(POD_SECURITY_RULE.label);
    expect(matchConditions).toContainEqual(CHOSEN_RULE.condition);
  }
});

test("the webhook can read workloads only in the chosen namespaces", () => {
  const bindings = limited.filter(({ kind, metadata }) => kind?.endsWith("Binding") && metadata?.name === SCALE_ROLE);
  expect(bindings).toMatchObject([{ kind: "RoleBinding", metadata: { namespace: "shop" } }]);
});

test("the policies are applied before the webhooks are limited", () => {
  const before = limited.slice(0, limited.indexOf(webhookConfiguration(limited))).map(pathOf);
  expect(before).toEqual(expect.arrayContaining(NAMESPACE_RULES.flatMap(objectsOf).map(pathOf)));
});

test("the refusal and the Event RightsMissing have the same command", () => {
  expect(CHOSEN_RULE.message).toContain(ADVICE.grantNamespace("NAMESPACE", SYSTEM_NAMESPACE).text);
});

test("the printed manifests have no YAML aliases", () => {
  expect(asYaml(limited)).not.toMatch(/ \*a\d+$/m);
});
