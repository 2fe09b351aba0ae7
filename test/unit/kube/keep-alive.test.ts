import { readFileSync } from "node:fs";
import { createServer } from "node:http";
import { expect, onTestFinished, test, vi } from "vitest";
import { connectKube } from "../../../kube/client.ts";

/** The value of the column `tr` in /proc/net/tcp while the timer of TCP keep-alive runs. */
const KEEP_ALIVE_TIMER = "02";

test("the kernel probes the connection of a quiet watch within 5 s", async () => {
  let clientPort = 0;
  const server = createServer(({ socket }, response) => {
    clientPort = socket.remotePort ?? 0;
    response.flushHeaders();
  });
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  const { port } = server.address() as { port: number };
  const kube = connectKube({ access: { server: `http://127.0.0.1:${port}`, load: async () => ({ headers: {}, tls: {} }) } });
  const stop = new AbortController();
  onTestFinished(() => {
    stop.abort();
    kube.close();
    server.close();
  });
  kube.stream({ path: "/watch", onLine: () => undefined, signal: stop.signal, silentMs: 60_000 }).catch(() => undefined);
  await vi.waitFor(() => {
    const local = `0100007F:${clientPort.toString(16).toUpperCase().padStart(4, "0")}`;
    const rows = readFileSync("/proc/net/tcp", "utf8").split("\n");
    const columns = rows.map((row) => row.trim().split(/\s+/)).find((row) => row[1] === local);
    const [timer, hundredths = ""] = columns?.[5]?.split(":") ?? [];
    expect(timer).toBe(KEEP_ALIVE_TIMER);
    expect(Number.parseInt(hundredths, 16)).toBeLessThanOrEqual(500);
  });
});
