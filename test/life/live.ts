/** Declares one test for each step and application. The applications take a step side by side. */
import { env } from "node:process";
import { afterAll, beforeAll, describe, test } from "vitest";
import { say } from "../../scripts/driver/wait.ts";
import { table } from "../../scripts/site/markdown.ts";
import { diagnose } from "../e2e/lib/diagnose.ts";
import type { Application } from "./applications.ts";
import { problemsOf } from "./checks.ts";
import type { Period } from "./client/ledger.ts";
import { Life, STEP_MS } from "./life.ts";
import { ADOPTION, PLAIN, type Step } from "./steps.ts";
import { openWorld, type World } from "./world.ts";

const TEST_MS = 4 * STEP_MS;

/** Takes a step, and returns the cell of the table and what does not hold. Throws if the application cannot go on. */
async function liveThrough(life: Life, step: Step, lostInCluster?: Period): Promise<{ cell: string; problems: string[] }> {
  life.commandsRun = 0;
  const mayLose = (await step.take?.(life)) ?? lostInCluster;
  await life.untilRolledOut();
  if (life.replicas === 0) return { cell: "stopped", problems: await problemsOf(life) };
  await life.client.call("untilWorking");
  await life.client.call("untilHeard");
  const problems = step.isOtherRelease ? [] : await problemsOf(life);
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
  const stuck = new Set<Application>();
  const cells = new Map(steps.map((step) => [step, new Map<Application, string>()]));

  beforeAll(async () => {
    world = await openWorld(cluster());
  }, TEST_MS);

  afterAll(async () => {
    const rows = [...cells].map(([{ title }, row]) => [title, ...applications.map((one) => row.get(one) ?? "not run")]);
    say(`The longest time without an answer, and the errors:\n${table(["step", ...applications.map(({ name }) => name)], rows)}`);
    await Promise.all([...lives.values()].map((life) => life.end()));
    await world?.close();
  }, TEST_MS);

  /** If `-t` has chosen only a later step, the application first becomes a group. */
  async function lifeBefore(step: Step, application: Application): Promise<Life> {
    const life = lives.get(application) ?? (await Life.inNewNamespace(world, application));
    lives.set(application, life);
    if (step !== PLAIN && life.client === undefined) await liveThrough(life, PLAIN);
    if (step !== PLAIN && step !== ADOPTION && !life.isGroup) await liveThrough(life, ADOPTION);
    return life;
  }

  /** Removes the application, because its pods could block the drains for the others. */
  async function giveUp(application: Application): Promise<void> {
    stuck.add(application);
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
        test(application.name, { timeout: TEST_MS, concurrent: !step.isInTurns }, async ({ expect, skip }) => {
          if (stuck.has(application)) skip("an earlier step has not ended");
          try {
            const life = await lifeBefore(step, application);
            inCluster ??= step.inCluster?.(world);
            const { cell, problems } = await liveThrough(life, step, await inCluster);
            cells.get(step)?.set(application, problems.length === 0 ? cell : `FAILED: ${cell}`);
            say([`== ${application.name}, ${step.title}: ${cell}`, ...problems].join("\n"));
            expect.soft(problems).toEqual([]);
          } catch (error) {
            cells.get(step)?.set(application, "FAILED");
            await giveUp(application);
            throw error;
          }
        });
      }
    });
  }
}
