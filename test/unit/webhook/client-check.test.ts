/** With a client CA, the webhook checks the certificates of a real TLS client before OpenSSL reads them. */
import { once } from "node:events";
import type { AddressInfo } from "node:net";
import { type ConnectionOptions, connect as connectTls, type TLSSocket } from "node:tls";
import { afterEach, beforeEach, expect, test } from "vitest";
import { clientCaOf } from "../../../cli/serve/client-ca.ts";
import { bareCertificate, ecPair, toPem } from "../certs/bare-certificate.ts";
import { createAuthority } from "./certificate.ts";
import { connect } from "./client.ts";
import { review } from "./review.ts";
import { type Served, servedCertificates, startServed } from "./served.ts";
import { redisPod } from "./support.ts";

const { authority } = await servedCertificates();
const intermediate = await authority.intermediate();
const caller = await authority.issue("kube-apiserver");
let served: Served;

beforeEach(async () => {
  served = await startServed({ clientCa: clientCaOf(authority.ca), clientNames: ["kube-apiserver"] });
});
afterEach(() => served.close());

/** Sends one request on a new connection. `answer` is the status line, or "" if the webhook closes the connection. */
async function ask(options: ConnectionOptions): Promise<{ answer: string; session?: Buffer; isResumed?: boolean }> {
  const { port } = served.webhook.app.server.address() as AddressInfo;
  const socket = connectTls({ host: "localhost", port, ca: served.authority.ca, ...options });
  const result = { answer: "" };
  socket.on("session", (session) => Object.assign(result, { session }));
  socket.once("data", (bytes) =>
    Object.assign(result, { answer: String(bytes).split("\r")[0], isResumed: socket.isSessionReused() }),
  );
  socket.write("GET / HTTP/1.1\r\nhost: localhost\r\nconnection: close\r\n\r\n");
  await new Promise((resolve) => socket.on("error", () => undefined).on("close", resolve));
  return result;
}

const ANSWERED = "HTTP/1.1 404 Not Found";
const refusals = (): string => served.lines.map(({ error }) => error).join();

test.each<[string, ConnectionOptions]>([
  ["AES-128", { ciphers: "TLS_AES_128_GCM_SHA256" }],
  ["ChaCha20", { ciphers: "TLS_CHACHA20_POLY1305_SHA256" }],
  ["a post-quantum key share", { ecdhCurve: "X25519MLKEM768" }],
  ["a HelloRetryRequest", { ecdhCurve: "ffdhe8192:P-256" }],
])("a client with %s gets an answer, and can resume its session", async (_title, options) => {
  const { answer, session } = await ask({ ...caller, ...options });
  expect(answer).toBe(ANSWERED);
  expect(await ask({ ...options, session })).toMatchObject({ answer: ANSWERED, isResumed: true });
});

test("a chain with an intermediate CA and the root is accepted", async () => {
  const { cert, key } = await intermediate.issue("kube-apiserver");
  expect((await ask({ key, cert: [cert, intermediate.ca, authority.ca].join("\n") })).answer).toBe(ANSWERED);
});

test.each([
  ["explicit", /explicit curve/],
  ["named", /does not lead to the client CA/],
] as const)("a foreign certificate with a curve that is %s does not reach OpenSSL", async (curve, why) => {
  const cert = `${caller.cert}\n${toPem(bareCertificate(ecPair(curve).publicKey))}`;
  expect((await ask({ ...caller, cert })).answer).toBe("");
  expect(refusals()).toMatch(why);
});

test("a certificate of another CA with the same name does not reach OpenSSL", async () => {
  expect((await ask(await (await createAuthority()).issue())).answer).toBe("");
  expect(refusals()).toMatch(/does not lead to the client CA/);
});

test("TLS 1.2 is refused, also after the webhook's certificate was renewed", async () => {
  expect((await ask({ ...caller, maxVersion: "TLSv1.2" })).answer).toBe("");
  served.webhook.reloadCertificates(served.pair);
  expect((await ask({ ...caller, maxVersion: "TLSv1.2" })).answer).toBe("");
  expect(refusals()).toBe("");
});

test("a connection that closes just after its request is not logged as a bug", async () => {
  served.webhook.app.server.prependListener("request", ({ socket }) => socket.destroy());
  expect((await ask(caller)).answer).toBe("");
  expect(served.lines.filter(({ err }) => err !== undefined)).toEqual([]);
});

test("large reviews that wait for their turn are answered, and the socket has the caller's address", async () => {
  const connected = once(served.webhook.app.server, "secureConnection");
  const client = connect(served.webhook, served.authority.ca, caller);
  const body = JSON.stringify(review(redisPod())).padEnd(2_000_000);
  const answers = await Promise.all(Array.from({ length: 6 }, () => client.post("/mutate/pods", body)));
  expect(answers.map(({ status }) => status)).toEqual(Array(6).fill(200));
  expect(((await connected) as TLSSocket[])[0]?.remoteAddress).toMatch(/^(127\.0\.0\.1|::1)$/);
  client.close();
});
