/**
 * Measures how the work of the handlers grows with the number of groups. Everything runs in one thread, in simulated
 * time. Each command-line argument is a number of groups, such as 100. Prints a JSON array with one `Growth` for each
 * argument.
 */
import { Session } from "node:inspector/promises";
import { pathToFileURL } from "node:url";
import { ROOT, replaceModules } from "../../test/simulation/world/hooks.ts";
import { replaceRuntime } from "../../test/simulation/world/runtime.ts";
import type { Growth, Work } from "./simulated.ts";

// Measure work as the number of function calls, using V8's coverage counters. Unlike CPU time, that number does not
// depend on the machine.
const session = new Session();
session.connect();
await session.post("Profiler.enable");
await session.post("Profiler.startPreciseCoverage", { callCount: true });
const PRODUCT = ["handlers", "kube", "model"].map((folder) => pathToFileURL(`${ROOT}/${folder}/`).href);

async function takeWork(): Promise<Work> {
  const { result } = await session.post("Profiler.takePreciseCoverage");
  const called = result
    .filter(({ url }) => PRODUCT.some((folder) => url.startsWith(folder)))
    .flatMap(({ functions }) => functions);
  const sum = (some: typeof called): number => some.reduce((calls, { ranges }) => calls + (ranges[0]?.count ?? 0), 0);
  return { calls: sum(called), rounds: sum(called.filter(({ functionName }) => functionName === "decide")) };
}

replaceModules();
replaceRuntime();
const { measureGrowth } = await import("./simulated.ts");
const found: Growth[] = [];
for (const groups of process.argv.slice(2)) found.push(await measureGrowth(Number(groups), takeWork));
console.log(JSON.stringify(found));
process.exit();
