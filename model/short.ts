/** The rules for the length of messages. */

/**
 * The longest message, in characters. The log, the status, the page and the Events keep messages, and a tenant can
 * cause a message of a megabyte.
 */
const LONGEST = 4096;

/** Copies a text. In V8 a slice of a string keeps the whole original string in memory, and a copy does not. */
export const copyOf = (text: string): string => Buffer.from(text).toString();

/** Shortens a message to `longest` characters and an ellipsis. */
export const short = (message: string, longest = LONGEST): string =>
  message.length <= longest ? message : `${copyOf(message.slice(0, longest))}…`;

/**
 * Joins names for a message: the first `most`, and the number of the others. A tenant can create thousands of objects.
 */
export function listed(names: readonly string[], most = 20): string {
  const shown = names.slice(0, most).join(", ");
  return names.length > most ? `${shown} and ${names.length - most} more` : shown;
}
