/**
 * The API server answers a patch with the whole object. These tests check that patches of a tenant's large objects
 * cannot fill the memory of the handlers.
 */
import { once } from "node:events";
import { createServer, type ServerResponse } from "node:http";
import type { AddressInfo } from "node:net";
import { expect, onTestFinished, test, vi } from "vitest";
import { connectKube, type Kube } from "../../../kube/client.ts";
import { PATH } from "../../../kube/paths.ts";

const LARGE = JSON.stringify({ metadata: { name: "large", annotations: { a: "x".repeat(1_000_000) } } });

async function clientOf(answer: (response: ServerResponse, method: string, path: string) => void): Promise<Kube> {
  const http = createServer((request, response) => answer(response, request.method ?? "", request.url ?? ""));
  await once(http.listen(0, "127.0.0.1"), "listening");
  const server = `http://127.0.0.1:${(http.address() as AddressInfo).port}`;
  const kube = connectKube({ access: { server, load: async () => ({ tls: {}, headers: {} }) }, limitValues: true });
  onTestFinished(() => {
    kube.close();
    http.close();
  });
  return kube;
}

test("the patch of a pod succeeds without the end of a large answer", async () => {
  const kube = await clientOf((response) => response.write(LARGE));
  await expect(kube.jsonPatch(PATH.pods("a", "large", "status"), [])).resolves.toBeUndefined();
});

test("a refused patch with a large answer keeps its status", async () => {
  const kube = await clientOf((response) => response.writeHead(409).end(LARGE));
  await expect(kube.jsonPatch(PATH.pods("a", "large", "status"), [])).rejects.toMatchObject({ status: 409 });
});

test("a merge patch gets a large object by a separate request", async () => {
  const kube = await clientOf((response, method) => (method === "PATCH" ? response.write(LARGE) : response.end(LARGE)));
  expect(await kube.mergePatch(PATH.services("a", "large"), {})).toMatchObject({ metadata: { name: "large" } });
});

test("only four pods of a namespace are patched at once, and other patches do not wait for them", async () => {
  const held: ServerResponse[] = [];
  let holds = true;
  const kube = await clientOf((response, _, path) =>
    holds && path.includes("/a/pods/") ? held.push(response) : response.end("{}"),
  );
  const patches = Array.from({ length: 40 }, (_, at) => kube.jsonPatch(PATH.pods("a", `pod-${at}`, "status"), []));
  await vi.waitFor(() => expect(held.length).toBeGreaterThanOrEqual(4));
  await kube.jsonPatch(PATH.pods("b", "pod", "status"), []);
  await kube.mergePatch(PATH.services("a", "master"), {});
  expect(held).toHaveLength(4);
  holds = false;
  for (const response of held) response.end("{}");
  expect(await Promise.all(patches)).toHaveLength(40);
});

test("the patch of a pod is not sent if it has waited longer than its time limit", async () => {
  const kube = await clientOf(() => undefined);
  const patch = (timeoutMs: number): Promise<unknown> =>
    kube.jsonPatch(PATH.pods("a", "pod", "status"), [], { timeoutMs }).catch(String);
  const ends = await Promise.all([100, 100, 100, 100, 10].map(patch));
  expect(ends.at(-1)).toContain("not sent in 10 ms");
});

test("32 requests for the Services of a namespace run at once; the others wait, and their bodies are not serialized", async () => {
  const held: ServerResponse[] = [];
  let holds = true;
  const kube = await clientOf((response, _, path) =>
    holds && path.includes("/a/services/") ? held.push(response) : response.end("{}"),
  );
  const toJSON = vi.fn(() => ({}));
  const patches = Array.from({ length: 400 }, (_, at) => kube.mergePatch(PATH.services("a", `former-${at}`), { toJSON }));
  await vi.waitFor(() => expect(held.length).toBeGreaterThanOrEqual(32));
  await kube.mergePatch(PATH.services("b", "master"), {});
  await kube.get(PATH.leases("a", "redis-ha"));
  expect(toJSON).toHaveBeenCalledTimes(32);
  holds = false;
  for (const response of held) response.end("{}");
  await Promise.allSettled(patches);
});
