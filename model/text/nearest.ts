/** Finds the name that a person probably meant ("Did you mean"). */
import { distance as editDistance } from "fastest-levenshtein";

/**
 * The name with the smallest edit distance to `word`; undefined if that distance is more than half of the word's
 * length.
 */
export function nearestName(word: string, names: readonly string[]): string | undefined {
  let best: string | undefined;
  let bestDistance = Math.floor(word.length / 2) + 1;
  for (const name of names) {
    const distance = editDistance(word, name);
    if (distance < bestDistance) {
      best = name;
      bestDistance = distance;
    }
  }
  return best;
}
