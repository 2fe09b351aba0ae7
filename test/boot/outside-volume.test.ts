/** Tests that the boot report says whether a real server saves outside the volumes of its pod. */
import { mkdir, realpath, symlink } from "node:fs/promises";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { ENV } from "../../model/names.ts";
import { parseBootReport } from "../../model/servers/boot-report.ts";
import { serverBinaries } from "../servers/install.ts";
import { Sandbox } from "./sandbox.ts";

test.for<[string, string, boolean]>([
  ["another folder", "other", true],
  ["a link to the data folder", "link", false],
  ["the folder of the append-only files", "link/appendonlydir", false],
  ["a folder that cannot be read", "missing", false],
])("a PVC that is mounted at %s", async ([, mountPath, isOutside]) => {
  const [binary] = await serverBinaries();
  if (binary === undefined) throw new Error("no server is installed");
  const sandbox = await Sandbox.make(binary);
  onTestFinished(() => sandbox.close());
  const pod = await sandbox.pod();
  await mkdir(join(pod.home, "other"));
  await mkdir(join(pod.data, "appendonlydir"));
  await symlink(pod.data, join(pod.home, "link"));
  pod.startRedis([], { env: { [ENV.claimPaths]: join(pod.home, mountPath) } });
  await pod.up();
  const report = parseBootReport((await pod.config("syslog-ident"))["syslog-ident"] ?? "");
  expect(report).toMatchObject({ podUid: pod.uid });
  expect(report?.outsideVolume).toBe(isOutside ? await realpath(pod.data) : undefined);
});
