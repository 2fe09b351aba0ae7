/**
 * Implements `redis-ha explain FILE|POD`. For a file, the command shows what the webhook would change, and why. For a
 * running pod, it shows what the webhook has changed.
 */
import { existsSync } from "node:fs";
import { Command } from "commander";
import { isNotFound } from "../../kube/error.ts";
import { PATH } from "../../kube/paths.ts";
import { type InjectFlags, injectOptions } from "../../webhook/config.ts";
import type { JsonObject } from "../../webhook/json.ts";
import { EXIT, Problem, runCommand } from "../exit.ts";
import { onCluster, type TargetFlags, withTarget } from "../target.ts";
import { colorsFor, harmless, print, progress } from "../terminal.ts";
import { itemsOf, lacksPods, readSource, type Source } from "./documents.ts";
import { type Explanation, explainObject, explainPod, renderExplanation } from "./explain.ts";
import { offlineContext } from "./inject-command.ts";

interface Flags extends TargetFlags, InjectFlags {
  diff?: boolean;
  settings?: boolean;
}

export function explainCommand(): Command {
  const command = withTarget(new Command("explain").argument("<what...>", "YAML files (- is standard input), or pods"))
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
        explanations.push(...(source === undefined ? [await fromPod(one, flags)] : fromFile(source, flags)));
        skipped.push(...[source && lacksPods(source)].flatMap((why) => why ?? []));
      }
      if (explanations.length === 0) throw new Problem(`there is nothing to explain: ${skipped.join("; ")}`);
      for (const why of skipped) process.stderr.write(`! ${harmless(why)}\n`);
      const style = { diff: flags.diff === true, settings: flags.settings === true };
      print(explanations.flatMap((one, at) => [...(at === 0 ? [] : [""]), ...renderExplanation(one, style, colorsFor())]));
      return explanations.some(({ errors }) => errors.length > 0) ? EXIT.refused : EXIT.ok;
    }),
  );
}

const isFile = (what: string): boolean => what === "-" || existsSync(what) || /\.(ya?ml|json)$|\//i.test(what);

function fromFile(source: Source, flags: Flags): Explanation[] {
  const context = offlineContext(flags.namespace ?? "default", flags);
  return itemsOf(source).flatMap(({ object, what, shape }) =>
    shape === undefined ? [] : [explainObject(object, what, shape, context)],
  );
}

async function fromPod(name: string, flags: Flags): Promise<Explanation> {
  return await onCluster(flags, async ({ kube, namespace = "default" }) => {
    try {
      const pod = await progress(`reading pod ${name}`, kube.get<JsonObject>(PATH.pods(namespace, name)));
      return explainPod(pod);
    } catch (error) {
      if (!isNotFound(error)) throw error;
      throw new Problem(`there is no pod ${name} in namespace ${namespace}, and no file of that name`);
    }
  });
}
