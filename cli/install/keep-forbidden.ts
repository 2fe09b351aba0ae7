/**
 * Preserves the `--forbid` flag (annotations that users may not set) of the installed Deployments in an upgrade.
 * Server-side apply would otherwise drop the flag, because it replaces the whole `args` list.
 */
import type { Deployment, KubeObject } from "../../kube/types.ts";
import { DEPLOYMENT } from "../../model/names.ts";

const isHandlers = ({ metadata }: KubeObject): boolean => metadata?.name?.startsWith(DEPLOYMENT.handlers) === true;

/** Reads `--forbid a,b` or `--forbid=a,b` from the args. If the flag is repeated, the last wins, as in `serve`. */
function forbiddenBy({ spec }: Deployment): string[] {
  const words = spec?.template.spec?.containers.flatMap(({ args = [] }) => args.flatMap((arg) => arg.split("="))) ?? [];
  return words.findLast((_, at) => words[at - 1] === "--forbid")?.split(",") ?? [];
}

/**
 * Copies `--forbid` from the installed Deployment to its new manifest. If a handlers Deployment is new or scaled to 0,
 * it gets the union of the `--forbid` lists of all installed handlers Deployments. Pure.
 */
export function keepForbidden(object: KubeObject, installed: readonly Deployment[]): KubeObject {
  if (object.kind !== "Deployment") return object;
  const own = installed.filter(({ metadata }) => metadata?.name === object.metadata?.name);
  const inherits = isHandlers(object) && own.every(({ spec }) => spec?.replicas === 0);
  const names = [...new Set((inherits ? installed.filter(isHandlers) : own).flatMap(forbiddenBy))].join(",");
  if (names === "") return object;
  return JSON.parse(JSON.stringify(object), (key, value) => (key === "args" ? [...value, `--forbid=${names}`] : value));
}
