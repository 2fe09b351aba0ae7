/**
 * Extracts the last error message of a terminated container. Shortens the text and replaces control characters, because
 * the text may come from a malicious program. Pure.
 */

/**
 * An Event's message may have 1024 bytes. This limit leaves room for the text around the error, such as the pod's name.
 */
const MAX_CHARACTERS = 850;

/** The beginning of each line in a server's log, such as `17:S 17 Dec 2026 18:32:33.088 # `. */
const LOG_PREFIX = /^\d+:[A-Z] \d+ \w+ \d+ [\d:.]+ [*#.-] /;

/**
 * Extracts the error from a container's termination message. Prefers the boot script's line `redis-ha: refused: …`.
 * Otherwise returns the last three lines, usually of the server's log (FallbackToLogsOnError).
 * Skips lines that quote the configuration (`>>> …`), because they may contain a password.
 * @returns "" if the message has no usable line
 */
export function lastError(message: string): string {
  const lines = message
    .split("\n")
    // biome-ignore lint/suspicious/noControlCharactersInRegex: these characters must not reach a terminal
    .map((line) => line.replace(/[\u0000-\u001f\u007f-\u009f\u2028-\u202e\u2066-\u2069]/g, " ").trim())
    .filter((line) => line !== "" && !line.startsWith(">>>"));
  const refusal = lines.findLast((line) => line.startsWith("redis-ha: refused: "));
  const text =
    refusal?.slice("redis-ha: ".length) ??
    lines
      .slice(-3)
      .map((line) => line.replace(LOG_PREFIX, ""))
      .join(" ");
  return text.length > MAX_CHARACTERS ? `${text.slice(0, MAX_CHARACTERS)}…` : text;
}
