/** The rule for the length of messages. */

/**
 * The longest message, in characters. The log, the status, the page and the Events keep messages, and a tenant can
 * cause a message of a megabyte.
 */
const LONGEST = 4096;

/** Shortens a message. Copies the text, because in V8 a slice keeps the whole original string in memory. */
export const short = (message: string, longest = LONGEST): string =>
  message.length <= longest ? message : `${Buffer.from(message.slice(0, longest)).toString()}…`;
