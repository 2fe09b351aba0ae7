/**
 * All namespaces share one child process for TLS. Each connection counts against the memory budget of its namespace, so
 * that one namespace cannot use up the memory of that process.
 */
import { once } from "node:events";
import type { AddressInfo, Socket } from "node:net";
import { createServer, type TlsOptions } from "node:tls";
import { expect, onTestFinished, test, vi } from "vitest";
import { issueLeaf, makeAuthority } from "../../../certs/authority.ts";
import { memoryOfPem } from "../../../certs/checks/costs.ts";
import { CertificateMemory } from "../../../handlers/limits/certificate-memory.ts";
import { MemoryRoom } from "../../../model/limits/memory-room.ts";
import { bareCertificate, ecPair, sequence, toPem } from "../certs/bare-certificate.ts";
import { namespaceTls } from "./tls-process.ts";

const HOUR_MS = 3_600_000;
const MIB = 1024 * 1024;
const tls = await namespaceTls();
const authority = await makeAuthority(HOUR_MS, Date.now());
const leaf = await issueLeaf(authority, ["cache"], HOUR_MS, Date.now());

/** Opens up to 100 connections, and stops when one fails. Returns the open connections and the error's code. */
async function fill(memory: CertificateMemory, options: TlsOptions): Promise<{ open: Socket[]; code: string | undefined }> {
  const server = createServer({ ...leaf, ...options }, (socket) => socket.on("error", () => undefined));
  await once(server.listen(0, "127.0.0.1"), "listening");
  const client = tls.client({ material: { authority: authority.cert }, names: ["cache"] }, memory);
  const open: Socket[] = [];
  onTestFinished(() => {
    for (const socket of open) socket.destroy();
    server.close();
  });
  while (open.length < 100) {
    const socket = client.connect({ host: "127.0.0.1", port: (server.address() as AddressInfo).port }, () => 0);
    try {
      await once(socket, "connect");
    } catch (error) {
      return { open, code: (error as NodeJS.ErrnoException).code };
    }
    open.push(socket.on("error", () => undefined));
  }
  return { open, code: undefined };
}

test("a namespace gets connections until its share is used, and another namespace still gets some", async () => {
  const [room, onRefused] = [new MemoryRoom(4 * MIB), vi.fn()];
  const { open, code } = await fill(new CertificateMemory(room, "evil", onRefused), {});
  expect(code).toBe("ERR_TLS_MEMORY");
  expect(open.length).toBeGreaterThan(25);
  expect(onRefused).toHaveBeenCalled();
  expect((await fill(new CertificateMemory(room, "shop"), {})).open.length).toBeGreaterThanOrEqual(9);
});

test("large certificates of a server count too", async () => {
  const manyValues = sequence(...Array.from({ length: 400 }, () => sequence()));
  const large = toPem(bareCertificate(ecPair("named").publicKey, { oid: "2a0304", extension: manyValues }));
  const memory = new CertificateMemory(new MemoryRoom(4 * MIB), "evil");
  const { open } = await fill(memory, { cert: `${leaf.cert}\n${large.repeat(7)}` });
  expect(open.length).toBeGreaterThan(0);
  expect(open.length).toBeLessThan(8);
});

/** Opens one connection with a new client, and releases the client. */
async function releasedClient(addConnectionBytes: (bytes: number) => boolean): Promise<Socket> {
  const server = createServer(leaf, (socket) => socket.on("error", () => undefined));
  await once(server.listen(0, "127.0.0.1"), "listening");
  const client = tls.client({ material: { authority: authority.cert }, names: ["cache"] }, { addConnectionBytes });
  const socket = client.connect({ host: "127.0.0.1", port: (server.address() as AddressInfo).port }, () => 0);
  onTestFinished(() => {
    socket.destroy();
    server.close();
  });
  await once(socket, "connect");
  socket.on("error", () => undefined);
  client.release();
  return socket;
}

const IDENTITY_BYTES = memoryOfPem(authority.cert.length);

test("a replaced certificate counts until its last connection closes", async () => {
  const counted: number[] = [];
  const socket = await releasedClient((bytes) => counted.push(bytes) > 0);
  expect([counted.at(-1), socket.destroyed]).toEqual([IDENTITY_BYTES, false]);
  await once(socket.destroy(), "close");
  expect(counted.reduce((sum, bytes) => sum + bytes)).toBe(0);
});

test("the connections of a replaced certificate end if the namespace has no memory for that certificate", async () => {
  expect((await releasedClient((bytes) => bytes !== IDENTITY_BYTES)).destroyed).toBe(true);
});

test("a group keeps the memory of its closed connections until it has no certificates", () => {
  const room = new MemoryRoom(40 * MIB);
  const [group, other] = [new CertificateMemory(room, "shop"), new CertificateMemory(room, "evil")];
  group.resize(1000);
  group.addConnectionBytes(30 * MIB);
  group.addConnectionBytes(-30 * MIB);
  expect(other.addConnectionBytes(20 * MIB)).toBe(false);
  group.resize(0);
  expect(other.addConnectionBytes(20 * MIB)).toBe(true);
});
