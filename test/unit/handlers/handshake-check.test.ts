/** Tests with real TLS servers that the handlers check a server's certificates before OpenSSL reads them. */
import { generateKeyPairSync } from "node:crypto";
import { once } from "node:events";
import { type AddressInfo, connect, createServer, type Server } from "node:net";
import { setImmediate } from "node:timers/promises";
import { createServer as createTlsServer, type PeerCertificate, type TlsOptions } from "node:tls";
import { describe, expect, onTestFinished, test } from "vitest";
import { issueLeaf, makeAuthority } from "../../../certs/authority.ts";
import { MAX_CERTIFICATES } from "../../../certs/inspect.ts";
import { tlsOptions } from "../../../handlers/redis/tls/child/tls-options.ts";
import { connectChargedTls } from "../../../handlers/redis/tls/child/tls-socket.ts";
import { bareCertificate, crlPoints, ecPair, sequence, toPem } from "../certs/bare-certificate.ts";

const HOUR_MS = 3_600_000;
const authority = await makeAuthority(HOUR_MS, Date.now());
const leaf = await issueLeaf(authority, ["cache"], HOUR_MS, Date.now());
const named = toPem(bareCertificate(ecPair("named").publicKey));
const explicit = toPem(bareCertificate(ecPair("explicit").publicKey));

async function listen(server: Server): Promise<number> {
  onTestFinished(() => void server.close());
  await once(server.listen(0, "127.0.0.1"), "listening");
  return (server.address() as AddressInfo).port;
}

/** Starts a server that sends `chain` after its own certificate, and then "hello". */
function serve(chain: string, options: TlsOptions): Promise<number> {
  const server = createTlsServer({ ...options, key: leaf.key, cert: `${leaf.cert}\n${chain}` }, (socket) => {
    socket.on("error", () => undefined).end("hello");
  });
  // Make the server split its certificates into small records. `keylog` is the first event that gives access to the
  // TLS socket, and with TLS 1.3 it fires before the certificates are sent.
  server.on("keylog", (_line, socket) => socket.setMaxSendFragment(512));
  return listen(server);
}

/** Starts a proxy that forwards the server's data three bytes at a time. */
function inPieces(port: number): Promise<number> {
  const proxy = createServer({ noDelay: true }, async (client) => {
    const server = connect(port, "127.0.0.1");
    client.on("error", () => undefined).pipe(server);
    for await (const bytes of server) {
      for (let at = 0; at < bytes.length; at += 3) await setImmediate(client.write(bytes.subarray(at, at + 3)));
    }
  });
  return listen(proxy);
}

/** Resolves to the first text from the server, or to the error of the connection. */
function firstWords(port: number): Promise<string> {
  return new Promise((resolve) => {
    const socket = connectChargedTls(
      { host: "127.0.0.1", port },
      tlsOptions({ authority: authority.cert }, ["cache"]),
      (bytes) => {
        resolve(bytes.toString());
        return 0;
      },
    );
    onTestFinished(() => void socket.destroy());
    socket.on("error", ({ code, message }: NodeJS.ErrnoException) => resolve(`${code}: ${message}`));
  });
}

describe.each<[string, TlsOptions]>([
  ["TLS 1.2", { maxVersion: "TLSv1.2" }],
  ["TLS 1.3 with AES-128", { ciphers: "TLS_AES_128_GCM_SHA256" }],
  ["TLS 1.3 with AES-256", { ciphers: "TLS_AES_256_GCM_SHA384" }],
  ["TLS 1.3 with ChaCha20", { ciphers: "TLS_CHACHA20_POLY1305_SHA256" }],
  ["TLS 1.3 with a HelloRetryRequest", { ecdhCurve: "P-521" }],
  ["TLS 1.3 with a CertificateRequest", { requestCert: true, rejectUnauthorized: false }],
])("%s", (_title, options) => {
  test("the longest allowed chain is accepted, also if it arrives in small pieces", async () => {
    const port = await serve(named.repeat(MAX_CERTIFICATES - 1), options);
    expect(await firstWords(port)).toBe("hello");
    expect(await firstWords(await inPieces(port))).toBe("hello");
  });

  test("a certificate with an explicit curve is refused", async () => {
    const port = await serve(named + explicit, options);
    expect(await firstWords(port)).toMatch(/^ERR_TLS_CERT_REFUSED.*named curve/);
    expect(await firstWords(await inPieces(port))).toMatch(/^ERR_TLS_CERT_REFUSED.*named curve/);
  });

  test("a longer chain is refused", async () => {
    expect(await firstWords(await serve(named.repeat(MAX_CERTIFICATES), options))).toMatch(/more than 8 certificates/);
  });
});

test("a costly key is refused, also if its certificate contains the PEM text of an allowed certificate", async () => {
  const dsa = generateKeyPairSync("dsa", { modulusLength: 2048, divisorLength: 256 }).publicKey;
  const disguised = bareCertificate(dsa.export({ type: "spki", format: "der" }), { signature: Buffer.from(`\n${named}`) });
  expect(await firstWords(await serve(toPem(disguised), {}))).toMatch(/^ERR_TLS_CERT_REFUSED.*named curve/);
});

test("a certificate with thousands of values is refused", async () => {
  const long = bareCertificate(ecPair("named").publicKey, { extension: sequence(crlPoints(2000)) });
  expect(await firstWords(await serve(toPem(long), {}))).toMatch(/^ERR_TLS_CERT_REFUSED.*more than 512 values/);
});

test("a server that asks for another handshake is disconnected", async () => {
  const server = createTlsServer({ ...leaf, maxVersion: "TLSv1.2" }, (socket) => {
    socket.on("error", () => undefined).renegotiate({}, () => undefined);
  });
  expect(await firstWords(await listen(server))).toMatch(/^ERR_TLS_CERT_REFUSED.*another handshake/);
});

test("a long list of CAs after the certificates of TLS 1.2 is refused", async () => {
  const ca = await Promise.all(Array.from({ length: 100 }, async () => (await makeAuthority(HOUR_MS, Date.now())).cert));
  const port = await serve("", { maxVersion: "TLSv1.2", requestCert: true, ca });
  expect(await firstWords(port)).toMatch(/^ERR_TLS_CERT_REFUSED.*more than 4096 bytes/);
});

test("an answer that arrives just after the connection was ended does not end the process", async () => {
  const port = await serve("", { maxVersion: "TLSv1.2" });
  // End `socket` just before it receives the server's answer, in the same turn of the event loop. To get this timing,
  // the proxy writes to a second connection, `signal`, right before it forwards the answer.
  const signal = connect(await listen(createServer((other) => other.once("data", () => socket.end()))), "127.0.0.1");
  onTestFinished(() => void signal.destroy());
  await once(signal, "connect");
  const proxy = createServer((client) => {
    const server = connect(port, "127.0.0.1").once("data", () => signal.write("end"));
    client.pipe(server).pipe(client);
    for (const one of [client, server]) one.on("error", () => undefined);
  });
  const socket = connectChargedTls({ host: "127.0.0.1", port: await listen(proxy) }, { ca: authority.cert }, () => 0);
  await new Promise((resolve) => socket.once("close", resolve));
  expect(socket.writableEnded).toBe(true);
});

// Node must not follow the chain of issuers, because it loops forever if two CAs have signed each other. The test uses
// a normal CA, so that a regression fails the test instead of hanging it.
test("Node does not collect the issuers of the server's certificate", async () => {
  const { promise, resolve } = Promise.withResolvers<PeerCertificate>();
  const tls = { ca: authority.cert, checkServerIdentity: (_: string, seen: PeerCertificate) => void resolve(seen) };
  const socket = connectChargedTls({ host: "127.0.0.1", port: await serve("", {}) }, tls, () => 0);
  onTestFinished(() => void socket.destroy());
  expect(await promise).toHaveProperty("subjectaltname", "DNS:cache");
  expect(await promise).not.toHaveProperty("issuerCertificate");
});

test.each([
  ["a reply of Redis", Buffer.from("-ERR unknown command\r\n"), /this is not TLS/],
  ["an encrypted record before the ServerHello", Buffer.from("170303000100", "hex"), /before its keys/],
  ["a message of 16 MB", Buffer.from("16030300040bffffff", "hex"), /more than 32768 bytes/],
  ["a CertificateRequest of 5 KB", Buffer.from("16030300040d001400", "hex"), /more than 4096 bytes/],
  ["a message in tiny records", Buffer.from(`160303000402000200${"160303000100".repeat(200)}`, "hex"), /more than 128 records/],
  ["compressed certificates", Buffer.from("160303000419000000", "hex"), /compressed/],
  ["a ServerHello without content", Buffer.from("160303000402000000", "hex"), /^ERR_TLS_CERT_REFUSED/],
])("%s ends the connection", async (_title, bytes, expected) => {
  const server = createServer((socket) => socket.on("error", () => undefined).once("data", () => socket.write(bytes)));
  expect(await firstWords(await listen(server))).toMatch(expected);
});
