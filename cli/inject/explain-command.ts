/**
 * Implements `redis-ha explain FILE|POD`. For files, the command says whether their Redis would become a group, and what
 * would change. For a running pod, it shows what the webhook has changed.
 */

import { existsSync, readdirSync, statSync } from "node:fs";
import { join } from "node:path";
import { Command } from "commander";
import { isNotFound } from "../../kube/error.ts";
import { PATH } from "../../kube/paths.ts";
import { withLabels } from "../../kube/selector.ts";
import { LABEL } from "../../model/names.ts";
import { type InjectFlags, injectOptions } from "../../webhook/config.ts";
import { at, type JsonObject } from "../../webhook/json.ts";
import { EXIT, Problem, runCommand } from "../exit.ts";
import { kindNamedIn, resolveGroup } from "../group-argument.ts";
import { onCluster, type Target, type TargetFlags, withTarget } from "../target.ts";
import { colorsFor, harmless, print, progress } from "../terminal.ts";
import { itemsOf, lacksPods, readSource, type Source } from "./documents.ts";
import { type Explanation, explainObject, explainPod, renderExplanation } from "./explain.ts";
import { offlineContext } from "./inject-command.ts";
import { outlookOf } from "./outlook.ts";

interface Flags extends TargetFlags, InjectFlags {
  verbose?: boolean;
  diff?: boolean;
  settings?: boolean;
}

export function explainCommand(): Command {
  const command = withTarget(
    new Command("explain").argument(
      "<what...>",
      "YAML files or their folders (- is standard input), pods, groups, or objects of groups such as deploy/NAME",
    ),
  )
    .description("say whether the Redis of a file would become a group and what would change, or what a running pod has got")
    .option("--verbose", "also each part that the webhook adds to a pod, and why")
    .option("--diff", "also the difference, line by line")
    .option("--settings", "also every setting with its value or default");
  for (const option of injectOptions()) command.addOption(option);
  return command.action((what: string[], flags: Flags) =>
    runCommand(async () => {
      if (what.some((one) => one.trim() === "")) throw new Problem("an argument is empty: name a file or a pod");
      const sources = what.flatMap(filesOf).map((one) => (isFile(one) ? readSource(one) : one));
      const files = sources.filter((source) => typeof source !== "string");
      const inFiles = files.flatMap(itemsOf).map(({ object }) => object);
      const explanations: Explanation[] = [];
      for (const source of sources)
        explanations.push(
          ...(typeof source === "string" ? [await fromCluster(source, flags)] : await fromFile(source, inFiles, flags)),
        );
      const whyLacking = (some: readonly Source[]): string[] => some.flatMap((file) => lacksPods(file) ?? []);
      if (explanations.length === 0) throw new Problem(`there is nothing to explain: ${whyLacking(files).join("; ")}`);
      for (const why of whyLacking(files.filter((file) => !hasContext(file)))) process.stderr.write(`! ${harmless(why)}\n`);
      const style = { diff: flags.diff === true, settings: flags.settings === true, verbose: flags.verbose === true };
      print(explanations.flatMap((one, index) => [...(index === 0 ? [] : [""]), ...renderExplanation(one, style, colorsFor())]));
      return explanations.some(({ errors, refusal }) => errors.length > 0 || refusal !== undefined) ? EXIT.refused : EXIT.ok;
    }),
  );
}

/** Whether the file has objects that matter for the workloads of other files. */
const hasContext = (file: Source): boolean =>
  itemsOf(file).some(({ object }) => ["Service", "Secret", "ConfigMap"].includes(String(object.kind)));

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

/** @param inFiles the objects of all files */
async function fromFile(source: Source, inFiles: readonly JsonObject[], flags: Flags): Promise<Explanation[]> {
  const context = offlineContext(flags.namespace ?? "default", flags);
  const explanations = itemsOf(source).flatMap(({ object, what, shape }) =>
    shape === undefined ? [] : [explainObject(object, what, shape, context)],
  );
  return await Promise.all(explanations.map(async (one) => ({ ...one, outlook: await outlookOf(one, inFiles) })));
}

async function fromCluster(text: string, flags: Flags): Promise<Explanation> {
  return await onCluster(flags, async (target) => explainPod(await progress(`reading ${text}`, findPod(target, text))));
}

/** The pod of this name, or else the newest pod of the group, which shows the present settings. */
async function findPod(target: Target, text: string): Promise<JsonObject> {
  const { kube, namespace = "default" } = target;
  const podName = kindNamedIn(text)?.kind === "Pod" ? text.slice(text.indexOf("/") + 1) : text;
  try {
    if (!podName.includes("/")) return await kube.get<JsonObject>(PATH.pods(namespace, podName));
  } catch (error) {
    if (!isNotFound(error)) throw error;
  }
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
