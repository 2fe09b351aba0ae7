/** Oversized fields of an answer are dropped as its bytes arrive, so they never become a string. */
import type { AddressInfo } from "node:net";
import { expect, onTestFinished, test, vi } from "vitest";
import { AnswerText, MAX_BYTES } from "../../../kube/answer-text.ts";
import { connectKube } from "../../../kube/client.ts";
import { PATH } from "../../../kube/paths.ts";
import type { Pod } from "../../../kube/types.ts";
import { startFakeApi } from "./fake-api.ts";

/** 1.2 MB of JSON, with escapes, brackets and characters of several bytes. */
const LONG = '\u0001"Ā]}\\'.repeat(90_000);
const status = { phase: "Running", conditions: [{ type: "Ready", message: "m".repeat(5000) }] };
const many = (count: number, text: string): object =>
  Object.fromEntries(Array.from({ length: count }, (_, at) => [`k${at}`, text]));

function collected(value: unknown, depth: number | undefined, pieceBytes = 4099): unknown {
  const bytes = Buffer.from(JSON.stringify(value));
  const text = new AnswerText(depth);
  for (let at = 0; at < bytes.length; at += pieceBytes) text.add(bytes.subarray(at, at + pieceBytes));
  return JSON.parse(text.toString());
}

test.each([
  ["a text", LONG, ""],
  ["a text with long runs of backslashes and few quotes", `${"\u0001".repeat(99)}${"\\".repeat(333)}"`.repeat(999), ""],
  ["a list with a long text", [{ name: LONG }], []],
  ["a map with many short texts", many(7000, "v".repeat(100)), {}],
])("%s is emptied, and the other fields stay", (_, large, emptied) => {
  const object = (field: unknown) => ({ metadata: { name: "Ā\\", field, labels: many(500, '"') }, spec: { field }, status });
  for (const pieceBytes of [4099, 10_000_000]) expect(collected(object(large), 1, pieceBytes)).toEqual(object(emptied));
  expect(collected({ type: "ADDED", object: object(large) }, 2)).toEqual({ type: "ADDED", object: object(emptied) });
  expect(collected({ items: [object(large), object("a")] }, 3)).toEqual({ items: [object(emptied), object("a")] });
});

test("without a depth, nothing is dropped", () => {
  expect(collected({ spec: { text: LONG } }, undefined)).toEqual({ spec: { text: LONG } });
});

test("fields that are too large only together are emptied from the first that does not fit", () => {
  const almostHalf = "a".repeat(MAX_BYTES.fields / 2 - 100);
  const data = { a: almostHalf, b: almostHalf, c: almostHalf, password: "p" };
  expect(collected({ data }, 1)).toEqual({ data: { ...data, c: "" } });
});

test("a top-level field is emptied if it is a long text, or has too many short fields", () => {
  expect(collected({ message: LONG, data: many(7000, "v".repeat(100)), status }, 1)).toEqual({ message: "", data: {}, status });
});

test("a list longer than the limits stays whole if each object is within the limits", () => {
  const list = { items: Array(8).fill({ spec: { text: "Ā".repeat(200_000) } }) };
  expect(collected(list, 3)).toEqual(list);
});

test("the client of the handlers drops oversized fields in watches, lists and other answers", async () => {
  const api = await startFakeApi();
  const server = `http://127.0.0.1:${(api.server.address() as AddressInfo).port}`;
  const kube = connectKube({ access: { server, load: async () => ({ tls: {}, headers: {} }) }, limitValues: true });
  const stop = new AbortController();
  onTestFinished(async () => {
    stop.abort();
    kube.close();
    await api.close();
  });
  const found: unknown[] = [];
  const onLine = (line: string): void => void found.push(JSON.parse(line).object);
  kube.stream({ path: `${PATH.pods("ns")}?watch=true`, onLine, signal: stop.signal, silentMs: 60_000 }).catch(() => undefined);
  await vi.waitFor(() => expect(api.watches()).toBe(1), 30_000);
  const ownerReferences = [{ apiVersion: "v1", kind: "A", uid: "u", name: LONG }];
  api.put(PATH.pods("ns", "a"), { metadata: { name: "a", ownerReferences }, status } as Pod);
  await vi.waitFor(() => expect(found).toHaveLength(1), 30_000);
  found.push(await kube.get(PATH.pods("ns", "a")), ...(await kube.list(PATH.pods("ns"))).items);
  expect(found).toMatchObject(Array(3).fill({ metadata: { name: "a", ownerReferences: [] }, status }));
});
