/** Elements that several views use. */
import { absolute, ago, duration } from "../content/format.ts";
import type { StateWord } from "../content/words.ts";
import { h, type Piece } from "./dom.ts";
import { glyph } from "./glyphs.ts";

/**
 * Shows a relative time, with the absolute time as a tooltip. `now` must come from the clock of the redis-ha pod that
 * serves the page.
 */
export const when = (at: number, now: number): Piece =>
  h("time", { datetime: new Date(at).toISOString(), title: absolute(at) }, ago(at, now));

export const badge = ({ word, tone, shape }: StateWord): Piece =>
  h("span", { class: `state ${tone}` }, glyph(shape, tone), h("span", {}, word));

/** How many characters at the end of a pod's name are always shown. They distinguish the pods of one workload. */
const TAIL = 6;

/** A pod's name. If space is short, the middle is cut out, never the end. */
export const podName = (name: string): Piece =>
  name.length <= TAIL * 2
    ? h("span", { class: "mono name", title: name }, h("span", {}, name))
    : h("span", { class: "mono name", title: name }, h("span", {}, name.slice(0, -TAIL)), h("span", {}, name.slice(-TAIL)));

/** Shows a duration such as "for 12 s", with its start time as a tooltip. */
export const lasting = (since: number, now: number): Piece =>
  h("time", { datetime: new Date(since).toISOString(), title: `since ${absolute(since)}` }, `for ${duration(now - since)}`);

/** A command with a button that copies it. */
export const command = (label: string, text: string, risky: boolean): Piece =>
  h(
    "div",
    { class: `command${risky ? " risky" : ""}`, key: text },
    h("p", { class: "command-label" }, label, risky ? h("span", { class: "tag" }, "cannot be undone") : undefined),
    h("div", { class: "command-line" }, h("code", { tabindex: 0, "aria-label": `Command: ${text}` }, text), copyButton(text)),
  );

/** A command within a sentence. */
export const inlineCommand = (text: string, risky: boolean): Piece =>
  h(
    "span",
    { class: `inline-command${risky ? " risky" : ""}` },
    h("code", {}, text),
    copyButton(text),
    risky ? h("span", { class: "tag" }, "cannot be undone") : undefined,
  );

const copyButton = (text: string): Piece =>
  h("button", { type: "button", class: "copy", "data-copy": text, "aria-label": `Copy: ${text}` }, "Copy");
