/** A roll-out whose pod loads for longer than the Deployment's deadline and its liveness probe allow. */
import { expect } from "vitest";
import type { PrintedGroup } from "../../cli/status/printed.ts";
import { PATH } from "../../kube/paths.ts";
import { createTransport } from "../../kube/transport.ts";
import { REASON } from "../../model/reasons.ts";
import { WHOLE_MS } from "../../scripts/driver/group.ts";
import { accessOf } from "../../scripts/driver/k8s.ts";
import { waitUntil } from "../../scripts/driver/wait.ts";
import { commandLine } from "./lib/cli.ts";
import { ownCluster } from "./lib/clusters.ts";
import { countOf, seed } from "./lib/data.ts";
import { waitForEvent } from "./lib/events.ts";
import { test } from "./lib/scenario.ts";

const KEYS = 3000;
/** A load takes 90 s. The short interval lets a server answer while it loads these few bytes, as it does with gigabytes. */
const YAML = `
apiVersion: apps/v1
kind: Deployment
metadata: { name: cache, annotations: { redis-ha.io/cluster: cache } }
spec:
  progressDeadlineSeconds: 60
  selector: { matchLabels: { app: cache } }
  template:
    metadata: { labels: { app: cache } }
    spec:
      containers:
        - name: redis
          image: docker.io/library/redis:7
          args: [--key-load-delay, "30000", --loading-process-events-interval-bytes, "1024", --rdbcompression, "no"]
          livenessProbe: { exec: { command: [sh, -c, "redis-cli ping | grep PONG"] }, periodSeconds: 5 }
`;

test("a slow load shows its progress, and fails neither a probe nor the roll-out", { timeout: 420_000 }, async ({
  k8s,
  space,
  onTestFinished,
}) => {
  const kubectl = async (...words: string[]): Promise<string> => (await k8s.kubectl(["-n", space.namespace, ...words])).stdout;
  const status = async (...flags: string[]): Promise<string> =>
    (await commandLine(ownCluster()).run("status", `${space.namespace}/cache`, ...flags)).stdout;
  const progressing = (): Promise<string> =>
    kubectl("get", "deployment", "cache", "-o", 'jsonpath={.status.conditions[?(@.type=="Progressing")].reason}');
  await space.apply({ yaml: YAML });
  const group = space.group("cache");
  const value = "x".repeat(100);
  await waitUntil("the first roll-out", WHOLE_MS, async () => expect(await progressing()).toBe("NewReplicaSetAvailable"));
  await seed(group, "old", KEYS, value, 0);

  await kubectl("rollout", "restart", "deployment/cache");
  await waitForEvent(k8s, space.namespace, "group", "cache", REASON.DeadlineRenewed, { withinMs: WHOLE_MS });
  expect(await status()).toMatch(/work +pod cache-\S+ loads the data: \d+%, about \d+ (s|min) left/);
  const [printed] = JSON.parse(await status("--json")) as PrintedGroup[];
  expect(printed?.work).toMatchObject([{ phase: "load", progressing: true }]);
  const reasons = new Set<string>();
  await waitUntil("the roll-out", 180_000, async () =>
    expect(reasons.add(await progressing())).toContain("NewReplicaSetAvailable"),
  );
  expect(reasons).not.toContain("ProgressDeadlineExceeded");
  expect(await kubectl("get", "events")).not.toMatch(/Stalled|failed liveness probe/);
  await waitUntil("all keys", WHOLE_MS, async () => expect(await countOf(group, "old", KEYS, value)).toBe(KEYS));

  // The right that renews the deadline changes nothing else.
  const transport = createTransport(async () => accessOf(k8s.where), "test");
  onTestFinished(() => transport.close());
  const headers = {
    "impersonate-user": "system:serviceaccount:redis-ha-system:redis-ha",
    "content-type": "application/json-patch+json",
  };
  const dryRun = `${PATH.deployments(space.namespace, "cache", "status")}?dryRun=All`;
  for (const [path, to] of [
    ["/status/observedGeneration", 99],
    ["/status/conditions/0/reason", "Other"],
    ["/status/conditions/1/lastUpdateTime", "2001-01-01T00:00:00Z"],
    ["/metadata/annotations/other", "x"],
  ]) {
    const patch = JSON.stringify([{ op: "add", path, value: to }]);
    const { body } = await transport.send({ method: "PATCH", path: dryRun, headers, body: patch, timeoutMs: 15_000 });
    expect(body).toContain("ValidatingAdmissionPolicy");
  }
});
