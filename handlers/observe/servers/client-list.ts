/** Reads the reply to CLIENT LIST. Pure. */

/** The connections of the handlers and the sentinels, by the names that they give themselves. */
const OWN_NAME = / name=(redis-ha|sentinel-)/;
const FIELDS = /^id=(\d{1,20}) .*? cmd=([\w.|-]{1,64})(?: |$)/;
/** A real line has about 500 characters, and the fields that matter come first. */
const MAX_LINE = 2000;

/** The IDs of the clients whose last command was one of these, also if the server has refused it. */
export function connectionsAfter(commands: readonly unknown[], reply: unknown, most: number): string[] {
  const names = new Set(commands.map((name) => String(name).toLowerCase()));
  const lines = typeof reply === "string" ? reply.split("\n", most).map((line) => line.slice(0, MAX_LINE)) : [];
  return lines.flatMap((line) => {
    const [, id, command = ""] = FIELDS.exec(line) ?? [];
    return id !== undefined && names.has(command.toLowerCase()) && !OWN_NAME.test(line) ? [id] : [];
  });
}
