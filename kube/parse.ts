/** Parses answers of the API server in short steps, so that a tenant's large objects do not delay a failover. */
import { setImmediate as nextTurn } from "node:timers/promises";
import { parseJson, scan, withoutLongValues } from "../model/limits/long-values.ts";

/**
 * The maximum number of JSON values to parse in one step. The webhook allows only 20,000 values in an object. This
 * limit is higher because a pod grows after admission, for example when it gets a status.
 */
const MAX_VALUES = 30_000;
/** A text with fewer characters than this is parsed in one step. */
const SHORT_TEXT = 128 * 1024;

/** How deeply an object is nested in the JSON of an answer. */
export const DEPTH = { alone: 1, inEvent: 2, inList: 3 } as const;

/**
 * Parses one object. In a long text, second-level lists and maps such as `metadata.labels` share a budget of
 * MAX_VALUES values. A large list or map that does not fit is emptied. trim.ts also empties oversized fields.
 */
export function parseObject(text: string, depth: number = DEPTH.alone): unknown {
  if (text.length < SHORT_TEXT) return parseJson(text);
  const short = withoutLongValues(text, depth + 2, inAll(MAX_VALUES));
  // If too many values remain, also empty the top-level fields, such as the `data` of a Secret.
  return parseJson(
    short.values > 2 * MAX_VALUES ? withoutLongValues(short.text, depth + 1, inAll(2 * MAX_VALUES)).text : short.text,
  );
}

const inAll = (all: number): { each: number; all: number } => ({ each: all, all });

/**
 * Parses a long list item by item, and yields to the event loop in between.
 * @param onItem receives the items of a long list one by one, to save memory. `items` in the result is then empty
 */
export async function parseList(text: string, onItem?: (item: unknown) => void): Promise<unknown> {
  const found: { readonly start: number; readonly end: number; readonly values: number }[] = [];
  if (text.length >= SHORT_TEXT) scan(text, DEPTH.inList, (start, end, values) => found.push({ start, end, values }));
  const [first, last] = [found[0], found.at(-1)];
  if (first === undefined || last === undefined) return parseJson(text);
  const items: unknown[] = [];
  const take = onItem ?? ((item: unknown) => items.push(item));
  let inStep = 0;
  for (const { start, end, values } of found) {
    inStep += values;
    if (inStep > MAX_VALUES) {
      await nextTurn();
      inStep = values;
    }
    take(parseObject(text.slice(start, end)));
  }
  return { ...(parseJson(text.slice(0, first.start) + text.slice(last.end)) as object), items };
}
