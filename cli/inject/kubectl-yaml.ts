/**
 * Reads YAML as kubectl does (go-yaml v2), which follows neither YAML 1.1 nor 1.2. The library only parses: each scalar
 * stays text in its tree, so it is printed as it was spelled. Pure.
 */
import { Composer, type Document, isAlias, isScalar, isSeq, Lexer, type ParsedNode, Parser, type Scalar } from "yaml";
import { MIB } from "../../model/text/amounts.ts";
import { asObject, type Json } from "../../webhook/json.ts";

/** For one file (docs/command-line.md). A token costs the parser about 400 bytes of memory. */
export const LIMIT = { bytes: 32 * MIB, objects: 10_000, tokens: 4_000_000, levels: 200, aliasedBytes: 16 * MIB } as const;
const TOO_DEEP = `lists and mappings are nested more than ${LIMIT.levels} levels deep, which is the limit`;

export type Refuse = (offset: number, cause: string) => never;

export interface Parsed {
  readonly tree: Document.Parsed;
  readonly value: Json;
  /** for each alias: its value, and the node that has its anchor */
  readonly aliases: ReadonlyMap<unknown, Anchored>;
  /** for each pair with the key `<<`: the mapping that it stands for */
  readonly merges: ReadonlyMap<unknown, Json>;
}

interface Anchored {
  readonly node: ParsedNode;
  readonly value: Json;
  /** with its own aliases written out */
  readonly bytes: number;
  readonly levels: number;
}

/** The value of a scalar without quotes. */
export function plainValue(text: string): Json {
  if (/^(~|null|Null|NULL|)$/.test(text)) return null;
  if (/^([yY]|[yY]es|YES|[tT]rue|TRUE|[oO]n|ON)$/.test(text)) return true;
  if (/^([nN]|[nN]o|NO|[fF]alse|FALSE|[oO]ff|OFF)$/.test(text)) return false;
  if (/^([-+]?\.(inf|Inf|INF)|\.(nan|NaN|NAN))$/.test(text)) return Number.NaN;
  if (!/^([-+\d]|\.\d+(_\d+)*([eE][-+]?\d+(_\d+)*)?$)/.test(text)) return text;
  const [, sign, digits = ""] = /^([-+]?)(.*)$/s.exec(text.replaceAll("_", "").replace(/^0b([-+])(?=[01]+$)/, "$10b")) ?? [];
  const whole = /^0[box][\da-f]+$/i.exec(digits.replace(/^0(?=[0-7]+$)/, "0o"))?.[0];
  const decimal = /^(\.\d+|\d+(\.\d*)?)(e[-+]?\d+)?$/i.exec(digits)?.[0];
  const amount = Number(Number(whole) < 2 ** (sign === "" ? 64 : 63) ? whole : decimal);
  return Number.isFinite(amount) ? (sign === "-" ? 0 - amount : amount) : text;
}

export function scalarValue({ value, type, tag }: Scalar): Json {
  if (tag?.endsWith(":binary")) return Buffer.from(String(value), "base64").toString();
  const isText = tag === undefined ? type !== "PLAIN" : !/:(int|float|bool|null)$/.test(tag);
  return isText ? String(value) : plainValue(String(value));
}

/** Yields each document as soon as it is parsed, so that the caller can stop at a limit. */
export function* parseYaml(text: string, refuse: Refuse): Generator<Parsed> {
  const parser = new Parser();
  function* tokens(): ReturnType<Parser["end"]> {
    let count = 0;
    for (const lexeme of new Lexer().lex(text)) {
      yield* parser.next(lexeme);
      if (parser.stack.length > LIMIT.levels + 2) refuse(parser.offset, TOO_DEEP);
      if (++count > LIMIT.tokens)
        refuse(parser.offset, `more than ${LIMIT.tokens} YAML tokens, which is the limit. Split the file`);
    }
    yield* parser.end();
  }
  const composer = new Composer({ schema: "failsafe", resolveKnownTags: false, uniqueKeys: false });
  const aliased = { bytes: 0 };
  for (const tree of composer.compose(tokens(), true, text.length)) {
    for (const { pos, message } of tree.errors) refuse(pos[0], `this is not valid YAML: ${message}`);
    yield resolve(tree, aliased, refuse);
  }
}

/** The library's own `toJS` lets a key win over a later `<<`, and searches the whole document for each alias. */
function resolve(tree: Document.Parsed, aliased: { bytes: number }, refuse: Refuse): Parsed {
  const anchors = new Map<string, Anchored>();
  const [aliases, merges] = [new Map<unknown, Anchored>(), new Map<unknown, Json>()];
  let deepest = 0;

  function read(node: ParsedNode | null, level: number): Json {
    if (node?.anchor === undefined) return node && contentOf(node, level);
    const [bytesBefore, deepestBefore] = [aliased.bytes, deepest];
    anchors.delete(node.anchor);
    deepest = level;
    const value = contentOf(node, level);
    const bytes = node.range[1] - node.range[0] + aliased.bytes - bytesBefore;
    if (!anchors.has(node.anchor)) anchors.set(node.anchor, { node, value, bytes, levels: deepest - level });
    deepest = Math.max(deepest, deepestBefore);
    return value;
  }

  function contentOf(node: ParsedNode, level: number): Json {
    const fail = (cause: string): never => refuse(node.range[0], cause);
    deepest = Math.max(deepest, level + (isAlias(node) ? (anchors.get(node.source)?.levels ?? 0) : 0));
    if (deepest > LIMIT.levels) fail(TOO_DEEP);
    if (isAlias(node)) {
      const anchored = anchors.get(node.source) ?? fail(`the alias *${node.source} needs a complete anchor before it`);
      aliases.set(node, anchored);
      aliased.bytes += anchored.bytes;
      const tooMuch = `the aliases stand for more than ${LIMIT.aliasedBytes / MIB} MiB, which is the limit`;
      return aliased.bytes > LIMIT.aliasedBytes ? fail(tooMuch) : anchored.value;
    }
    if (isScalar(node)) {
      const value = scalarValue(node);
      return Number.isNaN(value) ? fail(`kubectl refuses the number ${node.value}. Put it in quotes`) : value;
    }
    const child = (one: ParsedNode | null): Json =>
      node.flow && isScalar(one) && one.type === "PLAIN" && /^:|\?/.test(one.source)
        ? refuse(one.range[0], `kubectl refuses ${one.source} between brackets. Put it in quotes`)
        : read(one, level + 1);
    if (isSeq(node)) return node.items.map(child);
    // A later entry replaces an earlier one. Charts often repeat a label.
    const entries = node.items.flatMap((pair): [string, Json | undefined][] => {
      const [key, value] = [child(pair.key), child(pair.value)];
      if (typeof key === "object") return fail("a key is empty, a list or a mapping. If this is a template, render it first");
      if (key !== "<<" || !isScalar(pair.key) || pair.key.type !== "PLAIN") return [[String(key), value]];
      const mappings = isSeq(pair.value) ? (value as Json[]).toReversed() : [value];
      const merged = mappings.flatMap((one) => Object.entries(asObject(one) ?? fail("<< needs a mapping, or a list of them")));
      merges.set(pair, Object.fromEntries(merged));
      return merged;
    });
    return Object.fromEntries(entries);
  }

  return { tree, value: read(tree.contents, 0), aliases, merges };
}
