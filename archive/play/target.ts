/** What a replay needs to know about the Redis that loads it. */
import { type Endpoint, infoOf, LinkError } from "../stream/connection.ts";
import { canLoad, type ServerVersion } from "./rdb.ts";
import { type ReplayPlan, SourceError } from "./source.ts";

export interface Target extends ServerVersion {
  /** how many commands of a master have failed in this server */
  readonly failedCommands: number;
}

export async function readTarget(endpoint: Endpoint, signal: AbortSignal): Promise<Target> {
  try {
    const info = await infoOf(endpoint, "default", signal);
    const valkey = info.get("valkey_version");
    return {
      product: valkey === undefined ? "Redis" : "Valkey",
      version: valkey ?? info.get("redis_version") ?? "",
      failedCommands: Number(info.get("unexpected_error_replies") ?? 0),
    };
  } catch (error) {
    throw error instanceof LinkError ? new SourceError("unreachable", `the Redis of this pod: ${error.message}`) : error;
  }
}

/** A server drops its data before it finds out that it cannot load a snapshot. */
export function checkFormat({ name, format }: ReplayPlan, target: ServerVersion): void {
  if (canLoad(target, format)) return;
  throw new SourceError(
    "refused",
    `${name} has the format ${format}, which ${target.product} ${target.version} cannot load; use the image of the server that wrote it, or a later version of it`,
  );
}

/** A replica passes over a command that fails, and only counts it. */
export function skippedCommands(before: Target, after: Target): string | undefined {
  if (after.failedCommands <= before.failedCommands) return undefined;
  return `${after.product} ${after.version} could not run some of the commands, which its log names; use the version, the modules and the number of databases of the server that wrote them`;
}

export function expiryWarning({ format, last, follows }: ReplayPlan): string | undefined {
  if (format >= "REDIS0010" || last === undefined || follows) return undefined;
  return "Redis 6 passes on a time to live as a duration: keys that got one after the base get it anew, and so expire later";
}
