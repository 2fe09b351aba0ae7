/** Tests the limit on the handlers' CPU time for the servers of one namespace. The wall and CPU clocks are fake. */
import { once } from "node:events";
import type { AddressInfo } from "node:net";
import { createServer } from "node:tls";
import { expect, onTestFinished, test, vi } from "vitest";
import { issueLeaf, makeAuthority } from "../../../certs/authority.ts";
import { CpuBudget } from "../../../handlers/limits/cpu-budget.ts";
import { Link } from "../../../handlers/redis/link.ts";
import { connectChargedTls } from "../../../handlers/redis/tls/child/tls-socket.ts";
import { namespaceTls } from "./tls-process.ts";

const shop = await namespaceTls();

function newBudget(mostSlowdown = 1) {
  const time = { cpu: 0, now: 0 };
  const exceeded = vi.fn();
  const cpu = new CpuBudget(exceeded, { cpu: () => time.cpu, now: () => time.now }, mostSlowdown);
  const pass = (clock: keyof typeof time, ms: number): undefined => {
    time[clock] += ms;
  };
  return { cpu, pass, exceeded };
}

test("a budget is unused only if it is full and has no connections", () => {
  const { cpu, pass } = newBudget();
  cpu.charge(() => pass("cpu", 500));
  expect([cpu.waitMs(), cpu.isUnused()]).toEqual([0, false]);
  pass("now", 2000);
  expect(cpu.isUnused()).toBe(true);
  cpu.connections = 1;
  expect(cpu.isUnused()).toBe(false);
});

async function tlsServer(greeting = "") {
  const authority = await makeAuthority(3_600_000, Date.now());
  const heard: unknown[] = [];
  const server = createServer(await issueLeaf(authority, ["x"], 3_600_000, Date.now()), (socket) => {
    socket.on("error", () => undefined).on("data", (bytes) => heard.push(bytes));
    socket.write(greeting);
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => void server.close());
  return { host: "127.0.0.1", port: (server.address() as AddressInfo).port, ca: authority.cert, heard };
}

test("waiting for a busy machine costs nothing", () => {
  const { cpu, pass } = newBudget();
  cpu.charge(() => pass("now", 60_000));
  expect(cpu.waitMs()).toBe(0);
});

test("with a slowdown, work on a busy machine costs its duration, but at most that many times its CPU time", () => {
  const { cpu, pass, exceeded } = newBudget(4);
  cpu.charge(() => [pass("cpu", 200), pass("now", 60_000)]);
  expect(exceeded).not.toHaveBeenCalled();
  cpu.charge(() => [pass("cpu", 100), pass("now", 300)]);
  expect(exceeded).toHaveBeenCalled();
});

test("the connections of 1,000 groups may use most of a core, but not all of it", () => {
  const { cpu, pass } = newBudget();
  cpu.connections = 9000;
  for (let step = 0; step < 100; step += 1) {
    cpu.charge(() => pass("cpu", 65));
    pass("now", 100);
    expect(cpu.waitMs()).toBe(0);
  }
  cpu.charge(() => pass("cpu", 1700));
  expect(cpu.waitMs()).toBeCloseTo(1000);
});

test("after a costly handshake the connections of this namespace wait and lose no bytes, and others do not wait", async () => {
  const { cpu, pass, exceeded } = newBudget();
  const server = await tlsServer("hello");
  const heard: string[] = [];
  const open = (name: string, budget: CpuBudget, costMs = 0) => {
    const tls = { ca: server.ca, checkServerIdentity: () => pass("cpu", costMs) };
    const socket = connectChargedTls({ ...server, cpu: budget }, tls, (bytes) => {
      heard.push(`${bytes} ${name}`);
      return 0;
    });
    onTestFinished(() => void socket.destroy());
    return socket;
  };
  await once(open("costly", cpu, 1010), "secureConnect");
  expect(exceeded).toHaveBeenCalled();
  open("same", cpu);
  open("other", new CpuBudget());
  await expect.poll(() => heard, { timeout: 30_000 }).toEqual(["hello other"]);
  pass("now", 1000);
  await expect.poll(() => heard.toSorted(), { timeout: 30_000 }).toEqual(["hello costly", "hello other", "hello same"]);
});

test("a server with a wrong certificate gets no password, and a closed link no longer counts", async () => {
  const { cpu } = newBudget();
  const server = await tlsServer();
  const tls = shop.client({ material: { authority: server.ca }, names: ["another"] });
  const link = new Link({ ...server, cpu, tls: () => tls, passwords: () => ["secret"], name: "test", onChange: vi.fn() });
  await expect.poll(() => link.state, { timeout: 30_000 }).toBe("denied");
  link.close();
  await expect.poll(() => cpu.connections, { timeout: 30_000 }).toBe(0);
  expect(server.heard).toEqual([]);
});

test("replies are checked also with TLS", async () => {
  const server = await tlsServer("*1\r\n".repeat(10));
  const tls = shop.client({ material: { authority: server.ca }, names: ["x"] });
  const link = new Link({ ...server, tls: () => tls, name: "test", onChange: vi.fn() });
  onTestFinished(() => link.close());
  await expect.poll(() => link.invalidReply, { timeout: 30_000 }).toContain("nested too deeply");
});
