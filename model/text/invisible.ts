/** Defines the characters that must not reach a terminal, an Event or the status page. */

/** Matches control characters, and characters that hide or reorder text, such as bidirectional controls. */
export const INVISIBLE = /[\p{Cc}\p{Cf}\p{Zl}\p{Zp}]/gu;

/**
 * Replaces each invisible character with `?`. Otherwise a copied command could differ from the command on the screen.
 */
export const withoutInvisible = (text: string): string => text.replaceAll(INVISIBLE, "?");
