/**
 * `npm run soak -- [OPTIONS]` injects a random fault every 5 to 20 s into three groups under traffic. The test checks
 * every acknowledged write and the invariants INV1 to INV3 of bench/README.md. It also checks that the handlers' memory
 * use and number of connections stay constant.
 */
import { readFileSync, writeFileSync } from "node:fs";
import { availableParallelism, loadavg } from "node:os";
import { SYSTEM_NAMESPACE } from "../../model/names.ts";
import { messageOf } from "../../model/text/error.ts";
import { chooseKubernetes } from "../../scripts/cluster/build/all.ts";
import { down, up } from "../../scripts/cluster/cluster.ts";
import { fullName } from "../../scripts/cluster/images/catalog.ts";
import { say, waitUntil } from "../../scripts/driver/wait.ts";
import { readOptions } from "../../scripts/options.ts";
import { commit } from "../../test/e2e/lib/commit.ts";
import { diagnose } from "../../test/e2e/lib/diagnose.ts";
import { Random } from "../../test/simulation/world/random.ts";
import { EXPECTED } from "../failover/redis-ha-stack.ts";
import { Site } from "../failover/site.ts";
import { type Episode, runEpisode } from "./episode.ts";
import { judgeFlat } from "./flat.ts";
import { KINDS, SoakGroup } from "./groups.ts";
import { HandlersWatch } from "./handlers.ts";
import { report, type SoakResults, whatBroke, writeReport } from "./report.ts";

/** Three nodes run the groups, and one node runs the clients. */
const NODES = 4;
const WHOLE_MS = 120_000;
/**
 * Faults may kill handlers only in this first fraction of the test. The check for memory leaks needs processes that
 * keep running for the rest of the test.
 */
const HANDLER_KILL_FRACTION = 0.35;

const values = readOptions("soak", "Causes random faults in groups under traffic, and checks every acknowledged write.", {
  minutes: { type: "string", default: "30", help: "the length of the run" },
  seed: { type: "string", default: String(Math.floor(Date.now() / 1000) % 100_000), help: "the seed of the random faults" },
  image: { type: "string", default: "redis:7", help: "the server image" },
  json: { type: "string", help: "write the results to this file" },
  table: { type: "string", help: "run nothing; write the results of --json between the markers of this file" },
  cluster: { type: "string", default: "soak", help: "the name of the test cluster" },
  keep: { type: "boolean", default: false, help: "keep the cluster" },
  life: { type: "boolean", default: false, help: "print the command for ordinary operations and lost nodes" },
  steps: { type: "string", help: "accepted with --life" },
  groups: { type: "string", help: "accepted with --life" },
});

if (values.table !== undefined) {
  if (values.json === undefined) throw new Error("--table needs --json, the results of a soak");
  writeReport(values.table, JSON.parse(readFileSync(values.json, "utf8")) as SoakResults);
  process.exit();
}

if (values.life) {
  console.error(
    "Ordinary operations and lost nodes are a test suite, in which -t NAME chooses steps. Run: npm run suite -- life",
  );
  process.exit(2);
}

let stopping = false;
for (const signal of ["SIGINT", "SIGTERM"] as const) {
  process.on(signal, () => {
    if (stopping) process.exit(130);
    stopping = true;
    say(`${signal}: stops after this episode; a second signal stops at once`);
  });
}

const image = fullName(values.image);
await up({ name: values.cluster, nodes: NODES, images: [image], restartBackoffMaxS: 1 });
const site = await Site.open(values.cluster, image);
const results: SoakResults = {
  about: {
    date: new Date().toISOString().slice(0, 10),
    commit: commit(),
    minutes: values.minutes,
    seed: values.seed,
    image,
    kubernetes: chooseKubernetes(),
    cores: availableParallelism(),
  },
  episodes: [],
  handlers: [],
};
try {
  await soak();
} catch (error) {
  say(await diagnose(site.k8s, SYSTEM_NAMESPACE, []).catch(messageOf));
  throw error;
} finally {
  site.k8s.close();
  if (!values.keep) await down({ name: values.cluster });
}
console.log(report(results));
process.exitCode = results.episodes.length > 0 && isFine() ? 0 : 1;

async function soak(): Promise<void> {
  const groups: SoakGroup[] = [];
  for (const kind of KINDS) groups.push(await SoakGroup.make(site, kind));
  await Promise.all(groups.map(untilWhole));
  const random = new Random(Number(values.seed), 11);
  const watch = new HandlersWatch(site.k8s, site.cluster);
  const ms = Number(values.minutes) * 60_000;
  const startedAt = Date.now();
  const nodes = site.groupNodes;
  for (let number = 1; Date.now() - startedAt < ms && !stopping; number += 1) {
    const handlersMayDie = Date.now() - startedAt < ms * HANDLER_KILL_FRACTION;
    watch.calm = false;
    const episode = await runEpisode({ number, groups, nodes, cluster: site.cluster, random, handlersMayDie });
    watch.calm = true;
    results.episodes.push(episode);
    tell(episode);
    if (!held(episode))
      for (const group of groups) say(await diagnose(site.k8s, group.namespace, [group.group]).catch(messageOf));
    // Start the next episode only when all groups are whole. Otherwise its results would be useless.
    await Promise.all(groups.map(untilWhole));
    // Wait longer than EVERY_MS in handlers.ts, so that the handlers are measured at least once between two episodes.
    await new Promise((resolve) => setTimeout(resolve, 6000));
    save();
  }
  const processes = await watch.stop();
  results.handlers = processes.map(({ pod, samples }) => ({
    pod,
    minutes: Math.round(((samples.at(-1)?.at ?? 0) - (samples[0]?.at ?? 0)) / 60_000),
    flat: judgeFlat(samples),
    samples,
  }));
  save();
}

async function untilWhole(group: SoakGroup): Promise<void> {
  await waitUntil(`${group.kind.name}: a whole group`, WHOLE_MS, async () => await group.group.whole(EXPECTED, { lists: false }));
}

function held({ groups }: Episode): boolean {
  return groups.every(({ inv1, inv2, inv3 }) => inv1 && inv2 && inv3);
}

/**
 * Whether all invariants held, and the memory use and connections of every measured handlers process stayed constant. A
 * test of 15 minutes or more also fails if no handlers process ran long enough to be measured.
 */
function isFine(): boolean {
  const judged = results.handlers.flatMap(({ flat }) => flat ?? []);
  const flat = judged.every(({ memoryFlat, connectionsFlat }) => memoryFlat && connectionsFlat);
  return results.episodes.every(held) && flat && (judged.length > 0 || Number(values.minutes) < 15);
}

function tell({ number, faults, missed, groups }: Episode): void {
  say(
    `episode ${number}: ${faults.length} faults, load ${loadavg()[0]?.toFixed(1)}${missed.length > 0 ? `; not made: ${missed.join("; ")}` : ""}`,
  );
  for (const one of groups) {
    const broke = whatBroke(one);
    say(
      `  ${one.kind}: ${one.lost} of ${one.acked} lost (allowed: ${one.allowedLoss}), gap ${Math.round(one.gapMs)} ms, two writable ${Math.round(one.twoWritableMs)} ms, ` +
        `whole after ${one.convergedMs ?? "?"} ms${broke === "" ? "" : ` BROKEN ${broke}`}`,
    );
  }
}

function save(): void {
  if (values.json !== undefined) writeFileSync(values.json, `${JSON.stringify(results, null, 1)}\n`);
}
