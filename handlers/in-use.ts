/**
 * Keeps a Lease that exists while groups remain, and names them. An admission policy refuses its deletion, and that is the first
 * step of an uninstallation with Helm or kubectl (docs/design/kubernetes.md, "Uninstalling"). Nobody holds this Lease.
 */
import { undefinedIfNotFound } from "../kube/error.ts";
import { PATH } from "../kube/paths.ts";
import type { Lease } from "../kube/types.ts";
import { IN_USE_BY, inUseLeaseName, OWN_LABELS } from "../model/names.ts";
import { listed } from "../model/text/short.ts";
import { BackgroundTask } from "./limits/background-task.ts";
import type { HandlersOptions } from "./options.ts";

type Options = Pick<HandlersOptions, "kube" | "log" | "namespace" | "handlersFor">;

/** The Lease is not watched, so a change by somebody else is repaired after this time. */
const READ_MS = 300_000;
const FAILED_MS = 30_000;
const MAX_NAMES = 10;

/** @param groups each as NAMESPACE/GROUP */
export async function writeInUse({ kube, namespace, handlersFor }: Options, groups: readonly string[]): Promise<void> {
  const name = inUseLeaseName(handlersFor);
  const path = PATH.leases(namespace, name);
  const text = listed(groups.toSorted(), MAX_NAMES);
  const stored = await kube.get<Lease>(path).catch(undefinedIfNotFound);
  if (stored === undefined && text === "") return;
  const annotations = { ...stored?.metadata?.annotations, [IN_USE_BY]: text };
  const metadata = { name, labels: { ...OWN_LABELS }, ...stored?.metadata, annotations };
  const lease: Lease = { apiVersion: "coordination.k8s.io/v1", kind: "Lease", metadata };
  if (stored === undefined) await kube.create(PATH.leases(namespace), lease);
  else if (stored.metadata?.annotations?.[IN_USE_BY] !== text) await kube.replace(path, lease);
  // The policy makes no exception for the handlers, so the names had to go first.
  if (text === "") await kube.remove(path);
}

/** Returns a function for the leader to call regularly. It sends requests only after a change of the groups or of the leader. */
export function keepInUse(options: Options): (groups: readonly string[], term: number) => void {
  const task = new BackgroundTask();
  let written: string | undefined;
  return (groups, term) => {
    const wanted = `${term} ${listed(groups.toSorted(), MAX_NAMES)}`;
    if (wanted === written && !task.isDue(READ_MS)) return;
    const write = async (): Promise<void> => {
      written = undefined;
      await writeInUse(options, groups);
      written = wanted;
    };
    task.start(write, (error) => {
      task.backOff.begin(FAILED_MS);
      options.log.warn({ err: error }, "the Lease that stops an uninstallation while groups remain could not be written");
    });
  };
}
