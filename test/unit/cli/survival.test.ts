/** Status, doctor, page and metrics give the same answer about a crowded group. */
import { Registry } from "prom-client";
import { expect, test } from "vitest";
import { examine } from "../../../cli/doctor/examine.ts";
import { fromHandlers } from "../../../cli/status/from-handlers.ts";
import { renderGroup, renderList } from "../../../cli/status/render.ts";
import { PLAIN } from "../../../cli/terminal.ts";
import { pictureOf } from "../../../handlers/page/content/picture.ts";
import { verdictOf } from "../../../handlers/page/content/verdict.ts";
import { registerGroupMetrics } from "../../../handlers/status/group-metrics.ts";
import { groupStatus } from "../../../handlers/status/group-status.ts";
import { SPREAD } from "../../../model/timing.ts";
import { WHOLE } from "../../monitoring/exposition.ts";
import { viewOf } from "../../page/group-view.ts";
import { START } from "../../scenarios/words.ts";
import { healthy } from "./doctor-facts.ts";

const sample = { namespace: "shop", cluster: "cache", situation: WHOLE, nodes: { a: 1, b: 2, c: 2 } };
const view = viewOf(sample, START, viewOf(sample, START - SPREAD.calmMs).memory);
const status = groupStatus(view);
const printed = fromHandlers(status, START);
const HELP = "uncordon, repair or add another node";

test("status keeps the state, and adds the answer to its first line", () => {
  const lines = renderGroup(printed, PLAIN, START);
  expect(lines[0]).toBe("shop/cache  ok  takes writes; would not survive the loss of node worker-2");
  expect(lines.filter((line) => line.includes(HELP))).toHaveLength(1);
  expect(renderList([printed], PLAIN, START).at(-1)).toContain(HELP);
});

test("doctor warns", () => {
  const found = examine({ ...healthy(), groups: [printed] }).filter(({ check }) => check === "survival");
  expect(found).toMatchObject([{ level: "warning", message: expect.stringContaining("worker-2"), mend: HELP }]);
});

test("the page warns, and marks the node in its picture", () => {
  expect(verdictOf(status, [])).toMatchObject({
    state: { word: "ok", tone: "warn" },
    notes: [{ message: expect.stringContaining(HELP) }],
  });
  expect(pictureOf(status).cards[1]?.places).toEqual([
    { text: "node worker-2", isCrowded: true },
    { text: "zone eu-west-1b", isCrowded: false },
  ]);
});

test("the metrics show it", async () => {
  const registry = new Registry();
  registerGroupMetrics(registry, () => [view]);
  const text = await registry.metrics();
  expect(text).toContain('redis_ha_group_survives_node_loss{namespace="shop",group="cache"} 0');
  expect(text).toContain('redis_ha_group_risk{namespace="shop",group="cache",kind="node",level="warning"} 1');
});
