/** A cache that is full, evicts, and is written to all the time gets its replicas, its roll-out, its backup and its way back. */
import { env } from "node:process";
import { setTimeout as sleep } from "node:timers/promises";
import { expect } from "vitest";
import { ADVICE } from "../../model/advice/catalogue.ts";
import { ANNOTATION, LABEL } from "../../model/names.ts";
import { MIB } from "../../model/text/amounts.ts";
import { isReady } from "../../scripts/driver/group.ts";
import type { K8s } from "../../scripts/driver/k8s.ts";
import { waitUntil } from "../../scripts/driver/wait.ts";
import { follow } from "../advice/follow.ts";
import { forChosen, isFullRun } from "../full-run.ts";
import { commandLine } from "./lib/cli.ts";
import { ownCluster } from "./lib/clusters.ts";
import { script } from "./lib/data.ts";
import { eventsSoFar } from "./lib/events.ts";
import { GROUP, Plain, STEP_MS } from "./lib/plain.ts";
import { type Space, test } from "./lib/scenario.ts";
import { loadSizedImage, SIZED_IMAGES } from "./lib/sized-images.ts";

const LIMIT_MIB = 256;
/** The printed command gives the later steps their room too. A full run takes it back before each step. */
const REFILLS = env.REDIS_HA_E2E_IMAGES === undefined || isFullRun("ADOPTION");

/** Adds ARGV[1] entries that expire. With its header, a value fills a size class of the allocator. */
const ADD = `for i = 1, ARGV[1] do redis.call('set', 'page:' .. redis.call('incr', 'pages'), string.rep('x', 4000), 'ex', 86400) end`;
const COUNT_HITS = "for i = 1, 180 do redis.call('incr', 'hits:' .. i) end";

class FullCache {
  readonly plain: Plain;
  /** how often a person had to run a command */
  commandsRun = 0;
  readonly #k8s: K8s;
  readonly #space: Space;
  readonly #maxmemory: number;
  /** the restarts of each pod that has been the master, when it was first seen in that role and now */
  readonly #masters = new Map<string, { readonly first: number; readonly now: number }>();
  readonly #followed = new Set<string>();

  constructor(k8s: K8s, space: Space, percent: number) {
    this.plain = new Plain(k8s, space, { kind: "Deployment", strategy: "default", pods: 1, storage: "memory" });
    this.#k8s = k8s;
    this.#space = space;
    this.#maxmemory = Math.floor((LIMIT_MIB * percent) / 100) * MIB;
  }

  async start(image: string): Promise<void> {
    await loadSizedImage(image);
    const args = ["--save", "", "--maxmemory", String(this.#maxmemory), "--maxmemory-policy", "allkeys-lru"];
    await this.plain.start({ image, args, resources: { limits: { memory: `${LIMIT_MIB}Mi` } } });
    expect(await this.plain.change("annotate", GROUP)).toBe("");
    await this.plain.untilGroup();
    expect(await this.plain.change("scale", "--replicas=2")).toBe("");
    await this.plain.untilGroup(2);
  }

  /** Tries again, because a fork or a change of master can keep the answer back. */
  async call(...words: string[]): Promise<unknown> {
    return await waitUntil(words.join(" "), STEP_MS, async () => await this.#space.client.command(this.plain.target, ...words));
  }

  async info(name: string): Promise<number> {
    const text = String(await this.call("INFO"));
    return Number(new RegExp(`^${name}:(\\d+)`, "m").exec(text)?.[1]);
  }

  /** Fills the cache until it evicts. Each batch waits for the replica, whose buffer would otherwise take the last room. */
  async fill(): Promise<void> {
    await this.call("CONFIG", "SET", "maxmemory", String(this.#maxmemory));
    const evicted = await this.info("evicted_keys");
    const wait = ["WAIT", String((await this.plain.pods()).length - 1), "2000"];
    await this.#countRestarts();
    while ((await this.info("evicted_keys")) < evicted + 100) {
      const isNearlyFull = (await this.info("used_memory")) > this.#maxmemory - 12 * MIB;
      const add = ["EVAL", ADD, "0", isNearlyFull ? "100" : "1500"];
      await this.#space.client.commands(this.plain.target, [add, wait], 10_000).catch(() => undefined);
    }
  }

  /** Makes about 1,000 changes a second while `work` runs, 100 of them new entries. */
  async underWrites(work: () => Promise<void>): Promise<void> {
    let isOver = false;
    const writing = (async (): Promise<void> => {
      for (; !isOver; await sleep(200))
        await script(this.#space.client, this.plain.target, `${ADD} ${COUNT_HITS}`, "20").catch(() => undefined);
    })();
    await work().finally(async () => {
      isOver = true;
      await writing;
    });
  }

  /** Waits until `check` passes, and meanwhile runs each command that an Event prints. No master may be killed. */
  async until(what: string, check: () => Promise<void>): Promise<void> {
    await waitUntil(what, STEP_MS, async () => {
      await this.#countRestarts();
      await this.#followAdvice();
      await check();
    });
    await this.#countRestarts();
    expect([...this.#masters].filter(([, restarts]) => restarts.now > restarts.first)).toEqual([]);
  }

  /** A replica ignores maxmemory, so at 90 % a burst of writes can get it killed without any fork. That does not count. */
  async #countRestarts(): Promise<void> {
    for (const { metadata, status } of await this.plain.pods()) {
      const name = metadata?.name ?? "";
      const now = status?.containerStatuses?.find((container) => container.name === "redis")?.restartCount ?? 0;
      const first = this.#masters.get(name)?.first ?? (metadata?.labels?.[LABEL.role] === "master" ? now : undefined);
      if (first !== undefined) this.#masters.set(name, { first, now });
    }
  }

  /** Waits for two Ready pods, none of which has one of these names. */
  async untilReplaced(names: readonly string[]): Promise<void> {
    await this.until(`the pods after ${names.join(", ")}`, async () => {
      const pods = await this.plain.pods();
      expect(pods.map((pod) => isReady(pod) && !names.includes(pod.metadata?.name ?? ""))).toEqual([true, true]);
    });
  }

  async podNames(role?: string): Promise<string[]> {
    const pods = (await this.plain.pods()).filter(
      ({ metadata }) => role === undefined || metadata?.labels?.[LABEL.role] === role,
    );
    return pods.map(({ metadata }) => metadata?.name ?? "");
  }

  async #followAdvice(): Promise<void> {
    const unread = (await eventsSoFar(this.#k8s, this.#space.namespace, "Service", "redis")).filter(
      ({ message, count }) => !this.#followed.has(`${count} ${message}`),
    );
    for (const { message, count } of unread) this.#followed.add(`${count} ${message}`);
    const { message = "" } = unread.findLast((event) => event.message.includes("config set maxmemory")) ?? {};
    const [, pod, size] = /--pod (\S+) -- config set maxmemory (\d+)mb/.exec(message) ?? [];
    if (pod === undefined || (await this.info("maxmemory")) <= Number(size) * MIB) return;
    const group = { namespace: this.#space.namespace, cluster: "cache" };
    await follow(ADVICE.lowerMaxmemory({ group, pod }, Number(size) * MIB), message);
    this.commandsRun += 1;
  }
}

const CASES = SIZED_IMAGES.flatMap((image) => [75, 90].map((percent) => [percent, image] as const));

// In a smaller run, life.test.ts has the cache at 75 %.
forChosen(test.concurrent, CASES, ([percent]) => percent === 90 || isFullRun("ADOPTION"))(
  "a cache at %i percent of its limit gets a replica, a roll-out and a backup, and leaves: %s",
  { timeout: 900_000 },
  async ([percent, image], { k8s, space }) => {
    const cache = new FullCache(k8s, space, percent);
    const { plain } = cache;
    const steps = [
      async (): Promise<void> => {
        const replicas = await cache.podNames("replica");
        await k8s.kubectl(["-n", space.namespace, "delete", "pod", ...replicas]);
        await cache.untilReplaced(replicas);
      },
      async (): Promise<void> => {
        const before = await cache.podNames();
        await k8s.kubectl(["-n", space.namespace, "rollout", "restart", "deployment", "cache"]);
        await cache.untilReplaced(before);
      },
      async (): Promise<void> => {
        await cache.until("a backup", async () => {
          const { code, stderr } = await commandLine(ownCluster()).run("backup", `${space.namespace}/cache`, "-");
          expect(code, stderr).toBe(0);
        });
      },
      async (): Promise<void> => {
        expect(await plain.change("scale", "--replicas=1")).toBe("");
        await cache.until("one pod", async () => expect(await plain.pods()).toHaveLength(1));
        expect(await plain.change("annotate", `${ANNOTATION.cluster}-`)).toBe("");
        await cache.until("a plain pod", async () => {
          const pods = await plain.pods();
          expect(pods.map((pod) => [isReady(pod), pod.metadata?.labels?.[LABEL.instance]])).toEqual([[true, undefined]]);
          await space.client.command(plain.target, "SET", "k", "v");
        });
      },
    ];
    await cache.start(image);
    await cache.underWrites(async () => {
      for (const step of steps) {
        if (REFILLS || step === steps[0]) await cache.fill();
        await step();
        // A server that had lost the data would have only the newest entries.
        expect(await cache.info("used_memory")).toBeGreaterThan((LIMIT_MIB / 4) * MIB);
      }
    });
    if (percent === 75) expect(cache.commandsRun).toBe(0);
    const settings = await cache.call("CONFIG", "GET", "repl-diskless-sync-delay");
    expect(settings).toEqual(["repl-diskless-sync-delay", "5"]);
  },
);
