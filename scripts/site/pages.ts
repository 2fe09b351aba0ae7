/** Turns the repository's Markdown into the pages and the sidebar of the site. Pure. */
import { dirname, join } from "node:path/posix";

export interface Files {
  /** the pages and pictures of the site, by their paths in the repository */
  readonly onSite: ReadonlySet<string>;
  readonly exists: (path: string) => boolean;
  /** the address at which readers can browse the repository */
  readonly sources?: string | undefined;
}

export interface Section {
  readonly text: string;
  readonly items: readonly { readonly text: string; readonly link: string }[];
}

const RELATIVE_LINK = /\[([^[\]]+)\]\((?!\w+:)([^)#\s]+)(#[^)\s]*)?\)/g;

/** The path of a file on the site. A README is the first page of its folder. */
export const sitePath = (path: string): string => path.replace(/README\.md$/, "index.md");

/**
 * Returns a page with links that work on the site. A link to a file that is not on the site leads to `sources`, or
 * becomes plain text if `sources` is not set.
 * @throws Error if a link has no target
 */
export function sitePage(path: string, markdown: string, { onSite, exists, sources }: Files): string {
  // Remove HTML comments: they contain commands for the tests, which the site's search must not find.
  return markdown
    .replaceAll(/^<!--.*?-->/gms, "")
    .replaceAll(RELATIVE_LINK, (_, text: string, link: string, anchor: string = "") => {
      const target = join(dirname(path), link);
      if (onSite.has(target)) return `[${text}](./${sitePath(link)}${anchor})`;
      if (!exists(target)) throw new Error(`${path} links to ${link}, which does not exist`);
      return sources === undefined ? text : `[${text}](${sources.replace(/\/$/, "")}/${target}${anchor})`;
    });
}

/** A bold item of a list, and the items that are indented below it. */
const PART = /^- \*\*(.+)\*\*\n((?: {2}- .+\n)+)/gm;

/** The page that lists all others. */
export const CONTENTS = "docs/README.md";

export function sidebarOf(contents: string): Section[] {
  const parts = [...contents.matchAll(PART)];
  return parts.map(([, text = "", links = ""]) => ({ text, items: pagesIn(links) }));
}

const pagesIn = (markdown: string): Section["items"] =>
  [...markdown.matchAll(RELATIVE_LINK)]
    .map(([, text = "", link = ""]) => ({ text, link: join("/", dirname(CONTENTS), sitePath(link)) }))
    .filter(({ link }) => link.endsWith(".md"));
