/** Tests the pages of the documentation site. `npm run docs` builds the site and checks all links. */
import { globSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { ROOT } from "../../../scripts/bundle.ts";
import { type Files, sidebarOf, sitePage } from "../../../scripts/site/pages.ts";

const read = (path: string): string => readFileSync(join(ROOT, path), "utf8");
const files: Files = { onSite: new Set(["README.md"]), exists: (path) => path === "cli/main.ts" };

test("the page about charts links to each file of values", () => {
  const linked = [...read("docs/charts/README.md").matchAll(/\]\(([\w-]+\.yaml)\)/g)].map(([, file]) => file);
  expect(linked.toSorted()).toEqual(globSync("*.yaml", { cwd: join(ROOT, "docs/charts") }).toSorted());
});

test("a link to a page stays on the site, and a link to a source file leads to the repository", () => {
  const page = "<!-- run\nx\n-->[a](../README.md#use) [b](../cli/main.ts) [c](https://example.org)";
  expect(sitePage("docs/a.md", page, files)).toBe("[a](./../index.md#use) b [c](https://example.org)");
  expect(sitePage("docs/a.md", page, { ...files, sources: "https://example.org/" })).toContain(
    "[b](https://example.org/cli/main.ts)",
  );
});

test("a link without a target is an error", () => {
  expect(() => sitePage("docs/a.md", "[b](b.md)", files)).toThrow("docs/a.md links to b.md");
});

test("the sidebar begins with the quickstart and has the charts", () => {
  const sidebar = sidebarOf(read("README.md"));
  expect(sidebar[0]?.items[0]?.link).toBe("/docs/quickstart.md");
  expect(sidebar.flatMap(({ items }) => items.map(({ link }) => link))).toContain("/docs/charts/index.md");
});
