/** Starts the server of the status page as a separate process, which keeps running after the demo has ended. */
import { fork } from "node:child_process";
import { join } from "node:path";
import type { ClusterRef } from "../driver/k8s.ts";

/** Returns the address of the page, after the page has answered. The server ends when the namespace is removed. */
export async function servePage(where: ClusterRef, namespace: string): Promise<string> {
  const server = fork(join(import.meta.dirname, "page-server.ts"), [JSON.stringify(where), namespace], {
    detached: true,
    stdio: "ignore",
  });
  const port = await new Promise((resolve, reject) => {
    server.once("message", resolve);
    server.once("exit", () => reject(new Error("the server of the page did not start; `redis-ha dashboard` shows why")));
  });
  server.disconnect();
  server.unref();
  const address = `http://127.0.0.1:${port}/`;
  const answer = await fetch(address, { signal: AbortSignal.timeout(15_000) });
  const text = await answer.text();
  if (answer.ok) return address;
  server.kill();
  throw new Error(`the page answers with ${answer.status}: ${text}`);
}
