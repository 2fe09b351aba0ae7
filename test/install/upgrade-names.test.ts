/** Release 0.4.0 led the name of an adopted pod to the master with an EndpointSlice, the alias. That name outlives the upgrade. */
import { afterAll, expect, test } from "vitest";
import { installCommit } from "../../bench/failover/versions.ts";
import { ANNOTATION, LABEL } from "../../model/names.ts";
import { buildProjectImages } from "../../scripts/cluster/cluster.ts";
import { ClientPod } from "../../scripts/driver/client-pod.ts";
import { installFromSources } from "../../scripts/driver/k8s.ts";
import { say, waitUntil } from "../../scripts/driver/wait.ts";
import { diagnose } from "../e2e/lib/diagnose.ts";
import { makeNamespace } from "../e2e/lib/namespace.ts";
import { GROUP, KEYS, Plain, STEP_MS } from "../e2e/lib/plain.ts";
import { changeMasterThreeWays, ONE_POD, POD_NAME, startNamedClients } from "../e2e/lib/pod-name.ts";
import { emptyCluster, type OwnCluster } from "./lib/own-cluster.ts";

const ALIAS = "cache-pods-redis-ha";
const DNS_CACHE_MS = 30_000;

let cluster: OwnCluster | undefined;
afterAll(async () => await cluster?.remove());

test("the alias stays until the pods are replaced, and a restored one goes at once", { timeout: 1_500_000 }, async (context) => {
  cluster = await emptyCluster("names");
  const { k8s } = cluster;
  const images = await buildProjectImages();
  await installCommit(k8s, cluster.name, "cc20cc90");
  const namespace = await makeNamespace(k8s);
  context.onTestFailed(async () => say(await diagnose(k8s, namespace, [])));
  const kubectlIn = async (where, ...words) => (await k8s.kubectl(["-n", where, ...words], { timeoutMs: STEP_MS })).stdout;
  const kubectl = async (...words) => await kubectlIn(namespace, ...words);
  const aliasIn = async (where) => await kubectlIn(where, "get", "endpointslice", ALIAS, "--ignore-not-found", "-o", "json");
  const selected = async () => JSON.parse(await kubectl("get", "service", "cache-pods", "-o", "jsonpath={.spec.selector}"));
  const apply = async ({ yaml }) => await k8s.kubectl(["-n", namespace, "apply", "-f", "-"], { input: yaml });
  const plain = new Plain(k8s, { namespace, client: await ClientPod.start(k8s, namespace), apply }, ONE_POD, { host: POD_NAME });
  await plain.start();
  expect(await plain.change("annotate", GROUP, `${ANNOTATION.replicas}=3`)).toBe("");
  await plain.untilGroup(3);
  await waitUntil("the alias alone", STEP_MS, async () => expect((await selected())[LABEL.instance]).toBe("by-alias"));
  const where = { k8s, cluster: cluster.name, namespace };
  const clients = await startNamedClients(where, DNS_CACHE_MS);
  context.onTestFinished(clients.stop);
  await clients.writeAfter("the adoption by 0.4.0");

  await installFromSources(k8s, cluster.name, images);
  await waitUntil("the user's labels", STEP_MS, async () => expect(await selected()).toMatchObject({ app: "cache" }));
  expect(await clients.writeAfter("the upgrade")).toMatchObject({ writer: { errors: {} } });
  const policy = await k8s.kubectl(["get", "validatingadmissionpolicy", "redis-ha-aliases", "-o", "jsonpath={.spec.paramKind}"]);
  expect(policy.stdout).toBe("");

  // As a backup tool restores it: without its owner, with a label of its own, and perhaps before all other objects.
  const alias = JSON.parse(await aliasIn(namespace));
  const copy = await makeNamespace(k8s);
  const metadata = { name: ALIAS, labels: { ...alias.metadata.labels, "velero.io/restore-name": "staging" } };
  await k8s.kubectl(["-n", copy, "create", "-f", "-"], { input: JSON.stringify({ ...alias, metadata }) });
  await waitUntil("the end of the restored alias", STEP_MS, async () => expect(await aliasIn(copy)).toBe(""));

  await changeMasterThreeWays(where, plain, clients, 3);
  expect(await aliasIn(namespace)).not.toBe("");

  await kubectl("rollout", "restart", "statefulset/cache");
  await kubectl("rollout", "status", "statefulset/cache");
  await waitUntil("the end of the alias", STEP_MS, async () => expect(await aliasIn(namespace)).toBe(""));
  await plain.untilGroup(3);
  await clients.writeAfter("the roll-out");
  await changeMasterThreeWays(where, plain, clients, 3);
  expect(await plain.keys()).toBe(KEYS);
});
