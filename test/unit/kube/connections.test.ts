/** Tests the reuse of connections to the API server. Each new connection costs a TLS handshake. */
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { PATH } from "../../../kube/paths.ts";
import { type FakeApi, startFakeApi } from "./fake-api.ts";

let api: FakeApi;
let connections: number;
beforeEach(async () => {
  api = await startFakeApi();
  connections = 0;
  api.server.on("connection", () => connections++);
  api.fault = ({ url }) => url?.endsWith("/hangs") === true;
  vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout"] });
});
afterEach(async () => {
  vi.useRealTimers();
  await api.close();
});

const together = (count: number) => Promise.all(Array.from({ length: count }, () => api.kube.list(PATH.pods("shop"))));

test("a second burst of requests opens no connection", async () => {
  await together(30);
  await together(30);
  expect(connections).toBe(30);
});

test("a request without an answer closes only the free connections that had no answer meanwhile", async () => {
  await together(10);
  const hanging = api.kube.get(PATH.pods("shop", "hangs"), { timeoutMs: 1000 });
  await together(4);
  vi.advanceTimersByTime(1000);
  await expect(hanging).rejects.toThrow("no answer");
  await together(10);
  expect(connections).toBe(10 + 6);
});
