/**
 * Carries over what an administrator has set on redis-ha's Deployments, and for which `install` has no flag. Server-side
 * apply leaves a field alone that the manifests lack, but it replaces their numbers and the whole list `args`. Pure.
 */
import type { Container, Deployment, KubeObject } from "../../kube/types.ts";
import { DEPLOYMENT } from "../../model/names.ts";
import { thousandths } from "../../model/settings/quantity.ts";

/** The flags of `serve` that follow from the flags of `install`, and `--forbid`, which has its own rule. */
const SET_BY_INSTALL: ReadonlySet<string> = new Set([
  "--no-webhook",
  "--no-handlers",
  "--webhook-port",
  "--admin-port",
  "--no-rebalance",
  "--handlers-for",
  "--forbid",
]);

const isHandlers = ({ metadata }: KubeObject): boolean => metadata?.name?.startsWith(DEPLOYMENT.handlers) === true;
const containerOf = (deployment: Deployment | undefined): Container | undefined => deployment?.spec?.template.spec?.containers[0];

/** Returns an object of the manifests with the further flags, replicas and resources of its installed Deployment. */
export function withKeptSettings(object: KubeObject, installed: readonly Deployment[]): KubeObject {
  if (object.kind !== "Deployment") return object;
  const deployment = structuredClone(object) as Deployment;
  const container = containerOf(deployment);
  if (deployment.spec === undefined || container === undefined) return object;
  const own = installed.find(({ metadata }) => metadata?.name === object.metadata?.name);
  const present = containerOf(own);

  container.args = [...(container.args ?? []), ...furtherFlags(present?.args ?? []), ...forbidFlag(object, own, installed)];
  // The manifests ask for 0 pods of the shared handlers when each namespace has its own.
  if (deployment.spec.replicas) deployment.spec.replicas = Math.max(deployment.spec.replicas, own?.spec?.replicas ?? 0);
  for (const kind of ["requests", "limits"] as const) {
    const amounts = container.resources?.[kind] ?? {};
    for (const [name, amount] of Object.entries(present?.resources?.[kind] ?? {}))
      if (thousandths(amount) > thousandths(amounts[name])) amounts[name] = amount;
  }
  return deployment;
}

/** A word without dashes is the value of the flag before it. */
function furtherFlags(args: readonly string[]): string[] {
  let isKept = false;
  return args.filter((word) => {
    if (word.startsWith("--")) isKept = !SET_BY_INSTALL.has(word.split("=")[0] ?? "");
    return isKept;
  });
}

/** Handlers that are new or scaled to 0 forbid all the annotations that any other handlers forbid. */
function forbidFlag(object: KubeObject, own: Deployment | undefined, installed: readonly Deployment[]): string[] {
  const inherits = isHandlers(object) && (own === undefined || own.spec?.replicas === 0);
  const sources = inherits ? installed.filter(isHandlers) : [own];
  const names = new Set(sources.flatMap(forbiddenBy));
  return names.size === 0 ? [] : [`--forbid=${[...names].join(",")}`];
}

/** Reads `--forbid a,b` or `--forbid=a,b` from the args. If the flag is repeated, the last wins, as in `serve`. */
function forbiddenBy(deployment: Deployment | undefined): string[] {
  const words = (containerOf(deployment)?.args ?? []).flatMap((arg) => arg.split("="));
  const names = words.findLast((_, at) => words[at - 1] === "--forbid") ?? "";
  return names.split(",").filter((name) => name !== "");
}
