/** Keeps `serve --forbid` in an upgrade. Server-side apply replaces the whole list of arguments. */
import type { Deployment, KubeObject } from "../../kube/types.ts";
import { DEPLOYMENT } from "../../model/names.ts";

const isHandlers = ({ metadata }: KubeObject): boolean => metadata?.name?.startsWith(DEPLOYMENT.handlers) === true;

/** As in `serve`, the flag has two forms, and the last flag counts. */
function forbiddenBy({ spec }: Deployment): string[] {
  const words = spec?.template.spec?.containers.flatMap(({ args = [] }) => args.flatMap((arg) => arg.split("="))) ?? [];
  return words.findLast((_, at) => words[at - 1] === "--forbid")?.split(",") ?? [];
}

/** Adds the installed `--forbid` to a Deployment. New or stopped handlers get all that any handlers forbid. Pure. */
export function keepForbidden(object: KubeObject, installed: readonly Deployment[]): KubeObject {
  if (object.kind !== "Deployment") return object;
  const own = installed.filter(({ metadata }) => metadata?.name === object.metadata?.name);
  const inherits = isHandlers(object) && own.every(({ spec }) => spec?.replicas === 0);
  const names = [...new Set((inherits ? installed.filter(isHandlers) : own).flatMap(forbiddenBy))].join(",");
  if (names === "") return object;
  return JSON.parse(JSON.stringify(object), (key, value) => (key === "args" ? [...value, `--forbid=${names}`] : value));
}
