/** Reads the password that a pod's own arguments, variables or files give its server (`auth: container`). */
import {
  filePlaces,
  type KeyReference,
  type PasswordPlace,
  passwordInOptions,
  passwordSource,
  placesOfOtherOptions,
  type ServerInPod,
} from "../../webhook/pod/password-source.ts";

export interface ContainerPassword {
  /** "": the server has none */
  readonly password: string;
  /** where it was found, for messages */
  readonly where: string;
}

/** Returns the text of a key, or undefined if there is no such key. */
export type ReadKey = (reference: KeyReference) => Promise<string | undefined>;

/** The password cannot be found out. The message never quotes a password. */
export class UnknownPassword extends Error {
  override readonly name = "UnknownPassword";
}

/** Each place costs a request, and files may include each other. */
const MAX_PLACES = 32;
const IN_SPEC = "the pod template";

/** Rejects with UnknownPassword, and with the errors of `read`. */
export async function containerPassword(server: ServerInPod, read: ReadKey): Promise<ContainerPassword> {
  const source = passwordSource(server);
  if (source === undefined) throw new UnknownPassword("the value of --requirepass cannot be traced");
  // The other options come last: an ACL rule may list several passwords, and must not replace the one that a group has.
  const places = source.isCertain ? source.places : [...source.places, ...placesOfOtherOptions(server)];
  for await (const found of passwordsIn(places, server, read)) return found;
  if (source.isCertain) throw new UnknownPassword("no Secret or ConfigMap of the pod has the key with the server's password");
  return { password: "", where: IN_SPEC };
}

/** Yields each password of these places, and of the files that they name. */
export async function* passwordsIn(
  places: readonly PasswordPlace[],
  server: ServerInPod,
  read: ReadKey,
): AsyncGenerator<ContainerPassword> {
  const open = places.map((place) => ({ place, where: IN_SPEC }));
  for (let count = 0, next = open.shift(); next !== undefined; next = open.shift()) {
    if (++count > MAX_PLACES) throw new UnknownPassword(`the server has more than ${MAX_PLACES} sources of settings`);
    const { text, format } = next.place;
    const [content, where] = typeof text === "string" ? [text, next.where] : [await read(text), placeName(text)];
    if (content === undefined) continue;
    if (format === "value") yield { password: content, where };
    else open.unshift(...placesIn(content, format, server).map((place) => ({ place, where })));
  }
}

const placeName = ({ kind, name, key }: KeyReference): string => `${kind} ${name}, key ${key}`;
const asValue = (text: string | undefined): PasswordPlace[] => (text === undefined ? [] : [{ text, format: "value" }]);

/** Captures a directive that can set the password, and its first argument. */
const DIRECTIVE = /^[ \t]*(requirepass|include|aclfile)[ \t]+("(?:\\.|[^"\\\n]){0,4096}"|'(?:\\'|[^'\n]){0,4096}'|\S+)/gim;
const DEFAULT_USER = /^user[ \t]+default(?=\s).{0,1024}?[ \t]>(\S+)/m;

function placesIn(content: string, format: Exclude<PasswordPlace["format"], "value">, server: ServerInPod): PasswordPlace[] {
  if (format === "file") return asValue(content.replace(/\n{1,8}$/, ""));
  if (format === "options") return asValue(passwordInOptions(content));
  // A rule for the user `default` wins over `requirepass`. Otherwise the last line wins.
  const ofRule = DEFAULT_USER.exec(content)?.[1];
  if (ofRule !== undefined) return asValue(ofRule);
  return [...content.matchAll(DIRECTIVE)]
    .slice(-MAX_PLACES)
    .toReversed()
    .flatMap(([, name = "", word = ""]) =>
      name.toLowerCase() === "requirepass" ? asValue(unquoted(word)) : filePlaces(server, unquoted(word), "config"),
    );
}

const ESCAPES: Readonly<Record<string, string>> = { n: "\n", r: "\r", t: "\t", b: "\b", a: "\x07" };

/** Reads an argument as the server does (sds.c: sdssplitargs). */
function unquoted(word: string): string {
  if (word.startsWith("'")) return word.slice(1, -1).replaceAll("\\'", "'");
  if (!word.startsWith('"')) return word;
  return word
    .slice(1, -1)
    .replaceAll(/((?:\\x[\da-fA-F]{2})+)|\\(.)/g, (_: string, bytes: string | undefined, one: string) =>
      bytes === undefined ? (ESCAPES[one] ?? one) : Buffer.from(bytes.replaceAll("\\x", ""), "hex").toString("utf8"),
    );
}
