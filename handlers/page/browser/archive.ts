/** Renders the card "Archive": how far the archive reaches, and its time line. */
import { isBehind, keepsMasterless } from "../../../model/archive/states.ts";
import { MARK_WORD, type Mark, timeLine } from "../content/archive.ts";
import { absolute, bytes } from "../content/format.ts";
import type { GroupDetail } from "../wire.ts";
import { h, type Piece } from "./dom.ts";
import { when } from "./elements.ts";
import { glyph } from "./glyphs.ts";

export function archiveView({ archive, restore }: GroupDetail, now: number): Piece | undefined {
  if (archive === undefined) return undefined;
  const { location, recorder, restorableUntil: until, bytes: size, periods } = archive;
  const start = periods?.[0]?.from;
  const reach =
    until !== undefined
      ? [`Restorable until ${absolute(until)}, `, when(until, now)]
      : [recorder === undefined ? "No pod records now." : "New writes are not restorable yet."];
  const sign = keepsMasterless(restore)
    ? glyph("clock", "mute")
    : isBehind(archive, now)
      ? glyph("triangle", "warn")
      : glyph("check", "ok");
  return h(
    "section",
    { class: "card archive", key: "archive", "aria-labelledby": "archive" },
    h("h2", { id: "archive" }, "Archive"),
    h("p", { class: "archive-reach" }, sign, h("span", {}, reach)),
    h("p", { class: "quiet" }, location, size !== undefined && `, ${bytes(size)}`, recorder && `, recorded by ${recorder}`),
    start !== undefined && lineView(timeLine(archive, now), start),
  );
}

/** Each kind has its own height, so that it is known without its colour. */
const SHAPE = { period: { y: 12, height: 16 }, gap: { y: 12, height: 26 }, fork: { y: 0, height: 28 } } as const;

function lineView(marks: readonly Mark[], start: number): Piece[] {
  const rects = marks.map(({ kind, x, width, text }) =>
    h("rect", { class: `archive-${kind}`, x: `${x}%`, width: `${width}%`, ...SHAPE[kind] }, h("title", {}, text)),
  );
  const track = h("rect", { class: "archive-track", width: "100%", ...SHAPE.period });
  const legend = Object.entries(MARK_WORD).map(([kind, word]) => h("span", { class: `archive-${kind}` }, word));
  const times = marks.toSorted((a, b) => a.x - b.x).map(({ text }) => h("li", {}, text));
  return [
    h("svg", { class: "archive-line", role: "img", "aria-label": "Time line of the archive; its times follow" }, track, rects),
    h("p", { class: "archive-ends quiet" }, h("span", {}, absolute(start)), h("span", {}, "now")),
    h("p", { class: "archive-legend" }, legend),
    h("details", {}, h("summary", {}, "Times"), h("ul", {}, times)),
  ];
}
