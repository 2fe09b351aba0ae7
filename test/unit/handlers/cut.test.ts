/**
 * Tests that the clients of a former master are disconnected only after the Service points to the new master. The
 * handlers repeat the disconnect, because a slow kube-proxy may still send clients to the former master.
 */
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import type { ActContext } from "../../../handlers/act/context.ts";
import { cutAfterRouting, cutUnlessMaster, untilRouted } from "../../../handlers/act/cut.ts";
import { cutFenced } from "../../../handlers/act/fence.ts";
import { Pause } from "../../../handlers/act/pause.ts";
import { EndpointsView } from "../../../handlers/observe/services/endpoints-view.ts";
import type { Link } from "../../../handlers/redis/link.ts";
import type { Kube } from "../../../kube/client.ts";
import type { EndpointSlice } from "../../../kube/types.ts";
import { expand } from "../../scenarios/expand.ts";

const OLD = "10.0.0.1";
const NEW = "10.0.0.2";
const sliceOf = (...addresses: string[]): EndpointSlice => ({
  addressType: "IPv4",
  metadata: { name: "s" },
  endpoints: [{ addresses }],
});

/**
 * Fakes a Redis that records its commands, and the EndpointSlices of the master Service. The watch returns `watched`. A
 * direct request to the API server returns `listed`.
 */
class Setup {
  role = "slave";
  readonly commands: string[] = [];
  watched: EndpointSlice[] = [sliceOf(OLD)];
  listed: EndpointSlice[] = [sliceOf(OLD)];
  readonly view = new EndpointsView(() => this.watched);
  readonly startedAt = performance.now();

  readonly link = {
    state: "up",
    call: (command: readonly string[]) => {
      if (command[0] === "ROLE") return Promise.resolve([this.role]);
      this.commands.push(`${this.now()} ${command.slice(0, 2).join(" ")}`);
      return Promise.resolve("OK");
    },
    all: ([first = []]: readonly string[][]): Promise<unknown[]> => {
      if (first[1] !== "KILL") return Promise.all([this.link.call(first)]);
      this.commands.push(`${this.now()} CLIENT KILL`);
      return Promise.resolve([3, 0]);
    },
  } as unknown as Link;

  readonly context: ActContext = {
    kube: { list: () => Promise.resolve({ items: this.listed }) } as unknown as Kube,
    group: { namespace: "n", cluster: "cache" },
    links: undefined as never,
    log: () => undefined,
    endpoints: this.view,
    leading: () => true,
    say: () => undefined,
    recordTimeline: () => undefined,
    learnService: () => undefined,
    background: () => undefined,
    facts: expand({ redis: { a: "replica b 1000", b: "master 1000" }, service: { selects: "b" } }),
  };

  now(): number {
    return Math.round(performance.now() - this.startedAt);
  }

  /** Points the Service to the new master, and reports the change through the watch. */
  move(): void {
    this.watched = [sliceOf(NEW)];
    this.listed = this.watched;
    this.view.changed();
  }

  kills(): number[] {
    return this.commands.filter((line) => line.endsWith("KILL")).map((line) => Number(line.split(" ")[0]));
  }
}

beforeEach(() => void vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout", "performance", "Date"] }));
afterEach(() => void vi.useRealTimers());

/** Vitest does not fake timers/promises, so map it to the faked setTimeout. */
vi.mock("node:timers/promises", () => ({
  setTimeout: (ms: number) => new Promise((resolve) => setTimeout(resolve, ms)),
}));

const pauseOf = ({ context, link }: Setup): Pause => new Pause({ leading: context.leading }, link, { ip: OLD, port: 6379 });
const former = (setup: Setup, returned = false) => ({ link: setup.link, from: OLD, to: NEW, returned });

test("a fence lifts its pause after the fourth disconnection", async () => {
  const setup = new Setup();
  setup.move();
  void cutFenced(setup.context, pauseOf(setup), NEW);
  await vi.advanceTimersByTimeAsync(1000);
  expect(setup.commands.slice(3)).toEqual(["430 CLIENT KILL", "430 CLIENT UNPAUSE"]);
});

test("a late fence does not lift the hold of a server that is master again and hands over", async () => {
  const setup = new Setup();
  void cutFenced(setup.context, pauseOf(setup), NEW);
  setup.role = "master";
  await pauseOf(setup).hold();
  setup.move();
  await vi.advanceTimersByTimeAsync(60_000);
  expect(setup.commands).toEqual(["0 CLIENT PAUSE"]);
});

test("disconnects four times within 400 ms, and disconnects twice more because a proxy may be late", async () => {
  const setup = new Setup();
  void cutUnlessMaster(setup.context, former(setup));
  await vi.advanceTimersByTimeAsync(60_000);
  expect(setup.commands).toEqual([
    "0 CLIENT KILL",
    "60 CLIENT KILL",
    "150 CLIENT KILL",
    "400 CLIENT KILL",
    "1300 CLIENT KILL",
    "2800 CLIENT KILL",
  ]);
});

test("if the former master came back, its clients are disconnected for a minute: the proxy on its own node may be late", async () => {
  const setup = new Setup();
  void cutUnlessMaster(setup.context, former(setup, true));
  await vi.advanceTimersByTimeAsync(100_000);
  expect(setup.kills()).toEqual([0, 60, 150, 400, 1300, 2300, 4300, 8300, 16_300, 32_300, 64_300]);
});

test("never disconnects before the Service has moved, but lifts the pause if the Service is late", async () => {
  const setup = new Setup();
  void cutFenced(setup.context, pauseOf(setup), NEW);
  await vi.advanceTimersByTimeAsync(20_000);
  expect(setup.commands).toEqual(["3000 CLIENT UNPAUSE"]);
  setup.move();
  await vi.advanceTimersByTimeAsync(5000);
  expect(setup.kills()[0]).toBe(20_030);
});

test("a pod that is being deleted does not count as an endpoint beside a ready one", async () => {
  const setup = new Setup();
  const endpoints = [
    { addresses: [OLD], conditions: { ready: false, serving: true, terminating: true } },
    { addresses: [NEW], conditions: { ready: true, serving: true, terminating: false } },
  ];
  setup.listed = [{ addressType: "IPv4", metadata: { name: "s" }, endpoints }];
  const routed = untilRouted(setup.context, NEW, OLD, { withinMs: 500, askMs: 50 });
  await vi.advanceTimersByTimeAsync(1000);
  expect(await routed).toBe(true);
});

test("never disconnects clients of a master, also if the server has just become one", async () => {
  const setup = new Setup();
  setup.role = "master";
  void cutUnlessMaster(setup.context, former(setup));
  await vi.advanceTimersByTimeAsync(5000);
  expect(setup.kills()).toEqual([]);
  setup.role = "slave";
  void cutUnlessMaster(setup.context, former(setup));
  await vi.advanceTimersByTimeAsync(100);
  setup.role = "master";
  await vi.advanceTimersByTimeAsync(5000);
  expect(setup.kills()).toHaveLength(2);
});

test("the Service counts as moved 30 ms after the watch has reported it: the proxies need this time", async () => {
  const setup = new Setup();
  const moved = untilRouted(setup.context, NEW, OLD);
  await vi.advanceTimersByTimeAsync(100);
  setup.move();
  await vi.advanceTimersByTimeAsync(30);
  expect(await moved).toBe(true);
});

test("if the watch reports nothing, asks the API server", async () => {
  const setup = new Setup();
  const moved = untilRouted(setup.context, NEW, OLD);
  setup.listed = [sliceOf(NEW)];
  await vi.advanceTimersByTimeAsync(1030);
  expect(await moved).toBe(true);
});

test("reports that the Service has not moved in time", async () => {
  const setup = new Setup();
  const moved = untilRouted(setup.context, NEW, OLD);
  await vi.advanceTimersByTimeAsync(3000);
  expect(await moved).toBe(false);
});

test("disconnects the clients later if the connection to the former master is being opened again", async () => {
  const setup = new Setup();
  const link = Object.assign(setup.link, { state: "connecting" });
  setup.move();
  const links = { redisLinkAt: () => link } as unknown as ActContext["links"];
  void cutAfterRouting({ ...setup.context, links }, NEW, { ip: OLD, port: 6379 });
  await vi.advanceTimersByTimeAsync(50);
  Object.assign(link, { state: "up" });
  await vi.advanceTimersByTimeAsync(100);
  expect(setup.kills()).toContain(90);
});
