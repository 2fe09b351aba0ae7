import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect } from "vitest";
import { PATH } from "../../kube/paths.ts";
import type { Pod, Service } from "../../kube/types.ts";
import { ANNOTATION, LABEL, REDIS_PORT, SENTINEL_PORT } from "../../model/names.ts";
import { REASON } from "../../model/reasons.ts";
import { ClientPod } from "../../scripts/driver/client-pod.ts";
import { WHOLE_MS } from "../../scripts/driver/group.ts";
import { PROJECT, signal } from "../../scripts/driver/k8s.ts";
import { quickstartWith } from "../../scripts/driver/lost-namespace.ts";
import { waitUntil } from "../../scripts/driver/wait.ts";
import { blocksOf } from "../guides/blocks.ts";
import { runBlocks } from "../guides/run.ts";
import { commandLine } from "./lib/cli.ts";
import { ownCluster } from "./lib/clusters.ts";
import { BLOCKED, enforcePolicies } from "./lib/enforce-policies.ts";
import { waitForEvent } from "./lib/events.ts";
import { CONFIRMED, underFault, verdict } from "./lib/fault.ts";
import { inOtherNamespace } from "./lib/namespace.ts";
import { plainCache, STEP_MS, untilRoles } from "./lib/plain-cache.ts";
import { test } from "./lib/scenario.ts";
import { makeDayAuthority, makeTlsSecret, TLS_SERVICE } from "./lib/tls.ts";

const ONLY_CLIENT = {
  apiVersion: "networking.k8s.io/v1",
  kind: "NetworkPolicy",
  metadata: { name: "only-client" },
  spec: {
    podSelector: { matchLabels: { app: "cache" } },
    policyTypes: ["Ingress", "Egress"],
    ingress: [{ from: [{ podSelector: { matchLabels: { app: "client" } } }], ports: [{ port: REDIS_PORT }] }],
    egress: [{ ports: [{ protocol: "UDP", port: 53 }] }],
  },
};
const EXPECTED = { replicas: 2, sentinels: 3 };
const CACHE = { host: "cache", port: REDIS_PORT };

test("under an enforced policy that admits one client, a Redis is adopted, changes its master and is given back", {
  timeout: 600_000,
}, async ({ k8s, space: { namespace, client, apply }, onTestFinished }) => {
  onTestFinished(await enforcePolicies(k8s), STEP_MS);
  const kubectl = (...words: string[]): Promise<unknown> => k8s.kubectl(["-n", namespace, ...words]);
  await apply(plainCache([ONLY_CLIENT]));
  const stranger = await ClientPod.start(k8s, namespace, "stranger");
  await waitUntil("the policy to hold", STEP_MS, async () => {
    await client.command(CACHE, "SET", "old", "data");
    await expect(stranger.command(CACHE, "PING")).rejects.toMatchObject(BLOCKED);
  });
  await client.startWriters(CACHE, { writers: 1, pauseMs: 50 });

  await kubectl("annotate", "deployment", "cache", `${ANNOTATION.cluster}=cache`);
  await untilRoles(k8s, namespace, "master");
  await waitForEvent(k8s, namespace, "Service", "cache", REASON.NetworkPolicyChanged, { containing: "only-client isolates" });
  await waitUntil("scaling", STEP_MS, () => kubectl("scale", "deployment", "cache", "--replicas=3"));
  await untilRoles(k8s, namespace, "master", "replica", "replica");
  await kubectl("delete", "pods", "-l", `${LABEL.role}=master`, "--wait=false");
  await untilRoles(k8s, namespace, "master", "replica", "replica");
  await expect(stranger.command(CACHE, "PING")).rejects.toMatchObject(BLOCKED);
  await expect(client.command({ host: "cache-sentinel", port: SENTINEL_PORT }, "PING")).rejects.toMatchObject(BLOCKED);
  const { spec } = await k8s.kube.get<Service>(PATH.services(namespace, "cache"));
  expect(spec?.selector).toMatchObject({ app: "cache", [LABEL.cluster]: "cache" });

  await kubectl("scale", "deployment", "cache", "--replicas=1");
  await untilRoles(k8s, namespace, "master");
  await kubectl("annotate", "deployment", "cache", `${ANNOTATION.cluster}-`);
  await untilRoles(k8s, namespace, "plain");
  await client.stopWriters();
  expect(await client.verify(CACHE)).toMatchObject({ missing: 0 });
  expect(await client.command(CACHE, "GET", "old")).toBe("data");

  await kubectl("delete", "networkpolicy", "only-client");
  await waitUntil("no policy of redis-ha to isolate the plain pod", STEP_MS, () => stranger.command(CACHE, "PING"));
});

test("only the clients of a restricted group reach the tunnel ports of Istio ambient and Linkerd", { timeout: 600_000 }, async ({
  k8s,
  space: { namespace, client, apply },
  onTestFinished,
}) => {
  onTestFinished(await enforcePolicies(k8s), STEP_MS);
  const [tunnels, otherPort] = [[15008, 4143], 9121];
  const image = { image: "docker.io/library/redis:7", imagePullPolicy: "IfNotPresent" };
  // Servers stand in for the proxies, because a closed port would look like a blocked one.
  const standIns = [...tunnels, otherPort].map((port) => ({
    name: `port-${port}`,
    ...image,
    args: ["--port", String(port), "--protected-mode", "no"],
  }));
  const labels = { app: "cache" };
  const annotations = { [ANNOTATION.cluster]: "cache", [ANNOTATION.container]: "redis", [ANNOTATION.networkPolicy]: "namespace" };
  const template = { metadata: { labels, annotations }, spec: { containers: [{ name: "redis", ...image }, ...standIns] } };
  const spec = { selector: { matchLabels: labels }, template };
  await apply({ yaml: JSON.stringify({ apiVersion: "apps/v1", kind: "Deployment", metadata: { name: "cache" }, spec }) });
  const elsewhere = `${namespace}-other`;
  await k8s.kubectl(["create", "namespace", elsewhere]);
  onTestFinished(async () => void (await k8s.kubectl(["delete", "namespace", elsewhere, "--wait=false"])));
  const stranger = await ClientPod.start(k8s, elsewhere, "stranger");
  await untilRoles(k8s, namespace, "master");
  const { items } = await k8s.kube.list<Pod>(PATH.pods(namespace), { query: { labelSelector: "app=cache" } });
  const host = items[0]?.status?.podIP ?? "";

  await waitUntil("the policy to hold", STEP_MS, async () => {
    expect(await stranger.command({ host, port: otherPort }, "PING")).toBe("PONG");
    for (const port of tunnels) {
      expect(await client.command({ host, port }, "PING")).toBe("PONG");
      await expect(stranger.command({ host, port }, "PING")).rejects.toMatchObject(BLOCKED);
    }
  });
});

test("the guide's second port for TLS comes without a stop, follows a failover, and is limited by the policy", {
  timeout: 600_000,
}, async ({ k8s, space, onTestFinished }) => {
  onTestFinished(await enforcePolicies(k8s), STEP_MS);
  const { namespace, client } = space;
  const group = space.group();
  const authority = await makeDayAuthority();
  await makeTlsSecret(k8s, namespace, authority);
  await space.apply({ yaml: quickstartWith({ [ANNOTATION.networkPolicy]: "namespace" }) });
  await waitUntil("a whole group", WHOLE_MS, async () => await group.whole(EXPECTED));
  await client.startWriters(await group.throughService(), CONFIRMED);

  const guide = /^## A second port for TLS$.*?^## /ms.exec(readFileSync(join(PROJECT, "docs/tls.md"), "utf8"))?.[0] ?? "";
  const blocks = blocksOf(guide).filter(({ commands }) => !commands.includes("quickstart.yaml"));
  await runBlocks("docs/tls.md", blocks, { cluster: ownCluster(), namespace, bundled: commandLine(ownCluster()).program });
  await waitUntil("a whole group", WHOLE_MS, async () => await group.whole(EXPECTED));
  await underFault(group, "kill -9", EXPECTED, async (pod) => await signal(k8s, namespace, pod, "redis", "SIGKILL"));
  expect((await verdict(group)).missing).toBe(0);

  const withTls = { ...(await group.throughService()), port: 6380, tls: { ca: authority.cert, servername: TLS_SERVICE } };
  expect(await client.command(withTls, "SET", "secret", "yes")).toBe("OK");
  await inOtherNamespace(k8s, async (elsewhere) => {
    const stranger = await ClientPod.start(k8s, elsewhere, "stranger");
    await expect(stranger.command({ ...withTls, host: (await group.master()).ip }, "PING")).rejects.toMatchObject(BLOCKED);
  });
});
