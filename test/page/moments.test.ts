/** Tests in a real Chromium that the page is right in passing states, without a connection, in many tabs, and on a phone. */

import { get, type IncomingMessage } from "node:http";
import fastify, { type FastifyInstance } from "fastify";
import type { Browser, BrowserContextOptions, Page } from "playwright-core";
import { afterAll, beforeAll, expect, onTestFinished, test } from "vitest";
import { startDashboard } from "../../cli/dashboard/dashboard-server.ts";
import type { GroupView } from "../../handlers/observe/source.ts";
import { servePage } from "../../handlers/page/server/routes.ts";
import { ADVICE } from "../../model/advice/catalogue.ts";
import { REASON } from "../../model/reasons.ts";
import { type Round, viewAfter } from "../monitoring/views.ts";
import { openBrowser } from "./browser.ts";
import { type Feed, sampleFeed } from "./feed.ts";
import { failover, recordOf, viewOf } from "./group-view.ts";
import { LAPTOP, openPage, PHONE } from "./open.ts";

const GROUP = "#/shop/cache";
const WARNING = { reason: REASON.ServerKilled, message: "pod b was killed" };
const WAIT = { timeout: 30_000 };

let browser: Browser;
beforeAll(async () => {
  browser = await openBrowser();
});
afterAll(async () => await browser.close());

/** The view of shop/cache after these rounds, which is never out of date. */
const after = (...rounds: Round[]): GroupView => ({ ...viewAfter(...rounds), waitedUntil: Number.POSITIVE_INFINITY });
const named = (cluster: string, view: GroupView): GroupView => ({ ...view, group: { namespace: "shop", cluster } });

async function serve(source: Partial<Feed>): Promise<{ app: FastifyInstance; address: string }> {
  const app = fastify({ forceCloseConnections: true });
  servePage(app, { ...sampleFeed(Date.now()), ...source });
  onTestFinished(async () => await app.close());
  return { app, address: `${await app.listen({ port: 0, host: "127.0.0.1" })}/` };
}

async function open(address: string, options?: BrowserContextOptions): Promise<Page> {
  const { page, close } = await openPage(browser, address, options);
  onTestFinished(close);
  return page;
}

const show = async (views: readonly GroupView[], hash = GROUP, options?: BrowserContextOptions): Promise<Page> =>
  await open(`${(await serve({ groups: () => views })).address}${hash}`, options);

const answer = async (page: Page, question: string): Promise<string> =>
  await page.locator(`.answers > div:has(dt:text-is("${question}")) .big`).textContent();

test("a group that comes back empty has lost all data only if it had keys", async () => {
  const afterOutage = (keys: number): GroupView => {
    const redis = { a: `master 0 keys=${keys}`, b: `replica a 0 keys=${keys}`, c: `replica a 0 keys=${keys}` };
    const outage: Round = {
      redis: { a: null, b: null, c: null, d: "replica none 0 keys=0", e: "replica none 0 keys=0" },
      sentinels: { a: null, b: null, c: null, d: "idle", e: "idle" },
    };
    const { plan } = viewAfter({ redis }, { ...outage, at: "1s" }, { ...outage, at: "60s" });
    const promotion = plan?.actions.find((action) => action.kind === "promote");
    expect(promotion).toBeDefined();
    const history = [{ ...recordOf("d", Date.now(), REASON.Recovered, 6), isEmpty: promotion.isEmpty }];
    const situation = { redis: { a: "master 0" }, sentinels: { a: "a 7" }, service: { selects: "a", record: "a epoch 7" } };
    return {
      ...viewOf({ namespace: "shop", cluster: "cache", situation, history }, Date.now()),
      waitedUntil: Number.POSITIVE_INFINITY,
    };
  };
  const page = await show([afterOutage(0), named("used", afterOutage(5))]);
  expect(await page.locator("main").textContent()).not.toMatch(/all data was lost|All keys/);
  await page.getByText("All groups").click();
  await page.locator('[href="#/shop/used"]').click();
  await page.getByText("All keys that it had are lost").waitFor();
});

test("a busy master is still the master, and an unrelated warning is never the reason", async () => {
  const busy = { ...after({}, { at: "1s", redis: { a: "timeout was-master" } }), standing: [WARNING] };
  const dead = { ...after({}, { at: "1s", redis: { a: "refused" } }), standing: [WARNING] };
  const page = await show([busy, named("dead", dead)]);
  expect(await answer(page, "Master")).toBe("a");
  expect(await answer(page, "Why")).not.toBe("Server killed");
  expect(await page.locator('[data-pod="a"]').textContent()).toMatch(/^Master.*its answer is late/s);
  await page.getByText("All groups").click();
  expect(await page.locator(`[href="${GROUP}"] .group-master .name`).textContent()).toBe("a");
  await page.locator('[href="#/shop/dead"]').click();
  expect([await answer(page, "Master"), await answer(page, "Why")]).toEqual(["None", "Not confirmed"]);
});

test("pods that all end are an outage at the top of the list, unless their workload wants none", async () => {
  const ending: Round = {
    redis: { a: "refused", b: "refused", c: "refused" },
    pods: { a: "terminating", b: "terminating", c: "terminating" },
  };
  const views = [
    named("a-scaled", after({}, { ...ending, workloadsWant: "nothing" })),
    named("b-healthy", after({})),
    named("c-deleted", after({}, { ...ending, workloadsWant: "pods" })),
  ];
  const page = await show(views, "");
  expect(await page.locator(".group-name strong").allTextContents()).toEqual(["c-deleted", "b-healthy", "a-scaled"]);
  expect(await page.locator(".group.bad").count()).toBe(1);
  expect(await page.locator(".group-state").last().textContent()).toBe("stopped");
});

test("a finished adoption does not return when a pod is replaced", async () => {
  const adopted: Round = { service: { selects: "a", record: "a epoch 7 since=-10s reason=Adopted" } };
  const starting: Round = { ...adopted, redis: { c: "refused" } };
  const replacesMaster: Round = { ...adopted, redis: { d: "refused" }, pods: { a: "terminating" } };
  const views = [after(starting), after(adopted, starting), after(adopted, replacesMaster)];
  const page = await show(
    views.map((view, at) => named(`g${at}`, view)),
    "",
  );
  expect(await page.locator('.group:has(.group-state:has-text("adopting")) strong').allTextContents()).toEqual(["g0"]);
});

test("without a connection nothing is green, and the overview keeps its order and the last states", async () => {
  const calm = after({ service: { selects: "a", record: "a epoch 7 reason=HandedOver" } });
  const { app, address } = await serve({ groups: () => [calm, named("down", after({ redis: { a: "refused" } }))] });
  const page = await open(`${address}${GROUP}`);
  const green = await page.locator(".loss-none").evaluate((one) => getComputedStyle(one).color);
  expect(await page.locator(".nothing").textContent()).toBe("Nothing.");
  await app.close();
  await page.getByText("No answer from redis-ha").waitFor();
  expect(await page.locator(".nothing").textContent()).toBe("Not known.");
  expect(await page.locator("body *").evaluateAll((all) => all.map((one) => getComputedStyle(one).color))).not.toContain(green);
  await page.getByText("All groups").click();
  await expect.poll(() => page.locator(".group-name strong").allTextContents(), WAIT).toEqual(["down", "cache"]);
  expect(await page.locator(".group-remark").last().textContent()).toBe("last state: ok");
});

test("a seventh tab loads, and a tab that has given up its connection goes on when it is used", async () => {
  const first = await show([after({})]);
  const tabs = [first];
  while (tabs.length < 7) {
    const tab = await first.context().newPage();
    await tab.goto(first.url());
    await tab.waitForSelector(".pill.ok");
    tabs.push(tab);
  }
  await tabs[6].reload();
  await tabs[6].waitForSelector(".pill.ok");
  expect(await first.locator(".pill").textContent()).toBe("Live");
  await tabs[4].getByText("This page is paused").click();
  await tabs[4].waitForSelector(".pill.ok");
});

test("an open page says that another pod leads, and the dashboard follows that pod", async () => {
  let leader = "first";
  const servers = new Map<string, string>();
  for (const pod of ["first", "second"]) {
    const feed = sampleFeed(Date.now());
    feed.news.heard({ reason: REASON.FailedOver, message: `seen by ${pod}`, namespace: "shop", cluster: "cache" });
    const [replica, view] = [feed.replica(), after({})];
    const source = { ...feed, groups: () => [view], replica: () => ({ ...replica, pod, leader, leads: leader === pod }) };
    servers.set(pod, (await serve(source)).address);
  }
  const toLeader = (path: string, signal: AbortSignal): Promise<IncomingMessage> =>
    new Promise((resolve, reject) => get(new URL(path, servers.get(leader)), { signal }, resolve).on("error", reject));
  const dashboard = await startDashboard({ open: toLeader }, 0);
  onTestFinished(dashboard.close);
  const following = await open(`http://127.0.0.1:${dashboard.port}/${GROUP}`);
  const fixed = await open(`${servers.get("first")}${GROUP}`);
  await following.getByText("seen by first").waitFor();
  leader = "second";
  await fixed.getByText("Events are missing here, because second leads").waitFor();
  await following.getByText("seen by second").waitFor();
  expect(await following.locator("#banner .banner").count()).toBe(0);
});

test("a log is offered only for a pod that has run, and a preview can be copied", async () => {
  const preview = ADVICE.previewChoice({ namespace: "shop", cluster: "cache" }, "b");
  const view = after({ redis: { b: "refused", c: "refused" }, pods: { c: "pending" } });
  const page = await show([{ ...view, standing: [{ ...WARNING, message: `${preview.text}. Or wait` }] }]);
  const offered = await page.locator("[data-copy]").evaluateAll((all) => all.map((one) => one.getAttribute("data-copy")));
  expect(offered.filter((text) => text.includes(" logs "))).toEqual(["kubectl -n shop logs b --tail=50"]);
  expect(offered).toEqual(expect.arrayContaining(["kubectl -n shop describe pod c", ...preview.commands]));
});

test("names keep their case, times have a zone, a title has its own line, and the search finds a warning", async () => {
  const sample = sampleFeed(Date.now()).groups();
  const situation = {
    redis: { "cache-1": "master 9" },
    sentinels: { "cache-1": "cache-1 7" },
    service: { selects: "cache-1", record: "cache-1 epoch 7" },
  };
  const at = Date.parse("2026-03-01T12:00:00Z");
  const since = { at, reason: REASON.FailedOver };
  const view = viewOf(
    { namespace: "shop", cluster: "cache", situation, since, timelines: [failover(at - 60, "cache-0", "cache-1")] },
    at,
  );
  const oneKey = after({
    settings: { recovery: "manual" },
    redis: { a: "replica none 5 keys=1", b: null, c: null },
    sentinels: { a: "idle", b: null, c: null },
    service: { record: "c epoch 7" },
  });
  const views = [
    { ...view, standing: [WARNING], waitedUntil: Number.POSITIVE_INFINITY },
    named("one", oneKey),
    ...sample.slice(1),
  ];
  const page = await show(views, GROUP, { timezoneId: "Asia/Kolkata" });
  expect(await page.locator(".answers").textContent()).toMatch(/2026-03-01 17:30:00 UTC\+05:30.* cache-0 is dead/s);
  expect((await page.locator(".note", { hasText: WARNING.message }).allInnerTexts())[0]).toMatch(/^Server killed\n/);
  await page.getByText("All groups").click();
  for (const words of ["ServerKilled", "server killed"]) {
    await page.getByRole("searchbox").fill("nothing");
    await page.getByText("0 groups found").waitFor();
    await page.getByRole("searchbox").fill(words);
    await expect.poll(() => page.locator(".group-name strong").allTextContents(), WAIT).toEqual(["cache"]);
  }
  await page.getByRole("searchbox").fill("shop/one");
  await page.locator('[href="#/shop/one"]').click();
  await page.getByText("Choose a: 1 key,").waitFor();
});

test("long names stay in their places, from the narrowest phone to a laptop", async () => {
  const cluster = "recommendationservicecache";
  const pod = `${cluster}-0`;
  const view = after({ redis: { [pod]: "replica a 1000" }, pods: { [pod]: "terminating restarts=2" } });
  const page = await show([{ ...named(cluster, view), standing: [WARNING] }], "");
  const overflowing = (selector: string): Promise<string[]> =>
    page
      .locator(selector)
      .evaluateAll((all) => all.filter((one) => one.scrollWidth > one.clientWidth + 1).map((one) => one.textContent));
  const boxOf = async (selector: string) => await page.locator(selector).first().boundingBox();
  const VIEWPORTS = [{ width: 320, height: 640 }, PHONE, LAPTOP];
  for (const viewport of VIEWPORTS) {
    await page.setViewportSize(viewport);
    expect(await overflowing("html, .group, .group > span"), `at ${viewport.width}`).toEqual([]);
    const [glyph, word, count, remark] = await Promise.all(
      [".group-state .glyph", ".group-state > span", ".group-count", ".group-remark"].map(boxOf),
    );
    expect(Math.abs(glyph.y + glyph.height / 2 - word.y - word.height / 2)).toBeLessThan(1.5);
    expect(remark.x).toBe(glyph.x);
    expect(remark.y).toBeGreaterThan(count.y + count.height);
  }
  await page.locator(".group").click();
  await page.locator(`[data-pod="${pod}"] .tag`).nth(1).waitFor();
  for (const viewport of VIEWPORTS) {
    await page.setViewportSize(viewport);
    await expect.poll(() => overflowing("html, h1, .pod, .pod-head, .pod .tag"), WAIT).toEqual([]);
    expect((await boxOf(`[data-pod="${pod}"] .name`)).width, `at ${viewport.width}`).toBeGreaterThan(150);
  }
});
