import { globSync, readFileSync } from "node:fs";
import { join } from "node:path";
import type {
  V1ClusterRole,
  V1Deployment,
  V1LabelSelector,
  V1MutatingWebhookConfiguration,
  V1PodDisruptionBudget,
  V1PolicyRule,
  V1Role,
  V1Service,
  V1ValidatingAdmissionPolicy,
} from "@kubernetes/client-node";
import { describe, expect, test } from "vitest";
import { parse, parseAllDocuments } from "yaml";
import { separateAccount } from "../../../cli/install/separate-account.ts";
import { PATH } from "../../../kube/paths.ts";
import type { KubeObject } from "../../../kube/types.ts";
import { DEPLOYMENT, HANDLERS_ACCOUNT, HANDLERS_LABELS, handlersName } from "../../../model/names.ts";

const ROOT = join(import.meta.dirname, "../../..");
const text = (path: string): string => readFileSync(join(ROOT, path), "utf8");
const documents = (path: string): KubeObject[] => parseAllDocuments(text(path)).map((one) => one.toJS() as KubeObject);
const base = (): KubeObject[] => {
  const { resources } = parse(text("manifests/base/kustomization.yaml")) as { resources: string[] };
  return resources.flatMap((file) => documents(`manifests/base/${file}`));
};
const named = <T>(kind: string, name: string): T => {
  const found = base().filter((object) => object.kind === kind && object.metadata?.name === name);
  expect(found.length, `${kind} ${name}`).toBe(1);
  return found[0] as T;
};
const deployment = (name: string): V1Deployment => named<V1Deployment>("Deployment", name);

describe("base", () => {
  test("lists every file of the folder", () => {
    const { resources } = parse(text("manifests/base/kustomization.yaml")) as { resources: string[] };
    const files = globSync("*.yaml", { cwd: join(ROOT, "manifests/base") }).filter((file) => file !== "kustomization.yaml");
    expect(resources.toSorted()).toEqual(files.toSorted());
  });

  test("a condition of the webhooks checks the size of each map that it loops over, and of each text that it searches", () => {
    const { webhooks = [] } = named<V1MutatingWebhookConfiguration>("MutatingWebhookConfiguration", "redis-ha");
    const costly = /([\w.]+(?:\['[^']*'\])?)\.(?:all|exists|exists_one|filter|map|contains|indexOf|matches|split|replace)\(/g;
    const uses = webhooks
      .flatMap(({ matchConditions = [] }) => matchConditions)
      .map(({ expression }) => expression.replaceAll(/\?|\.orValue\(\{\}\)/g, ""))
      .flatMap((plain) =>
        [...plain.matchAll(costly)].map(({ 1: operand, index }) => ({ operand, before: plain.slice(0, index) })),
      );
    expect(uses.length).toBeGreaterThan(5);
    for (const { operand, before } of uses) expect(before).toContain(`${operand}.size()`);
  });

  test("every namespaced object is in the namespace of redis-ha", () => {
    const clusterScoped = [
      "Namespace",
      "ClusterRole",
      "ClusterRoleBinding",
      "PriorityClass",
      "MutatingWebhookConfiguration",
      "ValidatingAdmissionPolicy",
      "ValidatingAdmissionPolicyBinding",
    ];
    for (const { kind = "", metadata } of base()) {
      expect([kind, metadata?.namespace]).toEqual([kind, clusterScoped.includes(kind) ? undefined : "redis-ha-system"]);
    }
  });

  test.each(Object.values(DEPLOYMENT))("a budget selects the pods of %s", (name) => {
    const labels = deployment(name).spec?.template.metadata?.labels;
    expect(deployment(name).spec?.selector.matchLabels).toEqual(labels);
    expect(named<V1PodDisruptionBudget>("PodDisruptionBudget", name).spec?.selector?.matchLabels).toEqual(labels);
  });

  test("the Service selects the pods of the webhook, and its port exists", () => {
    const { spec } = deployment(DEPLOYMENT.webhook);
    const service = named<V1Service>("Service", "redis-ha-webhook");
    expect(service.spec?.selector).toEqual(spec?.template.metadata?.labels);
    const ports = spec?.template.spec?.containers[0]?.ports?.map(({ name }) => name);
    expect(ports).toContain(service.spec?.ports?.[0]?.targetPort);
  });

  test("the handlers cannot write in namespaces that the webhook excludes", () => {
    const { spec } = named<V1ValidatingAdmissionPolicy>("ValidatingAdmissionPolicy", "redis-ha-handlers");
    const { webhooks } = named<V1MutatingWebhookConfiguration>("MutatingWebhookConfiguration", "redis-ha");
    const namespaces = (selector?: V1LabelSelector): unknown => selector?.matchExpressions?.[0]?.values;
    expect(namespaces(spec?.matchConstraints?.namespaceSelector)).toEqual(namespaces(webhooks?.[0]?.namespaceSelector));
    const isWritten = ({ verbs }: V1PolicyRule): boolean => verbs.some((verb) => ["create", "patch", "delete"].includes(verb));
    const written = named<V1ClusterRole>("ClusterRole", "redis-ha-groups").rules?.filter(isWritten) ?? [];
    const covered = spec?.matchConstraints?.resourceRules?.flatMap(({ resources }) => resources ?? []) ?? [];
    expect(covered.toSorted()).toEqual(written.flatMap(({ resources }) => resources ?? []).toSorted());
  });

  test("a policy lets the handlers write NetworkPolicies for ingress", () => {
    const { spec } = named<V1ValidatingAdmissionPolicy>("ValidatingAdmissionPolicy", "redis-ha-handlers-objects");
    const rule = "object.spec.?policyTypes.orValue([]) == ['Ingress'] && object.spec.?egress.orValue([]) == []";
    expect(spec?.validations?.map(({ expression }) => expression)).toContainEqual(expect.stringContaining(rule));
  });

  test("the program finds the pods of the handlers by their labels", () => {
    expect(deployment(DEPLOYMENT.handlers).spec?.template.metadata?.labels).toEqual(HANDLERS_LABELS);
    expect(deployment(DEPLOYMENT.handlers).spec?.template.spec?.serviceAccountName).toBe(HANDLERS_ACCOUNT);
  });

  test.each(Object.values(DEPLOYMENT))("%s meets the restricted Pod Security standard of its namespace", (name) => {
    const spec = deployment(name).spec?.template.spec;
    expect(spec?.securityContext).toMatchObject({ runAsNonRoot: true, seccompProfile: { type: "RuntimeDefault" } });
    for (const container of spec?.containers ?? []) {
      expect(container.securityContext).toMatchObject({
        allowPrivilegeEscalation: false,
        readOnlyRootFilesystem: true,
        capabilities: { drop: ["ALL"] },
      });
      expect(container.resources?.requests).toMatchObject({ cpu: expect.any(String), memory: expect.any(String) });
      expect(container.resources?.limits).not.toHaveProperty("cpu");
    }
  });

  test.each(Object.values(DEPLOYMENT))("the grace period of %s covers the preStop sleep and the requests in flight", (name) => {
    const spec = deployment(name).spec?.template.spec as unknown as {
      terminationGracePeriodSeconds: number;
      containers: { lifecycle: { preStop: { sleep: { seconds: number } } } }[];
    };
    expect(spec.terminationGracePeriodSeconds).toBeGreaterThan((spec.containers[0]?.lifecycle.preStop.sleep.seconds ?? 0) + 20);
  });
});

describe("RBAC", () => {
  const rules = (kind: string): V1PolicyRule[] =>
    base().flatMap((object) => (object.kind === kind ? ((object as V1ClusterRole).rules ?? []) : []));
  const granted = new Set([...rules("ClusterRole"), ...rules("Role")].flatMap((rule) => rule.resources ?? []));
  const used = new Set(
    // In cli/, scan only `serve`. The other commands run with the user's permissions, so they need no RBAC rules here.
    ["handlers/**", "certs/**", "kube/**", "webhook/**", "cli/serve/**", "report/**"].flatMap((files) =>
      globSync(files.endsWith("**") ? `${files}/*.ts` : `${files}.ts`, { cwd: ROOT }).flatMap((file) =>
        [...text(file).matchAll(/\bPATH\.(\w+)/g)].map(([, name]) => resourceOf(name as keyof typeof PATH)),
      ),
    ),
  );

  test("grants exactly the resources that the sources use", () => {
    expect(
      [...granted]
        .filter(
          (resource) =>
            ![
              "pods/status",
              "services/status",
              "pods/ephemeralcontainers",
              "pods/eviction",
              "deployments/scale",
              "deployments/status",
              "clusterroles",
            ].includes(resource),
        )
        .toSorted(),
    ).toEqual([...used].toSorted());
  });

  test("grants no change of a pod's spec, such as another image", () => {
    const ofPods = [...rules("ClusterRole"), ...rules("Role")].filter(({ resources }) => resources?.includes("pods"));
    expect(ofPods.flatMap(({ verbs }) => verbs)).toEqual(["list", "watch"]);
  });

  test("the webhook's own roles have no rights on the users' objects", () => {
    const own = ["ClusterRole", "Role"].flatMap((kind) => named<V1ClusterRole>(kind, "redis-ha-webhook").rules ?? []);
    expect(own.flatMap(({ resources = [], resourceNames }) => resources.map((one) => [one, resourceNames?.[0]]))).toEqual([
      ["mutatingwebhookconfigurations", "redis-ha"],
      ["secrets", undefined],
      ["secrets", "redis-ha-webhook-tls"],
      ["events", undefined],
    ]);
    expect(named<V1ClusterRole>("ClusterRole", "redis-ha-webhook").rules?.length).toBe(1);
  });

  test("grants no wildcard, no escalation, and no reading of all Secrets", () => {
    for (const { resources, verbs, resourceNames } of [...rules("ClusterRole"), ...rules("Role")]) {
      expect([...(resources ?? []), ...verbs]).not.toContain("*");
      for (const verb of ["deletecollection", "escalate", "impersonate"]) expect(verbs).not.toContain(verb);
      if (verbs.includes("delete")) expect([resources, resourceNames]).toEqual([["leases"], ["redis-ha-handlers.groups"]]);
      if (resources?.includes("endpointslices")) expect(["list", "watch"]).toEqual(expect.arrayContaining(verbs));
      if (verbs.includes("bind")) expect(resourceNames).toEqual(["redis-ha-secrets", "redis-ha-claims"]);
      if (resources?.includes("secrets") && !resourceNames) expect(verbs).not.toContain("list");
    }
  });
});

describe("overlays/default", () => {
  test("names both images with the same version as package.json", () => {
    const { version } = parse(text("package.json")) as { version: string };
    const overlay = text("manifests/overlays/default/kustomization.yaml");
    expect(overlay).toContain(`newTag: ${version}`);
    expect(overlay).toContain(`redis-ha-boot:${version}`);
  });
});

describe("examples", () => {
  test("three-deployments.yaml contains the objects of the three files", () => {
    const parts = ["first", "sentinel", "replica"].flatMap((name) =>
      documents(`manifests/examples/three-deployments/${name}.yaml`),
    );
    expect(documents("manifests/examples/three-deployments.yaml")).toEqual(parts);
  });

  test.each(globSync("manifests/examples/**/*.yaml", { cwd: ROOT }))("%s is plain except for annotations of redis-ha", (file) => {
    for (const object of documents(file) as V1Deployment[]) {
      if (object.kind === "Service" || object.kind === "PersistentVolumeClaim") continue;
      const template = object.spec?.template;
      expect(object.metadata?.annotations).toBeUndefined();
      expect(Object.keys(template?.metadata?.annotations ?? {})).toContain("redis-ha.io/cluster");
      expect(template?.metadata?.labels).toEqual(object.spec?.selector.matchLabels);
      expect(template?.spec?.containers.length).toBe(1);
    }
  });
});

/** Returns the resource name for a key of PATH, for example "networkpolicies" for `networkPolicies`. */
function resourceOf(name: keyof typeof PATH): string {
  const path: string = PATH[name]();
  return path.split("/").at(-1) ?? "";
}

test("separate handlers have the same rights for their Lease as the shared handlers", () => {
  const shared = parse(text("manifests/base/role.yaml").replaceAll(DEPLOYMENT.handlers, handlersName("shop"))) as V1Role;
  const separate = separateAccount("shop").find(({ kind }) => kind === "Role") as V1Role;
  expect(separate.rules?.filter(({ resources }) => resources?.includes("leases"))).toEqual(shared.rules);
});
