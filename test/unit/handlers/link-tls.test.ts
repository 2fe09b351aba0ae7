/** Tests which certificates a TLS link to a real redis-server accepts, and the link's state after each fault. */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { type AddressInfo, connect, createServer } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { connect as connectTls, createServer as createTlsServer } from "node:tls";
import { afterAll, afterEach, beforeAll, expect, test } from "vitest";
import { issueLeaf, makeAuthority, type PemPair } from "../../../certs/authority.ts";
import { GroupLinks } from "../../../handlers/observe/servers/group-links.ts";
import { Link, type LinkState } from "../../../handlers/redis/link.ts";
import { tlsOptions } from "../../../handlers/redis/tls/child/tls-options.ts";
import type { TlsClient } from "../../../handlers/redis/tls/namespace-tls.ts";
import { tlsHostNames } from "../../../model/names.ts";
import { expand } from "../../scenarios/expand.ts";
import { freePort, redisServer, startServer, type TestServer } from "./server.ts";
import { namespaceTls } from "./tls-process.ts";

const HOUR_MS = 3_600_000;
const NAMES = tlsHostNames("shop", "cache-master");

const shop = await namespaceTls();

let folder = "";
const binary = await redisServer();
let authority: PemPair;
let leaf: PemPair;
beforeAll(async () => {
  folder = mkdtempSync(join(tmpdir(), "redis-ha-link-tls-"));
  authority = await makeAuthority(HOUR_MS, Date.now());
  leaf = await issueLeaf(authority, [NAMES[0]], HOUR_MS, Date.now());
  for (const [name, text] of Object.entries({ "tls.crt": leaf.cert, "tls.key": leaf.key, "ca.crt": authority.cert }))
    writeFileSync(join(folder, name), text);
});
afterAll(() => rmSync(folder, { recursive: true, force: true }));

const cleanups: (() => void)[] = [];
afterEach(() => {
  for (const clean of cleanups.splice(0).reverse()) clean();
});

async function server(port: number, more: readonly string[] = []): Promise<TestServer> {
  const paths = (["tls.crt", "tls.key", "ca.crt"] as const).map((name) => join(folder, name));
  const [cert = "", key = "", ca = ""] = paths;
  const files = ["--tls-cert-file", cert, "--tls-key-file", key, "--tls-ca-cert-file", ca];
  const options = ["--port", "0", "--tls-port", String(port), ...files, "--tls-auth-clients", "no", ...more];
  const started = await startServer(binary, port, options);
  cleanups.push(() => started.stop());
  return started;
}

const options = (more: Partial<{ authority: string; names: readonly [string, ...string[]] }> = {}): TlsClient =>
  shop.client({
    material: { certificate: leaf.cert, key: leaf.key, authority: more.authority ?? authority.cert },
    names: more.names ?? NAMES,
  });

function open(port: number, tls: () => TlsClient | undefined): Link {
  const link = new Link({ host: "127.0.0.1", port, passwords: () => [], name: "test", onChange: () => undefined, tls });
  cleanups.push(() => link.close());
  return link;
}

const become = (link: Link, state: LinkState): Promise<void> => expect.poll(() => link.state).toBe(state);

test("a link by address accepts a certificate for the Service's name, and is refused after the server is killed", async () => {
  const port = await freePort();
  const redis = await server(port);
  const link = open(port, () => options());
  await become(link, "up");
  expect(await link.call(["PING"])).toBe("PONG");
  redis.signal("SIGKILL");
  await become(link, "refused");
});

test("a server that requires client certificates refuses the group's certificate if that is for servers only", async () => {
  const port = await freePort();
  await server(port, ["--tls-auth-clients", "yes"]);
  await become(
    open(port, () => options()),
    "denied",
  );
});

test("another CA, or a certificate for other names: denied", async () => {
  const port = await freePort();
  await server(port);
  const other = await makeAuthority(HOUR_MS, Date.now());
  await become(
    open(port, () => options({ authority: other.cert })),
    "denied",
  );
  await become(
    open(port, () => options({ names: tlsHostNames("shop", "db-master") })),
    "denied",
  );
});

test("a server without TLS: silent, never refused", async () => {
  const port = await freePort();
  const plain = await startServer(binary, port);
  cleanups.push(() => plain.stop());
  const link = open(port, () => options());
  await become(link, "timeout");
  expect(link.everUp).toBe(false);
});

test("no connection before the certificate is available", async () => {
  const port = await freePort();
  await server(port);
  let available: TlsClient | undefined;
  const link = open(port, () => available);
  await become(link, "timeout");
  expect(link.everUp).toBe(false);
  available = options();
  await become(link, "up");
});

test.each([
  ["with TLS", "cache-tls", "denied", false],
  ["without TLS", undefined, "up", true],
])("an outsider beside a group %s: the password is sent only without TLS", async (_, tlsSecret, state, isSent) => {
  const redisPort = await freePort();
  const redis = await startServer(binary, redisPort, ["--port", String(redisPort), "--requirepass", "s3cret"]);
  cleanups.push(() => redis.stop());
  const heard: Buffer[] = [];
  const proxy = createServer((client) => {
    const server = connect(redisPort, "127.0.0.1");
    client.on("data", (data) => heard.push(data));
    client.pipe(server).pipe(client);
    for (const socket of [client, server]) socket.on("error", () => client.destroy());
  });
  await new Promise<void>((resolve) => proxy.listen(0, "127.0.0.1", resolve));
  cleanups.push(() => proxy.close());
  const [member] = expand({ settings: tlsSecret === undefined ? {} : { tlsSecret }, redis: { a: "master 1000" } }).members;
  const links = new GroupLinks({ masterName: "shop.cache", wake: () => undefined, onEvent: () => undefined });
  cleanups.push(() => links.close());
  links.sync(member === undefined ? [] : [member.pod], "s3cret");
  const address = { ip: "127.0.0.1", port: (proxy.address() as AddressInfo).port };
  const plain = { pod: "plain", uid: "uid-plain", address, createdAt: 0, terminating: false };
  await expect.poll(async () => (await links.readOutsiders([plain]))[0]?.redis.state).toBe(state);
  expect(Buffer.concat(heard).includes("s3cret")).toBe(isSent);
});

test.each([
  ["speaks only TLS", true],
  ["has no TLS", false],
])("an outsider that %s is found out, also if it starts late", async (_, hasTls) => {
  const port = await freePort();
  const client = options();
  const links = new GroupLinks({
    masterName: "shop.cache",
    wake: () => undefined,
    onEvent: () => undefined,
    tls: () => client,
  });
  cleanups.push(() => links.close());
  const [member] = expand({ settings: { tlsSecret: "cache-tls" }, redis: { a: "master 1000" } }).members;
  links.sync(
    member === undefined ? [] : [{ ...member.pod, ip: "127.0.0.1", port: await freePort(), hasSentinel: false }],
    "s3cret",
  );
  const plain = { pod: "plain", uid: "uid-plain", address: { ip: "127.0.0.1", port }, createdAt: 0, terminating: false };
  const read = async (): Promise<unknown> => {
    const [fact] = await links.readOutsiders([plain]);
    return [fact?.redis.state, fact?.hasTls === true];
  };
  await expect.poll(read, { timeout: 20_000 }).toEqual(["refused", true]);
  if (hasTls) await server(port, ["--requirepass", "s3cret"]);
  else {
    const started = await startServer(binary, port);
    cleanups.push(() => started.stop());
  }
  await expect.poll(read, { timeout: 20_000 }).toEqual(["up", hasTls]);
});

test("a connection offers no cipher with DHE", async () => {
  const hello = Promise.withResolvers<Buffer>();
  const listener = createServer((socket) => socket.once("data", hello.resolve)).listen(0, "127.0.0.1");
  cleanups.push(() => listener.close());
  await expect.poll(() => listener.listening).toBe(true);
  const client = connectTls({
    ...tlsOptions({ authority: authority.cert }, NAMES),
    host: "127.0.0.1",
    port: (listener.address() as AddressInfo).port,
  });
  cleanups.push(() => client.destroy());
  // Read the offered ciphers from the ClientHello (RFC 5246, 7.4.1.2). They follow the session ID. Byte 43 of the TLS
  // record holds the length of the session ID.
  const bytes = await hello.promise;
  const start = 44 + bytes.readUInt8(43);
  const count = bytes.readUInt16BE(start) / 2;
  const offered = Array.from({ length: count }, (_, index) => bytes.readUInt16BE(start + 2 + 2 * index));
  const [ecdhe, ...dhe] = [0xc02f, 0x0033, 0x0039, 0x0067, 0x006b, 0x009e, 0x009f, 0xccaa];
  expect(offered).toContain(ecdhe);
  expect(offered.filter((cipher) => dhe.includes(cipher))).toEqual([]);
});

test("a server cannot ask for another handshake on an open connection", async () => {
  const answer = Promise.withResolvers<string>();
  const hostile = createTlsServer({ ...leaf, maxVersion: "TLSv1.2" }, (socket) => {
    socket.on("error", ({ message }) => answer.resolve(message));
    socket.renegotiate({}, (error) => answer.resolve(error === null ? "done" : error.message));
  }).listen(0, "127.0.0.1");
  cleanups.push(() => hostile.close());
  await expect.poll(() => hostile.listening).toBe(true);
  const client = connectTls({
    ...tlsOptions({ authority: authority.cert }, NAMES),
    host: "127.0.0.1",
    port: (hostile.address() as AddressInfo).port,
  });
  client.on("error", () => undefined);
  cleanups.push(() => client.destroy());
  expect(await answer.promise).toMatch(/no renegotiation/);
});
