/** Runs the commands of the guides for quickstart, backup, archive, upgrade and removal. `npm run suite -- guides` runs all guides. */
import { expect } from "vitest";
import { say } from "../../scripts/driver/wait.ts";
import { IN_FULL_RUN } from "../guides/guides.ts";
import { runGuide } from "../guides/run.ts";
import { commandLine } from "./lib/cli.ts";
import { ownCluster } from "./lib/clusters.ts";
import { makeNamespace, removeNamespace } from "./lib/namespace.ts";
import { test } from "./lib/scenario.ts";

test.for(IN_FULL_RUN)("%s", { timeout: 600_000 }, async (file, { k8s }) => {
  const cluster = ownCluster();
  const namespace = await makeNamespace(k8s);
  try {
    const { run, notRun } = await runGuide(file, { cluster, namespace });
    for (const line of notRun) say(line);
    expect(run).toBeGreaterThan(0);
  } finally {
    await removeNamespace(k8s, namespace);
    // The guide may have removed redis-ha, which the other tests need.
    const { code, stderr } = await commandLine(cluster).run("install");
    expect(code, stderr).toBe(0);
  }
});
