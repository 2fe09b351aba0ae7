/**
 * A child process handles TLS. The supervisor replaces this process if it hangs, crashes or uses too much memory. TLS
 * is suspended only for the namespace that caused the failure.
 */
import { execFile } from "node:child_process";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { createServer, type TLSSocket } from "node:tls";
import { expect, onTestFinished, test, vi } from "vitest";
import { issueLeaf, makeAuthority } from "../../../certs/authority.ts";
import { Link, type LinkState } from "../../../handlers/redis/link.ts";
import { RetryPause } from "../../../handlers/redis/retry-pause.ts";
import { TLS_ARGUMENT, tlsArguments } from "../../../handlers/redis/tls/command.ts";
import { NamespaceTls } from "../../../handlers/redis/tls/namespace-tls.ts";
import { TlsSupervisor } from "../../../handlers/redis/tls/supervisor.ts";
import { Watchdog } from "../../../handlers/redis/tls/watchdog.ts";

const PATIENT = { timeout: 30_000 };
const HOUR_MS = 3_600_000;
const authority = await makeAuthority(HOUR_MS, Date.now());
const leaf = await issueLeaf(authority, ["cache"], HOUR_MS, Date.now());
const files = { "tls.crt": leaf.cert, "tls.key": leaf.key, "ca.crt": authority.cert };
const SECRET = Object.fromEntries(Object.entries(files).map(([name, text]) => [name, Buffer.from(text).toString("base64")]));
const WITH_FAULTS = ["--import", join(import.meta.dirname, "tls-faults.ts"), ...tlsArguments()];

/** Answers each command with PONG. */
const pong = (socket: TLSSocket): unknown =>
  socket.on("data", (bytes) => socket.write("+PONG\r\n".repeat(String(bytes).match(/^\*/gm)?.length ?? 0)));

async function start(args = WITH_FAULTS, serve = pong) {
  const server = createServer(leaf, (socket) => serve(socket.on("error", () => undefined)));
  await once(server.listen(0, "127.0.0.1"), "listening");
  const peer = { host: "127.0.0.1", port: (server.address() as AddressInfo).port };
  const failures: string[] = [];
  const supervisor = new TlsSupervisor({ args, onOverBudget: vi.fn(), onFailure: (message) => failures.push(message) });
  onTestFinished(() => {
    supervisor.running?.stop();
    server.close();
    vi.restoreAllMocks();
    vi.useRealTimers();
  });
  const [shop, evil] = [new NamespaceTls(supervisor, "shop"), new NamespaceTls(supervisor, "evil")];
  const client = (tls: NamespaceTls, name: string) => tls.client({ material: { authority: authority.cert }, names: [name] });
  /** Opens a link that expects this DNS name in the server's certificate. Records the states of the link. */
  const open = (tls: NamespaceTls, name: string) => {
    const [states, connector] = [new Set<LinkState>(), client(tls, name)];
    const link: Link = new Link({ ...peer, name: "test", tls: () => connector, onChange: () => states.add(link.state) });
    onTestFinished(() => link.close());
    return { states, link, answers: () => expect.poll(() => link.call(["PING"]).catch(String), PATIENT).toBe("PONG") };
  };
  return { supervisor, failures, shop, evil, peer, client, open };
}

/** The TLS processes among the children of a process. */
const childrenOf = (pid = process.pid): number[] =>
  readFileSync(`/proc/${pid}/task/${pid}/children`, "utf8")
    .split(" ")
    .filter((child) => commandOf(Number(child)).includes(TLS_ARGUMENT))
    .map(Number);

/** Returns the command line of a process, or "" if the process has ended. */
function commandOf(pid: number): string {
  try {
    return readFileSync(`/proc/${pid}/cmdline`, "utf8");
  } catch {
    return "";
  }
}

test.each([
  ["block", "was blocked"],
  ["block-later", "was blocked"],
  ["crash", "crashed (SIGSEGV)"],
  ["throw-later", "crashed (exit code 1)"],
  ["grow", "needed too much memory"],
  ["grow-and-block", "needed too much memory"],
])(
  "the fault %s in a handshake suspends its namespace; other links connect again, and are never refused",
  async (fault, what) => {
    const { failures, shop, evil, open } = await start();
    const good = open(shop, "cache");
    await good.answers();
    const bad = open(evil, fault);
    await expect.poll(() => failures, PATIENT).toEqual([`the TLS process ${what}, and is replaced; the cause is namespace evil`]);
    await good.answers();
    await expect.poll(() => shop.isInterrupted(), PATIENT).toBe(false);
    expect([shop.suspension(), evil.suspension(), evil.isInterrupted()]).toEqual([
      undefined,
      expect.stringContaining(what),
      true,
    ]);
    expect([good.states.has("refused"), bad.states.has("refused"), bad.link.state]).toEqual([false, false, "timeout"]);
    expect(failures).toHaveLength(1);
  },
);

test("a Secret that crashes the process suspends its namespace, for twice as long the next time", async () => {
  const { shop, evil } = await start();
  vi.useFakeTimers({ toFake: ["performance"] });
  for (const minutes of [1, 2, 4]) {
    vi.advanceTimersByTime(HOUR_MS);
    expect(await evil.inspect(SECRET, ["crash"], Date.now())).toBeUndefined();
    expect(evil.suspension()).toContain(`For ${minutes} min`);
    vi.advanceTimersByTime(1000);
    expect(await evil.inspect(SECRET, ["cache"], Date.now())).toBeUndefined();
    expect((await shop.inspect(SECRET, ["cache"], Date.now()))?.problems).toEqual([]);
  }
});

test("memory that grows in small steps replaces the process, and suspends no namespace", async () => {
  vi.spyOn(process, "constrainedMemory").mockReturnValue(process.memoryUsage.rss() + 128 * 1024 * 1024);
  const { failures, shop, evil } = await start();
  while (failures.length === 0) {
    await evil.inspect(SECRET, ["leak"], Date.now());
    await shop.inspect(SECRET, ["cache"], Date.now());
  }
  expect(failures).toEqual([expect.stringMatching(/too much memory.*no namespace/)]);
  expect([shop.suspension(), evil.suspension()]).toEqual([undefined, undefined]);
});

test.each(["SIGKILL", "SIGSTOP"])("after %s the process is replaced without blame, and no link is refused", async (signal) => {
  const { failures, shop, open, client, peer } = await start();
  const good = open(shop, "cache");
  await good.answers();
  const closed = once(
    client(shop, "cache").connect(peer, () => 0),
    "error",
  );
  for (const pid of childrenOf()) process.kill(pid, signal);
  await expect.poll(() => shop.isInterrupted(), PATIENT).toBe(true);
  expect(await closed).toMatchObject([{ code: "ERR_TLS_PROCESS" }]);
  await good.answers();
  expect(failures).toEqual([expect.stringContaining("no namespace")]);
  expect(good.states).not.toContain("refused");
});

test("links connect one after the other, and the namespaces take turns", async () => {
  const { supervisor } = await start();
  const started: string[] = [];
  for (const namespace of ["evil", "evil", "evil", "evil", "shop"]) supervisor.inTurn(namespace, () => started.push(namespace));
  expect(started).toEqual(["evil"]);
  await expect.poll(() => started, PATIENT).toEqual(["evil", "evil", "shop", "evil", "evil"]);
});

test("a step on a starved machine is judged by its CPU time", () => {
  const watchdog = new Watchdog();
  watchdog.heard({ kind: "enter", namespace: "shop", rss: 0 });
  for (let check = 0; check < 2000; check += 1)
    expect(watchdog.check({ cpuMs: 10 * Math.floor(check / 40), rss: 0, isOverLimit: false })).toBeUndefined();
});

test("a server is not read while the receiver waits, and all its bytes arrive before the close", async () => {
  const size = 32 * 1024 * 1024;
  let sender: TLSSocket | undefined;
  const { shop, peer, client, open } = await start(tlsArguments(), (socket) => {
    if (sender === undefined) sender = socket.end(Buffer.alloc(size));
    else pong(socket);
  });
  vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout"] });
  let received = 0;
  const first = Promise.withResolvers<void>();
  const socket = client(shop, "cache").connect(peer, ({ length }) => {
    first.resolve();
    received += length;
    return received === length ? HOUR_MS : 0;
  });
  await first.promise;
  const other = open(shop, "cache");
  for (let trip = 0; trip < 300; trip += 1) await (other.link.state === "up" ? other.link.call(["PING"]) : other.answers());
  expect(sender?.writableLength).toBeGreaterThan(0);
  other.link.close();
  vi.advanceTimersByTime(HOUR_MS);
  vi.useRealTimers();
  await once(socket, "close");
  expect(received).toBe(size);
});

test("the process starts at the first request, and ends when it is not used", async () => {
  const { failures, shop, supervisor } = await start();
  expect(supervisor.running).toBeUndefined();
  vi.useFakeTimers({ toFake: ["setInterval", "clearInterval"] });
  await shop.inspect(SECRET, ["cache"], Date.now());
  for (let check = 0; supervisor.running !== undefined && check < 5000; check += 1) {
    vi.advanceTimersByTime(50);
    while (supervisor.running?.isAnswering === false) await new Promise(setImmediate);
  }
  await expect.poll(childrenOf, PATIENT).toEqual([]);
  expect(failures).toEqual([]);
});

test("the process ends when the handlers are killed", async () => {
  const script = `import { TlsSupervisor } from "${join(import.meta.dirname, "../../../handlers/redis/tls/supervisor.ts")}";
    const request = { kind: "inspect", id: 1, namespace: "shop", data: {}, names: [], nowMs: 0 };
    new TlsSupervisor({}).processFor("shop").send(request, () => console.log("started"));`;
  const parent = execFile(process.execPath, ["--input-type=module", "--eval", script]);
  await once(parent.stdout ?? parent, "data");
  const children = childrenOf(parent.pid);
  parent.kill("SIGKILL");
  await expect.poll(() => children.map(commandOf), PATIENT).toEqual([""]);
});

test("the failures of the process do not count as failed handshakes, which would delay the next attempt", async () => {
  const { supervisor, shop, open } = await start();
  const { link, answers } = open(shop, "cache");
  await answers();
  const next = vi.spyOn(RetryPause.prototype, "next");
  supervisor.running?.stop();
  await expect.poll(() => link.state, PATIENT).not.toBe("up");
  expect(next).toHaveBeenNthCalledWith(1, false, expect.any(Number), false);
});
