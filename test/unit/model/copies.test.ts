import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { MODEL_COPIES, withCopies } from "../../../scripts/manifests/model-copies.ts";

test.for(Object.entries(MODEL_COPIES))("%s has the values of model/, and follows them", ([path, copies]) => {
  const text = readFileSync(new URL(`../../../${path}`, import.meta.url), "utf8");
  expect(withCopies(text, copies), "run `npm run manifests`").toBe(text);
  for (const [place] of copies) {
    const stale = withCopies(text, [[place, 987]]);
    expect(stale).not.toBe(text);
    expect(withCopies(stale, copies)).toBe(text);
  }
});

test("a value whose place is gone is an error", () => {
  expect(() => withCopies("PORT=1", [[/(?<=HOST=).*/g, "a"]])).toThrow("nothing matches");
});
