/** Every page and heading of the manual that a link, a message, an alert or a comment names exists. */
import { execFileSync } from "node:child_process";
import { existsSync, readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { expect, test } from "vitest";

const ROOT = join(import.meta.dirname, "..", "..", "..");
const read = (file: string): string => readFileSync(join(ROOT, file), "utf8");

/** These tests make up pages. */
const MADE_UP = [":!test/unit/docs/links.test.ts", ":!test/unit/docs/site.test.ts", ":!test/unit/resume", ":!test/unit/release"];
const filesWith = (text: string, ...paths: string[]): string[] =>
  execFileSync("git", ["grep", "-IlF", text, "--", ...paths], { cwd: ROOT, encoding: "utf8" })
    .trim()
    .split("\n");

const headingsOf = (page: string): string[] =>
  [
    ...read(page)
      .replaceAll(/^ *```.*?^ *```|^<!--.*?-->/gms, "")
      .matchAll(/^#+ (.+)$/gm),
  ].map(([, heading = ""]) => heading);

/** The anchor that GitHub makes from a heading. */
const anchorOf = (heading: string): string =>
  heading
    .toLowerCase()
    .replaceAll(/[^\w\s-]/g, "")
    .replaceAll(/\s/g, "-");

const hasTarget = (path: string, anchor?: string): boolean =>
  existsSync(join(ROOT, path)) && (anchor === undefined || headingsOf(path).map(anchorOf).includes(anchor));

/** A page, and then perhaps `#anchor`, `, "Heading"` or ` under Heading`. */
const MENTION = /(?<![\w-])(docs\/[\w/-]+\.md)(?:#([\w-]+)|, \\?"([A-Z][^"\\]*)\\?"| (?:says )?under ([A-Z]\w+))?/g;

/** Returns the mentions without a target. A quoted heading may be shortened, and may continue in the next line of a comment. */
function brokenMentions(source: string): string[] {
  return [...source.replaceAll(/\n\s*(\*|\/\/|#) /g, " ").matchAll(MENTION)]
    .filter(([, page = "", anchor, quoted, heading = quoted]) => {
      if (!hasTarget(page, anchor)) return true;
      return heading !== undefined && !headingsOf(page).some((one) => one.startsWith(heading));
    })
    .map(([mention]) => mention);
}

test("a missing page, anchor or heading is found", () => {
  const broken = ["docs/none.md", "docs/tls.md#none", 'docs/tls.md, "None"', "docs/runbooks.md under None"];
  const good = ["docs/tls.md", "docs/tls.md#the-secret", 'docs/tls.md, "The\n * Secret"', "docs/runbooks.md under RedisHaDown"];
  expect(brokenMentions([...broken, ...good].join("; "))).toEqual(broken);
});

test("each page and heading that the code names exists", () => {
  const files = filesWith("docs/", ":!docs", ...MADE_UP);
  expect(files).toContain("manifests/overlays/monitoring/prometheus-rule.yaml");
  expect(files.flatMap((file) => brokenMentions(read(file)).map((mention) => `${file}: ${mention}`))).toEqual([]);
});

test("each link in a Markdown file has a target", () => {
  const files = filesWith("](", "*.md");
  expect(files).toContain("docs/design/failover.md");
  const broken = files.flatMap((file) =>
    [...read(file).matchAll(/(?:\]\(|^\[[^\]]+\]: )(?!https?:)([^)\s]+)/gm)].flatMap(([, link = ""]) => {
      const [path = "", anchor] = link.split("#");
      return hasTarget(path === "" ? file : join(dirname(file), path), anchor) ? [] : [`${file}: ${link}`];
    }),
  );
  expect(broken).toEqual([]);
});
