/** Renders the latest Events of a group, newest first. */
import type { Level } from "../../../model/reasons.ts";
import { absolute, clock } from "../content/format.ts";
import { spaced } from "../content/words.ts";
import type { GroupDetail, NewsItem, ServingPod } from "../wire.ts";
import { h, type Piece } from "./dom.ts";
import { glyph } from "./glyphs.ts";

export const newsOf = (group: GroupDetail, news: readonly NewsItem[]): NewsItem[] =>
  news.filter(({ namespace, cluster }) => namespace === group.namespace && cluster === group.cluster);

export function newsView(items: readonly NewsItem[], replica: ServingPod | undefined): Piece {
  const since = replica === undefined ? "" : ` since its pod started, ${absolute(replica.startedAt)}`;
  return h(
    "section",
    { class: "card news-card", "aria-labelledby": "news" },
    h("h2", { id: "news" }, "Events"),
    h("p", { class: "quiet" }, `Reported by redis-ha${since}.`),
    items.length === 0 ? h("p", { class: "quiet" }, "None yet.") : undefined,
    h(
      "div",
      { class: "news", role: "log", "aria-relevant": "additions", "aria-labelledby": "news", tabindex: 0 },
      h("ol", {}, [...items].reverse().map(itemView)),
    ),
  );
}

const itemView = ({ seq, at, reason, message, level }: NewsItem): Piece =>
  h(
    "li",
    { key: seq, class: level, "data-reason": reason },
    h("time", { datetime: new Date(at).toISOString(), title: absolute(at) }, clock(at)),
    h("div", {}, h("strong", {}, mark(level), spaced(reason)), h("p", {}, message)),
  );

function mark(level: Level): Piece | undefined {
  if (level === "info") return undefined;
  return level === "halted" ? glyph("stop", "bad") : glyph("triangle", "warn");
}
