/**
 * One episode of the soak test: some faults, then a break until all groups are whole (fully healthy). At the end every
 * acknowledged write is checked.
 */
import { setTimeout as sleep } from "node:timers/promises";
import { LABEL } from "../../model/names.ts";
import { messageOf } from "../../model/text/error.ts";
import { say } from "../../scripts/driver/wait.ts";
import type { Random } from "../../test/simulation/world/random.ts";
import { EXPECTED } from "../failover/redis-ha-stack.ts";
import { converged } from "../matrix/converged.ts";
import { Observer } from "../matrix/observer.ts";
import type { Scene, SoakFault } from "./fault.ts";
import { SOAK_FAULTS } from "./faults.ts";
import type { SoakGroup } from "./groups.ts";
import { handlerPods } from "./handlers.ts";
import { type CausedFault, type GroupVerdict, judgeGroup } from "./judge.ts";

export interface Episode {
  readonly number: number;
  readonly startedAt: string;
  readonly faults: readonly CausedFault[];
  /** faults that the test could not cause or undo, each with its error message */
  readonly missed: readonly string[];
  readonly groups: readonly GroupVerdict[];
}

export interface EpisodeOptions {
  readonly number: number;
  readonly groups: readonly SoakGroup[];
  readonly nodes: readonly string[];
  readonly cluster: string;
  readonly random: Random;
  readonly handlersMayDie: boolean;
}

const FAULTS = { least: 4, most: 7 };
const BETWEEN_MS = { least: 5000, most: 20_000 };
const WRITERS = { writers: 4, pauseMs: 20 };
const PROBE_MS = 200;
/**
 * The minimum time between two kills of a Redis in the same group, in ms. The check for replicas in sync (`#mayEnd`) is
 * not enough, because a killed Redis can still look in sync for some seconds.
 */
const DEADLY_APART_MS = 8000;

export async function runEpisode(options: EpisodeOptions): Promise<Episode> {
  const { groups, random, number } = options;
  const startedAt = new Date().toISOString();
  const observers = groups.map((group) => new Observer(group, PROBE_MS));
  const rates = await Promise.all(groups.map(begin));
  const runner = new FaultRunner(options);
  for (let remaining = random.integer(FAULTS.least, FAULTS.most); remaining > 0; remaining -= 1) {
    await runner.one();
    await sleep(random.between(BETWEEN_MS.least, BETWEEN_MS.most));
  }
  await runner.finished();
  const whole = await Promise.all(groups.map(untilWhole));
  const seen = await Promise.all(observers.map(async (observer) => await observer.stop()));
  const verdicts: GroupVerdict[] = [];
  for (const [at, group] of groups.entries()) {
    const window = await group.group.client.stopWriters();
    const { acked, missing } = await group.group.client.verify(await group.group.throughService());
    verdicts.push(
      judgeGroup({
        kind: group.kind.name,
        acked,
        lost: missing,
        rate: rates[at] ?? 0,
        gapMs: window.gapMs,
        errors: window.errors,
        addresses: seen[at]?.addresses ?? 0,
        writable: seen[at]?.writable ?? {},
        ...(whole[at] ?? { convergedMs: undefined, missing: "not checked" }),
        faults: runner.faults.filter(({ group: of }) => of === "" || of === group.kind.name),
      }),
    );
  }
  return { number, startedAt, faults: runner.faults, missed: runner.missed, groups: verdicts };
}

/** Empties a group and starts the writers; returns the number of acknowledged writes per second. */
async function begin(group: SoakGroup): Promise<number> {
  const { client } = group.group;
  const where = await group.group.throughService();
  await client.command(where, "FLUSHALL", "ASYNC");
  await client.startWriters(where, WRITERS);
  await client.calm(60_000);
  const { acked, ms } = await client.window(true);
  return (acked / ms) * 1000;
}

/** Waits until the group is whole and writes are acknowledged. */
async function untilWhole({ group, kind }: SoakGroup): ReturnType<typeof converged> {
  return await converged(kind.name, async () => {
    await group.whole(EXPECTED, { lists: false });
    const { sinceAckMs } = await group.client.window();
    if (sinceAckMs > 1000) throw new Error("no write is acknowledged");
  });
}

/** Chooses and causes faults, in parallel where that is allowed. */
class FaultRunner {
  readonly faults: CausedFault[] = [];
  readonly missed: string[] = [];
  readonly #options: EpisodeOptions;
  readonly #running = new Map<Promise<void>, SoakFault["scope"]>();
  readonly #lastDeadlyFaultAt = new Map<SoakGroup, number>();

  constructor(options: EpisodeOptions) {
    this.#options = options;
  }

  /** Waits until all faults are undone. */
  async finished(): Promise<void> {
    await Promise.all(this.#running.keys());
  }

  /** Causes one fault, and does not wait for its end. */
  async one(): Promise<void> {
    const { random, groups } = this.#options;
    const group = random.pick(groups);
    const drawn = this.#draw();
    const scene = await this.#scene(group).catch((error: unknown) => messageOf(error));
    if (typeof scene === "string") {
      this.missed.push(`${drawn.what} (${group.kind.name}): ${scene}`);
      return;
    }
    const fault = drawn.deadly && !(await this.#mayEnd(drawn, scene)) ? HANDOVER : drawn;
    if (fault.deadly) for (const one of fault.scope === "group" ? [group] : groups) this.#lastDeadlyFaultAt.set(one, Date.now());
    const of = fault.scope === "group" ? group.kind.name : "";
    this.faults.push({ at: Date.now(), what: fault.what, group: of, cost: fault.cost });
    say(`fault: ${fault.what}${of === "" ? "" : ` (${of})`}`);
    const work = fault
      .act(scene)
      .catch((error: unknown) => void this.missed.push(`${fault.what} (${of}): ${messageOf(error)}`))
      .finally(() => this.#running.delete(work));
    this.#running.set(work, fault.scope);
  }

  /** Picks a random fault by weight. Two `network` faults never run at the same time, nor do two `system` faults. */
  #draw(): SoakFault {
    const running = new Set(this.#running.values());
    const able = SOAK_FAULTS.filter(({ scope }) => scope === "group" || !running.has(scope));
    return this.#options.random.pick(able.flatMap((fault) => Array.from({ length: fault.weight }, () => fault)));
  }

  async #scene(group: SoakGroup): Promise<Scene> {
    const { nodes, cluster, random, handlersMayDie } = this.#options;
    const master = await group.group.master();
    const all = (await group.group.pods()).filter(({ metadata }) => metadata?.labels?.[LABEL.redis] === "true");
    const others = all.filter(({ metadata, status }) => metadata?.name !== master.name && status?.podIP !== undefined);
    if (others.length < EXPECTED.replicas) throw new Error(`${others.length} other pods with an address`);
    const busy = new Set((await handlerPods(group.k8s)).map(({ spec }) => spec?.nodeName));
    const nodesWithoutHandlers = nodes.filter((node) => !busy.has(node));
    return { cluster, random, group, pods: [master.pod, ...others], nodes, nodesWithoutHandlers, handlersMayDie };
  }

  /**
   * Whether it is safe to kill a Redis now. All replicas must be in sync, and no network fault may be active. The last
   * kill must be at least DEADLY_APART_MS ago.
   */
  async #mayEnd({ scope }: SoakFault, { group }: Scene): Promise<boolean> {
    if ([...this.#running.values()].includes("network")) return false;
    const all = scope === "group" ? [group] : this.#options.groups;
    for (const one of all) {
      if (Date.now() - (this.#lastDeadlyFaultAt.get(one) ?? 0) < DEADLY_APART_MS) return false;
      const seen = await one.group.redises().catch(() => []);
      const master = seen.find(({ role }) => role === "master");
      const inSync = seen.filter(({ role, master: of, linkUp }) => role === "slave" && linkUp && of === master?.ip).length;
      if (inSync < EXPECTED.replicas) return false;
    }
    return true;
  }
}

/** A harmless substitute for a fault that could destroy the only copy of the newest data. */
const HANDOVER = ((): SoakFault => {
  const found = SOAK_FAULTS.find(({ what }) => what === "a switchover on request");
  if (found === undefined) throw new Error("the soak has no switchover");
  return found;
})();
