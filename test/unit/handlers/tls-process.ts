/** Starts the real child process that handles TLS. The tests of one file share this process. */
import { afterAll } from "vitest";
import { NamespaceTls } from "../../../handlers/redis/tls/namespace-tls.ts";
import { TlsSupervisor } from "../../../handlers/redis/tls/supervisor.ts";

/** Call this at the top of a test file. Resolves when the process answers, so that no test waits for its start. */
export async function namespaceTls(): Promise<NamespaceTls> {
  const supervisor = new TlsSupervisor({ onOverBudget: () => undefined, onFailure: (message) => console.error(message) });
  afterAll(() => supervisor.running?.stop());
  const tls = new NamespaceTls(supervisor, "shop");
  await tls.inspect({}, [], 0);
  return tls;
}
