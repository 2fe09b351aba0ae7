/** Declares one test for each step and application. The applications take a step side by side. */
import { env } from "node:process";
import { afterAll, beforeAll, describe, test } from "vitest";
import { REASON } from "../../model/reasons.ts";
import { installFromSources } from "../../scripts/driver/k8s.ts";
import { say } from "../../scripts/driver/wait.ts";
import { table } from "../../scripts/site/markdown.ts";
import { diagnose } from "../e2e/lib/diagnose.ts";
import { emptyCluster, type OwnCluster } from "../install/lib/own-cluster.ts";
import type { Application } from "./applications.ts";
import { problemsOf } from "./checks.ts";
import type { Period } from "./client/ledger.ts";
import { Life, STEP_MS } from "./life.ts";
import { NODES } from "./nodes.ts";
import { ADOPTION, PLAIN, type Step } from "./steps.ts";
import { openWorld, type World } from "./world.ts";

const TEST_MS = 4 * STEP_MS;

/** Takes a step, and returns the cell of the table and what does not hold. Throws if the application cannot go on. */
async function liveThrough(life: Life, step: Step, lostInCluster?: Period): Promise<{ cell: string; problems: string[] }> {
  life.commandsRun = 0;
  life.stepsTaken.add(step);
  // After a drain, redis-ha takes a while to spread the pods again.
  const warnings = [...(step.warnings ?? []), ...((await life.doPodsShareNode()) ? [REASON.AtRisk] : [])];
  const mayLose = (await step.take?.(life)) ?? lostInCluster;
  await life.untilRolledOut();
  if (life.replicas === 0) return { cell: "stopped", problems: await problemsOf(life, warnings) };
  await life.client.call("untilWorking");
  await life.client.call("untilHeard");
  const problems = step.isOtherRelease ? [] : await problemsOf(life, warnings);
  await life.page?.takeHistory();
  const { checked, excused, lost } = await life.client.call("compare", mayLose);
  if (lost.length > 0) problems.push(`${lost.length} of ${checked} acknowledged writes are lost: ${lost[0]} to ${lost.at(-1)}`);
  const { gapMs, errors } = await life.client.call("takeNoticed");
  const parts = [
    `${(gapMs / 1000).toFixed(1)} s`,
    ...Object.entries(errors).map(([kind, count]) => `${count} ${kind}`),
    ...(excused === 0 ? [] : [`${excused} writes gone`]),
    ...(life.commandsRun === 0 ? [] : [`${life.commandsRun} printed commands`]),
  ];
  return { cell: parts.join(", "), problems };
}

/** @param cluster returns the name of a cluster in which redis-ha runs */
export function live(applications: readonly Application[], steps: readonly Step[], cluster: () => string): void {
  let world: World;
  const lives = new Map<Application, Life>();
  /** Each of their later steps would wait in vain for the same set-up. */
  const notAdopted = new Set<Application>();
  const cells = new Map(steps.map((step) => [step, new Map<Application, string>()]));

  beforeAll(async () => {
    world = await openWorld(cluster());
  }, TEST_MS);

  afterAll(async () => {
    const rows = [...cells].map(([{ title }, row]) => [title, ...applications.map((one) => row.get(one) ?? "not run")]);
    say(
      `The longest time without an answer, and the errors:\n${table(["step", ...applications.map(({ title }) => title)], rows)}`,
    );
    await Promise.all([...lives.values()].map((life) => life.end()));
    await world?.close();
  }, TEST_MS);

  /** A step that starts alone, or after a failed one, first takes the steps that it needs. */
  async function lifeBefore(step: Step, application: Application): Promise<Life> {
    const life = lives.get(application) ?? (await Life.inNewNamespace(world, application));
    lives.set(application, life);
    const needed = step === PLAIN ? undefined : (step.after ?? ADOPTION);
    if (needed !== undefined && !life.stepsTaken.has(needed))
      await liveThrough(await lifeBefore(needed, application), needed, await needed.inCluster?.(world));
    return life;
  }

  /** Removes the application, because its pods could block the drains for the others. */
  async function giveUp(application: Application, step: Step): Promise<void> {
    if (step === PLAIN || step === ADOPTION) notAdopted.add(application);
    const life = lives.get(application);
    lives.delete(application);
    if (life === undefined) return;
    say(`${(await life.redisHa("status")).stdout}\n${await diagnose(world.k8s, life.namespace, [])}`);
    if (env.REDIS_HA_KEEP !== "all") await life.end();
  }

  for (const step of steps) {
    describe(step.title, () => {
      let inCluster: Promise<Period | undefined> | undefined;
      for (const application of applications) {
        test(application.title, { timeout: TEST_MS, concurrent: !step.isInTurns }, async ({ expect }) => {
          if (notAdopted.has(application)) throw new Error("this step needs a group, and the adoption has failed");
          try {
            const life = await lifeBefore(step, application);
            inCluster ??= step.inCluster?.(world);
            const { cell, problems } = await liveThrough(life, step, await inCluster);
            cells.get(step)?.set(application, problems.length === 0 ? cell : `FAILED: ${cell}`);
            say([`== ${application.title}: ${step.title}: ${cell}`, ...problems].join("\n"));
            expect.soft(problems, problems.join("\n")).toEqual([]);
          } catch (error) {
            cells.get(step)?.set(application, "FAILED");
            await giveUp(application, step);
            throw error;
          }
        });
      }
    });
  }
}

/** Like `live`, in a cluster of its own. */
export function liveOnThreeNodes(applications: readonly Application[], steps: readonly Step[]): void {
  let cluster: OwnCluster;
  beforeAll(async () => {
    cluster = await emptyCluster("life", { nodes: NODES.length });
    await installFromSources(cluster.k8s, cluster.name);
  }, TEST_MS);
  afterAll(async () => await cluster?.remove(), TEST_MS);
  live(applications, steps, () => cluster.name);
}
