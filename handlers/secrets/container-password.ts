/** Reads the password that a pod's own arguments, variables or files give its server (`auth: container`). */
import { defaultUserIn, directivesIn, fileNamedBy, isOff } from "../../webhook/pod/configuration.ts";
import {
  filePlaces,
  type KeyReference,
  type PasswordPlace,
  passwordInOptions,
  passwordSource,
  placesOfOtherOptions,
  type ServerInPod,
} from "../../webhook/pod/password-source.ts";
import { DEFAULT_IS_OFF } from "../../webhook/pod/unfit-settings.ts";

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
  /** undefined: naming the password in the annotation `auth` helps */
  readonly help: string | undefined;

  constructor(message: string, help?: string) {
    super(message);
    this.help = help;
  }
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
    else open.unshift(...placesIn(content, format, server, where).map((place) => ({ place, where })));
  }
}

const placeName = ({ kind, name, key }: KeyReference): string => `${kind} ${name}, key ${key}`;
const asValue = (text: string | undefined): PasswordPlace[] => (text === undefined ? [] : [{ text, format: "value" }]);

function placesIn(
  content: string,
  format: Exclude<PasswordPlace["format"], "value">,
  server: ServerInPod,
  where: string,
): PasswordPlace[] {
  if (format === "file") return asValue(content.replace(/\n{1,8}$/, ""));
  if (format === "options") return asValue(passwordInOptions(content));
  const directives = directivesIn(content);
  const rule = defaultUserIn(directives);
  // No password would help, so the user must not be asked for one.
  if (rule !== undefined && isOff(rule)) throw new UnknownPassword(`in ${where}, ${DEFAULT_IS_OFF.problem}`, DEFAULT_IS_OFF.help);
  const ofRule = rule?.values.find((word) => word.startsWith(">"));
  if (ofRule !== undefined) return asValue(ofRule.slice(1));
  // The last line wins.
  return directives
    .filter((one) => one.name === "requirepass" || fileNamedBy(one) !== undefined)
    .slice(-MAX_PLACES)
    .toReversed()
    .flatMap(({ name, values: [value] }) =>
      name === "requirepass" ? asValue(value) : filePlaces(server, value ?? "", "config"),
    );
}
