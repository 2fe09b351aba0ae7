import { expect, test } from "vitest";
import { installed } from "../../../cli/doctor/install-check.ts";
import { networks } from "../../../cli/doctor/network-check.ts";
import { askHandlers, handlerPods, POD_ANSWER, proxyPath } from "../../../cli/handlers.ts";
import { manifests } from "../../../cli/install/manifests.ts";
import { groupStatus } from "../../../handlers/status/group-status.ts";
import { PATH } from "../../../kube/paths.ts";
import type { Deployment } from "../../../kube/types.ts";
import { HANDLERS_FOR, HANDLERS_LABELS } from "../../../model/names.ts";
import { STATUS_VERSION } from "../../../model/status/status.ts";
import { startFakeApi } from "../kube/fake-api.ts";
import { DEPLOYMENT, healthy } from "./doctor-facts.ts";

const objects = manifests({ onlyNamespaces: ["shop", "blog"], separateHandlers: true });
const deployment = (name: string): Deployment =>
  objects.find(({ kind, metadata }) => kind === "Deployment" && metadata?.name === name) as Deployment;

test("each namespace gets a Deployment that selects only its own pods, and the shared Deployment has no replicas", () => {
  expect(deployment("redis-ha-handlers").spec?.replicas).toBe(0);
  for (const namespace of ["shop", "blog"]) {
    const labels = { ...HANDLERS_LABELS, [HANDLERS_FOR]: namespace };
    const containers = [{ args: ["serve", "--no-webhook", `--handlers-for=${namespace}`] }];
    expect(deployment(`redis-ha-handlers-${namespace}`)).toMatchObject({
      metadata: { labels },
      spec: { replicas: 2, selector: { matchLabels: labels }, template: { metadata: { labels }, spec: { containers } } },
    });
  }
});

test("the pods of each namespace have their own budget, which the shared budget does not count", () => {
  const selectorOf = (name: string): unknown =>
    (objects.find(({ kind, metadata }) => kind === "PodDisruptionBudget" && metadata?.name === name) as Deployment).spec
      ?.selector;
  expect(selectorOf("redis-ha-handlers-shop")).toEqual(deployment("redis-ha-handlers-shop").spec?.selector);
  expect(selectorOf("redis-ha-handlers")).toMatchObject({ matchExpressions: [{ key: HANDLERS_FOR, operator: "DoesNotExist" }] });
});

test("the handlers of each namespace have their own account, which is bound in no other tenant's namespace", () => {
  const account = "redis-ha-handlers-shop";
  expect(deployment(account).spec?.template.spec?.serviceAccountName).toBe(account);
  const bindings = objects.filter((object) => "subjects" in object && JSON.stringify(object.subjects).includes(account));
  expect(bindings.map(({ metadata }) => metadata?.namespace)).toEqual(["redis-ha-system", undefined, "shop", "shop"]);
});

test("commands ask only the handlers that manage their namespace", async () => {
  const api = await startFakeApi();
  for (const name of ["shop", "blog", "shared"]) {
    const labels = name === "shared" ? {} : { [HANDLERS_FOR]: name };
    api.put(PATH.pods("sys", name), { metadata: { name, labels }, status: { phase: "Running" } } as object);
  }
  const asked = async (namespace: string | undefined): Promise<unknown[]> =>
    (await handlerPods({ kube: api.kube, system: "sys", namespace })).map(({ metadata }) => metadata?.name);
  expect(await asked("shop")).toEqual(["shop", "shared"]);
  expect(await asked(undefined)).toEqual(["shop", "blog", "shared"]);
  await api.close();
});

test("the handlers of one namespace cannot report a group of another namespace", async () => {
  const api = await startFakeApi();
  const groups = ["shop", "blog"].map((namespace) =>
    groupStatus({ group: { namespace, cluster: "cache" }, facts: undefined, plan: undefined, halted: undefined, timelines: [] }),
  );
  api.put(PATH.pods("sys", "one"), {
    metadata: { name: "one", labels: { [HANDLERS_FOR]: "shop" } },
    status: { phase: "Running" },
  } as object);
  api.fault = (request, response) =>
    request.url === proxyPath("sys", "one", "groups") &&
    response.end(JSON.stringify({ version: STATUS_VERSION, groups })) !== undefined;
  const answer = await askHandlers({ kube: api.kube, system: "sys", namespace: undefined });
  expect(answer).toMatchObject({ groups: [{ namespace: "shop" }], mayLackGroups: true });
  await api.close();
});

test("a command does not read an oversized answer of the handlers", async () => {
  const api = await startFakeApi();
  api.put(PATH.pods("sys", "one"), { metadata: { name: "one" }, status: { phase: "Running" } } as object);
  api.fault = (request, response) =>
    request.url === proxyPath("sys", "one", "groups") &&
    response.end(JSON.stringify({ version: STATUS_VERSION, groups: [] }).padEnd(POD_ANSWER.most + 1)) !== undefined;
  expect(await askHandlers({ kube: api.kube, system: "sys", namespace: undefined })).toMatchObject({ ok: false });
  await api.close();
});

function messages(readyReplicas: Record<string, number>, shared: Deployment = deployment("redis-ha-handlers")): string[] {
  const separateHandlers = Object.entries(readyReplicas).map(([namespace, ready]) => ({
    ...deployment(`redis-ha-handlers-${namespace}`),
    status: { readyReplicas: ready },
  }));
  return installed({ ...healthy(), deployments: { webhook: DEPLOYMENT, handlers: shared }, separateHandlers }).map(
    ({ message }) => message,
  );
}

test("doctor reports separate handlers that are down or missing, and shared handlers beside them", () => {
  expect(messages({ shop: 2, blog: 2 })).toEqual([]);
  expect(messages({ shop: 2, blog: 0 })).toEqual([expect.stringMatching(/redis-ha-handlers-blog is ready.* in namespace blog/)]);
  expect(messages({ blog: 2 })).toEqual([expect.stringContaining("namespace shop has a group, but no handlers")]);
  expect(messages({ shop: 2 }, DEPLOYMENT)).toEqual([expect.stringContaining("runs beside the separate handlers")]);
});

test("doctor's fix for the egress of one namespace's handlers selects no other handlers", () => {
  const podSelector = { matchLabels: { ...HANDLERS_LABELS, [HANDLERS_FOR]: "shop" } };
  const policies = [{ metadata: { name: "deny", namespace: "redis-ha-system" }, spec: { podSelector, policyTypes: ["Egress"] } }];
  const [found] = networks({ ...healthy(), policies, separateHandlers: [deployment("redis-ha-handlers-shop")] });
  expect(found?.mend).toContain(`"name":"redis-ha-to-shop.cache"},"spec":{"podSelector":${JSON.stringify(podSelector)}`);
});
