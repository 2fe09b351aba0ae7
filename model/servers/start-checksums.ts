/**
 * The boot report says in few characters which settings and users a server's configuration has. docker/boot/checksums.sh
 * writes these lists, and this file reads them. Each checksum has four hexadecimal digits, and the lists have no separator.
 */

const DIGITS = 4;
const [SHORT, SECOND_HALF] = [
  { factor: 251, modulus: 65_521 },
  { factor: 257, modulus: 65_519 },
] as const;
const ENCODER = new TextEncoder();

/** The same function as `checksum` in docker/boot/checksums.sh. */
function checksum(text: string, { factor, modulus }: typeof SHORT | typeof SECOND_HALF = SHORT): string {
  const sum = ENCODER.encode(text).reduce((before, byte) => (before * factor + byte) % modulus, 0);
  return sum.toString(16).padStart(DIGITS, "0");
}

/** The checksum in the field `acl`. */
export const longChecksum = (text: string): string => checksum(text) + checksum(text, SECOND_HALF);

/** Returns the entry of the list that begins with the checksum of `name`. */
function entryOf(list: string, name: string, length: number): string | undefined {
  const wanted = checksum(name);
  for (let at = 0; at < list.length; at += length) if (list.startsWith(wanted, at)) return list.slice(at, at + length);
  return undefined;
}

/** Whether the configuration has a line for this setting. `named` is the field of the boot report. */
export const isNamed = (named: string, setting: string): boolean => entryOf(named, setting, DIGITS) !== undefined;

/**
 * Returns a text that changes with the user's line in the configuration or in the ACL file, or undefined if there is no
 * such line. `declaredUsers` is the field of the boot report.
 */
export const declarationOf = (declaredUsers: string, user: string): string | undefined =>
  entryOf(declaredUsers, user, 2 * DIGITS);

/** The checksum of the user's line in `declaredUsers`, without that of its name; undefined: there is no such line. */
export const shortLineOf = (declaredUsers: string, user: string): string | undefined =>
  declarationOf(declaredUsers, user)?.slice(DIGITS);

/** The users and roles of a server's configuration, with checksums of eight digits. They begin with the short ones. */
export interface Declarations {
  /** the checksum of each line, by the checksum of its name */
  readonly lines: ReadonlyMap<string, string>;
  /** the ACL file is writable, and has the form that ACL SAVE gives it */
  readonly looksSaved: boolean;
}

/**
 * Reads the field `acl` of a boot report: `saved:` or `written:`, and then the list. It is the last field, and can be
 * longer than the part of the report that each round reads. Returns undefined if the report lacks it.
 */
export function parseDeclarations(report: string, most: number): Declarations | undefined {
  const [, form, list] = / acl=(saved|written):([0-9a-f]*)/.exec(report) ?? [];
  const length = 4 * DIGITS;
  if (list === undefined || list.length > most * length) return undefined;
  const lines = new Map<string, string>();
  for (let at = 0; at + length <= list.length; at += length) {
    const middle = at + length / 2;
    lines.set(list.slice(at, middle), list.slice(middle, at + length));
  }
  return { lines, looksSaved: form === "saved" };
}

/** The checksum of the line of a user, or of `role NAME`; undefined: there is no such line. */
export const lineOf = ({ lines }: Declarations, name: string): string | undefined =>
  lines.get(longChecksum(name.replace(" ", ":")));
