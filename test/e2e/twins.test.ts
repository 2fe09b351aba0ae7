/** A group is never worse than the Redis that it replaced: both take the same steps side by side, with syncs and loads of 5 s. */
import { expect } from "vitest";
import { REDIS_7 } from "../advice/cache.ts";
import { forChosen, isFullRun } from "../full-run.ts";
import { test } from "./lib/scenario.ts";
import { KEYS, type Kind, type Release, type Seen, Twin } from "./lib/twin.ts";

/** The application may wait this much longer for a group. */
const SLOWER_BY_MS = 15_000;

interface Row {
  readonly name: string;
  readonly steps: readonly ((twin: Twin) => Promise<Seen>)[];
  readonly needsVolume?: true;
  /** the kind of workload with which CI runs the row */
  readonly inCi?: Kind;
}

const releaseAndUndo = (release: Release): Row["steps"] => [(twin) => twin.release(release), (twin) => twin.undo()];

const ROWS: readonly Row[] = [
  {
    name: "a release fails its exec probe",
    steps: releaseAndUndo({ args: ["--rename-command", "EVAL", ""] }),
    inCi: "deployment",
  },
  { name: "the image of a release is missing", steps: releaseAndUndo({ image: `${REDIS_7}.99`, imagePullPolicy: "Never" }) },
  { name: "the server of a release exits at once", steps: releaseAndUndo({ args: ["--maxmemory", "plenty"] }) },
  { name: "a start from 0 pods", steps: [(twin) => twin.stopAndStart()], needsVolume: true, inCi: "statefulset" },
];

const CASES = ROWS.flatMap((row) => (["deployment", "statefulset"] as const).map((kind) => ({ ...row, kind })));

const eachCase = forChosen(test.concurrent, CASES, ({ kind, inCi }) => isFullRun() || kind === inCi);
eachCase("$kind: $name", { timeout: 600_000 }, async ({ kind, steps, needsVolume = false }, { k8s, space }) => {
  const twins = [new Twin(k8s, space, kind, "plain"), new Twin(k8s, space, kind, "cache")] as const;
  await Promise.all(twins.map((twin) => twin.create(needsVolume)));
  for (const step of steps) {
    const [plain, group] = await Promise.all([step(twins[0]), step(twins[1])]);
    const both = JSON.stringify({ plain, group });
    expect(group.isRolledOut, both).toBe(plain.isRolledOut);
    expect(group.brokenPods, both).toBeLessThanOrEqual(plain.brokenPods);
    expect(group.keys, both).toBe(KEYS);
    expect(group.waitedMs, both).toBeLessThanOrEqual(plain.waitedMs + SLOWER_BY_MS);
  }
});
