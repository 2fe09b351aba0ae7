/** Tests `Link` with a real redis-server: its state after each fault, and how fast it detects the fault. */
import { connect, createServer, type Socket } from "node:net";
import { setTimeout as sleep } from "node:timers/promises";
import { afterEach, expect, test } from "vitest";
import { LinkError } from "../../../handlers/redis/calls.ts";
import { Link, type LinkState } from "../../../handlers/redis/link.ts";
import { WAIT } from "../../wait-limit.ts";
import { freePort, redisServer, startServer, type TestServer } from "./server.ts";

const binary = await redisServer();

const cleanups: (() => void)[] = [];
afterEach(() => {
  for (const clean of cleanups.splice(0).reverse()) clean();
});

async function server(port: number, options: readonly string[] = []): Promise<TestServer> {
  const started = await startServer(binary, port, options);
  cleanups.push(() => started.stop());
  return started;
}

interface Watched {
  readonly link: Link;
  /** all states since the start, with the time of each change */
  readonly seen: { state: LinkState; at: number }[];
  until(state: LinkState, withinMs?: number): Promise<number>;
}

function watch(port: number, { host = "127.0.0.1", passwords = [] as readonly string[] } = {}): Watched {
  const seen: { state: LinkState; at: number }[] = [];
  const waiting = new Set<() => void>();
  const link = new Link({
    host,
    port,
    passwords: () => passwords,
    name: "test",
    onChange: () => {
      seen.push({ state: link.state, at: performance.now() });
      for (const check of waiting) check();
    },
  });
  cleanups.push(() => link.close());
  return {
    link,
    seen,
    until: (state, withinMs = WAIT.timeout) =>
      new Promise((resolve, reject) => {
        const timer = setTimeout(
          () => reject(new Error(`not ${state} in ${withinMs} ms but ${seen.map((one) => one.state).join(", ")}`)),
          withinMs,
        );
        const check = (): void => {
          if (link.state !== state) return;
          clearTimeout(timer);
          waiting.delete(check);
          resolve(performance.now());
        };
        waiting.add(check);
        check();
      }),
  };
}

test("answers while it is up; error replies have the server's text", async () => {
  const { port } = await server(await freePort());
  const { link, until } = watch(port);
  await until("up");
  expect(await link.call(["PING"])).toBe("PONG");
  expect(await link.all([["SET", "a", "1"], ["GET", "a"], ["NONSENSE"]])).toEqual(["OK", "1", expect.any(Error)]);
  await expect(link.call(["INCR"])).rejects.toThrow(/wrong number of arguments/);
  // In RESP2 a map arrives as a flat list.
  expect(await link.call(["CONFIG", "GET", "appendonly"])).toEqual(["appendonly", "no"]);
});

test("kill -9: the connection closes, and the next one is refused within milliseconds", async () => {
  const started = await server(await freePort());
  const { until, seen } = watch(started.port);
  await until("up");
  const killed = performance.now();
  started.signal("SIGKILL");
  const refused = await until("refused");
  expect(seen.map(({ state }) => state)).toEqual(["up", "connecting", "refused"]);
  // The detection takes 1 to 3 ms on an idle machine. The limit allows for a busy machine.
  expect(refused - killed).toBeLessThan(1000);
});

test("a server that comes back is up again", async () => {
  const port = await freePort();
  const first = await server(port);
  const { until } = watch(port);
  await until("up");
  first.signal("SIGKILL");
  await until("refused");
  await server(port);
  await until("up");
});

test("a wrong password is denied; when the server accepts this password, the link is up", async () => {
  const { port } = await server(await freePort(), ["--requirepass", "secret"]);
  const wrong = watch(port, { passwords: ["wrong"] });
  const none = watch(port);
  const right = watch(port, { passwords: ["secret"] });
  await Promise.all([wrong.until("denied"), none.until("denied"), right.until("up")]);
  await right.link.call(["CONFIG", "SET", "requirepass", "wrong"]);
  await wrong.until("up");
});

test("while a password is being changed, the link uses the one that the server accepts; without one it is denied", async () => {
  const { port } = await server(await freePort(), ["--requirepass", "old"]);
  const { link, until, seen } = watch(port, { passwords: ["new", "old"] });
  await until("up");
  expect(seen.map(({ state }) => state)).toEqual(["up"]);
  await link.call(["CONFIG", "SET", "requirepass", "new"]);
  await link.call(["CLIENT", "KILL", "TYPE", "normal", "SKIPME", "no"]).catch(() => undefined);
  await until("connecting");
  await until("up");
  await link.call(["CONFIG", "SET", "requirepass", "a third one"]);
  await link.call(["CLIENT", "KILL", "TYPE", "normal", "SKIPME", "no"]).catch(() => undefined);
  await until("denied");
  expect(seen.map(({ state }) => state)).toEqual(["up", "connecting", "up", "connecting", "denied"]);
});

test("a refused password leads to the state denied, also if the replies to the next commands come late", async () => {
  const slow = createServer({ allowHalfOpen: true }, (socket) => {
    socket.on("error", () => undefined);
    socket.once("data", () => {
      socket.write("-WRONGPASS invalid username-password pair or user is disabled.\r\n");
      setTimeout(() => socket.end("-NOAUTH Authentication required.\r\n-NOAUTH Authentication required.\r\n"), 30);
    });
  });
  const port = await freePort();
  await new Promise<void>((resolve) => slow.listen(port, "127.0.0.1", resolve));
  cleanups.push(() => slow.close());
  const { until, seen } = watch(port, { passwords: ["wrong", "wrong too"] });
  await until("denied");
  expect(seen.map(({ state }) => state)).toEqual(["denied"]);
});

test("an address without a route fails before a listener is attached, and counts as a timeout", async () => {
  // Provoke an error before the link has attached its listener. A connection to a broadcast address fails at once.
  // Connect from a timer, as a retry does, because Node then emits the error before it runs promise callbacks.
  const { until } = await new Promise<Watched>((resolve) => {
    setTimeout(() => resolve(watch(6379, { host: "255.255.255.255" })));
  });
  await until("timeout");
});

test("a server that also closes the next connection before its first answer is not refused", async () => {
  const { port } = await server(await freePort());
  const accepted: Socket[] = [];
  const proxy = createServer((near) => {
    near.on("error", () => undefined);
    if (accepted.push(near) === 2) near.resetAndDestroy();
    else near.pipe(connect(port, "127.0.0.1").on("error", () => undefined)).pipe(near);
  });
  const front = await freePort();
  await new Promise<void>((resolve) => proxy.listen(front, "127.0.0.1", resolve));
  cleanups.push(() => proxy.close());
  const { until, seen } = watch(front);
  await until("up");
  accepted[0]?.destroy();
  await until("connecting");
  await until("up");
  expect(seen.map(({ state }) => state)).toEqual(["up", "connecting", "up"]);
  expect(accepted).toHaveLength(3);
});

test("closed by CLIENT KILL only: up again at once, never refused", async () => {
  const { port } = await server(await freePort());
  const { until, seen } = watch(port);
  const other = watch(port);
  await Promise.all([until("up"), other.until("up")]);
  await other.link.call(["CLIENT", "KILL", "TYPE", "normal", "SKIPME", "yes"]);
  await until("connecting");
  await until("up");
  expect(seen.map(({ state }) => state)).toEqual(["up", "connecting", "up"]);
});

test("SIGSTOP: silent, never refused; SIGCONT: up on the same connection", async () => {
  const started = await server(await freePort());
  const { link, until, seen } = watch(started.port);
  await until("up");
  const connection = await link.call(["CLIENT", "ID"]);
  started.signal("SIGSTOP");
  await expect(link.call(["PING"], 100)).rejects.toBeInstanceOf(LinkError);
  expect(link.state).toBe("timeout");
  await sleep(300);
  started.signal("SIGCONT");
  await until("up");
  expect(await link.call(["CLIENT", "ID"])).toBe(connection);
  expect(seen.map(({ state }) => state)).toEqual(["up", "timeout", "up"]);
  expect(await link.call(["PING"])).toBe("PONG");
});

/** Starts a TCP proxy to the server. `lose()` stops forwarding on the open connections; new connections still work. */
async function network(to: number): Promise<{ port: number; lose(): void; taken: () => number }> {
  const open = new Set<Socket>();
  let taken = 0;
  const proxy = createServer((near) => {
    taken += 1;
    const far = connect(to, "127.0.0.1");
    for (const socket of [near, far]) {
      open.add(socket);
      socket.on("error", () => undefined);
    }
    near.pipe(far).pipe(near);
  });
  await new Promise<void>((resolve) => proxy.listen(0, "127.0.0.1", resolve));
  cleanups.push(() => {
    proxy.close();
    for (const socket of open) socket.destroy();
  });
  const address = proxy.address();
  return {
    port: address !== null && typeof address === "object" ? address.port : 0,
    lose: () => {
      for (const socket of open) socket.unpipe().pause();
    },
    taken: () => taken,
  };
}

test("a connection that the network dropped is replaced long before TCP would notice", async () => {
  const { port } = await server(await freePort());
  const way = await network(port);
  const { link, until, seen } = watch(way.port);
  await until("up");
  way.lose();
  await expect(link.call(["PING"], 100)).rejects.toBeInstanceOf(LinkError);
  expect(link.state).toBe("timeout");
  await until("up");
  expect(await link.call(["PING"])).toBe("PONG");
  expect(seen.map(({ state }) => state)).toEqual(["up", "timeout", "up"]);
  // Wait for late events of the old, closed connection. These events must not mark the link as down.
  await sleep(400);
  expect(link.state).toBe("up");
  expect(way.taken()).toBe(2);
});

test("a longer SIGSTOP: more connections are tried, and the server is silent until it resumes", async () => {
  const started = await server(await freePort());
  const { link, until, seen } = watch(started.port);
  await until("up");
  started.signal("SIGSTOP");
  await link.call(["PING"], 50).catch(() => undefined);
  await sleep(1500);
  expect(seen.map(({ state }) => state)).toEqual(["up", "timeout"]);
  started.signal("SIGCONT");
  await until("up");
  expect(await link.call(["PING"])).toBe("PONG");
});

test("stopped before the connection: the kernel accepts it, and the server is silent all the same", async () => {
  const started = await server(await freePort(), ["--requirepass", "secret"]);
  started.signal("SIGSTOP");
  const { until, seen } = watch(started.port, { passwords: ["secret"] });
  await until("timeout");
  started.signal("SIGCONT");
  await until("up");
  expect(seen.map(({ state }) => state)).not.toContain("refused");
});

test("stopped, then killed: refused, because the kernel closes the connections", async () => {
  const started = await server(await freePort());
  const { link, until } = watch(started.port);
  await until("up");
  started.signal("SIGSTOP");
  await link.call(["PING"], 50).catch(() => undefined);
  expect(link.state).toBe("timeout");
  started.signal("SIGKILL");
  await until("refused");
});

test("a server that answers PING with MASTERDOWN is up", async () => {
  const options = ["--replicaof", "127.0.0.1 6378", "--replica-serve-stale-data", "no"];
  const { port } = await server(await freePort(), options);
  const { link, until } = watch(port);
  await until("up");
  await expect(link.call(["PING"])).rejects.toThrow(/MASTERDOWN/);
  expect(String(await link.call(["INFO", "replication"]))).toContain("role:slave");
});

test("a process that accepts connections but never answers is silent", async () => {
  const silentServer = createServer();
  await new Promise<void>((resolve) => silentServer.listen(0, "127.0.0.1", resolve));
  cleanups.push(() => silentServer.close());
  const address = silentServer.address();
  const { until } = watch(address !== null && typeof address === "object" ? address.port : 0);
  await until("timeout");
});

test("a command on a link that is down fails at once; a closed link reports nothing", async () => {
  const { link, until, seen } = watch(await freePort());
  await until("refused");
  await expect(link.call(["PING"])).rejects.toBeInstanceOf(LinkError);
  link.close();
  const before = seen.length;
  await sleep(100);
  expect(seen.length).toBe(before);
});
