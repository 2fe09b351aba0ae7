/** The lines that a client program prints on stdout: one JSON object a line (README.md). */

/**
 * An acknowledged write. `ack` is the key. `from` and `to` are the start and end times of the call, in fractional ms
 * since 1970, from a monotonic clock.
 */
export interface Ack {
  readonly ack: string;
  readonly writer: number;
  readonly from: number;
  readonly to: number;
}

/**
 * A write that failed for the application. `error` is the first word of the server's error reply. Without such a reply,
 * it is the class or the code of the library's error.
 */
export interface Failure {
  readonly error: string;
  readonly text: string;
  readonly writer: number;
  readonly from: number;
  readonly to: number;
}

/**
 * A client prints `ready` when its writers have started. It prints `connected` when its Redis library reports a new
 * connection. Not all libraries report connections.
 */
export type Note = { readonly ready: true } | { readonly connected: true };

export type Line = Ack | Failure | Note;

/** Parses one line. Returns undefined for other output, such as warnings of a runtime. */
export function parseLine(text: string): Line | undefined {
  if (!text.startsWith("{")) return undefined;
  let line: Partial<Record<"ack" | "error" | "text" | "writer" | "from" | "to" | "ready" | "connected", unknown>>;
  try {
    line = JSON.parse(text) as typeof line;
  } catch {
    return undefined;
  }
  if (line.ready === true) return { ready: true };
  if (line.connected === true) return { connected: true };
  const { writer, from, to } = line;
  if (typeof writer !== "number" || typeof from !== "number" || typeof to !== "number") return undefined;
  if (typeof line.ack === "string") return { ack: line.ack, writer, from, to };
  if (typeof line.error === "string") return { error: line.error, text: String(line.text ?? ""), writer, from, to };
  return undefined;
}

export const isAck = (line: Line): line is Ack => "ack" in line;
export const isFailure = (line: Line): line is Failure => "error" in line;
