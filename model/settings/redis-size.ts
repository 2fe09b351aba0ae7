/** Reads a size as a configuration of Redis has it, such as `512mb`. Returns undefined for a text that the server refuses. */
export function redisBytes(text: string): number | undefined {
  const [, digits, prefix = "", suffix] = /^(\d{1,20})([kmg]?)(b?)$/.exec(text.toLowerCase()) ?? [];
  if (digits === undefined) return undefined;
  return Number(digits) * (suffix === "b" ? 1024 : 1000) ** ["", "k", "m", "g"].indexOf(prefix);
}
