/** `redis-ha undo GROUP --since TIME --until TIME`: reverts the writes of a period, while the group keeps taking others. */
import { Command } from "commander";
import type { Redis } from "ioredis";
import { quoted } from "../../archive/read/commands.ts";
import { plural } from "../../model/text/plural.ts";
import { collect } from "../collect.ts";
import { EXIT, Problem, runCommand } from "../exit.ts";
import { GROUP_FORMS } from "../group-argument.ts";
import { onCluster, type Target, type TargetFlags, withTarget } from "../target.ts";
import { colorsFor } from "../terminal.ts";
import { wholeNumber } from "../whole-number.ts";
import { SERVER, withExportPod } from "./export-pod.ts";
import { findGroup, type Group, idOf, readerOf } from "./group.ts";
import { archiveWords, askArchiver, askPlan, askWrites, type Place } from "./in-pod.ts";
import { withServer } from "./keys/connect.ts";
import type { Plan } from "./keys/plan.ts";
import { fieldOf } from "./keys/room.ts";
import { openSession, planAndWrite, podForArchive, type Session, type Written } from "./keys/session.ts";
import { type AskingFlags, agreed, interruptible, printResult, say, warn } from "./output.ts";
import { countsOf, type Period, undoCommandFor, undoPlanLines } from "./render-undo.ts";
import { requireIdle } from "./restore-plan.ts";
import { iso, readMoment, TIME_FORMS } from "./time.ts";

interface Flags extends TargetFlags, AskingFlags {
  since: string;
  until: string;
  keys?: string[];
  conflictsTo?: string;
  timeout: number;
}

/** The archive has the times at which another node received the writes. */
const CLOCK_MARGIN_MS = 1000;
const CONFLICTS_IN_JSON = 1000;

export function undoCommand(): Command {
  return withTarget(new Command("undo").argument("<group>", GROUP_FORMS))
    .requiredOption("--since <time>", `the first write to revert: ${TIME_FORMS}`)
    .requiredOption("--until <time>", "the last write to revert")
    .option("--keys <pattern>", "only the matching keys; as in SCAN, can be repeated (default: all)", collect)
    .option("--conflicts-to <prefix>", "save the former value of each conflict under its name with this prefix")
    .option("-y, --yes", "do not ask")
    .option("--dry-run", "only show what would happen")
    .option("--timeout <seconds>", "how long to wait", wholeNumber, 3600)
    .option("--json", "print the result as JSON")
    .action((group: string, flags: Flags) => runCommand(() => undo(group, flags)));
}

function undo(text: string, flags: Flags): Promise<void> {
  const now = Date.now();
  const [since, until] = [readMoment(flags.since, now), readMoment(flags.until, now)];
  if (typeof since !== "number") throw new Problem("--since needs a time, such as 10m or 14:30");
  if (typeof until === "number" && until < since) throw new Problem(`--until (${iso(until)}) is before --since (${iso(since)})`);
  if (flags.conflictsTo === "") throw new Problem("--conflicts-to needs a prefix, such as former:");
  return onCluster(flags, async (target) => {
    const group = await findGroup(target, text);
    requireIdle(group, now);
    const plans = await Promise.all([since - 1, until].map((moment) => askPlan(target, group, readerOf(group), moment)));
    for (const warning of new Set(plans.flatMap((plan) => plan.warning ?? []))) warn(warning);
    const period = {
      since,
      until: typeof until === "number" ? until : Math.max(since, plans[1]?.last.at ?? since),
      keys: flags.keys,
    };
    // A time such as 10m would name another period later.
    const again = `this completes the work: ${undoCommandFor(group.name, { ...flags, ...period })}`;
    await interruptible(flags.timeout, again, (signal) => revert(target, group, period, { flags, again }, signal));
  });
}

async function revert(
  target: Target,
  group: Group,
  period: Period,
  { flags, again }: { flags: Flags; again: string },
  signal: AbortSignal,
): Promise<void> {
  const { since, until, keys: patterns = ["*"] } = period;
  const [session, manifest, { totals }] = await Promise.all([
    openSession(target, group, signal),
    podForArchive(target, group, flags.timeout),
    askWrites(target, group, { since, until, pattern: period.keys, onlyTotals: true }, signal),
  ]);
  if (fieldOf(session.info, "redis_version") < 7)
    throw new Problem(
      `Redis 6 does not record when a key expires. Use: redis-ha restore ${group.name} --to TIME --keys PATTERN`,
      EXIT.refused,
    );
  const named = { ...idOf(group), since: iso(since), until: iso(until), keys: period.keys, commands: totals };
  const conflictingKeys: { db: number; key: string }[] = [];
  const written = await withPast(session, manifest, period, (before, after) =>
    planAndWrite(
      session,
      { before, after, until },
      {
        mode: "revert",
        patterns,
        again,
        conflictsTo: flags.conflictsTo,
        agree: (plan: Plan) => {
          const isIdle = plan.changes === 0 && flags.conflictsTo === undefined;
          const lines = undoPlanLines(group.name, period, totals, plan);
          return agreed(
            { ...flags, ...(isIdle && { yes: true }) },
            { ...named, ...countsOf(plan), examples: plan.examples },
            lines,
            "Undo it?",
          );
        },
        onConflict: (db, name) => {
          if (conflictingKeys.length < CONFLICTS_IN_JSON) conflictingKeys.push({ db, key: quoted(name, Infinity) });
          say(flags, [`conflict: database ${db}, key ${quoted(name, Infinity)}`]);
        },
      },
    ),
  );
  if (written !== undefined) report(group, flags, { ...named, conflictingKeys }, written);
}

/** Loads the data before and after the period into two temporary pods, side by side. */
async function withPast<T>(
  { target, group, signal }: Session,
  manifest: object,
  { since, until, keys = ["*"] }: Period,
  work: (before: Redis, after: Redis) => Promise<T>,
): Promise<T> {
  const withPod = (use: (place: Place) => Promise<T>): Promise<T> =>
    withExportPod(target, group.namespace, manifest, signal, use);
  const connected = (place: Place, use: (redis: Redis) => Promise<T>): Promise<T> =>
    withServer(target, { place: { ...place, container: SERVER } }, signal, use);
  const load = (place: Place, time: number): Promise<unknown> => {
    const words = ["export", "--load-only", ...archiveWords(group, time), ...keys.map((one) => `--keep-expired=${one}`)];
    return askArchiver(target, place, words, `loading the data of ${iso(time)}`, { signal });
  };
  return await withPod((first) => {
    const loadingFirst = load(first, since - 1);
    // Its failure is reported below, unless the second pod has failed before.
    loadingFirst.catch(() => undefined);
    return withPod(async (second) => {
      await Promise.all([loadingFirst, load(second, until)]);
      return await connected(first, (before) => connected(second, (after) => work(before, after)));
    });
  });
}

function report(group: Group, flags: Flags, named: object, { done, copies, from, until }: Written): void {
  const { conflict: conflicts } = done.counts;
  const [saved, taken] = [copies.counts.write + copies.counts.nothing, copies.counts.conflict];
  const back = { ...flags, since: from - CLOCK_MARGIN_MS, until: until + CLOCK_MARGIN_MS, conflictsTo: undefined };
  const undo = done.changes === 0 ? undefined : undoCommandFor(group.name, back);
  const hint =
    flags.conflictsTo === undefined && conflicts > 0 ? ["  --conflicts-to PREFIX saves their former values beside them."] : [];
  printResult(flags, { ...named, outcome: "done", ...countsOf(done), saved, undo }, [
    `${colorsFor().green("done")}: ${plural(done.changes, "key")} reverted, ${plural(conflicts, "conflict")}`,
    ...hint,
    ...(saved === 0 ? [] : [`  Saved under ${flags.conflictsTo}, without an expiry: ${plural(saved, "former value")}.`]),
    ...(undo === undefined ? [] : [`  To undo this: ${undo}`]),
  ]);
  if (taken > 0)
    throw new Problem(
      `${plural(taken, "former value")} could not be saved, because such keys exist: ${copies.examples.conflict.join(" ")}. Choose another prefix`,
      EXIT.refused,
    );
}
