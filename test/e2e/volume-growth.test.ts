/** Follows the runbook "Enlarge the volumes". The cluster's provisioner is a stand-in for the growth: it only reports it. */
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect } from "vitest";
import { PATH } from "../../kube/paths.ts";
import { ANNOTATION } from "../../model/names.ts";
import { PROJECT } from "../../scripts/driver/k8s.ts";
import { waitUntil } from "../../scripts/driver/wait.ts";
import { blocksOf, withWords } from "../guides/blocks.ts";
import { GROUP, Plain, STEP_MS } from "./lib/plain.ts";
import { test } from "./lib/scenario.ts";

const RUNBOOK = blocksOf(readFileSync(join(PROJECT, "docs", "runbooks.md"), "utf8"));
const CELLS = {
  pool: { kind: "Deployment", strategy: "Recreate", pods: 1, storage: "claim" },
  StatefulSet: { kind: "StatefulSet", strategy: "default", pods: 1, storage: "claim templates" },
} as const;

for (const [name, cell] of Object.entries(CELLS)) {
  test.concurrent(`all claims of a ${name} grow, and the next pod's too`, { timeout: 600_000 }, async ({
    k8s,
    space,
    onTestFinished,
  }) => {
    const { namespace } = space;
    const folder = mkdtempSync(join(tmpdir(), "growth-"));
    onTestFinished(() => rmSync(folder, { recursive: true }));
    const words = { NAMESPACE: namespace, SIZE: "2Gi", CLAIM: "cache", WORKLOAD: "cache", TEMPLATE: "data" };
    const block = RUNBOOK.find(({ notRun }) => notRun === `volume-growth.test.ts runs it for a ${name}`);
    const commands = withWords(block?.commands ?? "", new Map(Object.entries(words)));
    const untilLarge = (count) =>
      waitUntil(`${count} large claims`, STEP_MS, async () => {
        const { items } = await k8s.kube.list(PATH.persistentVolumeClaims(namespace));
        expect(items.map(({ status }) => status.capacity?.storage)).toEqual(Array(count).fill("2Gi"));
      });

    const plain = new Plain(k8s, space, cell);
    const uids = async () => (await plain.pods()).map(({ metadata }) => metadata?.uid);
    const yaml = await plain.start();
    expect(await plain.change("annotate", GROUP, `${ANNOTATION.replicas}=3`)).toBe("");
    await plain.untilGroup(3);
    const before = await uids();

    await plain.losesNothingIn(async () => {
      await plain.runPrinted(commands.replaceAll("larger.yaml", join(folder, "larger.yaml")));
      await untilLarge(3);
      await expect(space.apply({ yaml })).rejects.toThrow(/Forbidden/);
      await space.apply({ yaml: yaml.replaceAll("1Gi", "2Gi") });
      expect((await plain.spec())?.replicas).toBe(3);
      expect(await plain.change("scale", "--replicas=4")).toBe("");
      await plain.untilGroup(4);
      await untilLarge(4);
    });
    await k8s.kubectl(["-n", namespace, "rollout", "status", `${cell.kind}/cache`]);
    expect(await uids()).toEqual(expect.arrayContaining(before));
  });
}
