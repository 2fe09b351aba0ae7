/** Fills one set-up, takes it through the steps under writes, and checks its data after each. */
import { step as progress } from "../../scripts/cluster/progress.ts";
import { fill, keysIn, missingKeys } from "./data.ts";
import type { SetUp } from "./setup.ts";
import { STEPS } from "./steps.ts";
import type { Sample } from "./table.ts";
import { workSince } from "./work.ts";

/** Up to 200 writes a second. More would take the two cores from the servers. */
const WRITERS = { writers: 2, pauseMs: 10 };
const RECENT_WRITE_MS = 200;

/** The names of the steps in the order in which they run. The adoption comes once, because the other steps need its three pods. */
export function stepsToRun(only: readonly string[], runs: number): string[] {
  const repeated = Object.keys(STEPS).filter((name) => name !== "adoption" && only.includes(name));
  return ["adoption", ...repeated.flatMap((name) => Array<string>(STEPS[name]?.last === true ? 1 : runs).fill(name))];
}

export async function* samplesOf(
  setUp: SetUp,
  cluster: string,
  megabytes: number,
  names: readonly string[],
): AsyncGenerator<Sample> {
  const { kind, client, where } = setUp;
  const keys = keysIn(megabytes);
  await setUp.deploy();
  const empty = await setUp.untilWhole(1);
  await progress(`${kind}: write ${megabytes} MB`, async () => await fill(client, empty.master.target, keys));
  let whole = await setUp.untilWhole(1);
  await client.startWriters(where, WRITERS);
  let lostBefore = 0;
  for (const step of names) {
    const { kinds, run } = STEPS[step] ?? {};
    if (run === undefined || kinds?.includes(kind) === false) continue;
    await setUp.until("calm writes", async () => await client.calm());
    await client.window(true);
    setUp.longestForkMs = 0;
    const startedAt = Date.now();
    whole = await run(setUp, whole, cluster);
    const gapMs = await setUp.until("writes", async () => {
      const window = await client.window();
      if (window.sinceAckMs > RECENT_WRITE_MS) throw new Error(`none for ${window.sinceAckMs} ms`);
      return window.gapMs;
    });
    const times = { wholeMs: Date.now() - startedAt, gapMs, longestForkMs: setUp.longestForkMs };
    const work = workSince(setUp.logs.read(), startedAt);
    const { acked, missing } = await client.verify(where);
    const losses = { acked, lostWrites: missing - lostBefore, missingKeys: await missingKeys(client, whole.master.target, keys) };
    lostBefore = missing;
    yield { megabytes, kind, step, ...times, ...work, ...losses };
  }
}
