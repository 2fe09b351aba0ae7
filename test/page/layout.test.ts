/** Tests in a real Chromium that a laptop shows a group in trouble whole: each column, each step, and each command. */
import fastify from "fastify";
import type { Browser, Page } from "playwright-core";
import { afterAll, beforeAll, expect, test } from "vitest";
import { servePage } from "../../handlers/page/server/routes.ts";
import { REASON } from "../../model/reasons.ts";
import { FULL, type Info } from "../monitoring/views.ts";
import { accessibilityProblems } from "./axe.ts";
import { openBrowser } from "./browser.ts";
import { sampleFeed } from "./feed.ts";
import { handover, viewOf } from "./group-view.ts";
import { openPage } from "./open.ts";

/** Names as long as those of a Helm release. */
const [A, B, C] = ["x8k2a", "m4t7b", "q9w3c"].map((end) => `checkout-production-redis-6f9d7b5c4d-${end}`) as [
  string,
  string,
  string,
];
const LOGS = `kubectl -n shop logs ${B} -c redis --previous`;

const app = fastify({ forceCloseConnections: true });
let browser: Browser;
let address: string;
let info: Info = FULL;

function troubled(now: number): ReturnType<typeof viewOf> {
  const view = viewOf(
    {
      namespace: "shop",
      cluster: "cache",
      nodes: { [A]: 1, [B]: 2, [C]: 3 },
      info: { [A]: info, [B]: info, [C]: info },
      situation: {
        redis: { [A]: "master 184220113000 keys=4821100", [B]: `replica ${A} 184220113000`, [C]: `replica ${A} 184220110000` },
        sentinels: { [A]: `${A} 7`, [B]: `${A} 7`, [C]: `${A} 7` },
        service: { selects: A, record: `${A} epoch 7` },
      },
      since: { at: now - 60_000, reason: REASON.HandedOver },
      timelines: [handover(now - 60_000, C, A)],
    },
    now,
  );
  return {
    ...view,
    standing: [{ reason: REASON.ServerKilled, message: `pod ${B} was killed. What helps: read its log: ${LOGS}` }],
  };
}

beforeAll(async () => {
  servePage(app, { ...sampleFeed(Date.now()), groups: () => [troubled(Date.now())] });
  address = `${await app.listen({ port: 0, host: "127.0.0.1" })}/`;
  browser = await openBrowser();
});

afterAll(async () => {
  await browser.close();
  await app.close();
});

/** The texts of the elements that are wider than the room that they have. */
const cutOff = async (page: Page, selector: string): Promise<string[]> =>
  await page
    .locator(selector)
    .evaluateAll((all) => all.filter((one) => one.scrollWidth > one.clientWidth).map((one) => one.textContent));

test("at 1280 px no column, step or command is cut off", async () => {
  const { page, close } = await openPage(browser, `${address}#/shop/cache`);
  await page.waitForSelector(".steps .meaning");
  expect(await cutOff(page, ".wide-table, .steps tbody th, .todo code")).toEqual([]);
  expect(await accessibilityProblems(page)).toEqual([]);
  await close();
});

test("a command in a warning can be copied", async () => {
  const { page, close } = await openPage(browser, `${address}#/shop/cache`, {
    permissions: ["clipboard-read", "clipboard-write"],
  });
  await page.locator(`.note [data-copy="${LOGS}"]`).click();
  await page.waitForSelector("#told:text('Copied')", { state: "attached" });
  expect(await page.evaluate("navigator.clipboard.readText()")).toBe(LOGS);
  await close();
});

test("overview and group say that writes fail, until keys are deleted", async () => {
  const { page, close } = await openPage(browser, address);
  expect(await page.locator(".group").textContent()).toMatch(/^degraded.*writes fail: .*has reached its maxmemory of 20 MiB/);
  await page.locator(".group").click();
  await page.waitForSelector('.verdict[data-state="degraded"]');
  info = {};
  await page.waitForSelector('.verdict[data-state="ok"]');
  await close();
});
