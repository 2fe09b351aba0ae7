import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { VERSION } from "../../../cli/version.ts";
import { COPIES, withVersion } from "../../../scripts/manifests/version.ts";

test.for(COPIES)("%s has the version of package.json, and follows it", (file) => {
  const text = readFileSync(file, "utf8");
  const next = withVersion(text, "99.0.0-rc.1");
  expect(next).not.toContain(VERSION);
  expect(withVersion(next), "run `npm run manifests`").toBe(text);
});
