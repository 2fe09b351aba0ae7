/** A stand-in for a policy engine such as Kyverno: a real mutating webhook that gives each written Service a label. */
import { issueLeaf, makeAuthority } from "../../../certs/authority.ts";
import { PATH } from "../../../kube/paths.ts";
import { type K8s, serverImage } from "../../../scripts/driver/k8s.ts";
import { waitUntil } from "../../../scripts/driver/wait.ts";

export const ADDED_LABEL = "team";
const NAME = "engine";
const PORT = 8443;
const DAY_MS = 86_400_000;

const PROGRAM = `
require("node:https").createServer({ cert: process.env.CERT, key: process.env.KEY, keepAliveTimeout: 0 }, async (request, response) => {
  const { uid, object } = (await require("node:stream/consumers").json(request)).request;
  const value = { ...object.metadata.labels, ${ADDED_LABEL}: "shop" };
  const patch = Buffer.from(JSON.stringify([{ op: "add", path: "/metadata/labels", value }])).toString("base64");
  const answer = { uid, allowed: true, patchType: "JSONPatch", patch };
  response.setHeader("content-type", "application/json");
  response.end(JSON.stringify({ apiVersion: "admission.k8s.io/v1", kind: "AdmissionReview", response: answer }));
}).listen(${PORT});`;

export interface LabelWebhook {
  /** Deletes the webhook's pod. The API server then refuses each write of a Service in the namespace. */
  stop(): Promise<void>;
  /** Removes the webhook from the API server's configuration. */
  remove(): Promise<void>;
}

export async function startLabelWebhook(k8s: K8s, namespace: string): Promise<LabelWebhook> {
  const authority = await makeAuthority(DAY_MS, Date.now());
  const { cert, key } = await issueLeaf(authority, [`${NAME}.${namespace}.svc`], DAY_MS, Date.now());
  const metadata = { name: NAME, labels: { app: NAME } };
  const container = {
    name: NAME,
    image: await serverImage(k8s),
    command: ["node", "-e", PROGRAM],
    env: Object.entries({ CERT: cert, KEY: key }).map(([name, value]) => ({ name, value })),
  };
  await k8s.kube.create(PATH.pods(namespace), { metadata, spec: { containers: [container], terminationGracePeriodSeconds: 0 } });
  await k8s.kube.create(PATH.services(namespace), { metadata, spec: { selector: metadata.labels, ports: [{ port: PORT }] } });
  const webhook = {
    name: "team.example.org",
    admissionReviewVersions: ["v1"],
    sideEffects: "None",
    timeoutSeconds: 3,
    namespaceSelector: { matchLabels: { "kubernetes.io/metadata.name": namespace } },
    rules: [{ apiGroups: [""], apiVersions: ["v1"], operations: ["CREATE", "UPDATE"], resources: ["services"] }],
    clientConfig: { service: { namespace, name: NAME, port: PORT }, caBundle: Buffer.from(authority.cert).toString("base64") },
  };
  await k8s.kube.create("/apis/admissionregistration.k8s.io/v1/mutatingwebhookconfigurations", {
    metadata: { name: namespace },
    webhooks: [webhook],
  });
  const probe = async () => {
    const create = ["-n", namespace, "create", "service", "clusterip", "probe", "--tcp=80", "--dry-run=server", "-o", "yaml"];
    const { stdout, stderr } = await k8s.kubectl(create, { allowFailure: true });
    return stdout + stderr;
  };
  const untilProbeHas = (what: string, text: string) =>
    waitUntil(what, 60_000, async () => {
      const answer = await probe();
      if (!answer.includes(text)) throw new Error(answer);
    });
  await untilProbeHas("the webhook to add its label", `${ADDED_LABEL}: shop`);
  return {
    stop: async () => {
      await k8s.kubectl(["-n", namespace, "delete", "pod", NAME]);
      await untilProbeHas("the webhook to be down", "failed calling webhook");
    },
    remove: async () => void (await k8s.kubectl(["delete", "mutatingwebhookconfiguration", namespace, "--ignore-not-found"])),
  };
}
