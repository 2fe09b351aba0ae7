/**
 * Recognizes uncaught errors that ioredis throws while it reads a reply. checked-connection.ts should prevent them;
 * this check is for cases that it misses.
 */

/**
 * Matches a stack frame of ioredis' DataHandler. ioredis 6.0.0 rethrows the errors of this class in the next tick
 * (DataHandler.dispatch). The pattern also works in the bundled program, which keeps class names.
 */
const IN_DATA_HANDLER = /^\s*at (?:async )?DataHandler\./;

/**
 * Whether the part of ioredis that reads replies threw this error. Such an error affects only one connection, which
 * Link replaces. An error thrown in code of redis-ha never counts, even if ioredis called that code.
 */
export function isClientFault(error: unknown): boolean {
  const first = error instanceof Error ? error.stack?.split("\n").find((line) => /^\s*at /.test(line)) : undefined;
  return first !== undefined && IN_DATA_HANDLER.test(first);
}
