import { globSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { ROOT } from "../../../scripts/bundle/bundle.ts";
import { FOLDER, PAGES } from "../../../scripts/site/reference.ts";

const stored = (name: string) => readFileSync(new URL(name, FOLDER), "utf8");

test.for(Object.entries(PAGES))("docs/reference/%s is current", ([name, text]) => {
  expect(stored(name), "run `npm run docs -- --reference`").toBe(text());
});

test("the reference has every metric of the sources", () => {
  const sources = globSync("**/*.ts", { cwd: ROOT, exclude: ["**/node_modules", "test", "bench"] });
  const names = sources.flatMap((file) => readFileSync(join(ROOT, file), "utf8").match(/(?<=name: ")redis_ha_\w+/g) ?? []);
  expect(names).toContain("redis_ha_events_total");
  expect(names.filter((name) => !stored("metrics.md").includes(`\`${name}\``))).toEqual([]);
});
