/** Matches labels against a label selector (metav1.LabelSelector). Pure. */
import { readOnce } from "../model/derived.ts";

export type Labels = Readonly<Record<string, string>>;

interface Expression {
  readonly key: string;
  readonly operator: string;
  readonly values?: readonly string[];
}

export interface Selector {
  readonly matchLabels?: Labels;
  readonly matchExpressions?: readonly Expression[];
}

/** Returns the label keys, cached. Every round compares the same selectors, which can have thousands of labels. */
const keysOf = readOnce((labels: Labels) => Object.keys(labels));

/**
 * Whether the selector matches the labels. An empty or absent selector matches everything, as in a NetworkPolicy. In a
 * PodDisruptionBudget an absent selector matches nothing, so callers must check for that case first.
 */
export function selects(selector: Selector | undefined, labels: Labels): boolean {
  const wanted = selector?.matchLabels;
  if (wanted !== undefined && keysOf(wanted).some((key) => labels[key] !== wanted[key])) return false;
  return (selector?.matchExpressions ?? []).every(({ key, operator, values = [] }) => {
    const value = Object.hasOwn(labels, key) ? labels[key] : undefined;
    if (operator === "Exists") return value !== undefined;
    if (operator === "DoesNotExist") return value === undefined;
    if (operator === "In") return value !== undefined && values.includes(value);
    return value === undefined || !values.includes(value);
  });
}

/** Formats the selector for the query parameter `labelSelector`. Sorts the terms, so that results are comparable. */
export function selectorText({ matchLabels = {}, matchExpressions = [] }: Selector): string {
  const labels = Object.entries(matchLabels).map(([key, value]) => `${key}=${value}`);
  const expressions = matchExpressions.map(({ key, operator, values = [] }) => {
    if (operator === "Exists") return key;
    return operator === "DoesNotExist" ? `!${key}` : `${key} ${operator.toLowerCase()} (${values.join(",")})`;
  });
  return [...labels, ...expressions].sort().join(",");
}

/**
 * The maximum number of label comparisons in one pass over a group. Ten pods and 1,000 typical selectors need fewer.
 */
const MAX_COMPARISONS = 50_000;

const termsOf = readOnce(({ matchLabels = {}, matchExpressions = [] }: Selector): number =>
  matchExpressions.reduce((sum, { values = [] }) => sum + 1 + values.length, Object.keys(matchLabels).length),
);

/** Whether matching these selectors against this many pods would take too long. A tenant controls both numbers. */
export const areCostly = (selectors: readonly (Selector | undefined)[], pods: number): boolean =>
  pods * selectors.reduce((sum, one) => sum + 1 + (one === undefined ? 0 : termsOf(one)), 0) > MAX_COMPARISONS;

/** The query for objects with these labels. */
export const withLabels = (matchLabels: Labels): { labelSelector: string } => ({ labelSelector: selectorText({ matchLabels }) });
