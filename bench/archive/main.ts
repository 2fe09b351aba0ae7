/** npm run bench:archive [-- --json FILE] [--only NAME,…] [--seconds N] [--rounds N] [--runs N] [--megabytes N] [--idle-seconds N] */
import { writeFileSync } from "node:fs";
import { cpus, loadavg } from "node:os";
import { countOf, readOptions } from "../../scripts/options.ts";
import { measureCatalog } from "./catalog.ts";
import { measureOnCluster } from "./cluster.ts";
import { measureKeys } from "./keys.ts";
import { measureArchiver, measureRestore, measureThroughput, VERSION } from "./local.ts";
import { measureIdle, measureStandby, measureWriting } from "./requests.ts";

const values = readOptions("bench:archive", "Measures what the archive costs, and how fast it restores.", {
  json: { type: "string", help: "write the results to this file" },
  only: { type: "string", help: "the measurements, separated by commas" },
  seconds: { type: "string", default: "20", help: "the length of each measurement" },
  rounds: { type: "string", default: "3", help: "how often each measurement is repeated" },
  runs: { type: "string", default: "20", help: "how often each fault is caused" },
  megabytes: { type: "string", default: "1000", help: "the size of the restored data" },
  "idle-seconds": { type: "string", default: "360", help: "how long requests are counted" },
});

const count = (flag: keyof typeof values): number => countOf(`--${flag}`, values[flag]);

const MEASURES: Readonly<Record<string, () => Promise<object>>> = {
  archiver: async () => [
    await measureArchiver(count("megabytes") / 10, count("seconds")),
    await measureArchiver(count("megabytes"), count("seconds")),
  ],
  throughput: () => measureThroughput(count("rounds")),
  restore: () => measureRestore(count("megabytes"), count("rounds")),
  idle: () => measureIdle(count("idle-seconds")),
  requests: async () => {
    const [writing, standby] = await Promise.all([measureWriting(count("idle-seconds")), measureStandby(count("idle-seconds"))]);
    return { writing, standby };
  },
  catalog: () => measureCatalog(),
  keys: () => measureKeys(count("rounds")),
  cluster: () => measureOnCluster(count("runs")),
};

const names = values.only?.split(",") ?? Object.keys(MEASURES);
const unknown = names.find((name) => !Object.hasOwn(MEASURES, name));
if (unknown !== undefined) throw new Error(`--only ${unknown}: use ${Object.keys(MEASURES).join(", ")}`);

const rounded = (_: string, value: unknown): unknown => (typeof value === "number" ? Number(value.toFixed(2)) : value);
const results: Record<string, unknown> = {
  machine: { cpu: cpus()[0]?.model, cores: cpus().length, loadAtStart: loadavg()[0], node: process.version, server: VERSION },
};
for (const name of names) {
  const start = Date.now();
  console.error(`${name} …`);
  const progress = setInterval(() => console.error(`${name}: ${Math.round((Date.now() - start) / 1000)} s`), 15_000);
  results[name] = await MEASURES[name]?.().finally(() => clearInterval(progress));
  console.log(`${name} ${JSON.stringify(results[name], rounded, 2)}`);
  if (values.json !== undefined) writeFileSync(values.json, `${JSON.stringify(results, rounded, 2)}\n`);
}
