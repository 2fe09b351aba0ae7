/** Tests `doctor --before-install` with missing APIs and missing rights, which never occur in the test cluster. */
import { once } from "node:events";
import { createServer } from "node:http";
import { json } from "node:stream/consumers";
import { expect, onTestFinished, test, vi } from "vitest";
import { beforeInstall } from "../../../cli/doctor/before-install/before-install-command.ts";
import { readCluster } from "../../../cli/doctor/before-install/cluster-facts.ts";
import type { Right } from "../../../cli/doctor/before-install/install-plan.ts";
import { EXIT } from "../../../cli/exit.ts";
import type { Kube } from "../../../kube/client.ts";
import { kubeOf } from "../kube/fake-api.ts";

const ANSWERS: Readonly<Record<string, readonly [status: number, body: object]>> = {
  "/version": [200, { gitVersion: "v1.29.1" }],
  "/api/v1/nodes": [403, { message: "nodes is forbidden" }],
  "/apis/admissionregistration.k8s.io/v1": [200, { resources: [{ name: "mutatingwebhookconfigurations" }] }],
};

test("a missing API and a missing right are facts; a refused request is listed as not read", async () => {
  const server = createServer(async (request, response) => {
    if (request.method === "POST") {
      const { spec } = (await json(request)) as { spec: { resourceAttributes: Right } };
      response.end(JSON.stringify({ status: { allowed: spec.resourceAttributes.group !== "policy" } }));
      return;
    }
    const [status, body] = ANSWERS[request.url?.split("?")[0] ?? ""] ?? [404, {}];
    response.writeHead(status).end(JSON.stringify(body));
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  const kube = kubeOf(server);
  onTestFinished(() => {
    kube.close();
    server.close();
  });
  const facts = await readCluster(kube, [
    { apiVersion: "admissionregistration.k8s.io/v1", kind: "MutatingWebhookConfiguration" },
    { apiVersion: "admissionregistration.k8s.io/v1", kind: "ValidatingAdmissionPolicy" },
    { apiVersion: "policy/v1", kind: "PodDisruptionBudget", metadata: { namespace: "a" } },
  ]);
  expect(facts).toEqual({
    kubernetes: "v1.29.1",
    missingKinds: ["ValidatingAdmissionPolicy (admissionregistration.k8s.io/v1)", "PodDisruptionBudget (policy/v1)"],
    missingRights: ["create", "patch"].map((verb) => ({
      verb,
      group: "policy",
      resource: "poddisruptionbudgets",
      namespace: "a",
    })),
    unread: [expect.stringContaining("nodes is forbidden"), expect.stringContaining("the network")],
  });
});

test("the exit code is 3 if only the version could be read", async () => {
  const write = vi.spyOn(process.stdout, "write").mockReturnValue(true);
  onTestFinished(() => write.mockRestore());
  const get = async (path: string): Promise<object> =>
    path === "/version" ? { gitVersion: "v1.37.0" } : Promise.reject(new Error("forbidden"));
  expect(await beforeInstall({ get, list: get, create: get, request: get } as unknown as Kube, true)).toBe(EXIT.failed);
});
