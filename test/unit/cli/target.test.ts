/** Tests that the CLI's Kubernetes client removes control characters from the API server's responses. */

import { once } from "node:events";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo, Server } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { readProxy } from "../../../cli/doctor/proxy.ts";
import { connect } from "../../../cli/target.ts";
import type { Kube } from "../../../kube/client.ts";
import { PATH } from "../../../kube/paths.ts";
import { startFakeApi } from "../kube/fake-api.ts";

/** Connects to an API server that has this object. */
async function connectTo(path: string, object: object): Promise<Kube> {
  const api = await startFakeApi();
  api.put(path, object);
  onTestFinished(() => api.close());
  return connectToServer(api.server);
}

async function connectToServer(listener: Server): Promise<Kube> {
  const folder = mkdtempSync(join(tmpdir(), "target-"));
  const kubeconfig = join(folder, "config");
  const server = `http://127.0.0.1:${(listener.address() as AddressInfo).port}`;
  const config = {
    "current-context": "test",
    clusters: [{ name: "test", cluster: { server, "insecure-skip-tls-verify": true } }],
    contexts: [{ name: "test", context: { cluster: "test", user: "test" } }],
    users: [{ name: "test", user: { token: "test" } }],
  };
  writeFileSync(kubeconfig, JSON.stringify(config));
  const { kube } = await connect({ kubeconfig, namespace: "shop", systemNamespace: "redis-ha" });
  onTestFinished(() => {
    kube.close();
    rmSync(folder, { recursive: true });
  });
  return kube;
}

test("single objects and lists have no control characters", async () => {
  const kube = await connectTo(PATH.pods("shop", "cache"), { metadata: { annotations: { note: "a\n\u001b[32mok" } } });
  const cleaned = { metadata: { annotations: { note: "a??[32mok" } } };
  expect(await kube.get(PATH.pods("shop", "cache"))).toMatchObject(cleaned);
  expect(await kube.list(PATH.pods("shop"))).toMatchObject({ items: [cleaned] });
});

test.each([400, 200])("the error for an answer with status %i has no control characters", async (status) => {
  const server = createServer((_request, response) => response.writeHead(status).end("\u001b[32m\n     ok"));
  await once(server.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => void server.close());
  const kube = await connectToServer(server);
  const path = PATH.pods("shop", "cache");
  for (const send of [() => kube.get(path), () => kube.list(path), () => kube.create(path, {}), () => kube.mergePatch(path, {})])
    await expect(send()).rejects.toThrow("?[32m  ok");
});

test("doctor still finds the mode among the lines of kube-proxy's configuration", async () => {
  const data = { "config.conf": "kind: KubeProxyConfiguration\nmode: ipvs\n" };
  const kube = await connectTo("/api/v1/namespaces/kube-system/configmaps/kube-proxy", { data });
  expect(await readProxy(kube)).toBe("kube-proxy in mode ipvs");
});
