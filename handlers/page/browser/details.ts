/** Renders the table of a group's pods. It shows the same facts as the group's diagram, in words and numbers. */
import { memoryText, remarksOf } from "../../../model/status/pod-remarks.ts";
import type { MemberStatus } from "../../../model/status/status.ts";
import { duration, grouped } from "../content/format.ts";
import { lagText } from "../content/picture.ts";
import { downWord } from "../content/words.ts";
import type { GroupDetail } from "../wire.ts";
import { h, type Piece } from "./dom.ts";

const COLUMNS = ["Pod", "Node", "Redis", "Behind", "Keys", "Memory", "Offset", "Sentinel", "Age"] as const;

export function detailsView(group: GroupDetail, now: number): Piece {
  return h(
    "section",
    { class: "card", "aria-labelledby": "details" },
    h("h2", { id: "details" }, "Pods"),
    h(
      "div",
      { class: "wide-table", tabindex: 0, role: "group", "aria-labelledby": "details" },
      h(
        "table",
        { class: "plain" },
        h(
          "thead",
          {},
          h(
            "tr",
            {},
            COLUMNS.map((text) => h("th", { scope: "col", key: text }, text)),
          ),
        ),
        h(
          "tbody",
          {},
          group.members.map((member) => rowView(member, group, now)),
        ),
      ),
    ),
    group.outsiders.length === 0
      ? undefined
      : h("p", { class: "quiet" }, `Pods without redis-ha that exchange data with the group: ${group.outsiders.join(", ")}.`),
  );
}

function rowView(member: MemberStatus, group: GroupDetail, now: number): Piece {
  const { pod, node, redis, createdAt } = member;
  const up = redis?.state === "up" ? redis : undefined;
  return h(
    "tr",
    { key: pod },
    h("th", { scope: "row", class: "wraps mono" }, pod),
    h("td", { class: "wraps" }, node ?? "–"),
    h("td", { class: "wraps" }, [redis === undefined ? "–" : roleText(member, group), ...remarksOf(member)].join(", ")),
    h("td", {}, (up?.role === "replica" ? lagText(up) : undefined) ?? "–"),
    h("td", { class: "number" }, up === undefined ? "–" : grouped(up.keys)),
    h("td", { class: "wraps" }, up?.memory === undefined ? "–" : memoryText(up.memory)),
    h("td", { class: "number" }, up === undefined ? "–" : grouped(up.offset)),
    h("td", { class: "wraps" }, sentinelText(member, group)),
    h("td", { class: "number" }, duration(now - createdAt)),
  );
}

function roleText({ pod, redis }: MemberStatus, group: GroupDetail): string {
  if (redis === undefined) return "–";
  if (redis.state !== "up") return downWord(redis.state);
  if (redis.role === "master") return pod === group.master ? "master" : "reports master, not confirmed";
  if (redis.of === undefined) return "waits for a master";
  return redis.of === group.master ? "replica" : `replica of ${redis.of}`;
}

function sentinelText({ sentinel }: MemberStatus, { master }: GroupDetail): string {
  if (sentinel === undefined) return "–";
  if (sentinel.state !== "up") return downWord(sentinel.state);
  return master !== undefined && sentinel.names === master ? "agrees" : `names ${sentinel.names ?? "no master"}`;
}
