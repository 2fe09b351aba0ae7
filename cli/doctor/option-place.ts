/** Finds where a command can write an option of the server into its workload. Pure. */
import type { OptionPlace } from "../../model/advice/workloads.ts";
import type { Facts } from "./findings.ts";
import type { NewestPod } from "./group-pods.ts";
import { ownerOf } from "./workloads.ts";

const SERVER = /(^|\/)(redis|valkey)-server$/;
const STOCK_IMAGE = /^(docker\.io\/)?redis([:@]|$)|(^|\/)(library\/redis|valkey\/valkey)([:@]|$)/;

/** Returns undefined if a script starts the server, because that may ignore further arguments. */
export function placeOfOption(facts: Facts, { pod, server }: NewestPod, option: string): OptionPlace | undefined {
  const containers = ownerOf(facts, pod)?.spec?.template.spec?.containers ?? [];
  const container = containers.findIndex(({ name }) => name === server?.name);
  const { command = [], args = [], image = "" } = containers[container] ?? {};
  const [first = "--"] = [...command, ...args];
  if (!SERVER.test(first) && !(first.startsWith("--") && STOCK_IMAGE.test(image))) return undefined;
  const at = args.lastIndexOf(`--${option}`);
  return { container, hasArgs: args.length > 0, valueAt: at < 0 ? undefined : at + 1 };
}
