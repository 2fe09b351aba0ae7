/** `npm run bench:calls`: times all that users call, each beside the nearest way without redis-ha. */
import { readFileSync, writeFileSync } from "node:fs";
import { availableParallelism } from "node:os";
import { countOf, readOptions } from "../../scripts/options.ts";
import { circumstances, replaceBetween, table } from "../../scripts/site/markdown.ts";
import { Random } from "../../test/simulation/world/random.ts";
import { withManyGroups } from "./many-groups.ts";
import { withOneGroup } from "./one-group.ts";
import { Stopwatch, type Timing } from "./stopwatch.ts";

const MARKERS = ["<!-- results: npm run bench:calls -- --json FILE --table THIS -->", "<!-- end of results -->"] as const;

const values = readOptions(
  "bench:calls",
  "Times each command, the page, /metrics and the webhook, beside kubectl or redis-cli.",
  {
    seed: { type: "string", default: "1", help: "draws the keys, their values, the manifests and the group that is asked" },
    groups: { type: "string", default: "1000", help: "the large number of groups and workloads" },
    keys: { type: "string", default: "1000000", help: "the large number of keys" },
    only: { type: "string", default: "", help: "a regular expression that chooses among the calls" },
    json: { type: "string", help: "write the results to this file" },
    table: { type: "string", help: "run nothing; write the results of --json between the markers of this file" },
  },
);

interface Results {
  readonly about: Readonly<Record<string, string | number>>;
  readonly timings: readonly Timing[];
}

const time = (ms: number): string => (ms < 1000 ? `${Math.round(ms)} ms` : `${(ms / 1000).toFixed(1)} s`);
const ratioOf = ({ ms, baselineMs }: Timing): number => ms / baselineMs;

function resultsText({ about, timings }: Results): string {
  const rows = timings
    .toSorted((a, b) => ratioOf(b) - ratioOf(a))
    .map((one) => [one.what, one.input, time(one.ms), one.baseline, time(one.baselineMs), ratioOf(one).toFixed(1)]);
  return `${table(["call", "input", "time", "baseline", "its time", "ratio"], rows)}\n\n${circumstances(about)}`;
}

async function measure(): Promise<Results> {
  const [seed, groups] = [countOf("--seed", values.seed), countOf("--groups", values.groups)];
  const random = new Random(seed);
  await using stopwatch = await Stopwatch.start(new RegExp(values.only));
  await withOneGroup(stopwatch, random, { workloads: groups, keys: countOf("--keys", values.keys) });
  if (groups > 1) await withManyGroups(stopwatch, random, groups);
  return {
    about: { date: new Date().toISOString().slice(0, 10), seed, cores: availableParallelism() },
    timings: stopwatch.timings,
  };
}

if (values.table === undefined) {
  const results = await measure();
  if (values.json !== undefined) writeFileSync(values.json, `${JSON.stringify(results, undefined, 2)}\n`);
  console.log(resultsText(results));
} else {
  if (values.json === undefined) throw new Error("--table needs --json, the results of a benchmark");
  replaceBetween(values.table, MARKERS, resultsText(JSON.parse(readFileSync(values.json, "utf8"))));
}
