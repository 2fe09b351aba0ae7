/**
 * The status page. It keeps the latest messages from the server, and redraws when they change. It also redraws once a
 * second, to update relative times. In this file, "replica" means the pod of redis-ha that serves the page.
 */

import { pictureOf } from "../content/picture.ts";
import { type Banner, bannerOf, hasOtherLeader, isLive, replicaText, staleBanner } from "../content/stale-banner.ts";
import { verdictOf } from "../content/verdict.ts";
import { wordOf } from "../content/words.ts";
import { type GroupDetail, NEWS_KEPT, type NewsItem, type Overview } from "../wire.ts";
import { archiveView } from "./archive.ts";
import { changesView, historyView } from "./changes.ts";
import { Stream } from "./connection.ts";
import { copyOnClick } from "./copy-button.ts";
import { detailsView } from "./details.ts";
import { h, type Piece, render } from "./dom.ts";
import { newsOf, newsView } from "./news.ts";
import { overviewView } from "./overview.ts";
import { moveArrows, pictureView } from "./picture.ts";
import { startTheme } from "./theme.ts";
import { todoView, verdictView } from "./verdict.ts";

const byId = (id: string): HTMLElement => {
  const found = document.getElementById(id);
  if (found === null) throw new Error(`the page has no #${id}`);
  return found;
};

let overview: Overview | undefined;
/** the selected group; undefined until its first message arrives, and null if this replica has no such group */
let group: GroupDetail | null | undefined;
let news: readonly NewsItem[] = [];
/** the start time of the replica's process; used to detect a restart, which resets the sequence numbers in `news` */
let startedAt = 0;
/** the replica's clock minus the browser's, in ms */
let ahead = 0;
/** the ID of the timer or animation frame for the next redraw, or 0 if no redraw is scheduled */
let nextDraw = 0;
/** true after the user opens another view; `drawNow` then focuses the title, so a screen reader continues there */
let shouldFocusTitle = false;
/** the text in the search field of the overview */
let search = "";

/** Returns `namespace/cluster` from the URL fragment; undefined for the overview. Valid names need no URL decoding. */
function chosen(): string | undefined {
  const [, namespace, cluster] = location.hash.split("/");
  return namespace && cluster ? `${namespace}/${cluster}` : undefined;
}

const stream = new Stream({
  overview: (message) => {
    ahead = message.at - Date.now();
    if (message.replica.startedAt !== startedAt) news = [];
    startedAt = message.replica.startedAt;
    overview = message;
    draw();
  },
  group: (message) => {
    if (`${message.namespace}/${message.cluster}` !== chosen()) return;
    group = message.group;
    draw();
  },
  news: (items) => {
    const newest = news.at(-1)?.seq ?? 0;
    news = [...news, ...items.filter(({ seq }) => seq > newest)].slice(-NEWS_KEPT);
    draw();
  },
  tick: ({ at }) => {
    ahead = at - Date.now();
    draw();
  },
  changed: draw,
});

/** Combines many messages into one redraw. A hidden page is redrawn by a timer, because it gets no animation frames. */
function draw(): void {
  if (nextDraw !== 0) return;
  nextDraw = document.hidden ? setTimeout(drawNow, 50) : requestAnimationFrame(drawNow);
}

function drawNow(): void {
  nextDraw = 0;
  const now = Date.now();
  const serverNow = now + ahead;
  const live = isLive(stream.connection, now);
  const wanted = chosen();
  const banner = bannerOf(stream.connection, overview?.replica, now);
  render(byId("banner"), banner === undefined ? [] : [bannerView(banner)]);
  render(byId("live"), liveView(live));
  const main = byId("main");
  main.classList.toggle("old", !live && overview !== undefined);
  const focused = document.activeElement;
  const aged = <Group>(one: Group): Group => (live ? one : { staleSince: stream.connection.heardAt, ...one });
  const shown = group && aged(group);
  if (wanted !== undefined) render(main, groupView(wanted, shown, serverNow, live));
  else if (overview === undefined) render(main, waiting());
  else render(main, overviewView(overview, serverNow, search, aged));
  // A row that has moved has lost the focus.
  if (focused instanceof HTMLElement && focused !== document.activeElement) focused.focus({ preventScroll: true });
  moveArrows(main);
  document.title = wanted !== undefined && shown ? `${wordOf(shown).word} · ${shown.cluster} · redis-ha` : "redis-ha";
  const title = document.getElementById("title");
  if (shouldFocusTitle && title !== null) {
    shouldFocusTitle = false;
    title.focus({ preventScroll: true });
  }
}

const waiting = (): Piece[] => [h("p", { class: "lead quiet", role: "status" }, "Waiting for the first answer…")];

const bannerView = ({ tone, text }: Banner): Piece => h("p", { class: `banner ${tone}`, role: "alert" }, text);

function liveView(live: boolean): Piece[] {
  const replica = overview?.replica;
  if (replica === undefined) return [h("span", { class: "pill mute" }, h("span", { class: "dot" }), "Not connected")];
  const { short, long } = replicaText(replica);
  return [
    h("span", { class: `pill ${live ? "ok" : "bad"}`, title: long }, h("span", { class: "dot" }), live ? "Live" : "Lost"),
    h(
      "span",
      { class: "replica" },
      h("span", { class: "mono" }, replica.pod),
      h("span", { class: "quiet", "data-leads": String(replica.leads) }, short),
    ),
  ];
}

function groupView(wanted: string, group: GroupDetail | null | undefined, now: number, live: boolean): Piece[] {
  const back = h("p", { class: "back" }, h("a", { href: "#/" }, "← All groups"));
  if (group === undefined) return [back, ...waiting()];
  if (group === null) {
    return [
      back,
      h("h1", { tabindex: -1, id: "title" }, wanted.split("/")[1] ?? ""),
      h(
        "p",
        { class: "lead" },
        `redis-ha knows no group ${wanted}. The group may be deleted, or its first pod does not exist yet.`,
      ),
    ];
  }
  const items = newsOf(group, news);
  const verdict = verdictOf(group);
  const stale = live ? staleBanner(group) : undefined;
  return [
    back,
    h(
      "h1",
      { tabindex: -1, id: "title" },
      h("span", {}, group.cluster),
      h("span", { class: "quiet namespace" }, `in ${group.namespace}`),
    ),
    ...(stale === undefined ? [] : [bannerView(stale)]),
    h(
      "div",
      { class: `group-page${stale === undefined ? "" : " old"}` },
      verdictView(verdict, now),
      todoView(verdict, group.namespace),
      pictureView(pictureOf(group), group, !live || stale !== undefined),
      newsView(items, overview?.replica),
      archiveView(group, now),
      changesView(group, now),
      historyView(group, now),
      detailsView(group, now),
    ),
  ];
}

function navigate(): void {
  group = undefined;
  news = [];
  stream.open(chosen());
  draw();
}

addEventListener("hashchange", () => {
  navigate();
  scrollTo(0, 0);
  shouldFocusTitle = true;
});
addEventListener("input", ({ target }) => {
  if (target instanceof HTMLInputElement && target.id === "search") search = target.value;
  draw();
});
addEventListener("resize", draw);
// Draw immediately when the tab is hidden or shown. `draw` may be waiting for an animation frame, and hidden tabs get
// none.
document.addEventListener("visibilitychange", drawNow);
for (const name of ["visibilitychange", "pointerdown", "keydown"])
  document.addEventListener(name, () => {
    if (!document.hidden) stream.resume();
  });
byId("skip").addEventListener("click", (event) => {
  // Do not follow the link: it would replace the URL fragment, which names the selected group.
  event.preventDefault();
  byId("main").focus();
});
copyOnClick(document);
startTheme(byId("theme"));
setInterval(() => {
  stream.check(hasOtherLeader(overview?.replica));
  draw();
}, 1000);
navigate();
