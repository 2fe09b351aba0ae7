/**
 * With --client-ca the webhook answers only the API server, which presents the certificate from its
 * AdmissionConfiguration.
 */
import { execPath } from "node:process";
import { expect } from "vitest";
import { PATH } from "../../kube/paths.ts";
import type { Deployment, Pod } from "../../kube/types.ts";
import { LABEL } from "../../model/names.ts";
import { WEBHOOK_CALLER } from "../../scripts/cluster/certs.ts";
import { certificateFiles, nodeExec } from "../../scripts/cluster/cluster.ts";
import { install, type K8s, SYSTEM } from "../../scripts/driver/k8s.ts";
import { waitUntil } from "../../scripts/driver/wait.ts";
import { plainPod } from "./lib/admission-load.ts";
import { withNamespace } from "./lib/admission-space.ts";
import { webhookPods } from "./lib/installation.ts";
import { test } from "./lib/scenario.ts";

/** The Kubernetes CA signs the certificates of all components, so the webhook must also check the caller's name. */
const FLAGS = ["serve", "--no-handlers", "--client-ca=/client-ca/ca.crt", `--client-names=${WEBHOOK_CALLER}`];

async function requireCaller(k8s: K8s): Promise<void> {
  const volume = { name: "client-ca", configMap: { name: "kube-root-ca.crt" } };
  const container = {
    name: "redis-ha",
    args: FLAGS,
    volumeMounts: [{ name: "client-ca", mountPath: "/client-ca", readOnly: true }],
  };
  const patch = JSON.stringify({ spec: { template: { spec: { containers: [container], volumes: [volume] } } } });
  await k8s.kubectl(["-n", SYSTEM, "patch", "deployment", "redis-ha", "--type=strategic", "-p", patch]);
  await k8s.kubectl(["-n", SYSTEM, "rollout", "status", "deployment/redis-ha", "--timeout=120s"], { timeoutMs: 130_000 });
}

async function giveBack(k8s: K8s): Promise<void> {
  await k8s.kubectl(["-n", SYSTEM, "rollout", "undo", "deployment/redis-ha"]);
  await install(k8s);
  const { spec } = await k8s.kube.get<Deployment>(PATH.deployments(SYSTEM, "redis-ha"));
  expect(spec?.template.spec?.containers[0]?.args).toEqual(["serve", "--no-handlers"]);
}

/**
 * Calls the webhook from the control plane's machine, with the named client certificate or without one. Returns the
 * HTTP status, or the error that ended the connection.
 */
async function ask(cluster: string, address: string, certificate: string | undefined): Promise<string> {
  const files = certificate === undefined ? undefined : certificateFiles(certificate, { name: cluster });
  const program = `
    const { readFileSync } = require("node:fs");
    const { request } = require("node:https");
    const [host, cert, key] = process.argv.slice(1);
    const shown = cert ? { cert: readFileSync(cert), key: readFileSync(key) } : {};
    const options = { host, port: 8443, path: "/mutate/pods", method: "POST", rejectUnauthorized: false, timeout: 5000, ...shown };
    const asked = request(options, (answer) => { console.log(answer.statusCode); process.exit(); });
    asked.on("error", (error) => { console.log(error.code); process.exit(); });
    asked.on("timeout", () => { console.log("timeout"); process.exit(); });
    asked.setHeader("content-type", "application/json");
    asked.end("{}");`;
  const words = [execPath, "-e", program, address, ...(files === undefined ? [] : [files.cert, files.key])];
  const { stdout } = await nodeExec("control-plane", words, { name: cluster, timeoutMs: 20_000 });
  return stdout.trim();
}

test("with --client-ca only the API server gets an answer", async ({ k8s }) => {
  if (!("cluster" in k8s.where)) throw new Error("this test reads the certificates of a cluster of the cluster tool");
  const { cluster } = k8s.where;
  try {
    await requireCaller(k8s);
    await withNamespace(k8s, async (namespace) => {
      const pod = await k8s.kube.create<Pod>(PATH.pods(namespace), plainPod("asks", { "redis-ha.io/cluster": "cache" }));
      expect(pod.metadata?.labels?.[LABEL.instance]).toBeTypeOf("string");
    });
    const address = await waitUntil("an address of redis-ha", 10_000, async () => {
      const items = await webhookPods(k8s);
      const ip = items.find(({ metadata }) => metadata?.deletionTimestamp === undefined)?.status?.podIP;
      if (ip === undefined) throw new Error("no pod has one");
      return ip;
    });
    // Expect a TLS alert or a reset. In TLS 1.3 the refusal arrives only after the client has finished its handshake.
    expect(await ask(cluster, address, undefined)).toMatch(/CERTIFICATE_REQUIRED|ECONNRESET/);
    expect(await ask(cluster, address, "scheduler"), "a certificate of the same CA with another name").toBe("403");
    expect(await ask(cluster, address, "webhook-client"), "the review itself is empty").toBe("400");
  } finally {
    await giveBack(k8s);
  }
}, 240_000);

test("the webhook refuses a request through the API server's proxy for pods", async ({ k8s }) => {
  // Skip terminating pods. They are left from the previous test, and still require a client certificate.
  const pod = (await webhookPods(k8s)).find(({ metadata }) => metadata?.deletionTimestamp === undefined);
  const path = `${PATH.pods(SYSTEM)}/https:${pod?.metadata?.name}:8443/proxy/mutate/pods`;
  await expect(k8s.kube.create(path, {})).rejects.toThrow("the webhook answers no request through a proxy");
});
