/** Defines the commands `redis-ha inject` and `redis-ha uninject`. They read and print YAML, and need no cluster. */
import { Command } from "commander";
import { type InjectFlags, injectConfig, injectOptions } from "../../webhook/config.ts";
import type { InjectContext } from "../../webhook/pod/pod.ts";
import { collect } from "../collect.ts";
import { EXIT, Problem, runCommand } from "../exit.ts";
import { contextNamespace } from "../find-cluster.ts";
import { harmless } from "../terminal.ts";
import { VERSION } from "../version.ts";
import { lacksPods, readSource, type Source } from "./documents.ts";
import { indexObjects } from "./in-files.ts";
import { annotationsOf, injectText, isMeant, NO_SERVER, type Rewritten, uninjectText } from "./rewrite.ts";

interface Flags extends InjectFlags {
  cluster?: string;
  set: string[];
  full?: boolean;
  namespace?: string;
}

/** The context of an injection without a cluster: the flags replace the configuration of an installed webhook. */
export function offlineContext(namespace: string, flags: InjectFlags): InjectContext {
  return { namespace, config: injectConfig(VERSION, flags), random: Math.random, now: Date.now };
}

export function injectCommand(): Command {
  const command = new Command("inject")
    .argument("<file...>", "- is standard input")
    .option("--cluster <name>", "the group's name: written into the pod template")
    .option("--set <key=value>", "another setting, as down-after=5s; may be repeated", collect, [])
    .option("--full", "also add what the webhook adds to each pod (for reviews and policy checks)")
    .option("-n, --namespace <name>", "namespace of objects that name none (default: that of the context)");
  for (const option of injectOptions()) command.addOption(option);
  return command.action((files: string[], flags: Flags) =>
    runCommand(async () => {
      const annotations = annotationsOf(flags.cluster, flags.set);
      const context = offlineContext(flags.namespace || (await contextNamespace({})), flags);
      const sources = await Promise.all(files.map(readSource));
      const options = { annotations, full: flags.full === true, inFiles: indexObjects(sources) };
      const whyNot = (source: Source): string => lacksPods(source) ?? NO_SERVER;
      if (Object.keys(annotations).length > 0 && !sources.some(({ items }) => items.some((item) => isMeant(item, options))))
        throw new Problem(`there is nothing to annotate: ${[...new Set(sources.map(whyNot))].join("; ")}`);
      return write(sources, (source) => injectText(source, options, context));
    }),
  );
}

export function uninjectCommand(): Command {
  return new Command("uninject")
    .argument("<file...>", "- is standard input")
    .action((files: string[]) => runCommand(async () => write(await Promise.all(files.map(readSource)), uninjectText)));
}

/** Writes YAML to standard output and messages to standard error. After an error no YAML is written. */
function write(sources: readonly Source[], change: (source: Source) => Rewritten): number {
  const lacking = sources.flatMap((source) => lacksPods(source) ?? []);
  if (sources.every(({ items }) => items.length === 0)) throw new Problem(lacking.join("; "));
  const all = sources.map(change);
  const say = (mark: string, line: string): boolean => process.stderr.write(`${mark} ${harmless(line)}\n`);
  const errors = all.flatMap((one) => one.errors);
  for (const note of all.flatMap(({ notes }) => notes)) say(" ", note);
  for (const warning of [...lacking, ...all.flatMap(({ warnings }) => warnings)]) say("!", warning);
  for (const error of errors) say("error:", error);
  if (errors.length > 0) return EXIT.refused;
  const texts = all.map(({ text }, at) => (at === all.length - 1 || text.endsWith("\n") ? text : `${text}\n`));
  process.stdout.write(texts.map((text, at) => (at === 0 || text.startsWith("---") ? text : `---\n${text}`)).join(""));
  return EXIT.ok;
}
