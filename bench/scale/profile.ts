/** CPU profiles of a Node process that runs with `--inspect`. Chrome's developer tools can show them. */
import { once } from "node:events";
import { writeFileSync } from "node:fs";
import { waitFor } from "../../scripts/cluster/cluster.ts";

/**
 * Starts a profile. The returned function ends the profile and writes the file.
 * @param inspector the address of Node's inspector, as `HOST:PORT`
 */
export async function startProfile(inspector: string, file: string): Promise<() => Promise<void>> {
  const url = await waitFor({ what: "the inspector", timeoutMs: 10_000 }, async () => {
    const targets = (await (await fetch(`http://${inspector}/json`)).json()) as { webSocketDebuggerUrl: string }[];
    return targets[0]?.webSocketDebuggerUrl;
  });
  const socket = new WebSocket(url);
  await once(socket, "open");
  const call = async (method: string): Promise<{ profile?: object }> => {
    socket.send(JSON.stringify({ id: 1, method }));
    const [{ data }] = (await once(socket, "message", { signal: AbortSignal.timeout(30_000) })) as [{ data: string }];
    return (JSON.parse(data) as { result: object }).result;
  };
  await call("Profiler.enable");
  await call("Profiler.start");
  return async () => {
    writeFileSync(file, JSON.stringify((await call("Profiler.stop")).profile));
    socket.close();
  };
}
