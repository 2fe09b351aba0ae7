/** Applies the webhook's operations to the syntax tree of a YAML document: comments, order, quotes and anchors stay. */
import { isAlias, isMap, isScalar, isSeq, type Node, Pair, Scalar, type ToStringOptions, visit, YAMLMap, YAMLSeq } from "yaml";
import type { Operation } from "../../webhook/pod/patch.ts";
import { type Parsed, plainValue, scalarValue } from "./kubectl-yaml.ts";

const unescaped = (part: string): string => part.replaceAll("~1", "/").replaceAll("~0", "~");

/**
 * Applies JSON Patch operations to the document in place, and adds the mappings that their paths lack.
 * @param prefix the path at which the operations' paths begin, such as ["items", "0"]
 */
export function patchDocument(document: Parsed, operations: readonly Operation[], prefix: readonly string[]): void {
  const keyOf = ({ key }: Pair): string => String(isScalar(key) ? scalarValue(key) : document.aliases.get(key)?.value);
  /** What changes must be shared with nothing: it loses its anchor, and an alias or a merge is written out. */
  const unshared = (given: unknown): YAMLMap | YAMLSeq => {
    const node = isAlias(given) ? nodeOf(document.aliases.get(given)?.value) : given;
    const own = isSeq(node) || isMap(node) ? node : new YAMLMap();
    delete own.anchor;
    if (isSeq(own)) return own;
    const pairs = own.items.flatMap((pair) =>
      document.merges.has(pair) ? (nodeOf(document.merges.get(pair)) as YAMLMap).items : pair,
    );
    own.items = [...new Map(pairs.map((pair) => [keyOf(pair), pair])).values()];
    return own;
  };
  const pairOf = (map: YAMLMap, key: string): Pair => {
    if (!map.items.some((pair) => keyOf(pair) === key)) map.items.push(new Pair(nodeOf(key)));
    return map.items.find((pair) => keyOf(pair) === key) as Pair;
  };

  for (const operation of operations) {
    const path = [...prefix, ...operation.path.split("/").slice(1).map(unescaped)];
    const key = path.pop() ?? "";
    let parent = unshared(document.tree.contents);
    for (const step of path) {
      const child = unshared(isSeq(parent) ? parent.items[Number(step)] : pairOf(parent, step).value);
      if (isSeq(parent)) parent.items[Number(step)] = child;
      else pairOf(parent, step).value = child;
      parent = child;
    }
    const added = operation.op === "remove" ? [] : [nodeOf(operation.value)];
    if (isSeq(parent)) parent.items.splice(key === "-" ? Infinity : Number(key), operation.op === "add" ? 0 : 1, ...added);
    else if (operation.op === "remove") parent.items = parent.items.filter((pair) => keyOf(pair) !== key);
    else pairOf(parent, key).value = added[0];
  }
}

/** A new node. Text gets quotes if kubectl would read something else without them. */
function nodeOf(value: unknown): Node {
  if (Array.isArray(value)) return Object.assign(new YAMLSeq(), { items: value.map(nodeOf) });
  if (typeof value === "object" && value !== null) {
    const entries = Object.entries(value).filter(([, one]) => one !== undefined);
    return Object.assign(new YAMLMap(), { items: entries.map(([key, one]) => new Pair(nodeOf(key), nodeOf(one))) });
  }
  const needsQuotes = typeof value === "string" && (plainValue(value) !== value || /^(:|<<$)|[?\t]/.test(value));
  return Object.assign(new Scalar(String(value)), { type: needsQuotes ? Scalar.QUOTE_DOUBLE : Scalar.PLAIN });
}

/** kubectl takes these characters only as escapes, but the library prints them as they are. */
const UNPRINTABLE = /[\x7f-\x9f\u2028\u2029\ufeff\ufffe\uffff]/g;

export function printDocument({ tree, aliases }: Parsed, layout: ToStringOptions): string {
  const anchors = new Map<string | undefined, Node>();
  visit(tree, {
    // If its anchor has changed or is gone, an alias keeps its former value.
    Alias: (_, alias) => (anchors.get(alias.source) === aliases.get(alias)?.node ? undefined : nodeOf(aliases.get(alias)?.value)),
    Value: (_, node) => {
      anchors.set(node.anchor, node);
      if (!isScalar(node) || node.type === "QUOTE_DOUBLE") return;
      const text = String(node.value);
      // The library gets the indentation wrong if a block begins with a space, and the line breaks if it folds.
      if (/^\s/.test(text) || text.search(UNPRINTABLE) >= 0) node.type = "QUOTE_DOUBLE";
      else if (/\n./s.test(text) || (text.includes("\n") && node.type !== "BLOCK_FOLDED")) node.type = "BLOCK_LITERAL";
    },
  });
  const escaped = (letter: string): string => `\\u${letter.charCodeAt(0).toString(16).padStart(4, "0")}`;
  return tree.toString({ ...layout, doubleQuotedAsJSON: true }).replace(UNPRINTABLE, escaped);
}

/** Detects the indentation and bracket style of a YAML text, so that a rewritten document keeps that style. */
export function layoutOf(text: string): ToStringOptions {
  const list = /^( *)[\w-]+:[^\S\n]*\n( *)- /m.exec(text);
  const map = /^( *)[\w./-]+:[^\S\n]*\n( +)[\w./"'-]+:/m.exec(text);
  const count = (pattern: RegExp): number => (text.match(pattern) ?? []).length;
  const indent = map === null ? 2 : Math.max(1, (map[2] ?? "").length - (map[1] ?? "").length);
  return {
    lineWidth: 0,
    indent,
    // Keep unindented lists (`-` directly below the key). The yaml library supports this only with an indent of 2.
    indentSeq: indent !== 2 || list === null || (list[2] ?? "").length > (list[1] ?? "").length,
    // One setting controls the spaces inside both `{ a: b }` and `[ c ]`. If the text has brackets with and without
    // spaces, use the more frequent style.
    flowCollectionPadding: count(/[[{][ \t]+[^\s\]}]/g) > count(/[[{][^\s\]}]/g),
  };
}
