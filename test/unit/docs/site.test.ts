/** Tests the pages of the documentation site. `npm run docs` builds the site and checks all links. */
import { globSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { ROOT } from "../../../scripts/bundle/bundle.ts";
import { CONTENTS, type Files, sidebarOf, sitePage, sitePath } from "../../../scripts/site/pages.ts";

const read = (path: string): string => readFileSync(join(ROOT, path), "utf8");
const files: Files = { onSite: new Set(["README.md"]), exists: (path) => path === "cli/main.ts" };

test("the page about charts links to each file of values", () => {
  const linked = [...read("docs/gitops.md").matchAll(/\]\(charts\/([\w-]+\.yaml)\)/g)].map(([, file]) => file);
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

const contents = read(CONTENTS);
const pagesOfContents = [...contents.matchAll(/- \[.*\]\((\S+\.md)\)/g)].map(([, page]) => `docs/${page}`);

test("the sidebar begins with the quickstart, and has every page of the contents", () => {
  const links = sidebarOf(contents).flatMap(({ items }) => items.map(({ link }) => link));
  expect(links[0]).toBe("/docs/quickstart.md");
  expect(links).toEqual(pagesOfContents.map((page) => `/${sitePath(page)}`));
});

test("the contents have every page of the manual", () => {
  const pages = globSync(["docs/*.md", "docs/{reference,design}/*.md"], { cwd: ROOT });
  expect(pages.filter((page) => !pagesOfContents.includes(page))).toEqual([CONTENTS]);
});
