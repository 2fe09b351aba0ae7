/**
 * Implements `redis-ha explain FILE|POD`. For files, the command says whether their Redis would become a group, and what
 * would change. For a running pod, it shows what the webhook has changed.
 */

import { existsSync, readdirSync, statSync } from "node:fs";
import { join } from "node:path";
import { Command } from "commander";
import { readJobs } from "../../handlers/observe/lookups/jobs.ts";
import { undefinedIfNotFound } from "../../kube/error.ts";
import { PATH } from "../../kube/paths.ts";
import { withLabels } from "../../kube/selector.ts";
import { LABEL } from "../../model/names.ts";
import { type InjectFlags, injectOptions } from "../../webhook/config.ts";
import { at, type JsonObject } from "../../webhook/json.ts";
import { mountsClaim } from "../../webhook/workload/backup-jobs.ts";
import { readWorkload } from "../../webhook/workload/workload-reader.ts";
import { EXIT, Problem, runCommand } from "../exit.ts";
import { contextNamespace } from "../find-cluster.ts";
import { kindNamedIn, resolveGroup } from "../group-argument.ts";
import { onCluster, type Target, type TargetFlags, withTarget } from "../target.ts";
import { colorsFor, harmless, print, progress } from "../terminal.ts";
import { lacksPods, parseSource, readSource, type Source } from "./documents.ts";
import { type ExplainStyle, type Explanation, explainObject, explainPod, renderExplanation } from "./explain.ts";
import { indexObjects, JOBS } from "./in-files.ts";
import { offlineContext } from "./inject-command.ts";
import { contextOf } from "./judge.ts";
import { predict } from "./predict.ts";

type Flags = TargetFlags & InjectFlags & ExplainStyle;

export function explainCommand(): Command {
  const command = withTarget(
    new Command("explain").argument(
      "<what...>",
      "YAML files or their folders (- is standard input), pods, groups, or workloads such as deploy/NAME",
    ),
  )
    .option("--verbose", "also each part that the webhook adds to a pod, and why")
    .option("--diff", "also the difference, line by line")
    .option("--settings", "also every setting with its value or default");
  for (const option of injectOptions()) command.addOption(option);
  return command.action((what: string[], flags: Flags) => runCommand(() => explain(what, flags)));
}

async function explain(what: readonly string[], flags: Flags): Promise<number> {
  if (what.some((one) => one.trim() === "")) throw new Problem("an argument is empty: name a file or a pod");
  const sources: (Source | string)[] = [];
  for (const one of what.flatMap(filesOf)) sources.push(isFile(one) ? await readSource(one) : await ifPlain(one, flags));
  const files = sources.filter((source) => typeof source !== "string");
  let [count, isRefused] = [0, false];
  for await (const one of explanationsOf(sources, files, flags)) {
    print([...(count++ === 0 ? [] : [""]), ...renderExplanation(one, flags, colorsFor())]);
    isRefused ||= one.errors.length > 0 || one.refusal !== undefined;
  }
  const whyLacking = (some: readonly Source[]): string[] => some.flatMap((file) => lacksPods(file) ?? []);
  if (count === 0) throw new Problem(`there is nothing to explain: ${whyLacking(files).join("; ")}`);
  for (const why of whyLacking(files.filter((file) => !hasContext(file)))) process.stderr.write(`! ${harmless(why)}\n`);
  return isRefused ? EXIT.refused : EXIT.ok;
}

/** A workload that belongs to no group is explained like a file that has it, and the Services and jobs of its namespace. */
async function ifPlain(text: string, flags: Flags): Promise<Source | string> {
  const kind = kindNamedIn(text);
  if (kind?.kind !== "Deployment" && kind?.kind !== "StatefulSet") return text;
  return await onCluster(flags, async ({ kube, namespace = "default" }) => {
    const workload = await kube.get<JsonObject>(kind.path(namespace, text.slice(text.indexOf("/") + 1))).catch(() => undefined);
    if (workload === undefined || readWorkload(workload).optsIn) return text;
    const services = await kube.list<JsonObject>(PATH.services(namespace));
    const jobs = await readJobs(kube, namespace, mountsClaim);
    const items = [workload, ...jobs, ...services.items.map((service) => ({ apiVersion: "v1", kind: "Service", ...service }))];
    return parseSource(text, JSON.stringify({ apiVersion: "v1", kind: "List", items }));
  });
}

/** Whether the file has objects that matter for the workloads of other files. */
const hasContext = (file: Source): boolean =>
  file.items.some(({ object }) => ["Service", "Secret", "ConfigMap", "CronJob"].includes(String(object.kind)));

const MANIFEST = /\.(ya?ml|json)$/i;

/** Like kubectl, takes a folder for the manifests in it. */
function filesOf(what: string): string[] {
  if (!existsSync(what) || !statSync(what).isDirectory()) return [what];
  const names = readdirSync(what).filter((name) => MANIFEST.test(name));
  if (names.length === 0) throw new Problem(`the folder ${what} has no .yaml, .yml or .json file`);
  return names.sort().map((name) => join(what, name));
}

const isFile = (what: string): boolean => what === "-" || existsSync(what) || MANIFEST.test(what) || !NAME_IN_CLUSTER.test(what);

/** NAME, NAMESPACE/GROUP or KIND/NAME. Other texts with a slash are paths. */
const NAME_IN_CLUSTER = /^([^/]*|\w[\w.-]*\/[a-z0-9][a-z0-9.-]*)$/;

/** One at a time, because all explanations of a large file would not fit into the memory. */
async function* explanationsOf(
  sources: readonly (Source | string)[],
  files: readonly Source[],
  flags: Flags,
): AsyncGenerator<Explanation> {
  const context = offlineContext(flags.namespace || (await contextNamespace(flags)), flags);
  const inFiles = indexObjects(files);
  for (const source of sources) {
    if (typeof source === "string")
      yield await onCluster(flags, async (target) => explainPod(await progress(`reading ${source}`, findPod(target, source))));
    else
      for (const item of source.items.filter(({ shape, mistakes }) => shape !== undefined || mistakes.length > 0)) {
        const jobs = inFiles(contextOf(item.object, context).namespace)(JOBS);
        const explanation = explainObject(item, { ...context, jobs });
        yield { ...explanation, predictions: await predict(explanation, inFiles) };
      }
  }
}

/** The pod of this name, or else the newest pod of the group, which shows the present settings. */
async function findPod(target: Target, text: string): Promise<JsonObject> {
  const { kube, namespace = "default" } = target;
  const podName = kindNamedIn(text)?.kind === "Pod" ? text.slice(text.indexOf("/") + 1) : text;
  const named = podName.includes("/")
    ? undefined
    : await kube.get<JsonObject>(PATH.pods(namespace, podName)).catch(undefinedIfNotFound);
  if (named !== undefined) return named;
  const group = await resolveGroup(text, target);
  const query = withLabels({ [LABEL.cluster]: group.cluster, [LABEL.redis]: "true" });
  const { items } = await kube.list<JsonObject>(PATH.pods(group.namespace), { query });
  const createdAt = (pod: JsonObject): string => String(at(pod, "metadata", "creationTimestamp"));
  const [newest] = items.sort((a, b) => createdAt(b).localeCompare(createdAt(a)));
  if (newest !== undefined) return newest;
  throw new Problem(
    `there is no pod ${group.cluster} in namespace ${group.namespace}, no group of that name with pods, and no file ${text}`,
  );
}
