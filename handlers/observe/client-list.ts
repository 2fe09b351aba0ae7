/** Reads the reply to CLIENT LIST, and finds the connections that have written. Pure. */
import { infoFields } from "./replies.ts";

export interface Connection {
  readonly id: string;
  readonly ageMs: number;
  readonly idleMs: number;
  /** its last command, also if the server has refused it, such as `set` or `xgroup|create` */
  readonly command: string;
}

/** The connections of the handlers and the sentinels, by the names that they give themselves. */
const OWN_NAME = / name=(redis-ha|sentinel-)/;
const FIELDS = /^id=(\d{1,20}) .*? age=(\d{1,12}) idle=(\d{1,12}) .*? cmd=([\w.|-]{1,64})(?: |$)/;
/** A real line has about 500 characters, and the fields that matter come first. */
const MAX_LINE = 2000;

export function connectionsOf(reply: unknown, most: number): Connection[] {
  const lines = typeof reply === "string" ? reply.split("\n", most).map((line) => line.slice(0, MAX_LINE)) : [];
  return lines.flatMap((line) => {
    const [, id, age, idle, command] = FIELDS.exec(line) ?? [];
    if (id === undefined || command === undefined || OWN_NAME.test(line)) return [];
    return [{ id, ageMs: Number(age) * 1000, idleMs: Number(idle) * 1000, command }];
  });
}

/** These run other commands, so they write or not. */
const CONTAINERS: readonly string[] = ["eval", "evalsha", "fcall", "exec"];

/**
 * The connections whose last command was a write.
 * @param statistics the reply to INFO commandstats. Scripts and transactions count only if the server has refused one
 * @param writeCommands the reply to ACL CAT write
 */
export function writersAmong(connections: readonly Connection[], statistics: unknown, writeCommands: unknown): Connection[] {
  const counts = infoFields(statistics);
  const refusedContainers = CONTAINERS.filter((name) =>
    /\b(rejected|failed)_calls=[1-9]/.test(counts.get(`cmdstat_${name}`) ?? ""),
  );
  const writes = new Set(
    [...refusedContainers, ...(Array.isArray(writeCommands) ? writeCommands : [])].map((name) => String(name).toLowerCase()),
  );
  return connections.filter(({ command }) => writes.has(command.toLowerCase()));
}
