/** Commands that a user copies from an Event, the page or the command line into a shell. */

/** Matches words that no shell interprets, such as a DNS name, an image name, `key=value` or a number. */
const SAFE = /^([\w./:@][\w./:@=-]*)?$/;
/**
 * Characters that are unsafe in some shell even inside quotes: a quote (for PowerShell also a typographic one), a final
 * backslash (fish), `!` (tcsh) and control characters. A leading `-` is unsafe too: it makes the word an option.
 */
const NEVER_SAFE = /^-|['‘’‚‛!]|\\$|[\p{C}\p{Zl}\p{Zp}]/gu;

/**
 * Builds a command from a template, such as shell`kubectl delete pod ${name}`. A value never becomes several words,
 * whatever a tenant has written into it. A value that does not match SAFE is quoted, and its NEVER_SAFE characters
 * become `?`. An empty value adds nothing.
 */
export const shell = (parts: TemplateStringsArray, ...values: readonly (string | number)[]): string =>
  String.raw({ raw: parts }, ...values.map((value) => wordOf(String(value))));

const wordOf = (text: string): string => (SAFE.test(text) ? text : `'${text.replaceAll(NEVER_SAFE, "?")}'`);
