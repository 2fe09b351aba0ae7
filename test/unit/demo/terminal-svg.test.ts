import { expect, test } from "vitest";
import { terminalSvg } from "../../../scripts/demo/terminal-svg.ts";

test("the picture has the colours, escapes markup, and shortens only long pauses", () => {
  const svg = terminalSvg("demo", [
    { ms: 0, text: "a <b> & \u001b[32mready\u001b[0m" },
    { ms: 100, text: "soon" },
    { ms: 60_000, text: "late" },
  ]);
  expect(svg).toContain('a &lt;b> &amp; <tspan class="c32">ready</tspan>');
  expect(svg).not.toContain("\u001b");
  expect(svg.match(/(?<=delay:)\d+/g)).toEqual(["0", "100", "800"]);
});
