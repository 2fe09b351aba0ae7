/** Opens a page and records its errors and the hosts that it connects to. */
import type { Browser, BrowserContextOptions, Page } from "playwright-core";

export interface Opened {
  readonly page: Page;
  /** errors of scripts and of the content-security-policy; errors and warnings in the console */
  readonly errors: readonly string[];
  /** the hosts to which the page has sent requests */
  readonly hosts: ReadonlySet<string>;
  close(): Promise<void>;
}

export const LAPTOP = { width: 1280, height: 900 } as const;
export const PHONE = { width: 390, height: 844 } as const;

export async function openPage(browser: Browser, address: string, options: BrowserContextOptions = {}): Promise<Opened> {
  const context = await browser.newContext({ viewport: LAPTOP, ...options });
  const page = await context.newPage();
  const errors: string[] = [];
  const hosts = new Set<string>();
  page.on("console", (message) => {
    if (message.type() === "error" || message.type() === "warning") errors.push(message.text());
  });
  page.on("pageerror", (error) => errors.push(String(error)));
  page.on("request", (request) => hosts.add(new URL(request.url()).host));
  await page.goto(address);
  await page.waitForSelector("#title").catch(async (error: unknown) => {
    const shown = await page.locator("body").textContent();
    throw new Error(`the page shows "${shown}"; errors: ${errors.join("; ") || "none"}`, { cause: error });
  });
  return { page, errors, hosts, close: () => context.close() };
}

/** Resolves when the page's arrow from the Service to the master has stopped moving. */
export async function arrowAtRest(page: Page): Promise<void> {
  const arrow = page.locator(".arrow");
  for (const deadline = Date.now() + 5000; ; ) {
    const wanted = await arrow.getAttribute("data-y");
    const shaft = (await arrow.locator(".shaft").getAttribute("d")) ?? "";
    // At rest, the arrow's SVG path ends at y = `wanted`. In the narrow layout, a horizontal line (H) follows that
    // point.
    if (wanted === null || shaft.endsWith(` ${wanted}`) || shaft.includes(` ${wanted}H`)) return;
    if (Date.now() > deadline) throw new Error(`the arrow is drawn as ${shaft} and should end at ${wanted}`);
    await page.waitForTimeout(20);
  }
}
