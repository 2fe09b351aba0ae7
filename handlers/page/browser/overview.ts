/** The list of all groups, the worst state first. */

import { workText } from "../../../model/servers/work.ts";
import { byUrgency, verdictOf } from "../../../model/status/verdict.ts";
import { plural } from "../../../model/text/plural.ts";
import { bytes, duration } from "../content/format.ts";
import { asJudged, spaced, wordOf } from "../content/words.ts";
import type { GroupRow, Overview } from "../wire.ts";
import { h, type Piece } from "./dom.ts";
import { lasting, podName } from "./elements.ts";
import { dots, glyph } from "./glyphs.ts";

export const hrefOf = ({ namespace, cluster }: GroupRow): string =>
  `#/${encodeURIComponent(namespace)}/${encodeURIComponent(cluster)}`;

/** The search field appears if there are at least this many groups. */
const SEARCH_FROM = 6;
/** The list shows at most this many groups, because it is drawn again every second. */
const MAX_ROWS = 100;

/**
 * @param search words that must all be in the namespace, the name, the state or the Warnings of a group
 * @param aged marks a row as stale if the connection is lost. The rows then keep their last order
 */
export function overviewView(
  { groups, replica }: Overview,
  now: number,
  search: string,
  aged: (row: GroupRow) => GroupRow,
): Piece[] {
  if (groups.length === 0) {
    return [
      h("h1", { tabindex: -1, id: "title" }, "Groups"),
      h(
        "section",
        { class: "card empty" },
        h("p", { class: "lead" }, replica.handlers ? "No groups yet." : "The handlers in this pod of redis-ha have not started."),
        h("p", { class: "quiet" }, "A group appears as soon as the first pod of an annotated workload is there:"),
        h("p", {}, h("code", { tabindex: 0 }, "kubectl annotate deployment NAME redis-ha.io/cluster=NAME")),
      ),
    ];
  }
  const all = byUrgency(groups.map((row) => ({ ...asJudged(row), row }))).map(({ row }) => aged(row));
  const sorted = all.filter((row) => matches(row, search));
  return [
    h("h1", { tabindex: -1, id: "title" }, "Groups"),
    h("p", { class: "lead", id: "summary" }, summary(all)),
    ...(groups.length >= SEARCH_FROM || search !== "" ? [searchView(search, sorted.length)] : []),
    h(
      "ul",
      { class: "groups", "aria-describedby": "summary" },
      sorted.slice(0, MAX_ROWS).map((row) => rowView(row, now)),
    ),
  ];
}

function matches(row: GroupRow, search: string): boolean {
  const warnings = (row.warnings ?? []).flatMap((reason) => [reason, spaced(reason)]);
  const text = [`${row.namespace}/${row.cluster}`, wordOf(row).word, ...warnings].join(" ").toLowerCase();
  return search
    .toLowerCase()
    .split(/\s+/)
    .every((word) => text.includes(word));
}

function searchView(search: string, found: number): Piece {
  const count = search === "" ? "" : `${plural(found, "group")} found. `;
  return h(
    "div",
    { class: "search", role: "search" },
    h("input", {
      id: "search",
      type: "search",
      value: search,
      "aria-label": "Search groups",
      placeholder: "Name, namespace, state or warning",
    }),
    h("span", { class: "quiet", role: "status" }, count, found > MAX_ROWS && `The list shows the first ${MAX_ROWS}.`),
  );
}

function summary(groups: readonly GroupRow[]): string {
  const parts = [...Map.groupBy(groups, (row) => wordOf(row).word)].map(([word, same]) => `${same.length} ${word}`);
  return `${plural(groups.length, "group")}: ${parts.join(", ")}.`;
}

function rowView(row: GroupRow, now: number): Piece {
  const word = wordOf(row);
  const { redis, sentinels, master = row.unreached?.pod } = row;
  return h(
    "li",
    { key: `${row.namespace}/${row.cluster}`, class: row.staleSince === undefined ? undefined : "stale" },
    h(
      "a",
      { class: `group ${word.tone}`, href: hrefOf(row) },
      h("span", { class: "group-state" }, glyph(word.shape, word.tone), h("span", {}, word.word)),
      h("span", { class: "group-name" }, h("strong", {}, row.cluster), h("span", { class: "quiet" }, row.namespace)),
      h(
        "span",
        { class: "group-master" },
        h("span", { class: "label" }, "Master"),
        master === undefined ? h("span", { class: "quiet" }, "none") : podName(master),
        row.since === undefined ? undefined : h("span", { class: "quiet" }, lasting(Date.parse(row.since), now)),
      ),
      countView("Redis", redis),
      countView("Sentinels", sentinels),
      h(
        "span",
        { class: "group-lag" },
        h("span", { class: "label" }, "Behind"),
        row.lagBytes === undefined ? "–" : row.lagBytes === 0 ? "in sync" : bytes(row.lagBytes),
      ),
      remarkView(row),
    ),
  );
}

/** A second line for what the state's word does not say: why writes fail, how far a change is, or the Warnings. */
function remarkView(row: GroupRow): Piece | undefined {
  const { intended, work = [], warnings = [], staleSince } = row;
  const { word, tone, answer } = verdictOf(row);
  const remarks = [
    ...(staleSince === undefined ? [] : [`last state: ${word}`]),
    ...(tone === "ok" || answer === "" ? [] : [answer]),
    ...(intended === undefined ? [] : [intended.progress]),
    ...work.map((one) => workText(one, duration)),
    ...(warnings.length === 0 ? [] : [`warnings: ${warnings.map(spaced).join(", ")}`]),
  ];
  return remarks.length === 0 ? undefined : h("span", { class: "group-remark" }, remarks.join("; "));
}

const countView = (label: string, { up, all }: { up: number; all: number }): Piece =>
  h(
    "span",
    { class: "group-count" },
    h("span", { class: "label" }, label),
    h("span", { class: "count" }, all === 0 ? "–" : `${up} of ${all}`, all === 0 ? undefined : dots(up, all)),
  );
