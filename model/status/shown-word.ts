/** Some released values of the JSON output differ from the manual's term. Text for people has the term. */

const TERMS: ReadonlyMap<string, string> = new Map([
  ["handover", "switchover"],
  ["copying", "full sync"],
]);

export const shownWord = (value: string): string => TERMS.get(value) ?? value;
