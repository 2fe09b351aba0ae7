/** The flags that choose the cluster and the namespace. As with kubectl, they may stand before or after the command. */
import { type Command, Option } from "commander";
import { SYSTEM_NAMESPACE } from "../model/names.ts";

export const namespaceOption = (): Option =>
  new Option("-n, --namespace <name>", "namespace of the group (default: that of the kubeconfig's context)")
    // Commander leaves the "=" of `-n=shop` in the value.
    .argParser((name: string) => name.replace(/^=/, ""));

export const allNamespacesOption = (): Option => new Option("-A, --all-namespaces", "groups of all namespaces");

export const clusterOptions = (): Option[] => [
  new Option("--context <name>", "context of the kubeconfig"),
  new Option("--kubeconfig <file>", "file to use instead of KUBECONFIG or ~/.kube/config"),
  new Option("--as <user>", "act as this user or service account"),
  new Option("--as-group <group>", "with --as: act as a member of this group; may be repeated").argParser(
    (group: string, earlier: string[] = []) => [...earlier, group],
  ),
  new Option("--as-uid <uid>", "with --as: act with this UID"),
  new Option("--system-namespace <name>", "where redis-ha is installed").default(SYSTEM_NAMESPACE),
];

export const globalOptions = (): Option[] => [namespaceOption(), allNamespacesOption(), ...clusterOptions()];

/**
 * Moves the global flags before the command behind it. A command that needs no cluster ignores those that it lacks, so
 * that an alias such as `redis-ha --context prod` works for all. Any other command refuses them as unknown. Pure.
 */
export function commandFirst(program: Command, args: readonly string[]): string[] {
  const [options, rest] = [globalOptions(), [...args]];
  const leading: { readonly option: Option; readonly words: string[] }[] = [];
  for (;;) {
    const [word = ""] = rest;
    const option = options.find((one) => isFlag(one, word) || hasValue(one, word));
    if (option === undefined) break;
    leading.push({ option, words: rest.splice(0, option.required && isFlag(option, word) ? 2 : 1) });
  }
  const command = program.commands.find((one) => one.name() === rest[0]);
  if (command === undefined) return rest;
  const has = (flag: string | undefined): boolean => command.options.some(({ long }) => long === flag);
  const kept = leading.filter(({ option }) => has(option.long) || has("--context"));
  return rest.toSpliced(1, 0, ...kept.flatMap(({ words }) => words));
}

const isFlag = ({ long, short }: Option, word: string): boolean => word === long || word === short;

/** Whether the word is the flag with its value, as `--namespace=shop` or `-nshop`. */
const hasValue = ({ long, short, required }: Option, word: string): boolean =>
  required && (word.startsWith(`${long}=`) || (short !== undefined && word.startsWith(short)));
