/** Tests that the handlers' Kubernetes client never passes an oversized map or key to JSON.parse. */
import type { AddressInfo } from "node:net";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { connectKube, type Kube } from "../../../kube/client.ts";
import { pagesOf } from "../../../kube/pages.ts";
import { parseList, parseObject } from "../../../kube/parse.ts";
import { PATH } from "../../../kube/paths.ts";
import type { Pod, Secret } from "../../../kube/types.ts";
import { watchObjects } from "../../../kube/watch.ts";
import { silentLog } from "../../../report/log.ts";
import { type FakeApi, startFakeApi } from "./fake-api.ts";

const keys = (count: number): Record<string, string> =>
  Object.fromEntries(Array.from({ length: count }, (_, at) => [`k${at}`, ""]));
const spec = { containers: [{ name: "redis" }] };
const pod = (name: string, labels: number): Pod => ({ metadata: { namespace: "ns", name, labels: keys(labels) }, spec });

let api: FakeApi;
let kube: Kube;
beforeEach(async () => {
  api = await startFakeApi();
  const server = `http://127.0.0.1:${(api.server.address() as AddressInfo).port}`;
  kube = connectKube({ access: { server, load: async () => ({ tls: {}, headers: {} }) }, limitValues: true });
});
afterEach(async () => {
  vi.restoreAllMocks();
  kube.close();
  await api.close();
});

test("a watch, a list and a request parse no oversized map, and keep the other fields", async () => {
  const watch = watchObjects<Pod>({ kube, path: PATH.pods("ns"), log: silentLog() });
  await vi.waitFor(() => expect(api.watches()).toBe(1));
  const parse = vi.spyOn(JSON, "parse");
  api.put(PATH.pods("ns", "a"), pod("a", 100_000));
  api.put(PATH.secrets("ns", "a"), { metadata: { name: "a" }, data: keys(100_000) } as Secret);
  await vi.waitFor(() => expect(watch.items().size).toBe(1));
  watch.stop();
  const { items } = await kube.list<Pod>(PATH.pods("ns"));
  for (const found of [watch.items().get("ns/a"), items[0], await kube.get<Pod>(PATH.pods("ns", "a"))])
    expect([found?.metadata?.name, found?.spec]).toEqual(["a", spec]);
  await kube.get(PATH.secrets("ns", "a"));
  expect(Math.max(...parse.mock.calls.map(([text]) => text.length))).toBeLessThan(100_000);
});

test("other work runs between the large items of a list", async () => {
  const list = { metadata: { continue: "next" }, items: ["a", "b", "c"].map((name) => pod(name, 20_000)) };
  const other = vi.fn();
  setImmediate(other);
  const parsed = await parseList(JSON.stringify(list));
  expect(other).toHaveBeenCalled();
  expect(JSON.stringify(parsed)).toBe(JSON.stringify(list));
});

test("commas, brackets and quotes in a text do not count", async () => {
  const object = { metadata: { annotations: { a: '\\",[{'.repeat(50_000), b: "\\" } }, spec };
  expect(parseObject(JSON.stringify(object))).toEqual(object);
  expect(await parseList(JSON.stringify({ items: [object, object] }))).toEqual({ items: [object, object] });
});

test.each([
  ["a plain key", "k".repeat(16_384)],
  ["a key with quotes", 'k"'.repeat(10_000)],
  ["a key that ends with a backslash", `${"€".repeat(20_000)}\\`],
])("an overlong key never reaches JSON.parse, and an equally long value stays: %s", async (_, long) => {
  const object = { metadata: { name: long, labels: { [long]: "a", b: long } } };
  const expected = { metadata: { name: long, labels: { "": "a", b: long } } };
  expect(parseObject(JSON.stringify(object).replaceAll('":"a', '" \n:"a'))).toEqual(expected);
  for (const count of [1, 10])
    expect(await parseList(JSON.stringify({ items: Array(count).fill(object) }))).toEqual({ items: Array(count).fill(expected) });
});

test("each object of a long page is visited before the next is parsed", async () => {
  for (const name of "abc") api.put(PATH.pods("ns", name), pod(name, 10_000));
  const parse = vi.spyOn(JSON, "parse");
  const parsedBefore: number[] = [];
  const visit = (): void => void parsedBefore.push(parse.mock.calls.filter(([text]) => text.includes('"labels"')).length);
  for await (const _ of pagesOf(kube, PATH.pods("ns"), 10, {}, visit));
  expect(parsedBefore).toEqual([1, 2, 3]);
});
