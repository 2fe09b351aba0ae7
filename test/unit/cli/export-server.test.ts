/** Runs the command of the temporary pod of `backup --image`, with scripts that stand in for the programs of an image. */
import { execFileSync } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { exportPod, templateFor } from "../../../cli/archive/export-pod.ts";
import type { Pod } from "../../../kube/types.ts";

test.each([
  ["redis-server", "redis-server"],
  ["redis-server docker-entrypoint.sh", "docker-entrypoint.sh redis-server"],
  ["redis-server valkey-server docker-entrypoint.sh bundle-docker-entrypoint.sh", "bundle-docker-entrypoint.sh valkey-server"],
])("an image with %s starts %s", (programs, started) => {
  const folder = mkdtempSync(join(tmpdir(), "redis-ha-image-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  for (const name of programs.split(" ")) writeFileSync(join(folder, name), `#!/bin/sh\necho ${name} "$@"`, { mode: 0o755 });
  const template = templateFor({}, { server: "redis:8", archiver: "redis-ha" });
  const { spec } = exportPod({ namespace: "shop", cluster: "archive", service: undefined }, template, [], 60) as Pod;
  const output = execFileSync("/bin/sh", spec?.containers[0]?.command?.slice(1), { env: { PATH: folder }, encoding: "utf8" });
  expect(output.split(" --port 6379")[0]).toBe(started);
});

test("the pod for an archive without a group gets the installation's pull Secrets", () => {
  const template = templateFor({}, { server: "redis:8", archiver: "redis-ha", pullSecrets: ["registry"] });
  const { spec } = exportPod({ namespace: "shop", cluster: "archive", service: undefined }, template, [], 60) as Pod;
  expect(spec?.imagePullSecrets).toEqual([{ name: "registry" }]);
});
