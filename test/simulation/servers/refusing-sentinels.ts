/**
 * Stand-ins for versions of Sentinel that refuse the hello message of redis-ha. Also answers the handlers' check of the
 * hello, whose made-up master the model of Sentinel cannot watch.
 */
import { CHECK_NAME } from "../../../handlers/observe/servers/hello-check.ts";
import { Random } from "../world/random.ts";
import type { World } from "../world/world.ts";
import { error } from "./protocol.ts";
import type { Sentinel } from "./sentinel.ts";
import type { Connection } from "./server.ts";

export interface HelloRefusal {
  /** "error" also refuses the hellos that peers send directly. They still arrive through the servers */
  readonly kind: "error" | "ignored" | "no other master";
  /** "some": about half of the sentinels, as during an upgrade */
  readonly by: "all" | "some";
  /** the check passes, so the handlers learn of the refusal only from a real hello */
  readonly isHidden: boolean;
}

/** Returns undefined for most seeds. */
export function drawHelloRefusal(seed: number): HelloRefusal | undefined {
  const random = new Random(seed, 77);
  if (!random.chance(1 / 20)) return undefined;
  const kind = random.pick(["error", "ignored", "no other master"] as const);
  return { kind, by: random.chance(1 / 4) ? "some" : "all", isHidden: random.chance(1 / 4) };
}

const refusals = new WeakMap<World, HelloRefusal>();

export function refuseHellos(world: World, refusal: HelloRefusal | undefined): void {
  if (refusal !== undefined) refusals.set(world, refusal);
}

function refusalOf({ proc, site }: Sentinel): HelloRefusal | undefined {
  const refusal = refusals.get(proc.world);
  const isEven = Number(site.ip.split(".").at(-1)) % 2 === 0;
  return refusal?.by === "all" || isEven ? refusal : undefined;
}

/** Faults that wait for a command skip these, so that they hit a change of master. */
export const isHelloCheck = (command: readonly string[]): boolean => command[2]?.includes(CHECK_NAME) === true;

const NOPERM = error("NOPERM User default has no permissions to run the 'publish' command");

/** Returns the reply to a check or to a refused hello. Returns undefined for a command that the model must run. */
export function standInReply(sentinel: Sentinel, connection: Connection, command: readonly string[]): unknown {
  if (isHelloCheck(command)) return checkReply(refusalOf(sentinel), command);
  const kind = command[0] === "PUBLISH" ? refusalOf(sentinel)?.kind : undefined;
  if (kind === "error") return NOPERM;
  if (kind === undefined || connection.name !== "redis-ha") return undefined;
  const namesOwnMaster = command[2]?.split(",")[5] === sentinel.master?.ip;
  return kind === "no other master" && namesOwnMaster ? undefined : 1;
}

function checkReply(refusal: HelloRefusal | undefined, [name, word]: readonly string[]): unknown {
  const kind = refusal?.isHidden === false ? refusal.kind : undefined;
  if (name === "PUBLISH") return kind === "error" ? NOPERM : 1;
  return word === "MASTER" ? ["port", kind === undefined ? "2" : "1"] : "OK";
}
