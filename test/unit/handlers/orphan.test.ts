/** The server of a pod that was deleted by force still runs for a while, and can hand over its data. */
import { expect, onTestFinished, test, vi } from "vitest";
import { GroupLinks } from "../../../handlers/observe/servers/group-links.ts";
import { Link } from "../../../handlers/redis/link.ts";
import type { PodFact } from "../../../model/facts.ts";
import { FAILOVER } from "../../../model/timing.ts";
import { expand } from "../../scenarios/expand.ts";

/**
 * Creates a group with one pod. The returned mock `state` controls the state of the connection (`Link`) to the pod's
 * Redis. `forMs` is always 0, as if that state had just changed.
 */
function setUp() {
  vi.useFakeTimers({ toFake: ["Date", "performance"] });
  const state = vi.spyOn(Link.prototype, "state", "get");
  vi.spyOn(Link.prototype, "forMs", "get").mockReturnValue(0);
  const links = new GroupLinks({ masterName: "shop.cache", wake: () => undefined, onEvent: () => undefined });
  onTestFinished(() => {
    links.close();
    vi.restoreAllMocks();
    vi.useRealTimers();
  });
  const [member] = expand({ redis: { a: "master 1000" } }).members;
  const pod = { ...member?.pod, ip: "127.0.0.1", port: 1, hasSentinel: false } as PodFact;
  links.sync([pod], undefined);
  /** Updates the links with an empty pod list, as after the deletion. Returns whether the pod is still a member. */
  const isKept = async (): Promise<boolean> => {
    links.sync([], undefined);
    return (await links.read([])).some((one) => one.pod.orphan);
  };
  return { links, pod, state, isKept };
}

test("a deleted pod stays a member after one timeout, and is dropped if the answers stay missing", async () => {
  const { state, isKept } = setUp();
  state.mockReturnValue("timeout");
  expect(await isKept()).toBe(true);
  vi.advanceTimersByTime(FAILOVER.reportMs);
  expect(await isKept()).toBe(false);
});

test("a pod that was silent before its deletion is dropped at once", async () => {
  const { links, pod, state, isKept } = setUp();
  state.mockReturnValue("timeout");
  await links.read([pod]);
  vi.advanceTimersByTime(FAILOVER.reportMs);
  expect(await isKept()).toBe(false);
});

test("a deleted pod that refuses connections is dropped at once", async () => {
  const { state, isKept } = setUp();
  state.mockReturnValue("refused");
  expect(await isKept()).toBe(false);
});
