/**
 * Implements `redis-ha explain FILE|POD`. For a file, the command shows what the webhook would change, and why. For a
 * running pod, it shows what the webhook has changed.
 */

import { existsSync } from "node:fs";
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

interface Flags extends TargetFlags, InjectFlags {
  diff?: boolean;
  settings?: boolean;
}

export function explainCommand(): Command {
  const command = withTarget(
    new Command("explain").argument(
      "<what...>",
      "YAML files (- is standard input), pods, groups, or objects of groups such as deploy/NAME",
    ),
  )
    .description("explain what the webhook would add to the pods of a file, or has added to a running pod, and why")
    .option("--diff", "also the difference, line by line")
    .option("--settings", "also every setting with its value or default");
  for (const option of injectOptions()) command.addOption(option);
  return command.action((what: string[], flags: Flags) =>
    runCommand(async () => {
      const explanations: Explanation[] = [];
      const skipped: string[] = [];
      for (const one of what) {
        if (one.trim() === "") throw new Problem("an argument is empty: name a file or a pod");
        const source = isFile(one) ? readSource(one) : undefined;
        explanations.push(...(source === undefined ? [await fromCluster(one, flags)] : fromFile(source, flags)));
        skipped.push(...[source && lacksPods(source)].flatMap((why) => why ?? []));
      }
      if (explanations.length === 0) throw new Problem(`there is nothing to explain: ${skipped.join("; ")}`);
      for (const why of skipped) process.stderr.write(`! ${harmless(why)}\n`);
      const style = { diff: flags.diff === true, settings: flags.settings === true };
      print(explanations.flatMap((one, index) => [...(index === 0 ? [] : [""]), ...renderExplanation(one, style, colorsFor())]));
      return explanations.some(({ errors, refusal, isAssumed }) => errors.length > 0 || (refusal !== undefined && !isAssumed))
        ? EXIT.refused
        : EXIT.ok;
    }),
  );
}

const isFile = (what: string): boolean =>
  what === "-" || existsSync(what) || /\.(ya?ml|json)$/i.test(what) || !NAME_IN_CLUSTER.test(what);

/** NAME, NAMESPACE/GROUP or KIND/NAME. Other texts with a slash are paths. */
const NAME_IN_CLUSTER = /^([^/]*|\w[\w.-]*\/[a-z0-9][a-z0-9.-]*)$/;

function fromFile(source: Source, flags: Flags): Explanation[] {
  const context = offlineContext(flags.namespace ?? "default", flags);
  return itemsOf(source).flatMap(({ object, what, shape }) =>
    shape === undefined ? [] : [explainObject(object, what, shape, context)],
  );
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
