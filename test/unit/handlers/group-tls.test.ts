/** Tests how a group reads its certificate Secrets in the background, also if they are renewed, missing or invalid. */
import { setImmediate as nextTurn } from "node:timers/promises";
import { queryObjects } from "node:v8";
import { afterEach, beforeAll, beforeEach, expect, test, vi } from "vitest";
import { issueLeaf, makeAuthority, type PemPair } from "../../../certs/authority.ts";
import { GroupNotifier } from "../../../handlers/act/notifier.ts";
import { CertificateMemory } from "../../../handlers/limits/certificate-memory.ts";
import type { GroupOptions } from "../../../handlers/observe/source.ts";
import { GroupTls } from "../../../handlers/secrets/certificates.ts";
import { PATH } from "../../../kube/paths.ts";
import type { Secret } from "../../../kube/types.ts";
import type { PodFact } from "../../../model/facts.ts";
import { MemoryRoom } from "../../../model/limits/memory-room.ts";
import { tlsHostNames } from "../../../model/names.ts";
import { REASON } from "../../../model/reasons.ts";
import { silentLog } from "../../../report/log.ts";
import type { Reporter } from "../../../report/report.ts";
import { expand } from "../../scenarios/expand.ts";
import { type FakeApi, startFakeApi } from "../kube/fake-api.ts";
import { namespaceTls } from "./tls-process.ts";

const HOUR_MS = 3_600_000;
const GROUP = { namespace: "shop", cluster: "cache" };
const PLACE = PATH.secrets("shop", "cache-tls");
const NAMES = tlsHostNames("shop", "cache-master");
/** The pods have no address, so the handlers do not connect to them to check which certificates they present. */
const PODS: PodFact[] = expand({ redis: { a: "master 1000" }, sentinels: { a: "a 7" } }).members.map(({ pod }) => ({
  ...pod,
  ip: undefined,
  settings: { ...pod.settings, tlsSecret: "cache-tls" },
}));

const shop = await namespaceTls();

let authorities: readonly [PemPair, PemPair];
beforeAll(async () => {
  authorities = [await makeAuthority(HOUR_MS, Date.now()), await makeAuthority(HOUR_MS, Date.now())];
});

let api: FakeApi;
let reports: [string, string][];
let tls: GroupTls;
let room: MemoryRoom;
beforeEach(async () => {
  vi.useFakeTimers({ toFake: ["Date", "performance"] });
  api = await startFakeApi();
  reports = [];
  const source = { leading: () => true, involved: () => [], masterServiceName: () => "cache-master" };
  const reporter: Reporter = { report: ({ reason, message }) => void reports.push([reason, message]) };
  room = new MemoryRoom(4 * 1024 * 1024);
  const certificates = new CertificateMemory(room, GROUP.namespace);
  const options = {
    kube: api.kube,
    group: GROUP,
    log: silentLog(),
    source,
    reporter,
    certificates,
    tls: shop,
  } as unknown as GroupOptions;
  tls = new GroupTls(options, new GroupNotifier(options));
});
afterEach(async () => {
  vi.useRealTimers();
  await api.close();
});

async function put(authority: PemPair, names: readonly string[] = NAMES): Promise<void> {
  const leaf = await issueLeaf(authority, names, HOUR_MS, Date.now());
  const texts = { "tls.crt": leaf.cert, "tls.key": leaf.key, "ca.crt": authority.cert };
  const data = Object.fromEntries(Object.entries(texts).map(([key, text]) => [key, Buffer.from(text).toString("base64")]));
  void api.put(PLACE, { metadata: { name: "cache-tls" }, data } as Secret);
}

const pass = (ms: number): void => void vi.advanceTimersByTime(ms);
const trusted = (): string => tls.clientFor("cache-tls")?.identity.material.authority ?? "";

test("the certificate is available after the first read, and read again every 30 s; the former CA stays trusted for 30 minutes", async () => {
  const [first, second] = authorities;
  await put(first);
  tls.look(PODS, false);
  await expect.poll(trusted).toBe(first.cert);
  expect(tls.clientFor("other")).toBeUndefined();

  await put(second);
  tls.look(PODS, false);
  pass(31_000);
  tls.look(PODS, false);
  await expect.poll(trusted).toBe(`${second.cert}\n${first.cert}`);
  pass(29 * 60_000);
  tls.look(PODS, false);
  pass(2 * 60_000);
  tls.look(PODS, false);
  await expect.poll(trusted).toBe(second.cert);
  expect(reports).toEqual([]);
});

test("an untrusted server certificate leads to an earlier read", async () => {
  const [first, second] = authorities;
  await put(first);
  tls.look(PODS, false);
  await expect.poll(trusted).toBe(first.cert);
  await put(second);
  pass(6000);
  tls.look(PODS, true);
  await expect.poll(trusted).toContain(second.cert);
});

test("a missing Secret is reported once; if it then has a certificate for another name, that is reported too", async () => {
  tls.look(PODS, false);
  const missing = "Secret cache-tls does not exist, so no pod that uses it can start. Create it as described in docs/tls.md";
  await expect.poll(() => reports).toEqual([[REASON.GroupCertificateUnusable, missing]]);
  pass(3000);
  tls.look(PODS, false);
  await put(authorities[0], ["db.shop.svc"]);
  pass(3000);
  tls.look(PODS, false);
  await expect.poll(() => reports.length).toBe(2);
  expect(reports[1]?.[1]).toBe("Secret cache-tls has a certificate for DNS:db.shop.svc, but not for cache-master.shop.svc");
});

test("a Secret that is deleted while the group runs: the last certificate stays in use", async () => {
  await put(authorities[0]);
  tls.look(PODS, false);
  await expect.poll(trusted).toBe(authorities[0].cert);
  api.drop(PLACE);
  pass(31_000);
  tls.look(PODS, false);
  await expect.poll(() => reports.length).toBe(1);
  expect(trusted()).toBe(authorities[0].cert);
});

/** Writes the Secret with the key of another certificate. */
async function putWrongKey(): Promise<void> {
  const leaf = await issueLeaf(authorities[0], NAMES, HOUR_MS, Date.now());
  const texts = { "tls.crt": leaf.cert, "tls.key": authorities[1].key, "ca.crt": authorities[0].cert };
  const data = Object.fromEntries(Object.entries(texts).map(([key, text]) => [key, Buffer.from(text).toString("base64")]));
  void api.put(PLACE, { metadata: { name: "cache-tls" }, data } as Secret);
}

const WRONG_KEY = [
  REASON.GroupCertificateUnusable,
  "Secret cache-tls is not usable: tls.key does not belong to tls.crt",
] as const;

test("a key that does not match the certificate: the former certificate stays in use", async () => {
  await put(authorities[0]);
  tls.look(PODS, false);
  await expect.poll(trusted).toBe(authorities[0].cert);
  const before = tls.clientFor("cache-tls");
  await putWrongKey();
  pass(31_000);
  tls.look(PODS, false);
  await expect.poll(() => reports).toEqual([WRONG_KEY]);
  expect(tls.clientFor("cache-tls")).toBe(before);
});

test("a key that does not match at the start: the CA is enough to check running servers, and no promise rejects unhandled", async () => {
  const reachable = PODS.map((pod) => ({ ...pod, ip: "127.0.0.1" }));
  await putWrongKey();
  tls.look(reachable, false);
  await expect.poll(() => reports).toEqual([WRONG_KEY]);
  expect(tls.clientFor("cache-tls")?.identity.material).toEqual({ authority: authorities[0].cert });
  // The next round requests the servers' certificates. If that causes an unhandled rejection, Vitest fails the run.
  pass(3000);
  tls.look(reachable, false);
  await new Promise((resolve) => setImmediate(resolve));
});

/** Creates a Secret with about 15 KiB of certificates. */
async function putLarge(): Promise<void> {
  await put(authorities[0], [...NAMES, ...Array.from({ length: 400 }, (_, at) => `name-${at}.shop.example.org`)]);
}

test("a large certificate is not used while its namespace has no memory, and an Event says so", async () => {
  room.limit = 100_000;
  await putLarge();
  tls.look(PODS, false);
  await expect.poll(() => reports).toEqual([[REASON.GroupCertificateUnusable, expect.stringContaining("has no memory")]]);
  expect(tls.clientFor("cache-tls")).toBeUndefined();
  room.limit = undefined;
  pass(31_000);
  tls.look(PODS, false);
  await expect.poll(trusted).toBe(authorities[0].cert);
});

test("a certificate that no pod has named for five minutes is forgotten, and its memory is free again", async () => {
  room.limit = 500_000;
  const hasRoom = (): boolean => room.resize({ namespace: "shop", used: 0, reserved: 0 }, 500_000);
  await putLarge();
  tls.look(PODS, false);
  await expect.poll(trusted).toBe(authorities[0].cert);
  pass(240_000);
  tls.look([], false);
  expect([trusted(), hasRoom()]).toEqual([authorities[0].cert, false]);
  pass(61_000);
  tls.look([], false);
  expect([trusted(), hasRoom()]).toEqual(["", true]);
});

test("the Secret of a pod is not read if `tls` is forbidden", () => {
  const get = vi.spyOn(api.kube, "get");
  const pods = PODS.map((pod) => ({ ...pod, tlsForbidden: true }));
  pass(31_000);
  tls.look(pods, false);
  expect(get).not.toHaveBeenCalled();
});

test("only two Secrets of a namespace are read at once, because each stays in memory until its inspection", async () => {
  const answers: (() => void)[] = [];
  const get = vi
    .spyOn(api.kube, "get")
    .mockImplementation(() => new Promise((resolve) => answers.push(() => resolve(undefined))));
  const pods = ["a", "b", "c"].map((tlsSecret) => ({ settings: { tlsSecret } }) as unknown as PodFact);
  tls.look(pods, false);
  expect(get).toHaveBeenCalledTimes(2);
  for (const answer of answers) answer();
  await vi.waitFor(() => expect(get).toHaveBeenCalledTimes(3));
  answers.at(-1)?.();
});

test("a stopped group does not stay in memory while its read waits for the reads of other groups", async () => {
  const held = Promise.withResolvers<never>();
  const log = silentLog();
  const start = (): GroupTls => {
    const options = { kube: { get: () => held.promise }, group: { namespace: "slow" }, log } as unknown as GroupOptions;
    const started = new GroupTls(options, new GroupNotifier(options));
    started.look(PODS, false);
    return started;
  };
  const running = [start(), start()];
  const before = queryObjects(GroupTls, { format: "count" });
  for (let count = 0; count < 10; count += 1) start().forget();
  await nextTurn();
  expect(queryObjects(GroupTls, { format: "count" })).toBeLessThanOrEqual(before);
  for (const one of running) one.forget();
  held.reject(new Error("the test has ended"));
});
