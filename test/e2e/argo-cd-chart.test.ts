/** The real Argo CD installs the chart with the Application of docs/gitops.md, in a cluster without redis-ha. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect } from "vitest";
import { parseAllDocuments } from "yaml";
import { PATH } from "../../kube/paths.ts";
import type { MutatingWebhookConfiguration } from "../../kube/types.ts";
import { WEBHOOK_CONFIGURATION } from "../../model/names.ts";
import { EXAMPLES, installFromSources, isInstalled, type K8s, PROJECT, SYSTEM } from "../../scripts/driver/k8s.ts";
import { setNodeAgent } from "../../scripts/driver/lost-node.ts";
import { CHART } from "../../scripts/manifests/chart.ts";
import { nameOf } from "../advice/cache.ts";
import { STEP_MS, untilPassed, untilSlowly } from "../advice/printed.ts";
import { LONG, withCache } from "../advice/rows.ts";
import { type ApplicationManifest, documentedApplication } from "./lib/argo-application.ts";
import { downloadArgoCd, startArgoCd } from "./lib/argo-cd.ts";
import { ownCluster } from "./lib/clusters.ts";
import { scaleRedisHa } from "./lib/installation.ts";
import { test } from "./lib/scenario.ts";

await downloadArgoCd();

/** The pods end before their roles, because rights.test.ts fails for each request that was denied. */
async function uninstall(k8s: K8s): Promise<void> {
  await setNodeAgent(k8s, false);
  if (await isInstalled(k8s)) await scaleRedisHa(k8s, 0);
  await k8s.kubectl(["delete", "--ignore-not-found", "-k", join(PROJECT, "manifests", "overlays", "node-agent")], {
    timeoutMs: STEP_MS,
  });
}

/** The nodes have the images under the chart's default names. */
function withLocalImages(application: ApplicationManifest): ApplicationManifest {
  return JSON.parse(JSON.stringify(application).replaceAll("registry.example.org/team", "registry.invalid"));
}

test(
  "the chart is Synced and Healthy, and a group from Git survives the deletion of its master",
  LONG,
  async ({ k8s, onTestFinished }) => {
    const argo = await startArgoCd(k8s);
    onTestFinished(async () => {
      await argo.stop();
      await uninstall(k8s).finally(() => installFromSources(k8s, ownCluster()));
    }, LONG.timeout);
    await uninstall(k8s);

    const installation = await argo.application({
      namespace: SYSTEM,
      options: withLocalImages(documentedApplication("redis-ha")),
    });
    await installation.commitFolder(CHART);
    await untilSlowly("the chart", installation.expectSynced);

    await withCache(k8s, async (cache) => {
      const groups = await argo.application({ namespace: cache.namespace, options: "recommended" });
      const quickstart = parseAllDocuments(readFileSync(join(EXAMPLES, "quickstart.yaml"), "utf8"));
      await groups.commit(quickstart.map((document) => document.toJS()));
      await untilSlowly("the group", groups.expectSynced);
      await cache.fill();
      const [master] = await cache.pods("master");
      await cache.kubectl("delete", "pod", nameOf(master));
      await cache.expectMended();
      await untilPassed(cache.namespace, "install", "webhook");
      await untilSlowly("the group", groups.expectSynced);
      await groups.remove();
    });

    // redis-ha writes the caBundle into an object of the chart. Argo CD must not take that for a difference.
    const { webhooks } = await k8s.kube.get<MutatingWebhookConfiguration>(PATH.webhookConfigurations(WEBHOOK_CONFIGURATION));
    expect(webhooks?.[0]?.clientConfig.caBundle).toBeDefined();
    await installation.expectSynced();
    expect((await installation.status()).operationState?.operation.sync?.autoHealAttemptsCount).toBeUndefined();
  },
);
