import { mkdirSync, mkdtempSync, renameSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, onTestFinished, test, vi } from "vitest";
import { issueLeaf, makeAuthority, type PemPair } from "../../../certs/authority.ts";
import { watchCertificates } from "../../../certs/directory.ts";
import type { CertificateKeeper, ServingPair } from "../../../certs/keeper.ts";
import { silentLog } from "../../../report/log.ts";
import { createMetrics } from "../../../report/metrics.ts";

let directory: string;
let keeper: CertificateKeeper | undefined;
let authority: PemPair;
const leaf = (lifeMs = 3_600_000): Promise<PemPair> => issueLeaf(authority, ["hook.sys.svc"], lifeMs, Date.now());

let version = 0;
/** Replaces the files as the kubelet does: writes a new directory, then points the link `..data` to it atomically. */
function mount(files: Record<string, string>): void {
  version += 1;
  const data = join(directory, `..${version}`);
  mkdirSync(data);
  for (const [name, text] of Object.entries(files)) writeFileSync(join(data, name), text);
  symlinkSync(data, join(directory, "..data_tmp"));
  renameSync(join(directory, "..data_tmp"), join(directory, "..data"));
  if (version > 1) return;
  for (const name of ["tls.crt", "tls.key", "ca.crt"]) symlinkSync(join("..data", name), join(directory, name));
}
const files = ({ cert, key }: PemPair): Record<string, string> => ({ "tls.crt": cert, "tls.key": key, "ca.crt": authority.cert });

/** By default no poll comes during a test, so only the watch of the directory can see a change. */
function start(pollMs = 3_600_000, onPair: (pair: ServingPair) => void = () => undefined) {
  const pairs: ServingPair[] = [];
  keeper = watchCertificates({
    directory,
    pollMs,
    onPair: (pair) => {
      onPair(pair);
      pairs.push(pair);
    },
    metrics: createMetrics(),
    log: silentLog(),
  });
  return { pairs, keeper };
}

beforeEach(async () => {
  directory = mkdtempSync(join(tmpdir(), "redis-ha-certs-"));
  version = 0;
  authority = await makeAuthority(7_200_000, Date.now());
});
afterEach(async () => {
  await keeper?.stop();
  rmSync(directory, { recursive: true, force: true });
});

test("serves the files of the directory, and new ones as soon as they are there", async () => {
  const one = await leaf();
  mount(files(one));
  const { pairs, keeper } = start();
  expect(await keeper.firstPair).toEqual({ ...one, ca: authority.cert });
  expect(keeper.ready()).toBe(true);
  const two = await leaf();
  mount(files(two));
  await vi.waitFor(() => expect(pairs.at(-1)?.cert).toBe(two.cert));
});

test("waits for a directory that is still empty", async () => {
  const { keeper } = start();
  await new Promise((resolve) => setTimeout(resolve, 100));
  expect(keeper.ready()).toBe(false);
  mount(files(await leaf()));
  await keeper.firstPair;
  expect(keeper.ready()).toBe(true);
});

test("keeps the old pair if the new one is incomplete, does not match, has expired, or is refused", async () => {
  const one = await leaf();
  mount(files(one));
  let refuse = false;
  const { pairs, keeper } = start(50, () => {
    if (refuse) throw new Error("no");
  });
  await keeper.firstPair;
  const two = await leaf();
  mount(files({ cert: two.cert, key: one.key }));
  await new Promise((resolve) => setTimeout(resolve, 200));
  mount({ "tls.crt": two.cert });
  await new Promise((resolve) => setTimeout(resolve, 200));
  mount(files(await issueLeaf(authority, ["hook.sys.svc"], 1000, Date.now() - 60_000)));
  await new Promise((resolve) => setTimeout(resolve, 200));
  refuse = true;
  mount(files(two));
  await new Promise((resolve) => setTimeout(resolve, 200));
  expect([pairs.length, keeper.ready()]).toEqual([1, true]);
  refuse = false;
  await vi.waitFor(() => expect(pairs.at(-1)?.cert).toBe(two.cert));
});

test("is not ready with an expired certificate", async () => {
  const lifeMs = 3_600_000;
  mount(files(await leaf(lifeMs)));
  const { keeper } = start();
  await keeper.firstPair;
  expect(keeper.ready()).toBe(true);
  vi.setSystemTime(Date.now() + lifeMs);
  onTestFinished(() => void vi.useRealTimers());
  expect(keeper.ready()).toBe(false);
});
