/**
 * Writes the log to standard output, one JSON object per line. The log line of a notice has the same `reason` as its
 * Event and its metric.
 */

import pino from "pino";

/** The size of the log buffer, in bytes. If standard output is slow and the buffer is full, new lines are dropped. */
const MAX_UNWRITTEN = 8 * 1024 * 1024;

export type Logger = pino.Logger;

export const LOG_LEVELS = ["trace", "debug", "info", "warn", "error", "silent"] as const;
export type LogLevel = (typeof LOG_LEVELS)[number];

/** The values of these keys are never logged, at the top level of a log entry and up to two levels below it. */
const SECRET_KEYS = ["password", "auth", "masterauth", "requirepass", "token", "authorization", "key", "caKey"];
const SECRET_PATHS = [
  ...SECRET_KEYS.flatMap((key) => [key, `*.${key}`, `*.*.${key}`]),
  // ioredis adds the failed command to its errors. The arguments of AUTH and CONFIG SET are secrets.
  "err.command",
  "*.err.command",
];

/** The logger, and `flush` to write all lines at shutdown. */
export interface LogHandle {
  log: Logger;
  flush(): void;
}

/** Creates the root logger of the process. Tests pass their own `stream`. */
export function createLog(
  options: { level?: LogLevel; stream?: pino.DestinationStream; base?: Record<string, unknown> } = {},
): LogHandle {
  const settings: pino.LoggerOptions = {
    level: options.level ?? "info",
    base: options.base ?? {},
    messageKey: "message",
    timestamp: pino.stdTimeFunctions.isoTime,
    formatters: { level: (label) => ({ level: label }) },
    redact: { paths: SECRET_PATHS, censor: "(secret)" },
    serializers: { err: pino.stdSerializers.errWithCause, error: pino.stdSerializers.errWithCause },
  };
  if (options.stream) return { log: pino(settings, options.stream), flush: () => undefined };
  // Write asynchronously, so that a slow reader of standard output cannot block a failover.
  const out = pino.destination({ dest: 1, sync: false, maxLength: MAX_UNWRITTEN });
  // Ignore write errors. They mean that the reader closed the pipe, so they cannot be logged.
  out.on("error", () => undefined);
  return {
    log: pino(settings, out),
    flush: () => {
      try {
        out.flushSync();
      } catch {
        // The stream is not open yet, or is broken. The buffered lines cannot be written.
      }
    },
  };
}

/**
 * Returns a `catch` callback for a promise that no code awaits. A rejection of such a promise is a bug of redis-ha. The
 * callback logs the error, and redis-ha keeps running.
 * @param what the operation that failed; the log message begins with it
 */
export const logFault =
  (log: Logger, what: string, fields: Readonly<Record<string, unknown>> = {}) =>
  (error: unknown): void =>
    log.error({ ...fields, err: error }, `${what}: this is a bug of redis-ha`);

/** A logger without output, for tests and for use as a library. */
export const silentLog = (): Logger => pino({ level: "silent" });
