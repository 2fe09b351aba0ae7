/** Tests when the handlers read a cached Secret from the API server again, with `--watch-secrets`. */
import { expect, test, vi } from "vitest";
import { withSecretCache } from "../../../handlers/observe/watch/secret-cache.ts";
import type { Kube } from "../../../kube/client.ts";
import { PATH } from "../../../kube/paths.ts";
import { createStore } from "../../../kube/store.ts";

const version = (resourceVersion: string) => ({ metadata: { namespace: "shop", name: "cache", resourceVersion } });

function setUp(answer: object = version("1")) {
  const store = createStore(() => undefined);
  store.apply("ADDED", version("1"));
  const get = vi.fn(() => Promise.resolve(answer));
  const state = { items: () => store.items, lastEventAt: performance.now(), term: 1, isComplete: true };
  const kube = withSecretCache(
    { get } as unknown as Kube,
    state,
    () => state.term,
    () => state.isComplete,
  );
  return { store, state, get, read: (path = PATH.secrets) => kube.get(path("shop", "cache")) };
}

test.each<[string, number, (parts: ReturnType<typeof setUp>) => unknown]>([
  ["no change", 1, () => undefined],
  ["a change", 2, ({ store }) => store.apply("MODIFIED", version("2"))],
  ["a deletion", 2, ({ store }) => store.apply("DELETED", version("2"))],
  ["a change of the leader", 2, ({ state }) => Object.assign(state, { term: 2 })],
  ["a lack of memory", 2, ({ state }) => Object.assign(state, { isComplete: false })],
  ["a silent watch", 2, ({ state }) => Object.assign(state, { lastEventAt: performance.now() - 70_000 })],
  ["the reading of a Service with that name", 2, ({ read }) => read(PATH.services)],
])("two readings with %s in between make %i requests", async (_, requests, between) => {
  const parts = setUp();
  await parts.read();
  await between(parts);
  expect(await parts.read()).toEqual(version("1"));
  expect(parts.get).toHaveBeenCalledTimes(requests);
});

test.each([
  ["is newer than the watch", version("2")],
  ["is large", { ...version("1"), data: { key: "x".repeat(100_000) } }],
])("a Secret that %s is not kept", async (_, answer) => {
  const { read, get } = setUp(answer);
  await read();
  await read();
  expect(get).toHaveBeenCalledTimes(2);
});

test("of thousands of Secrets only the newest are kept", async () => {
  const { store, read, get } = setUp({ ...version("1"), data: { key: "x".repeat(6000) } });
  const readOther = async (name: string): Promise<unknown> => await read(() => PATH.secrets("shop", name));
  await read();
  for (let at = 0; at < 2000; at += 1) {
    store.apply("ADDED", { metadata: { ...version("1").metadata, name: `s${at}` } });
    await readOther(`s${at}`);
  }
  get.mockClear();
  await readOther("s1999");
  expect(get).not.toHaveBeenCalled();
  await read();
  expect(get).toHaveBeenCalledOnce();
});
