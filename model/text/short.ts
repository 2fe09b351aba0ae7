/** The rules for the length of messages. */

/**
 * The maximum length of a message, in characters. Without a limit, a tenant could fill the log, the status, the page
 * and the Events with messages of a megabyte each.
 */
const MAX_LENGTH = 4096;

// Not Buffer: the page imports this folder too.
const [ENCODER, DECODER] = [new TextEncoder(), new TextDecoder("utf-8", { ignoreBOM: true })];

/** Copies a text. In V8 a slice of a string keeps the whole original string in memory, and a copy does not. */
export const copyOf = (text: string): string => DECODER.decode(ENCODER.encode(text));

/** Shortens a message to `longest` characters and an ellipsis. */
export const short = (message: string, longest = MAX_LENGTH): string =>
  message.length <= longest ? message : `${copyOf(message.slice(0, longest))}…`;

/**
 * Joins names for a message, and truncates a long list: "a, b and 7 more". A tenant can create thousands of objects.
 */
export function listed(names: readonly string[], most = 20): string {
  const shown = names.slice(0, most).join(", ");
  return names.length > most ? `${shown} and ${names.length - most} more` : shown;
}
