/** A group's page in a real Chromium.  */
import { createPodProxy } from "../../cli/dashboard/dashboard-proxy.ts";
import { startDashboard } from "../../cli/dashboard/dashboard-server.ts";
import { type K8s, SYSTEM } from "../../scripts/driver/k8s.ts";
import { openBrowser } from "../page/browser.ts";

export interface Shown {
  readonly state?: string;
  readonly master?: string;
  /** false: the page says that what it shows is old */
  readonly isCurrent: boolean;
  /** `NAME ROLE` of each pod */
  readonly pods: readonly string[];
}

export interface GroupPage {
  readonly scriptErrors: readonly string[];
  shown(): Promise<Shown>;
  /** Returns all that it has shown since the last call. */
  takeHistory(): Promise<Shown[]>;
  close(): Promise<void>;
}

export interface Dashboard {
  readonly openPages: ReadonlySet<GroupPage>;
  open(namespace: string, group: string): Promise<GroupPage>;
  close(): Promise<void>;
}

/** Runs in the browser. */
function recordWhatIsShown(): void {
  const record = () => {
    const shown = {
      state: document.querySelector(".verdict")?.dataset.state,
      master: document.querySelector(".verdict .answers dd .mono")?.textContent,
      isCurrent: document.querySelector(".old") === null,
      pods: [...document.querySelectorAll("[data-pod]")].map(({ dataset }) => `${dataset.pod} ${dataset.role}`).sort(),
    };
    if (JSON.stringify(shown) !== JSON.stringify(globalThis.shownSoFar.at(-1))) globalThis.shownSoFar.push(shown);
  };
  globalThis.shownSoFar = [];
  new MutationObserver(record).observe(document, { subtree: true, childList: true, attributes: true, characterData: true });
}

export async function openDashboard({ kube }: K8s): Promise<Dashboard> {
  const [server, browser] = await Promise.all([startDashboard(createPodProxy({ kube, system: SYSTEM }), 0), openBrowser()]);
  const openPages = new Set<GroupPage>();
  return {
    openPages,
    open: async (namespace, group) => {
      // Painting a large or animated page would take the servers' CPU time.
      const page = await browser.newPage({ reducedMotion: "reduce", viewport: { width: 390, height: 100 } });
      const scriptErrors: string[] = [];
      page.on("pageerror", (error) => scriptErrors.push(String(error)));
      await page.addInitScript(recordWhatIsShown);
      await page.goto(`http://127.0.0.1:${server.port}/#/${namespace}/${group}`, { timeout: 120_000 });
      const opened: GroupPage = {
        scriptErrors,
        shown: () => page.evaluate(() => globalThis.shownSoFar.at(-1)),
        takeHistory: () => page.evaluate(() => globalThis.shownSoFar.splice(0, Infinity, globalThis.shownSoFar.at(-1))),
        close: () => {
          openPages.delete(opened);
          return page.close();
        },
      };
      openPages.add(opened);
      return opened;
    },
    close: async () => {
      await browser.close();
      await server.close();
    },
  };
}
