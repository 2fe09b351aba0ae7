/** The S3 client against real stores. */
import { randomBytes } from "node:crypto";
import dns from "node:dns";
import { once } from "node:events";
import { cp, readFile, writeFile } from "node:fs/promises";
import { createServer } from "node:http";
import { type AddressInfo, connect } from "node:net";
import { join } from "node:path";
import { pipeline } from "node:stream";
import { buffer, text } from "node:stream/consumers";
import {
  CreateBucketCommand,
  CreateMultipartUploadCommand,
  HeadObjectCommand,
  ListMultipartUploadsCommand,
  PutBucketLifecycleConfigurationCommand,
  PutBucketVersioningCommand,
} from "@aws-sdk/client-s3";
import { afterAll, afterEach, describe, expect, onTestFinished, test, vi } from "vitest";
import { archiveSource } from "../../archive/read/source.ts";
import { STORE } from "../../archive/store/limits.ts";
import { openStore, type Store } from "../../archive/store/store.ts";
import { issueLeaf, makeAuthority } from "../../certs/authority.ts";
import { SECRET_FILES } from "../../model/settings/archive-settings.ts";
import { forwardTo, listen } from "./lib/archived.ts";
import { Servers } from "./lib/redis.ts";
import { STORE_KINDS, startStore } from "./lib/stores.ts";

const [minio, garage] = await Promise.all([startStore("minio"), startStore("garage")]);
const folders = new Servers("redis 7.4");
afterAll(() => Promise.all([minio, garage, folders].map((one) => one[Symbol.asyncDispose]())));
afterEach(() => void vi.unstubAllEnvs());

const SMALL = [Buffer.from("small")];
const LARGE = randomBytes(STORE.partBytes + 1);
const plan = (store: Store) => archiveSource(store).plan(new AbortController().signal);
const unreachable = (message: RegExp) => ({ problem: "unreachable", message: expect.stringMatching(message) });

/** The SDK sends a body of 2 MiB or more in another way, and a larger object has several parts. */
async function expectEverySize(store: Store) {
  for (const bytes of [5, 2 * 1024 * 1024, LARGE.length]) {
    await store.put("one", [LARGE.subarray(0, bytes)]);
    expect((await buffer(store.get("one"))).equals(LARGE.subarray(0, bytes)), `${bytes} bytes`).toBe(true);
  }
}

describe.each(STORE_KINDS)("%s", (kind) => {
  const s3 = { minio, garage }[kind];

  test("stores an object whole or not at all", async () => {
    const store = openStore(s3.location("a=b+c/d"), s3.secretFolder);
    await store.put("whole", [LARGE]);
    expect((await buffer(store.get("whole"))).equals(LARGE)).toBe(true);
    const broken = function* () {
      yield LARGE;
      throw new Error("the source broke");
    };
    await expect(store.put("half", broken())).rejects.toThrow("the source broke");
    expect(await store.list("")).toEqual([{ key: "whole", bytes: LARGE.length }]);
    await store.delete(["whole"]);
    expect(await store.list("")).toEqual([]);
  });

  test("is empty only with the bucket and the right credentials, which may come later", async () => {
    const elsewhere = openStore({ ...s3.location(), bucket: "absent" }, s3.secretFolder);
    await expect(plan(elsewhere)).rejects.toMatchObject(unreachable(/no such bucket/));
    const folder = await folders.folder();
    const store = openStore(s3.location(), folder);
    await expect(plan(store)).rejects.toMatchObject(unreachable(/Secret .* is missing/));
    for (const file of [SECRET_FILES.accessKeyId, SECRET_FILES.secretAccessKey]) {
      await cp(s3.secretFolder, folder, { recursive: true });
      await writeFile(join(folder, file), "GKwrong\n");
      await expect(plan(store)).rejects.toMatchObject(unreachable(/^(?!.*GK).*refuses the credentials/));
    }
    await cp(s3.secretFolder, folder, { recursive: true });
    await expect(plan(store)).rejects.toMatchObject({ problem: "empty" });
  });
});

test("a web server that is no store is not an empty archive", async () => {
  using web = await listen((_, answer) => answer.end("<html><body>Welcome</body></html>"));
  const store = openStore({ ...minio.location(), endpoint: web.endpoint }, minio.secretFolder);
  await expect(plan(store)).rejects.toMatchObject(unreachable(/does not answer like S3/));
});

test.for([
  { code: "IncompleteBody", outcome: SMALL[0].length },
  { code: "InvalidRequest", outcome: "InvalidRequest" },
])("a patient upload that a stand-in once answers with $code ends with $outcome", async ({ code, outcome }) => {
  let requests = 0;
  using front = await listen((asked, answer) => {
    if (requests++ > 0) forwardTo(minio)(asked, answer);
    else answer.writeHead(400).end(`<Error><Code>${code}</Code></Error>`);
  });
  const store = openStore({ ...minio.location(), endpoint: front.endpoint }, minio.secretFolder);
  expect(await store.put("base", SMALL, undefined, 10_000).catch((error) => error.code)).toBe(outcome);
});

test("lists more than a page", async () => {
  const store = openStore(garage.location(), garage.secretFolder);
  const keys = Array.from({ length: STORE.pageSize + 10 }, (_, index) => String(10_000 + index));
  for (let at = 0; at < keys.length; at += 10) await Promise.all(keys.slice(at, at + 10).map((key) => store.put(key, SMALL)));
  expect((await store.list("", undefined, keys[0])).map(({ key }) => key)).toEqual(keys.slice(1));
});

test("a stand-in for a bucket with Object Lock, which demands a checksum, takes every size", async () => {
  using front = await listen((asked, answer) => {
    if (asked.method === "PUT" && asked.headers["content-md5"] === undefined) answer.writeHead(400).end();
    else forwardTo(minio)(asked, answer);
  });
  await expectEverySize(openStore({ ...minio.location(), endpoint: front.endpoint }, minio.secretFolder));
});

test("drops only old uploads", async () => {
  const store = openStore(garage.location("uploads"), garage.secretFolder);
  await garage.client.send(new CreateMultipartUploadCommand({ Bucket: garage.bucket, Key: "uploads/v1/left" }));
  const query = new ListMultipartUploadsCommand({ Bucket: garage.bucket, Prefix: "uploads/" });
  await store.dropUploads("v1/", Date.now() - 3_600_000);
  expect((await garage.client.send(query)).Uploads).toHaveLength(1);
  await store.dropUploads("v1/", Date.now() + 3_600_000);
  expect((await garage.client.send(query)).Uploads).toBeUndefined();
});

test("continues a broken download, and deletes one by one where it must", async () => {
  using front = await listen((asked, answer) => {
    if (asked.url?.includes("?delete")) answer.writeHead(501).end();
    else if (!asked.url?.includes("GetObject") || asked.headers.range) forwardTo(minio)(asked, answer);
    else answer.writeHead(200, { "content-length": LARGE.length, connection: "close" }).end(LARGE.subarray(0, 1_000_000));
  });
  const store = openStore({ ...minio.location(), endpoint: front.endpoint }, minio.secretFolder);
  await store.put("one", [LARGE]);
  expect((await buffer(store.get("one"))).equals(LARGE)).toBe(true);
  await store.delete(["one"]);
  expect(await store.list("")).toEqual([]);
});

test("trusts the CA of the Secret", async () => {
  const authority = await makeAuthority(3_600_000, Date.now());
  using front = await listen(forwardTo(minio), await issueLeaf(authority, ["localhost"], 3_600_000, Date.now()));
  const folder = await folders.folder();
  await cp(minio.secretFolder, folder, { recursive: true });
  const store = openStore({ ...minio.location(), endpoint: front.endpoint }, folder);
  await expect(store.put("one", SMALL)).rejects.toThrow(/not trusted.*ca\.crt/);
  await writeFile(join(folder, SECRET_FILES.authority), authority.cert);
  await expectEverySize(store);
});

test.each(["HTTP", "HTTPS"])("uses %s_PROXY, unless NO_PROXY names the store", async (scheme) => {
  const authority = await makeAuthority(3_600_000, Date.now());
  const leaf = scheme === "HTTPS" ? await issueLeaf(authority, ["localhost"], 3_600_000, Date.now()) : undefined;
  using front = await listen(forwardTo(minio), leaf);
  const folder = await folders.folder();
  await cp(minio.secretFolder, folder, { recursive: true });
  await writeFile(join(folder, SECRET_FILES.authority), authority.cert);
  const { hostname, port } = new URL(front.endpoint);
  const connected = vi.fn();
  await using proxy = createServer(forwardTo(minio)).on("connection", connected);
  proxy.on("connect", (_, socket) => {
    socket.write("HTTP/1.1 200 OK\r\n\r\n");
    pipeline(socket, connect(Number(port), "127.0.0.1"), socket, () => undefined);
  });
  await once(proxy.listen(0, "127.0.0.1"), "listening");
  vi.stubEnv(`${scheme.toLowerCase()}_proxy`, `http://127.0.0.1:${(proxy.address() as AddressInfo).port}`);
  for (const exception of [hostname, "other"]) {
    vi.stubEnv("no_proxy", exception);
    const store = openStore({ ...minio.location(), endpoint: front.endpoint }, folder);
    await expectEverySize(store).finally(() => store.close());
    expect(connected.mock.calls.length > 0).toBe(exception === "other");
  }
});

async function warningAfterUse(store) {
  await store.put("one", SMALL);
  await Array.fromAsync(store.get("one"));
  return await store.versionsWarning();
}

test("a stand-in for R2, which names a version for a PUT and hides the bucket's settings, gets no warning", async () => {
  const server = createServer(({ method, url }, response) => {
    if (method === "PUT") response.writeHead(200, { "x-amz-version-id": "7e6f0b" }).end();
    else response.writeHead(url.includes("/one") ? 200 : 403).end();
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  const store = openStore({ ...minio.location(), endpoint: `http://127.0.0.1:${server.address().port}` }, minio.secretFolder);
  onTestFinished(() => {
    store.close();
    server.close();
  });
  expect(await warningAfterUse(store)).toBeUndefined();
});

test("warns of a versioned bucket until it has the guide's lifecycle rule", async () => {
  const Bucket = "versioned";
  await minio.client.send(new CreateBucketCommand({ Bucket }));
  await minio.client.send(new PutBucketVersioningCommand({ Bucket, VersioningConfiguration: { Status: "Enabled" } }));
  const store = openStore({ ...minio.location("cache"), bucket: Bucket }, minio.secretFolder);
  const all = [store, ...[minio, garage].map((one) => openStore(one.location(), one.secretFolder))];
  const warnings = all.map((one) => warningAfterUse(one));
  expect(await Promise.all(warnings)).toEqual([expect.stringContaining("is versioned"), undefined, undefined]);
  const guide = await readFile(new URL("../../docs/archive.md", import.meta.url), "utf8");
  const LifecycleConfiguration = JSON.parse(/\{\s+"Rules"[^`]+/.exec(guide)?.[0] ?? "");
  await minio.client.send(new PutBucketLifecycleConfigurationCommand({ Bucket, LifecycleConfiguration }));
  expect(await store.versionsWarning()).toBeUndefined();
});

test("waits for a slow listing while the store answers other requests", async () => {
  using front = await listen((asked, answer) => {
    setTimeout(() => forwardTo(minio)(asked, answer), asked.method === "GET" ? 2 * STORE.answerMs : 0);
  });
  expect(await openStore({ ...minio.location(), endpoint: front.endpoint }, minio.secretFolder).list("")).toEqual([]);
});

test("signs for the region of the URL, with the session token of the Secret", async () => {
  const seen = new Set();
  using front = await listen((asked, answer) => {
    seen.add(`${asked.headers.authorization?.split("/")[2]} ${asked.headers["x-amz-security-token"]}`);
    forwardTo(garage)(asked, answer);
  });
  const folder = await folders.folder();
  await cp(garage.secretFolder, folder, { recursive: true });
  await writeFile(join(folder, SECRET_FILES.sessionToken), "session\n");
  vi.stubEnv("AWS_REGION", "elsewhere");
  const store = openStore({ ...garage.location(), endpoint: front.endpoint }, folder);
  await expectEverySize(store);
  expect([...seen]).toEqual([`${store.location.region} session`]);
});

test("can put the bucket into the host name", async () => {
  const hosts = new Set();
  using front = await listen((asked, answer) => {
    hosts.add(asked.headers.host?.split(":")[0]);
    forwardTo(minio)(asked, answer);
  });
  // Not every resolver knows the names below localhost.
  const { lookup } = dns;
  using _ = vi.spyOn(dns, "lookup").mockImplementation((_name, ...rest) => lookup("127.0.0.1", ...rest));
  const endpoint = front.endpoint.replace("127.0.0.1", "s3.localhost");
  await expectEverySize(openStore({ ...minio.location(), endpoint, pathStyle: false }, minio.secretFolder));
  expect([...hosts]).toEqual([`${minio.bucket}.s3.localhost`]);
});

test.for([{ sse: "AES256" }, { sse: "aws:kms", kmsKey: "test-key" }] as const)(
  "asks for encryption with $sse",
  async (options) => {
    const store = openStore({ ...minio.location(), ...options }, minio.secretFolder);
    for (const content of [SMALL, [LARGE]]) {
      await store.put("one", content);
      const head = await minio.client.send(new HeadObjectCommand({ Bucket: minio.bucket, Key: `${store.location.path}/one` }));
      expect(head.ServerSideEncryption).toBe(options.sse);
      expect((await buffer(store.get("one"))).equals(Buffer.concat(content))).toBe(true);
    }
  },
);

test("without a Secret it trades the pod's token at a stand-in for STS", async () => {
  const tokens: unknown[] = [];
  using sts = await listen(async (asked, answer) => {
    tokens.push(new URLSearchParams(await text(asked)).get("WebIdentityToken"));
    answer.end(`<AssumeRoleWithWebIdentityResponse><AssumeRoleWithWebIdentityResult><Credentials>
      <AccessKeyId>${garage.credentials.accessKeyId}</AccessKeyId>
      <SecretAccessKey>${garage.credentials.secretAccessKey}</SecretAccessKey>
      <SessionToken>session</SessionToken><Expiration>${new Date(Date.now() + 3_600_000).toISOString()}</Expiration>
      </Credentials></AssumeRoleWithWebIdentityResult></AssumeRoleWithWebIdentityResponse>`);
  });
  const folder = await folders.folder();
  await writeFile(join(folder, "token"), "the-token");
  for (const name of Object.keys(process.env)) if (/^AWS_(?!EC2_METADATA_DISABLED)/.test(name)) vi.stubEnv(name, undefined);
  vi.stubEnv("HOME", folder);
  vi.stubEnv("AWS_ENDPOINT_URL_STS", sts.endpoint);
  vi.stubEnv("AWS_ROLE_ARN", "arn:aws:iam::123456789012:role/archive");
  vi.stubEnv("AWS_WEB_IDENTITY_TOKEN_FILE", join(folder, "token"));
  const store = openStore(garage.location());
  await expectEverySize(store);
  expect(tokens).toEqual(["the-token"]);
});
