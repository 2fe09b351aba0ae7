/**
 * Reads a server's settings as the server does: its configuration file, then its options, and the files that these name.
 * The webhook sees only the options. `explain` and `inject` also have the files of the manifests, and the handlers those of
 * the cluster. Pure.
 */
import { readOnce } from "../../model/derived.ts";
import { INJECTED } from "../../model/names.ts";
import { asString, field, type JsonObject, objects, strings } from "../json.ts";

/** One option, or one line of a configuration file or an ACL file. */
export interface Directive {
  /** in lower case */
  readonly name: string;
  readonly values: readonly string[];
  /** absent: it is an option */
  readonly file?: string;
  /** an option in a script or a variable, which may be meant for another program or another case */
  readonly isGuess?: boolean;
}

export interface Configuration {
  /** a later one wins */
  readonly directives: readonly Directive[];
  /** the files that the server reads, and whose content is not known */
  readonly unread: readonly string[];
}

/** Returns the content of a file of the container, or undefined if it is not known. */
export type ReadFile = (path: string) => string | undefined;

/** The user's command and arguments, also in an injected pod. */
export const wordsOf = (container: JsonObject): string[] =>
  ["command", "args"].flatMap((key) => strings(field(container, key)) ?? []).filter((word) => word !== INJECTED.redisCommand);

const CONFIG_FILE = /(?:^|-server[\s\\]+["']?)(\/[\w./-]+\.conf)\b/;

export const configFileOf = (container: JsonObject): string | undefined => CONFIG_FILE.exec(wordsOf(container).join(" "))?.[1];

/** The variables whose value is in the pod's spec. */
export const literalsOf = readOnce((container: JsonObject): ReadonlyMap<string, string> => {
  const literals = new Map<string, string>();
  for (const { object } of objects(field(container, "env"))) {
    const [name, value] = [asString(field(object, "name")), asString(field(object, "value"))];
    if (name !== undefined && value !== undefined) literals.set(name, value);
  }
  return literals;
});

const SERVER = /(^|\/)(redis|valkey)-server$/;

/** Whether the words of the command line reach the server as they are, without a shell. */
function startsDirectly(container: JsonObject): boolean {
  const [first = "--"] = wordsOf(container);
  return SERVER.test(first) || first.startsWith("--") || first.endsWith(".conf");
}

/** The server's options. Those in variables come first, because only some images pass them on. */
export const optionsOf = readOnce((container: JsonObject): Directive[] => {
  const literals = literalsOf(container);
  const resolved = (word: string): string => literals.get(/^\$[({]?(\w+)[)}]?$/.exec(word)?.[1] ?? "") ?? word;
  const optionsIn = (text: string, isGuess: boolean): Directive[] =>
    text
      .replaceAll("\\\n", " ")
      .split(/(?:^|[\s="'])--(?=[a-z])/i)
      .slice(1)
      .map((option) => {
        // In a script, the values also end where the shell's command ends.
        const [own = ""] = isGuess ? option.split(/[;&|\n]/, 1) : [option];
        const [name = "", ...values] = own.match(/[^\s"']+/g) ?? [];
        return { name: name.toLowerCase(), values: values.map(resolved), isGuess };
      });
  return [
    ...[...literals.values()].flatMap((value) => optionsIn(value, true)),
    ...optionsIn(wordsOf(container).join(" "), !startsDirectly(container)),
  ];
});

export const lastOf = (directives: readonly Directive[], name: string): Directive | undefined =>
  directives.findLast((one) => one.name === name);

/** The first value of an option; "" if it has none, and undefined without the option. */
export function optionOf(container: JsonObject, name: string): string | undefined {
  const option = lastOf(optionsOf(container), name);
  return option && (option.values[0] ?? "");
}

/** Like `optionOf`, but without guesses. */
export const argumentOf = (container: JsonObject, name: string): string | undefined =>
  lastOf(optionsOf(container), name)?.isGuess ? undefined : optionOf(container, name);

/** Whether the options are the whole configuration, apart from users. Otherwise a script, a file or the image may add settings. */
export function hasOnlyOptions(container: JsonObject): boolean {
  const image = asString(field(container, "image")) ?? "";
  const isStock = /(^|\/)(redis|valkey)(:[^/]*|@[^/]*)?$/.test(image) && !image.includes("bitnami");
  const words = wordsOf(container);
  const [first = "--"] = SERVER.test(words[0] ?? "") ? words.slice(1) : words;
  return isStock && first.startsWith("--") && argumentOf(container, "include") === undefined;
}

/** Only the lines that some rule needs, because a tenant's file can have a megabyte. */
const LINE =
  /^[ \t]*(include|aclfile|user(?=[ \t]+default\s)|requirepass|bind|(?:tls-)?port|protected-mode|cluster-enabled|preload-file|rename-command|maxclients|dir)[ \t]+(.*)/gim;
const WORD = /"(?:\\.|[^"\\]){0,4096}"|'(?:\\'|[^']){0,4096}'|\S+/g;
const ESCAPES: Readonly<Record<string, string>> = { n: "\n", r: "\r", t: "\t", b: "\b", a: "\x07" };

/** The lines of a configuration file or an ACL file. */
export const directivesIn = (content: string): Directive[] =>
  Array.from(content.matchAll(LINE), ([, name = "", rest = ""]) => ({
    name: name.toLowerCase(),
    values: (rest.match(WORD) ?? []).map(unquoted),
  }));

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

/** The file that a directive makes the server read. */
export const fileNamedBy = ({ name, values }: Directive): string | undefined =>
  name === "include" || name === "aclfile" ? values[0] || undefined : undefined;

/** The rule of the user `default`, which wins over `requirepass`. */
export const defaultUserIn = (directives: readonly Directive[]): Directive | undefined =>
  directives.findLast(({ name, values }) => name === "user" && values[0] === "default");

/** A rule begins with a user that is off (acl.c: ACLLoadConfiguredUsers, ACLLoadFromFile). */
export const isOff = ({ values }: Directive): boolean =>
  values.findLast((word) => /^(on|off|reset)$/i.test(word))?.toLowerCase() !== "on";

/** Whether an ACL file or an option defines the user `default`, so that `requirepass` does not show its password. */
export const hasOwnAcl = (container: JsonObject): boolean =>
  Boolean(optionOf(container, "aclfile")) || defaultUserIn(optionsOf(container)) !== undefined;

/** Files may include each other. */
const MAX_FILES = 32;

/** @param read absent: no file is known */
export function readConfiguration(container: JsonObject, read?: ReadFile): Configuration {
  const unread = new Set<string>();
  let files = 0;
  const linesOf = (file: string | undefined): Directive[] => {
    if (file === undefined) return [];
    const content = ++files > MAX_FILES ? undefined : read?.(file);
    if (content === undefined) unread.add(file);
    return withFiles(directivesIn(content ?? "").map((line) => ({ ...line, file })));
  };
  const withFiles = (directives: readonly Directive[]): Directive[] =>
    directives.flatMap((one) => [one, ...linesOf(fileNamedBy(one))]);
  const directives = [...linesOf(configFileOf(container)), ...withFiles(optionsOf(container))];
  return { directives, unread: [...unread] };
}
