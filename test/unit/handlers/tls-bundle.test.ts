/** Tests that the bundled program can start the child process that handles TLS. */
import { spawn } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { PATH } from "../../../kube/paths.ts";
import type { Pod, Secret } from "../../../kube/types.ts";
import { buildProgram, PROGRAM } from "../../../scripts/bundle/bundle.ts";
import { startFakeApi } from "../kube/fake-api.ts";
import { injected, redisPod } from "../webhook/support.ts";

test("the handlers in the bundle report what their TLS process finds in a Secret", async () => {
  const folder = mkdtempSync(join(tmpdir(), "redis-ha-bundle-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  await buildProgram(folder);
  const api = await startFakeApi();
  onTestFinished(() => api.close());
  const pod = injected(redisPod({ cluster: "cache", auth: "none", tls: "secret:tls" })) as Pod;
  api.put(`${PATH.pods()}/a`, { ...pod, metadata: { ...pod.metadata, namespace: "shop", name: "a", uid: "a" } });
  api.put(PATH.secrets("shop", "tls"), { metadata: { name: "tls" }, data: {} } as Secret);
  const server = `http://127.0.0.1:${(api.server.address() as AddressInfo).port}`;
  const named = { clusters: [{ name: "a", cluster: { server } }], users: [{ name: "a", user: {} }] };
  const contexts = [{ name: "a", context: { cluster: "a", user: "a" } }];
  writeFileSync(join(folder, "kubeconfig"), JSON.stringify({ ...named, contexts, "current-context": "a" }));

  const args = [PROGRAM, "serve", "--no-webhook", "--admin-port=0", "--namespace=sys", "--kubeconfig=kubeconfig"];
  const handlers = spawn(process.execPath, args, { cwd: folder });
  onTestFinished(() => void handlers.kill("SIGKILL"));
  let log = "";
  for (const output of [handlers.stdout, handlers.stderr])
    output.on("data", (bytes) => {
      log += bytes;
    });
  await expect.poll(() => log, { timeout: 30_000 }).toContain("Secret tls has no key tls.crt");
});
