/** Writes the table of docs/annotations.md from model/settings/annotation-table.ts. */
import { readFileSync, writeFileSync } from "node:fs";
import { TABLE } from "../../model/settings/annotation-table.ts";
import { table } from "./markdown.ts";

export const ANNOTATIONS_PAGE = new URL("../../docs/annotations.md", import.meta.url);
const MARKER = "<!-- Made by `npm run docs -- --reference` from model/settings/annotation-table.ts. -->";

const cell = (text: string): string => text.replaceAll("|", "\\|");

/** Returns the page with the current table below the marker. */
export function withAnnotationRows(page: string): string {
  const blocks = page.split("\n\n");
  const at = blocks.indexOf(MARKER);
  if (at < 0 || !blocks[at + 1]?.startsWith("|")) throw new Error(`docs/annotations.md has no table below ${MARKER}`);
  const rows = Object.values(TABLE).map(({ key, allowed, defaultText, description }) =>
    [`\`${key}\``, allowed, defaultText, description].map(cell),
  );
  return blocks.with(at + 1, table(["annotation", "allowed", "default", "what it does"], rows)).join("\n\n");
}

export const writeAnnotationRows = (): void =>
  writeFileSync(ANNOTATIONS_PAGE, withAnnotationRows(readFileSync(ANNOTATIONS_PAGE, "utf8")));
