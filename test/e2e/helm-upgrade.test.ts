/** Tests the steps of docs/gitops.md on a running release. Helm 4 uses server-side apply, and gets no flag. */
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect } from "vitest";
import { PATH } from "../../kube/paths.ts";
import type { Deployment } from "../../kube/types.ts";
import { LABEL, MANAGED_BY } from "../../model/names.ts";
import { WHOLE_MS } from "../../scripts/driver/group.ts";
import { PROJECT } from "../../scripts/driver/k8s.ts";
import { waitUntil } from "../../scripts/driver/wait.ts";
import { test } from "./lib/scenario.ts";
import { chartOf, helmIn } from "./lib/try-chart.ts";

const NAME = "shop-redis";
const EXPECTED = { replicas: 2, sentinels: 3 };

test("Helm 4 upgrades a release after its adoption, kubectl scale and a hand-over", { timeout: 300_000 }, async ({
  k8s,
  space,
  onTestFinished,
}) => {
  const { namespace, client } = space;
  const folder = await mkdtemp(join(tmpdir(), "redis-ha-charts-"));
  onTestFinished(() => rm(folder, { recursive: true }));
  const [chart, helm] = [await chartOf("plain", folder), await helmIn(namespace, 4)];
  const rolledOut = () =>
    waitUntil("the roll-out", 2 * WHOLE_MS, () =>
      k8s.kubectl(["-n", namespace, "rollout", "status", "deployment", "--timeout=5s"]),
    );
  const group = space.group();
  group.own = { service: NAME, password: undefined };
  const target = await group.throughService();

  await helm("install", chart);
  await rolledOut();
  await waitUntil("the plain Redis", WHOLE_MS, () => client.command(target, "SET", "old", "data"));
  // These values fit the chart, except that it cannot annotate its Service.
  await helm("upgrade", chart, "--reuse-values", "--values", join(PROJECT, "docs", "charts", "groundhog2k-redis.yaml"));
  await rolledOut();
  await k8s.kubectl(["-n", namespace, "scale", "deployment", NAME, "--replicas=3"]);
  const { master } = await waitUntil("a whole group", WHOLE_MS, () => group.whole(EXPECTED));
  await k8s.kubectl(["-n", namespace, "annotate", "service", NAME, "redis-ha.io/handover=any"]);
  const before = await waitUntil("another master, and a spec that redis-ha does not manage", WHOLE_MS, async () => {
    expect((await group.whole(EXPECTED)).master).not.toBe(master);
    const { metadata, spec } = await group.service();
    expect(metadata?.managedFields?.find(({ manager }) => manager === MANAGED_BY)?.fieldsV1).not.toHaveProperty("f:spec");
    return spec;
  });

  await helm("upgrade", chart, "--reuse-values");
  const { metadata, spec } = await group.service();
  expect(metadata?.managedFields).toContainEqual(expect.objectContaining({ manager: "helm", operation: "Apply" }));
  expect(spec).toEqual(before);
  expect(spec).toMatchObject({ selector: { [LABEL.cluster]: "cache" }, publishNotReadyAddresses: true });
  expect((await k8s.kube.get<Deployment>(PATH.deployments(namespace, NAME))).spec?.replicas).toBe(3);
  expect(await client.command(target, "GET", "old")).toBe("data");
});
