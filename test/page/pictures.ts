/** `scripts/node test/page/pictures.ts` renews the pictures in docs/page from the sample data of `npm run page`. */
import { join } from "node:path";
import fastify from "fastify";
import type { BrowserContextOptions } from "playwright-core";
import { servePage } from "../../handlers/page/server/routes.ts";
import { openBrowser } from "./browser.ts";
import { sampleFeed } from "./feed.ts";
import { arrowAtRest, openPage, PHONE } from "./open.ts";

const FOLDER = join(import.meta.dirname, "..", "..", "docs", "page");
/** The times in the sample data at which the master dies, is replaced, and is back as a replica. */
const PHASES_MS = [8500, 9300, 13_000];
const PICTURES: Readonly<Record<string, BrowserContextOptions>> = {
  "group-light": {},
  "group-dark": { colorScheme: "dark" },
  "group-phone": { viewport: PHONE, deviceScaleFactor: 2 },
};

const browser = await openBrowser();
const start = Date.now() - Math.max(...PHASES_MS);
const feed = sampleFeed(start);
for (const ms of PHASES_MS) feed.step(start + ms);
const app = fastify({ forceCloseConnections: true });
// The sample stands still. Without a new time, the page would call it stale.
servePage(app, { ...feed, groups: () => feed.groups().map((view) => ({ ...view, waitedUntil: Date.now() })) });
try {
  const address = await app.listen({ port: 0, host: "127.0.0.1" });
  for (const [name, options] of Object.entries(PICTURES)) {
    const { page, close } = await openPage(browser, `${address}/#/shop/cache`, options);
    await page.waitForSelector('.verdict[data-state="ok"]');
    await arrowAtRest(page);
    await page.screenshot({ path: join(FOLDER, `${name}.png`), fullPage: true });
    if (name === "group-light") await page.locator(".picture-card").screenshot({ path: join(FOLDER, "now.png") });
    await close();
  }
} finally {
  await browser.close();
  await app.close();
}
