/**
 * Tests the kustomize overlay `cert-manager` with the real cert-manager. Admission requests must succeed even while the
 * certificate is renewed under load. Run the test with `npm run suite -- cert-manager`.
 */
import { spawn } from "node:child_process";
import { X509Certificate } from "node:crypto";
import { once } from "node:events";
import { openSync } from "node:fs";
import { join } from "node:path";
import { execPath } from "node:process";
import { beforeAll, expect } from "vitest";
import { PATH } from "../../kube/paths.ts";
import type { MutatingWebhookConfiguration, Pod, Secret } from "../../kube/types.ts";
import { LABEL } from "../../model/names.ts";
import { buildCertManager, kubeconfigPath, nodeExec } from "../../scripts/cluster/cluster.ts";
import { type K8s, PROJECT, SYSTEM } from "../../scripts/driver/k8s.ts";
import { say, waitUntil } from "../../scripts/driver/wait.ts";
import { plainPod, startAdmissions } from "../e2e/lib/admission-load.ts";
import { withNamespace } from "../e2e/lib/admission-space.ts";
import { webhookPods } from "../e2e/lib/installation.ts";
import { askedBy } from "../e2e/lib/rights.ts";
import { test } from "../e2e/lib/scenario.ts";

const OVERLAY = join(PROJECT, "manifests", "overlays", "cert-manager");
const CERTIFICATE = `/apis/cert-manager.io/v1/namespaces/${SYSTEM}/certificates/redis-ha-webhook`;
const PER_SECOND = 50;
/** Time limit in ms for a changed Secret to reach the pods. The kubelet updates mounted Secrets about once a minute. */
const MOUNTED_MS = 180_000;
/** Time limit in ms for building cert-manager from source on the first run. */
const BUILD_MS = 1_200_000;

interface Certificate {
  readonly metadata: object;
  readonly status?: { readonly conditions?: readonly { readonly type: string; readonly status: string }[] };
}

let programs = "";
beforeAll(async () => {
  programs = await buildCertManager();
}, BUILD_MS);

/** Runs cert-manager as a local process, not in a pod, while `use` runs. */
async function withCertManager(k8s: K8s, cluster: string, use: () => Promise<void>): Promise<void> {
  await k8s.kubectl(["apply", "--server-side", "-f", join(programs, "crds")]);
  // Retry, because `kubectl wait` fails if the CRD has no conditions yet.
  await waitUntil("cert-manager's kinds", 60_000, async () => {
    const kinds = ["crd/certificates.cert-manager.io", "crd/issuers.cert-manager.io"];
    await k8s.kubectl(["wait", "--for=condition=Established", "--timeout=30s", ...kinds]);
  });
  const kubeconfig = kubeconfigPath({ name: cluster });
  const log = join(kubeconfig, "..", "logs", "cert-manager.log");
  const child = spawn(join(programs, "cert-manager"), [kubeconfig], {
    stdio: ["ignore", openSync(log, "a"), openSync(log, "a")],
  });
  try {
    const ended = once(child, "exit").then(([code]: unknown[]) => {
      throw new Error(`cert-manager ended with ${String(code)}, see ${log}`);
    });
    await Promise.race([use(), ended]);
  } finally {
    child.kill("SIGTERM");
  }
}

/** The webhook's certificate in the Secret: its serial number (`leaf`), and its CA as PEM. */
async function certificateOf(k8s: K8s): Promise<{ leaf: string; ca: string }> {
  const { data } = await k8s.kube.get<Secret>(PATH.secrets(SYSTEM, "redis-ha-webhook-cert"));
  const text = (key: string): string => Buffer.from(data?.[key] ?? "", "base64").toString();
  return { leaf: new X509Certificate(text("tls.crt")).serialNumber, ca: text("ca.crt") };
}

/** The serial number of the certificate that the webhook serves at this address. */
async function served(cluster: string, address: string): Promise<string> {
  const program = `
    const socket = require("node:tls").connect({ host: process.argv[1], port: 8443, rejectUnauthorized: false }, () => {
      console.log(socket.getPeerCertificate().serialNumber);
      socket.destroy();
    });`;
  const { stdout } = await nodeExec("control-plane", [execPath, "-e", program, address], { name: cluster, timeoutMs: 20_000 });
  return stdout.trim();
}

/** Requests a renewal as `cmctl renew` does. */
async function renew(k8s: K8s): Promise<void> {
  const certificate = await k8s.kube.get<Certificate>(CERTIFICATE);
  const condition = {
    type: "Issuing",
    status: "True",
    reason: "ManuallyTriggered",
    message: "asked for by a test",
    lastTransitionTime: new Date().toISOString().replace(/\.\d+Z/, "Z"),
  };
  const conditions = [...(certificate.status?.conditions ?? []).filter(({ type }) => type !== "Issuing"), condition];
  await k8s.kube.replace(`${CERTIFICATE}/status`, { ...certificate, status: { ...certificate.status, conditions } });
}

test("cert-manager makes the certificate, and no admission fails while it is renewed", async ({ k8s }) => {
  if (!("cluster" in k8s.where)) throw new Error("cert-manager is started beside a cluster of the cluster tool");
  const { cluster } = k8s.where;
  await withCertManager(k8s, cluster, async () => {
    await k8s.kubectl(["apply", "-k", OVERLAY]);
    await k8s.kubectl(["-n", SYSTEM, "rollout", "status", "deployment/redis-ha", "--timeout=150s"], { timeoutMs: 160_000 });
    const first = await waitUntil("the caBundle from cert-manager's injector", 60_000, async () => {
      const found = await certificateOf(k8s);
      const { webhooks } = await k8s.kube.get<MutatingWebhookConfiguration>(PATH.webhookConfigurations("redis-ha"));
      for (const { clientConfig } of webhooks ?? []) {
        // Newer versions of cert-manager append the new CA to the old one.
        const trusted = Buffer.from(clientConfig.caBundle ?? "", "base64").toString();
        if (!trusted.includes(found.ca.trim())) throw new Error("the caBundle lacks it");
      }
      return found;
    });
    const replicas = await waitUntil("only the two new replicas", 60_000, async () => {
      const items = await webhookPods(k8s);
      if (items.length !== 2) throw new Error(`there are ${items.length} pods`);
      return items.map(({ metadata, status }) => ({ name: metadata?.name ?? "", address: status?.podIP ?? "" }));
    });
    await withNamespace(k8s, async (namespace) => {
      const pod = await k8s.kube.create<Pod>(PATH.pods(namespace), plainPod("asks", { "redis-ha.io/cluster": "cache" }));
      expect(pod.metadata?.labels?.[LABEL.instance]).toBeTypeOf("string");

      const load = await startAdmissions(k8s, namespace, PER_SECOND);
      await renew(k8s);
      const second = await waitUntil("the renewed certificate in the Secret", 60_000, async () => {
        const now = await certificateOf(k8s);
        if (now.leaf === first.leaf) throw new Error("the Secret still has the old one");
        return now;
      });
      await waitUntil("both replicas serving the renewed certificate", MOUNTED_MS, async () => {
        const serials = await Promise.all(replicas.map(async ({ address }) => await served(cluster, address)));
        if (serials.some((serial) => serial !== second.leaf)) throw new Error(`they serve ${serials.join(" and ")}`);
      });
      const { sent, failures, seconds } = await load.stop();
      say(`${sent} admissions in ${seconds.toFixed(0)} s over the renewal, ${failures.length} failed`);
      expect(failures.slice(0, 20)).toEqual([]);
      expect(second.ca, "the CA stays").toBe(first.ca);
    });
    // Check only the API requests of the new webhook replicas. The old replicas still managed their own certificate
    // after the overlay had removed their permissions, so some of their requests may have been denied.
    const pods = replicas.map(({ name }) => name);
    const asked = await askedBy(SYSTEM, [cluster], { name: "redis-ha-webhook", pods });
    expect([...asked.used.keys(), ...asked.denied.keys()], "the webhook needs no rights").toEqual([]);
  });
});
