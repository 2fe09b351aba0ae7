/**
 * Patches the user's Redis container. Wraps its command, adds environment variables and mounts, and sets the
 * terminationMessagePolicy.
 */
import { ENV, INJECTED } from "../../model/names.ts";
import { asString, covers, field, type JsonObject, named, strings } from "../json.ts";
import { claimPaths } from "./claim-paths.ts";
import { groupEnv, injectEnv, text } from "./env.ts";
import type { Patch } from "./patch.ts";
import { containsScript, type PodView } from "./view.ts";
import { injectMounts, redisMounts } from "./volumes.ts";

/** With this terminationMessagePolicy the kubelet uses the end of the log if a failed container wrote no message. */
export const END_OF_LOG = "FallbackToLogsOnError";

/** Images that need no `command`, because the boot script knows their ENTRYPOINT and CMD (docker/boot/image.sh). */
const KNOWN_IMAGE = /(^|\/)(redis|redis-stack|redis-stack-server|valkey|valkey-bundle)([:@]|$)/;

export function injectRedis(view: PodView, patch: Patch, warnings: string[]): void {
  const { object, index } = view.target;
  const path = ["spec", "containers", index];
  const lock = view.original === undefined ? [] : [text(ENV.locksFolder, "yes")];
  const paths = claimPaths(view);
  const claims = paths.length === 0 ? [] : [text(ENV.claimPaths, paths.join(":"))];
  injectEnv(view, patch, object, path, [...groupEnv(view), ...lock, ...claims]);
  if (strings(field(object, "command")) === undefined && !KNOWN_IMAGE.test(asString(field(object, "image")) ?? ""))
    warnings.push("redis-ha cannot read ENTRYPOINT and CMD of this image. If the image has its own, copy them into `command`");
  if (!containsScript(object, INJECTED.redisCommand)) wrapCommand(patch, object, path);
  injectMounts(patch, object, path, redisMounts(view));
  // A server that refuses its files or settings only logs the reason. With this policy the last log lines get into the
  // pod's status, and the handlers report them in an Event.
  if (field(object, "terminationMessagePolicy") !== END_OF_LOG) patch.set(path, object, "terminationMessagePolicy", END_OF_LOG);
}

/**
 * Replaces `command` with the boot script, which then runs the original command and arguments. If the container had no
 * `command`, the script must run the image's entrypoint instead, because Kubernetes no longer does. The variable
 * ENV.commandGiven tells the script which case applies.
 */
function wrapCommand(patch: Patch, container: JsonObject, path: (string | number)[]): void {
  const command = strings(field(container, "command"));
  const original = [...(command ?? []), ...(strings(field(container, "args")) ?? [])];
  patch.set(path, container, "command", [INJECTED.redisCommand]);
  // Without an original `command`, the existing `args` need no change.
  if (command !== undefined) patch.set(path, container, "args", original);

  const list = field(container, "env");
  const variable = { name: ENV.commandGiven, value: command === undefined ? "no" : "yes" };
  const found = named(list, ENV.commandGiven);
  if (found !== undefined) {
    if (!covers(found.object, variable)) patch.replace([...path, "env", found.index], variable);
  } else if (command !== undefined) patch.append([...path, "env"], list, variable);
}
