/**
 * Without the cluster-wide binding, groups work only where an administrator has granted the rights (docs/security.md).
 */
import { join } from "node:path";
import { expect, inject } from "vitest";
import { PATH } from "../../kube/paths.ts";
import type { CoreEvent } from "../../kube/types.ts";
import { REASON } from "../../model/reasons.ts";
import { commandLine } from "./lib/cli.ts";
import { WHOLE_MS } from "./lib/group.ts";
import { EXAMPLES } from "./lib/k8s.ts";
import { inOtherNamespace } from "./lib/namespace.ts";
import { test } from "./lib/scenario.ts";
import { waitUntil } from "./lib/wait.ts";

test("with --only-namespaces a group elsewhere gets no master, until the command in the Event grants the rights", {
  timeout: 240_000,
}, async ({ k8s, space }) => {
  const cli = await commandLine(inject("cluster"));
  const install = async (...flags: string[]): Promise<string> => {
    const { code, stdout, stderr } = await cli.run("install", ...flags);
    expect(code, stderr).toBe(0);
    return stdout;
  };
  const doctor = async (): Promise<string> => (await cli.run("doctor", "-n", space.namespace)).stdout;
  expect(await doctor()).toContain("can read Secrets in each namespace that gets a group");
  try {
    await install(`--only-namespaces=${space.namespace}`);
    expect(await install(), "an upgrade").toContain("stays limited");
    await k8s.kubectl(["-n", space.namespace, "apply", "-f", join(EXAMPLES, "quickstart.yaml")]);
    await waitUntil("a whole group", WHOLE_MS, async () => await space.group().whole({ replicas: 2, sentinels: 3 }));
    expect(await doctor()).not.toContain("rights:");
    await inOtherNamespace(k8s, async (namespace) => {
      await k8s.kubectl(["-n", namespace, "apply", "-f", join(EXAMPLES, "quickstart.yaml")]);
      const message = await waitUntil(`the Event ${REASON.RightsMissing}`, WHOLE_MS, async () => {
        const query = { fieldSelector: `reason=${REASON.RightsMissing}` };
        const { items } = await k8s.kube.list<CoreEvent>(PATH.events(namespace), { query });
        expect(items).not.toEqual([]);
        return items[0]?.message ?? "";
      });
      const [, command = ""] = /: kubectl (.+)$/.exec(message) ?? [];
      await k8s.kubectl(command.split(" "));
      await waitUntil("all pods to be Ready", WHOLE_MS, async () => {
        const { stdout } = await k8s.kubectl([
          "-n",
          namespace,
          "get",
          "deployment",
          "cache",
          "-o",
          "jsonpath={.status.readyReplicas}",
        ]);
        expect(stdout).toBe("3");
      });
    });
  } finally {
    await install("--all-namespaces");
  }
});
