/** Opens the web page of `redis-ha dashboard` in Chromium, and checks it during a failover on the real cluster. */
import { join } from "node:path";
import { expect } from "vitest";
import { createPodProxy } from "../../cli/dashboard/dashboard-proxy.ts";
import { startDashboard } from "../../cli/dashboard/dashboard-server.ts";
import { WHOLE_MS } from "../../scripts/driver/group.ts";
import { EXAMPLES, SYSTEM, signal } from "../../scripts/driver/k8s.ts";
import { waitUntil } from "../../scripts/driver/wait.ts";
import { accessibilityProblems } from "../page/axe.ts";
import { openBrowser } from "../page/browser.ts";
import { arrowAtRest, openPage } from "../page/open.ts";
import { test } from "./lib/scenario.ts";

const EXPECTED = { replicas: 2, sentinels: 3 };
const SEEN_MS = 30_000;

test("the page shows the death of the master, the move of the arrow, and the return of the old master", async ({
  k8s,
  space,
}) => {
  const group = space.group();
  await space.apply({ file: join(EXAMPLES, "quickstart.yaml") });
  await waitUntil("a whole group", WHOLE_MS, async () => await group.whole(EXPECTED));
  const dashboard = await startDashboard(createPodProxy({ kube: k8s.kube, system: SYSTEM }), 0);
  const browser = await openBrowser();
  try {
    const address = `http://127.0.0.1:${dashboard.port}/#/${space.namespace}/cache`;
    const { page, errors, hosts } = await openPage(browser, address);
    const before = await group.master();
    await page.waitForSelector(`.arrow[data-arrow="${before.name}"][data-good="yes"]`, { timeout: SEEN_MS });
    await page.waitForSelector('.verdict[data-state="ok"]', { timeout: SEEN_MS });
    expect(await page.locator(".link.live").count()).toBe(EXPECTED.replicas);
    expect(await page.locator("[data-leads]").getAttribute("data-leads"), "the leader is asked first").toBe("true");
    await arrowAtRest(page);
    const shaft = await page.locator(".arrow .shaft").getAttribute("d");

    await signal(k8s, space.namespace, before.name, "redis", "SIGKILL");
    await page.waitForSelector(`.arrow[data-good="yes"]:not([data-arrow="${before.name}"])`, { timeout: SEEN_MS });
    const after = await group.master();
    expect(after.name).not.toBe(before.name);
    await page.waitForSelector(`.arrow[data-arrow="${after.name}"][data-good="yes"]`, { timeout: SEEN_MS });
    await page.waitForSelector(`[data-pod="${after.name}"][data-role="master"]`, { timeout: SEEN_MS });
    await arrowAtRest(page);
    expect(await page.locator(".arrow .shaft").getAttribute("d")).not.toBe(shaft);
    await page.waitForSelector('.news [data-reason="FailedOver"], .news [data-reason="FailoverBySentinel"]', {
      timeout: SEEN_MS,
    });

    // The old master returns as a replica and the group is healthy. The page shows that without a reload.
    await page.waitForSelector(`[data-pod="${before.name}"][data-role="replica"]`, { timeout: 60_000 });
    await page.waitForSelector('.verdict[data-state="ok"]', { timeout: SEEN_MS });
    expect(await page.locator(".verdict .answers dd").first().textContent()).toContain(after.name);
    expect(await accessibilityProblems(page)).toEqual([]);
    expect(errors).toEqual([]);
    expect([...hosts]).toEqual([`127.0.0.1:${dashboard.port}`]);
  } finally {
    await browser.close();
    await dashboard.close();
  }
});
