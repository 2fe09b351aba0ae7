/** Draws the lines of a terminal session as an animated SVG. Pure. */
import { stripVTControlCharacters } from "node:util";

export interface Printed {
  /** milliseconds since the start of the session */
  readonly ms: number;
  /** one line, with the colours of output.ts */
  readonly text: string;
}

const PX = { font: 13, column: 7.9, row: 17, margin: 16 };
const MAX_PAUSE_MS = 700;
/** Each CSS class is named after its ANSI colour code. A viewer without animations shows all lines at once. */
const STYLE = `text{font:${PX.font}px ui-monospace,Menlo,Consolas,"DejaVu Sans Mono",monospace;fill:#d0d7de;white-space:pre}
.c1{font-weight:bold;fill:#fff}.c2{fill:#9198a1}.c31{fill:#ff7b72}.c32{fill:#56d364}
@keyframes print{from{opacity:0}}
@media(prefers-reduced-motion:no-preference){text{animation:print .1s backwards}}`;

function spans(text: string): string {
  const [plain = "", ...coloured] = text.replaceAll("&", "&amp;").replaceAll("<", "&lt;").split("\u001b[");
  return plain + coloured.map((part) => part.replace(/^(\d+)m(.*)/, '<tspan class="c$1">$2</tspan>')).join("");
}

/** Returns the SVG. The lines appear at their times, but long pauses are shortened. */
export function terminalSvg(title: string, lines: readonly Printed[]): string {
  const columns = Math.max(...lines.map(({ text }) => stripVTControlCharacters(text).length));
  const [width, height] = [columns * PX.column, lines.length * PX.row].map((size) => Math.ceil(size) + 2 * PX.margin);
  let delayMs = 0;
  const rows = lines.map(({ ms, text }, row) => {
    delayMs += Math.round(Math.min(MAX_PAUSE_MS, ms - (lines[row - 1]?.ms ?? ms)));
    const y = PX.margin + PX.font + row * PX.row;
    return `<text x="${PX.margin}" y="${y}" style="animation-delay:${delayMs}ms">${spans(text)}</text>`;
  });
  return `<svg xmlns="http://www.w3.org/2000/svg" width="${width}" height="${height}" viewBox="0 0 ${width} ${height}" xml:space="preserve">
<title>${spans(title)}</title>
<style>${STYLE}</style>
<rect width="100%" height="100%" rx="8" fill="#0d1117"/>
${rows.join("\n")}
</svg>
`;
}
