/**
 * Renders the summary of a group: its state, its master, the time and the reason of the last change of master, any loss
 * of data, and advice for the user.
 */
import { absolute, sentence } from "../content/format.ts";
import { messageParts } from "../content/message-commands.ts";
import type { Verdict } from "../content/verdict.ts";
import { spaced } from "../content/words.ts";
import { h, type Piece } from "./dom.ts";
import { badge, command, inlineCommand, when } from "./elements.ts";
import { glyph } from "./glyphs.ts";

export function verdictView(verdict: Verdict, now: number): Piece {
  const { state, headline, master, lastMaster, since, why, loss } = verdict;
  return h(
    "section",
    { class: `card verdict ${state.tone}`, "aria-labelledby": "verdict", "data-state": state.word },
    h(
      "div",
      { role: "status" },
      h("h2", { id: "verdict", class: "verdict-state" }, badge(state), h("span", { class: "headline" }, headline)),
    ),
    verdict.work.length === 0 ? undefined : h("div", { class: "work" }, ...verdict.work.map(workView)),
    h(
      "dl",
      { class: "answers" },
      answer(
        "Master",
        master === undefined ? h("span", { class: "big" }, "None") : h("span", { class: "big mono" }, master),
        lastMaster === undefined ? undefined : `The last master was ${lastMaster}.`,
      ),
      answer(
        master === undefined ? "No master since" : "Since",
        since === undefined ? h("span", { class: "big quiet" }, "–") : h("span", { class: "big" }, when(since, now)),
        since === undefined ? undefined : absolute(since),
      ),
      answer(
        "Why",
        h("span", { class: "big" }, why === undefined ? "–" : spaced(why.reason)),
        why === undefined ? undefined : `${why.text}${why.cause === undefined ? "" : ` ${sentence(why.cause)}`}`,
      ),
      answer(
        "Data lost",
        h("span", { class: `big loss-${loss?.kind ?? "other"}` }, loss === undefined ? "–" : loss.short),
        loss?.text,
      ),
    ),
  );
}

const workView = ({ text, percent }: Verdict["work"][number]): Piece =>
  h(
    "p",
    {},
    h("progress", { max: "100", "aria-hidden": "true", ...(percent !== undefined && { value: String(percent) }) }),
    " ",
    text,
  );

const answer = (question: string, value: Piece, detail: string | undefined): Piece =>
  h(
    "div",
    { key: question },
    h("dt", {}, question),
    h("dd", {}, value, detail === undefined || detail === "" ? undefined : h("p", { class: "quiet" }, detail)),
  );

const messageView = (message: string, namespace: string): Piece[] =>
  messageParts(message, namespace).map(({ text, command: found }) =>
    found ? inlineCommand(text, found.risky) : h("span", {}, text),
  );

/** The card "What to do", with the group's notes and advice. Shows "Nothing." if there are none. */
export function todoView({ state, advice, notes, isStale }: Verdict, namespace: string): Piece {
  const calm = advice.length === 0 && notes.length === 0;
  return h(
    "section",
    { class: `card todo ${calm ? "calm" : state.tone}`, "aria-labelledby": "todo" },
    h("h2", { id: "todo" }, "What to do"),
    calm &&
      h("p", { class: "nothing" }, isStale ? [glyph("question", "mute"), "Not known."] : [glyph("check", "ok"), "Nothing."]),
    notes.map(({ reason, message, level }) =>
      h(
        "p",
        { class: `note ${level}`, key: `${reason}${message}` },
        h("strong", {}, spaced(reason)),
        " ",
        h("span", { class: "message" }, messageView(message, namespace)),
      ),
    ),
    advice.map(({ text, commands }) =>
      h(
        "div",
        { class: "advice", key: text },
        h("p", { class: "advice-text" }, text),
        commands.map((one) => command(one.label, one.text, one.risky)),
      ),
    ),
  );
}
