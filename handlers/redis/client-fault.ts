/**
 * Recognizes uncaught errors that ioredis throws while it reads a reply. checked-connection.ts should prevent them;
 * this check is for cases that it misses.
 */

/**
 * Matches a stack frame of the ioredis class DataHandler. If DataHandler throws an error, ioredis 6.0.0 rethrows it in
 * the next tick (DataHandler.dispatch). The pattern also works in the bundled program, which keeps class names.
 */
const IN_DATA_HANDLER = /^\s*at (?:async )?DataHandler\./;

/**
 * Whether ioredis threw this error while it read a reply. Such an error affects only one connection, which `Link`
 * (link.ts) replaces. Returns false for an error thrown in code of redis-ha, even if ioredis called that code.
 */
export function isClientFault(error: unknown): boolean {
  const first = error instanceof Error ? error.stack?.split("\n").find((line) => /^\s*at /.test(line)) : undefined;
  return first !== undefined && IN_DATA_HANDLER.test(first);
}
