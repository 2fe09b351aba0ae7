/** Tests the validation of a group's certificate Secret, and the messages that say what to fix. */
import { createPrivateKey, generateKeyPairSync, KeyObject, X509Certificate } from "node:crypto";
import { createSecureContext, rootCertificates } from "node:tls";
import { beforeAll, expect, test } from "vitest";
import { issueLeaf, makeAuthority, type PemPair } from "../../../certs/authority.ts";
import { whyCostly } from "../../../certs/checks/costs.ts";
import { readPrivateKey } from "../../../certs/checks/keys.ts";
import { inspectGroupCertificate } from "../../../certs/group-certificate.ts";
import { blocksOf, parseCertificate } from "../../../certs/inspect.ts";
import { tlsHostNames } from "../../../model/names.ts";
import { createAuthority } from "../webhook/certificate.ts";
import { bareCertificate, crlPoints, ecPair, element, sequence, toPem } from "./bare-certificate.ts";

const NOW = Date.parse("2026-11-22T12:00:00Z");
const DAY_MS = 86_400_000;
const NAMES = tlsHostNames("shop", "cache-master");

let authority: PemPair;
let leaf: PemPair;
beforeAll(async () => {
  authority = await makeAuthority(30 * DAY_MS, NOW);
  leaf = await issueLeaf(authority, [NAMES[0]], DAY_MS, NOW);
});

const base64 = (texts: Readonly<Record<string, string>>): Record<string, string> =>
  Object.fromEntries(Object.entries(texts).map(([key, text]) => [key, Buffer.from(text).toString("base64")]));
const secret = (more: Readonly<Record<string, string>> = {}): Record<string, string> =>
  base64({ "tls.crt": leaf.cert, "tls.key": leaf.key, "ca.crt": authority.cert, ...more });

test("a valid certificate has no problems", () => {
  const { usable, problems } = inspectGroupCertificate(secret(), NAMES, NOW);
  expect(problems).toEqual([]);
  expect(usable).toMatchObject({ certificate: leaf.cert, authority: authority.cert, until: NOW + DAY_MS });
});

test.each(NAMES)("a certificate with the name %s alone is accepted", async (name) => {
  const other = await issueLeaf(authority, [name], DAY_MS, NOW);
  expect(inspectGroupCertificate(secret({ "tls.crt": other.cert, "tls.key": other.key }), NAMES, NOW).problems).toEqual([]);
});

/** A Secret as cert-manager's SelfSigned issuer writes it: one certificate that is no CA, as tls.crt and as ca.crt. */
async function selfSigned(name: string, rsaBits?: number): Promise<Record<string, string>> {
  const x509 = await import("@peculiar/x509");
  const publicExponent = new Uint8Array([1, 0, 1]);
  const algorithm =
    rsaBits === undefined
      ? { name: "ECDSA", namedCurve: "P-256", hash: "SHA-256" }
      : { name: "RSASSA-PKCS1-v1_5", modulusLength: rsaBits, publicExponent, hash: "SHA-256" };
  const keys = await crypto.subtle.generateKey(algorithm, true, ["sign", "verify"]);
  const certificate = await x509.X509CertificateGenerator.createSelfSigned({
    name: `CN=${name}`,
    notBefore: new Date(NOW),
    notAfter: new Date(NOW + DAY_MS),
    keys,
    signingAlgorithm: algorithm,
    extensions: [
      new x509.BasicConstraintsExtension(false, undefined, true),
      new x509.SubjectAlternativeNameExtension([{ type: "dns", value: name }]),
    ],
  });
  const pem = certificate.toString("pem");
  const key = KeyObject.from(keys.privateKey).export({ type: "pkcs8", format: "pem" }).toString();
  return { "tls.crt": pem, "tls.key": key, "ca.crt": pem };
}

test("a self-signed certificate that is no CA can be used as its own CA", async () => {
  const { usable, problems } = inspectGroupCertificate(base64(await selfSigned(NAMES[0])), NAMES, NOW);
  expect(problems).toEqual([]);
  expect(usable).toBeDefined();
});

test("an RSA key is accepted, unless a signature with it would take long", async () => {
  const files = await selfSigned(NAMES[0], 2048);
  expect(inspectGroupCertificate(base64(files), NAMES, NOW).problems).toEqual([]);
  const jwk = createPrivateKey(files["tls.key"] ?? "").export({ format: "jwk" });
  const wrong = createPrivateKey({ key: { ...jwk, dp: jwk.dq ?? "" }, format: "jwk" }).export({ type: "pkcs8", format: "pem" });
  const slow =
    "is not usable: tls.key would take too long to use; create an EC key with a named curve, or an RSA key of at most 4096 bits";
  expect(inspectGroupCertificate(base64({ ...files, "tls.key": wrong.toString() }), NAMES, NOW).problems[0]).toContain(
    "is damaged",
  );
  expect(inspectGroupCertificate(base64(await selfSigned(NAMES[0], 5120)), NAMES, NOW).problems).toEqual([slow]);
});

test("a wildcard of the namespace is accepted", async () => {
  const other = await issueLeaf(authority, ["*.shop.svc"], DAY_MS, NOW);
  expect(inspectGroupCertificate(secret({ "tls.crt": other.cert, "tls.key": other.key }), NAMES, NOW).problems).toEqual([]);
});

test("all missing keys are named", () => {
  expect(inspectGroupCertificate(base64({ "tls.crt": leaf.cert, "ca.crt": "" }), NAMES, NOW)).toEqual({
    usable: undefined,
    problems: ["has no key tls.key", "has no key ca.crt"],
  });
});

test("names the problem: no certificate, another key, an expired certificate, another CA, another name", async () => {
  const [otherAuthority, stranger] = [await makeAuthority(DAY_MS, NOW), await issueLeaf(authority, ["db.shop.svc"], DAY_MS, NOW)];
  const problems = (data: Record<string, string>, at = NOW): readonly string[] =>
    inspectGroupCertificate(data, NAMES, at).problems;
  expect(problems(secret({ "tls.crt": "x" }))).toEqual(["has no certificate in tls.crt"]);
  expect(problems(secret({ "tls.key": stranger.key }))).toEqual(["is not usable: tls.key does not belong to tls.crt"]);
  expect(problems(secret(), NOW + 2 * DAY_MS)).toEqual(["is not usable: the serving certificate has expired"]);
  expect(problems(secret({ "ca.crt": otherAuthority.cert }))).toEqual(["has a certificate that no CA in its ca.crt signed"]);
  expect(problems(secret({ "ca.crt": "none" }))).toEqual(["has no CA that is valid now in ca.crt"]);
  expect(problems(secret({ "tls.crt": stranger.cert, "tls.key": stranger.key }))).toEqual([
    "has a certificate for DNS:db.shop.svc, but not for cache-master.shop.svc",
  ]);
  expect(problems(secret({ "ca.crt": `${otherAuthority.cert}${authority.cert}` })), "one of several").toEqual([]);
});

test("intermediate CAs in tls.crt must lead to a CA in ca.crt, in any order", async () => {
  // Both roots have the same name, and both intermediate CAs too. Only the signatures differ.
  const [root, otherRoot] = [await createAuthority(), await createAuthority()];
  const upper = await root.intermediate();
  const lower = await upper.intermediate();
  const { cert, key } = await lower.issue();
  const problems = (chain: readonly { ca: string }[], trusted: { ca: string }): readonly string[] => {
    const files = { "tls.crt": [cert, ...chain.map(({ ca }) => ca)].join("\n"), "tls.key": key, "ca.crt": trusted.ca };
    return inspectGroupCertificate(base64(files), ["localhost"], Date.now()).problems;
  };
  const unsigned = ["has a certificate that no CA in its ca.crt signed"];
  expect(problems([lower, upper], root)).toEqual([]);
  expect(problems([root, upper, lower], root)).toEqual([]);
  expect(problems([lower], root), "a CA is missing").toEqual(unsigned);
  expect(problems([lower, upper], otherRoot)).toEqual(unsigned);
  expect(problems([lower, upper, root], otherRoot), "a root in tls.crt is not trusted").toEqual(unsigned);
});

/** The key of `leaf` in encrypted form. */
const encrypted = (): string =>
  createPrivateKey(leaf.key).export({ type: "pkcs8", format: "pem", cipher: "aes-256-cbc", passphrase: "x" }).toString();
const otherType = (): string => generateKeyPairSync("ed25519").privateKey.export({ type: "pkcs8", format: "pem" }).toString();
const damaged = (pem: string): string => pem.replace(/\n(.{8})/, "\n!!!!!!!!");

test.each<[string, () => Record<string, string>]>([
  ["the key of another certificate", () => ({ "tls.key": authority.key })],
  ["a key of another type", () => ({ "tls.key": otherType() })],
  ["an encrypted key", () => ({ "tls.key": encrypted() })],
  ["a damaged key", () => ({ "tls.key": damaged(leaf.key) })],
  ["a key that is cut off", () => ({ "tls.key": leaf.key.slice(0, 100) })],
  ["a damaged certificate", () => ({ "tls.crt": damaged(leaf.cert) })],
  ["a damaged certificate behind a good one", () => ({ "tls.crt": `${leaf.cert}${damaged(authority.cert)}` })],
  ["the chain in the wrong order", () => ({ "tls.crt": `${authority.cert}${leaf.cert}` })],
  ["certificate and key exchanged", () => ({ "tls.crt": leaf.key, "tls.key": leaf.cert })],
  ["an empty CA", () => ({ "ca.crt": "\n" })],
  ["a damaged CA", () => ({ "ca.crt": damaged(authority.cert) })],
])("not usable, and a problem is reported: %s", (_, change) => {
  const { usable, problems } = inspectGroupCertificate(secret(change()), NAMES, NOW);
  expect(usable).toBeUndefined();
  expect(problems).toHaveLength(1);
});

test("a certificate that has expired or is not valid yet cannot be used", () => {
  for (const at of [NOW + 2 * DAY_MS, NOW - 2 * DAY_MS]) {
    const { usable, problems } = inspectGroupCertificate(secret(), NAMES, at);
    expect(usable).toBeUndefined();
    expect(problems).not.toEqual([]);
  }
});

test("text around the key and the certificates is allowed, and the result works for TLS", () => {
  const around = {
    "tls.key": `note\n${leaf.key}\ngarbage`,
    "tls.crt": `# CN=x\n${leaf.cert}\ngarbage`,
    "ca.crt": `x\n${authority.cert}x`,
  };
  const { usable, problems } = inspectGroupCertificate(secret(around), NAMES, NOW);
  expect(problems).toEqual([]);
  expect(() => createSecureContext({ cert: usable?.certificate, key: usable?.key, ca: usable?.authority })).not.toThrow();
});

test("a file of more than 32 KiB is refused", () => {
  const { usable, problems } = inspectGroupCertificate(secret({ "ca.crt": authority.cert.repeat(100) }), NAMES, NOW);
  expect(usable).toBeUndefined();
  expect(problems).toEqual(["has more than 32 KiB in ca.crt; keep only the certificates that the group needs"]);
});

test("a DSA key is refused by its type, also under the label of an RSA key", () => {
  const { privateKey } = generateKeyPairSync("dsa", { modulusLength: 1024, divisorLength: 160 });
  const pem = privateKey.export({ type: "pkcs8", format: "pem" }).toString();
  for (const key of [pem, pem.replaceAll("PRIVATE", "RSA PRIVATE")])
    expect(inspectGroupCertificate(secret({ "tls.key": key }), NAMES, NOW).problems[0]).toContain("too long to use");
});

test.each([9, 20_000])("an RSA key with an exponent of %i bytes is refused", (bytes) => {
  const jwk = generateKeyPairSync("rsa", { modulusLength: 1024 }).privateKey.export({ format: "jwk" });
  const key = createPrivateKey({ key: { ...jwk, e: Buffer.alloc(bytes, 1).toString("base64url") }, format: "jwk" });
  const data = secret({ "tls.key": key.export({ type: "pkcs8", format: "pem" }).toString() });
  expect(inspectGroupCertificate(data, NAMES, NOW).problems[0]).toContain("too long to use");
});

test("keys of all usual types and forms are read", () => {
  const curves = ["P-256", "P-384", "P-521"].map((namedCurve) => generateKeyPairSync("ec", { namedCurve }));
  const forms = [
    [generateKeyPairSync("rsa", { modulusLength: 4096 }), "pkcs1"] as const,
    [generateKeyPairSync("ed25519"), "pkcs8"] as const,
    ...curves.map((pair) => [pair, "sec1"] as const),
  ];
  for (const [{ privateKey }, form] of forms)
    for (const type of [form, "pkcs8"] as const) {
      const data = secret({ "tls.key": privateKey.export({ type, format: "pem" }).toString() });
      expect(inspectGroupCertificate(data, NAMES, NOW).problems[0]).toContain("does not belong to tls.crt");
    }
});

test("blocks that were not checked are not used for connections", () => {
  const hidden = authority.cert.replaceAll("CERTIFICATE", "TRUSTED CERTIFICATE");
  const data = secret({ "ca.crt": authority.cert + hidden, "tls.key": leaf.key + authority.key });
  expect(inspectGroupCertificate(data, NAMES, NOW).usable).toMatchObject({ authority: authority.cert, key: leaf.key });
});

test("a key with a missing line or a wrong character is reported as damaged", () => {
  const without = (line: number): string => leaf.key.split("\n").toSpliced(line, 1).join("\n");
  for (const key of [without(1), without(2), leaf.key.replace("\nM", "\n?")])
    expect(inspectGroupCertificate(secret({ "tls.key": key }), NAMES, NOW).problems[0]).toContain("tls.key is damaged");
});

test("a message quotes only the beginning of hundreds of wrong names", async () => {
  const names = Array.from({ length: 300 }, (_, at) => `name-${at}.shop.svc`);
  const other = await issueLeaf(authority, names, DAY_MS, NOW);
  const { problems } = inspectGroupCertificate(secret({ "tls.crt": other.cert, "tls.key": other.key }), NAMES, NOW);
  expect(problems).toEqual([expect.stringMatching(/^has a certificate for .{768}…, but not for cache-master/)]);
});

test.each(["tls.crt", "ca.crt"])("a certificate with an explicit curve in %s is refused before it is parsed", (file) => {
  const der = bareCertificate(ecPair("explicit").publicKey);
  expect(parseCertificate(der)).toBeUndefined();
  const { problems } = inspectGroupCertificate(secret({ [file]: `${leaf.cert}\n${toPem(der)}` }), NAMES, NOW);
  expect(problems).toEqual([expect.stringContaining(`${file} has a certificate with explicit curve parameters; use`)]);
});

test("a private key with an explicit curve is refused, also in BER pieces behind the name of a curve", () => {
  const { privateKey } = ecPair("explicit");
  const at = privateKey.indexOf("2a8648ce3d01", 0, "hex") + 3;
  const pieces = element(0x24, element(4, privateKey.subarray(0, at)), element(4, privateKey.subarray(at)));
  const p256 = Buffer.from("020100301306072a8648ce3d020106082a8648ce3d030107", "hex");
  for (const inner of [element(4, privateKey), pieces])
    expect(readPrivateKey(toPem(element(0x30, p256, inner), "PRIVATE KEY"))).toBe("costly");
});

test.each<[string, (points: Buffer) => Buffer]>([
  ["DER", sequence],
  ["a list without a length", (points) => Buffer.concat([Buffer.from("3080", "hex"), points, Buffer.alloc(2)])],
  ["a list that is marked as primitive", (points) => element(0x10, points)],
  ["a list with a long tag", (points) => Buffer.concat([Buffer.from([0x3f]), element(0x10, points)])],
])("a certificate with thousands of values is refused before it is parsed: %s", (_title, list) => {
  const withPoints = (count: number): Buffer => bareCertificate(ecPair("named").publicKey, { extension: list(crlPoints(count)) });
  expect(new X509Certificate(withPoints(10)).serialNumber).toBe("01");
  expect(inspectGroupCertificate(secret({ "ca.crt": toPem(withPoints(2000)) }), NAMES, NOW).problems).toEqual([
    "is not usable: ca.crt has a certificate with more than 512 values; use fewer names and extensions",
  ]);
});

test("all public root CAs are within the limits for reading", () => {
  const roots = blocksOf(rootCertificates.join("\n"));
  expect(whyCostly(roots)).toBeUndefined();
  expect(roots.filter((der) => parseCertificate(der) === undefined)).toEqual([]);
});

test("a file with more than 64 certificates is refused", () => {
  const many = toPem(bareCertificate(ecPair("named").publicKey)).repeat(65);
  expect(inspectGroupCertificate(secret({ "ca.crt": many }), NAMES, NOW).problems).toEqual([
    "has more than 64 certificates in ca.crt",
  ]);
});

test.each<[string, Parameters<typeof bareCertificate>[1], number]>([
  ["issuer, subject or key has more than 2048 bytes", { issuer: sequence(element(0x14, Buffer.alloc(3000))) }, 1],
  ["too many CRL distribution points", { extension: sequence(crlPoints(150)) }, 1],
  // A CRL distribution point with a relative name (tag a1) costs memory: OpenSSL copies the issuer's name for it.
  ["without a full name", { extension: sequence(sequence(element(0xa0, element(0xa1)))) }, 1],
  // OpenSSL parses these 900 names although their list is tagged as primitive (0x81). So the limit must apply to them.
  ["more than 512 values", { oid: "551d23", extension: sequence(element(0x81, Buffer.from("a4023000".repeat(900), "hex"))) }, 1],
  // OpenSSL also parses name constraints that are tagged as primitive (0x81). So the limit must apply to them.
  ["more than 1024 bytes of name constraints", { oid: "551d1e", extension: sequence(element(0x81, Buffer.alloc(400))) }, 3],
])("certificates are refused before they are parsed: %s", (problem, parts, count) => {
  const text = toPem(bareCertificate(ecPair("named").publicKey, parts)).repeat(count);
  expect(inspectGroupCertificate(secret({ "ca.crt": text }), NAMES, NOW).problems).toEqual([expect.stringContaining(problem)]);
});

test("a certificate in BER is not parsed, because its limits cannot be checked", () => {
  const der = bareCertificate(ecPair("named").publicKey);
  const withoutLength = Buffer.concat([Buffer.from("3080", "hex"), der.subarray(3), Buffer.alloc(2)]);
  expect(new X509Certificate(withoutLength).serialNumber).toBe("01");
  expect(parseCertificate(withoutLength)).toBeUndefined();
});
