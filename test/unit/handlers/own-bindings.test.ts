/** test/e2e/stolen-account.test.ts shows that a real API server refuses these bindings in a namespace without a group. */
import { expect, onTestFinished, test } from "vitest";
import { manifests } from "../../../cli/install/manifests.ts";
import { withOwnBindings } from "../../../handlers/act/objects/own-bindings.ts";
import { PATH } from "../../../kube/paths.ts";
import { type FakeApi, startFakeApi } from "../kube/fake-api.ts";

const BINDING = PATH.roleBindings("shop", "redis-ha-claims.system");
const CLAIM = { metadata: { name: "cache-1-redis-ha" } };

/** A stand-in for the API server that refuses claims with this message until the binding exists. */
async function refusingClaims(message: string): Promise<FakeApi> {
  const api = await startFakeApi();
  onTestFinished(() => api.close());
  api.fault = ({ url = "" }, response) =>
    url.endsWith("/persistentvolumeclaims") &&
    !api.objects.has(BINDING) &&
    Boolean(response.writeHead(403).end(JSON.stringify({ reason: "Forbidden", message })));
  return api;
}

const createClaim = ({ kube }: FakeApi): Promise<unknown> =>
  withOwnBindings(kube, "system", "redis-ha").create(PATH.persistentVolumeClaims("shop"), CLAIM);

test("the handlers bind the role for claims when the first one is forbidden, and then create it", async () => {
  const api = await refusingClaims('User "redis-ha" cannot create resource "persistentvolumeclaims"');
  await createClaim(api);
  expect(api.objects.get(BINDING)).toMatchObject({ roleRef: { name: "redis-ha-claims" } });
  expect(api.objects.has(PATH.persistentVolumeClaims("shop", CLAIM.metadata.name))).toBe(true);
});

test("a group without a password gets the role for Secrets when it first reads a ConfigMap", async () => {
  const api = await startFakeApi();
  onTestFinished(() => api.close());
  const path = PATH.configMaps("shop", "conf");
  api.put(path, { metadata: { name: "conf" } });
  const message = 'User "redis-ha" cannot get resource "configmaps"';
  api.fault = ({ url }, response) =>
    url === path &&
    !api.objects.has(PATH.roleBindings("shop", "redis-ha-secrets.system")) &&
    Boolean(response.writeHead(403).end(JSON.stringify({ reason: "Forbidden", message })));
  expect(await withOwnBindings(api.kube, "system", "redis-ha").get(path)).toMatchObject({ metadata: { name: "conf" } });
});

test("a claim that a quota refuses causes no binding", async () => {
  const api = await refusingClaims("exceeded quota");
  await expect(createClaim(api)).rejects.toThrow("exceeded quota");
  expect(api.objects.has(BINDING)).toBe(false);
});

test("no role that the installation binds can create claims", () => {
  const objects = manifests({ nodeAgent: true });
  const rulesOf = (object: object): { resources: string[]; verbs: string[] }[] => Reflect.get(object, "rules") ?? [];
  const mayCreate = objects.filter((object) =>
    rulesOf(object).some(({ resources, verbs }) => resources.includes("persistentvolumeclaims") && verbs.includes("create")),
  );
  expect(mayCreate.map(({ metadata }) => metadata?.name)).toEqual(["redis-ha-claims"]);
  expect(objects.map((object) => Reflect.get(object, "roleRef")?.name)).not.toContain("redis-ha-claims");
});
