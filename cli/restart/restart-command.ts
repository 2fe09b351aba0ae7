/** `redis-ha restart`: replaces the pods of one group or of many, one group at a time. It needs only the user's own rights. */
import { Command, InvalidArgumentError, Option } from "commander";
import { REASON } from "../../model/reasons.ts";
import { plural } from "../../model/text/plural.ts";
import { shell } from "../../model/text/shell.ts";
import { type AskingFlags, agreed, interruptible, printResult, say } from "../archive/output.ts";
import { EXIT, Problem, runCommand } from "../exit.ts";
import { GROUP_FORMS, resolveGroup } from "../group-argument.ts";
import { askVersion } from "../handlers.ts";
import { UNCONFIRMED } from "../status/stored.ts";
import { type GroupName, onCluster, type Target, type TargetFlags, targetWords, withTarget } from "../target.ts";
import { progress, table } from "../terminal.ts";
import { wholeNumber } from "../whole-number.ts";
import { readAllGroups, readGroup } from "./read-groups.ts";
import { type GroupResult, type Run, restartGroup } from "./restart-group.ts";
import { type Choice, createdAt, nameOfWorkload, planRestart, podsOf, type SeenGroup, type Step } from "./restart-plan.ts";

interface Flags extends TargetFlags, AskingFlags {
  all?: boolean;
  outdated?: boolean;
  createdBefore?: number;
  timeout: number;
}

/** A group in the plan and in the result, as `--json` prints it. */
interface Row extends GroupName {
  readonly outcome: GroupResult["outcome"] | "planned" | "untouched";
  readonly workloads?: readonly string[];
  readonly why?: string;
  /** the restart is the last step of a change of its password */
  readonly endsFormerPassword?: true;
}

export function restartCommand(): Command {
  return withTarget(new Command("restart").argument("[group]", GROUP_FORMS), true)
    .addOption(new Option("--all", "all groups of the namespace"))
    .option("--outdated", "only workloads with pods of another redis-ha version")
    .option("--created-before <time>", "only workloads with pods from before this time, such as 2030-01-31T12:00:00Z", timeOf)
    .option("-y, --yes", "do not ask")
    .option("--dry-run", "only show the plan")
    .option("--timeout <seconds>", "how long to wait for each workload", wholeNumber, 900)
    .option("--json", "print the result as JSON")
    .action((group: string | undefined, flags: Flags) =>
      runCommand(async () => {
        const isForMany = flags.all === true || flags.allNamespaces === true;
        if (group === undefined && !isForMany)
          throw new Problem("name a group, or use --all for those of the namespace, or -A for all", EXIT.findings);
        if (group !== undefined && flags.all === true) throw new Problem("name a group or use --all, not both", EXIT.findings);
        return await onCluster(flags, (target) => restart(target, group, flags));
      }),
    );
}

function timeOf(text: string): number {
  const time = /^\d{4}-\d\d-\d\dT.*(Z|[+-]\d\d:\d\d)$/.test(text) ? Date.parse(text) : Number.NaN;
  if (Number.isNaN(time)) throw new InvalidArgumentError("give a time with its zone, such as 2030-01-31T12:00:00Z.");
  return time;
}

async function restart(target: Target, text: string | undefined, flags: Flags): Promise<number> {
  const only = text === undefined ? undefined : await resolveGroup(text, target);
  const reading = only === undefined ? readAllGroups(target) : Promise.all([readGroup(target, only)]);
  const groups = await progress("reading the groups", reading);
  const choice = await choiceOf({ ...target, namespace: only?.namespace ?? target.namespace }, groups, flags);
  const plan = groups.map((group) => rowOf(group, planRestart(group, choice)));
  const planned = plan.filter(({ outcome }) => outcome === "planned").length;
  if (planned === 0 && flags.dryRun !== true) return conclude(plan, flags);

  if (groups.some(({ status }) => status.isUnconfirmed)) process.stderr.write(`! ${UNCONFIRMED}\n`);
  const question = `Restart ${plural(planned, "group")}, one at a time?`;
  if (!(await agreed(flags, { groups: plan }, planLines(plan), question))) return EXIT.ok;
  const rows = await interruptible(Number.POSITIVE_INFINITY, "a rollout that has begun goes on by itself", (signal) =>
    restartInTurn({ target, choice, withinMs: flags.timeout * 1000, signal }, plan, flags),
  );
  return conclude(rows, flags, resumingCommand(target, only, choice, flags));
}

async function choiceOf(target: Target, groups: readonly SeenGroup[], { outdated, createdBefore }: Flags): Promise<Choice> {
  // The pods' own times, because this machine's clock can differ from that of the API server.
  const newest = groups.flatMap(podsOf).reduce((latest, pod) => Math.max(latest, createdAt(pod)), 0);
  const choice = { createdBefore: createdBefore ?? newest + 1 };
  if (outdated !== true) return choice;
  const installed = await askVersion(target);
  if (installed === undefined)
    throw new Problem("the handlers do not agree on their version. Let the upgrade of redis-ha end; redis-ha version shows it");
  return { ...choice, otherVersionThan: installed };
}

function rowOf({ status: { namespace, cluster, notes } }: SeenGroup, step: Step): Row {
  if (step.action === "none") return { namespace, cluster, outcome: "current" };
  const isLastStep = step.action !== "skip" && notes.some(({ reason }) => reason === REASON.PasswordChanging);
  const name = { namespace, cluster, ...(isLastStep && { endsFormerPassword: true as const }) };
  if (step.action === "restart") return { ...name, outcome: "planned", workloads: step.workloads.map(nameOfWorkload) };
  return { ...name, outcome: step.action === "wait" ? "planned" : "skipped", why: step.why };
}

function planLines(plan: readonly Row[]): string[] {
  const shown = plan.filter(({ outcome }) => outcome !== "current");
  const rows = shown.map(({ namespace, cluster, outcome, workloads, why }) => {
    const intent = outcome === "skipped" ? `skip: ${why}` : `wait for a change to end, and decide then: ${why}`;
    return [`${namespace}/${cluster}`, workloads === undefined ? intent : `restart ${workloads.join(", then ")}`];
  });
  const current = plan.length - shown.length;
  const rest = current > 0 || shown.length === 0 ? [`nothing to restart in ${plural(current, "group")}`] : [];
  const lockOuts = shown
    .filter(({ endsFormerPassword }) => endsFormerPassword)
    .map((row) => `${row.namespace}/${row.cluster}: this ends the former password. Clients that still use it are locked out`);
  return [...table(rows), ...lockOuts, ...rest];
}

/** Stops at the first group that does not recover, because the same cause would harm the next one. */
async function restartInTurn(run: Run, plan: readonly Row[], flags: Flags): Promise<Row[]> {
  const rows: Row[] = [];
  for (const row of plan) {
    const { why: _, ...group } = row;
    if (row.outcome !== "planned") rows.push(row);
    else if (rows.some(({ outcome }) => outcome === "failed")) rows.push({ ...group, outcome: "untouched" });
    else {
      const result = await restartGroup(run, row);
      if (result.outcome === "restarted") say(flags, [`${row.namespace}/${row.cluster} is restarted, and ok`]);
      rows.push({ ...group, ...result });
    }
  }
  return rows;
}

function resumingCommand(target: Target, only: GroupName | undefined, choice: Choice, flags: Flags): string {
  const many = target.namespace === undefined ? "-A" : shell`-n ${target.namespace} --all`;
  const groups = only === undefined ? many : `${only.namespace}/${only.cluster}`;
  const pods = [
    ...(flags.outdated === true ? ["--outdated"] : []),
    `--created-before=${new Date(choice.createdBefore).toISOString()}`,
  ];
  return ["redis-ha restart", groups, ...pods, ...targetWords(flags)].join(" ");
}

function conclude(rows: readonly Row[], flags: Flags, resuming?: string): number {
  const count = (outcome: Row["outcome"]): number => rows.filter((row) => row.outcome === outcome).length;
  const left = rows.filter(({ outcome }) => outcome === "skipped" || outcome === "failed");
  const untouched = count("untouched") === 0 ? "" : `; ${count("untouched")} not begun`;
  const resume = left.length === 0 ? undefined : resuming;
  printResult(flags, { groups: rows, outcome: left.length === 0 ? "done" : "incomplete", resume }, [
    ...left.map(({ namespace, cluster, outcome, why }) => {
      const name = `${namespace}/${cluster}`;
      return `${outcome}: ${name}: ${why}. See redis-ha status ${name}`;
    }),
    `${plural(count("restarted"), "group")} restarted; ${count("current")} had nothing to restart${untouched}`,
    ...(resume === undefined ? [] : [`to go on with the rest: ${resume}`]),
  ]);
  return left.length === 0 ? EXIT.ok : EXIT.refused;
}
