/** The dry run that proves that the API server reaches the webhook, and the settings that help if it does not. */
import { expect, onTestFinished, test } from "vitest";
import { examine } from "../../../cli/doctor/examine.ts";
import { callOf, callWebhook } from "../../../cli/install/webhook-call.ts";
import { networkProblem } from "../../../cli/install/webhook-network.ts";
import type { Pod } from "../../../kube/types.ts";
import { startFakeApi } from "../kube/fake-api.ts";
import { healthy } from "./doctor-facts.ts";

const failed = (cause: string): string =>
  `Internal error occurred: failed calling webhook "workloads.redis-ha.io": failed to call webhook: Post "https://redis-ha-webhook.redis-ha-system.svc:443/mutate/workloads?timeout=5s": ${cause}`;

test.each([
  [failed("context deadline exceeded"), "broken", /reach port 8443.*--webhook-port=10250.*--host-network/],
  [failed("Address is not allowed"), "broken", /^with an overlay network on EKS: redis-ha install --host-network/],
  [failed("tls: failed to verify certificate: x509: certificate has expired"), "broken", /a certificate is refused/],
  ['failed calling webhook "policy.example.org": context deadline exceeded', "hint", /doctor -n NAMESPACE/],
])("doctor's advice for: %s", (message, level, mend) => {
  const findings = examine({ ...healthy(), webhookCall: callOf(new Error(message), "shop") });
  expect(findings).toMatchObject([{ check: "install", level, mend: expect.stringMatching(mend) }]);
});

test("a ready pod whose admin port the API server cannot reach is not called unready", () => {
  const pod = { metadata: { name: "one" }, status: { conditions: [{ type: "Ready", status: "True" }] } } as Pod;
  const findings = examine({ ...healthy(), ownPods: [pod], readiness: { one: "400 Address is not allowed" } });
  expect(findings).toMatchObject([{ level: "hint", message: expect.stringContaining("does not reach its admin port") }]);
});

test("the dry run goes on to a namespace for which the webhook is called, and proves nothing without one", async () => {
  const api = await startFakeApi();
  onTestFinished(() => api.close());
  const posted: string[] = [];
  api.fault = ({ method, url = "" }, response) => {
    if (method !== "POST") return false;
    posted.push(url);
    const message = 'admission webhook "workloads.redis-ha.io" denied the request';
    response.writeHead(url.includes("/secured/") ? 422 : 201).end(JSON.stringify({ message }));
    return true;
  };
  expect(await callWebhook(api.kube, ["shop"])).toEqual({ result: "untried", why: expect.stringContaining("namespace shop") });
  api.put("/api/v1/namespaces/secured", {
    metadata: { name: "secured", labels: { "pod-security.kubernetes.io/enforce": "baseline" } },
  });
  expect(await callWebhook(api.kube, ["shop"])).toEqual({ result: "reached" });
  expect(posted.filter((url) => !url.endsWith("?dryRun=All"))).toEqual([]);
});

test.each([
  [443, false, /from 1024/],
  [65_535, true, /to 65534/],
  [8080, false, /admin port/],
  [10_250, true, /each node uses/],
  [10_247, true, /10247 and 10248/],
])("port %i with hostNetwork %s is refused", (port, hostNetwork, words) => {
  expect(networkProblem({ port, hostNetwork })).toMatch(words);
});
