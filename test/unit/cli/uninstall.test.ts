/** `redis-ha uninstall` stops while groups remain, against a stand-in for the API server. */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test, vi } from "vitest";
import { EXIT } from "../../../cli/exit.ts";
import { uninstallCommand } from "../../../cli/install/uninstall-command.ts";
import { PATH } from "../../../kube/paths.ts";
import { startFakeApi } from "../kube/fake-api.ts";

/** The stand-in lists only the objects below a path. */
const inAll = (list: string): string => `${list}/cache`;
const metadata = { name: "cache", namespace: "shop" };
const OF_GROUP = { annotations: { "redis-ha.io/cluster": "cache" } };
const STOPPED = { metadata, spec: { replicas: 0, template: { metadata: OF_GROUP } } };
const POD = { metadata: { ...metadata, labels: { "redis-ha.io/cluster": "cache", "redis-ha.io/instance": "abcdefghij" } } };

async function uninstall(
  path: string,
  object: object,
  ...flags: string[]
): Promise<{ code: unknown; err: string; deletes: boolean }> {
  const api = await startFakeApi();
  const folder = mkdtempSync(join(tmpdir(), "redis-ha-uninstall-"));
  onTestFinished(() => api.close().then(() => rmSync(folder, { recursive: true })));
  api.put(path, object);
  const cluster = { server: `http://127.0.0.1:${(api.server.address() as AddressInfo).port}`, "insecure-skip-tls-verify": true };
  const config = {
    clusters: [{ name: "a", cluster }],
    users: [{ name: "a", user: {} }],
    contexts: [{ name: "a", context: { cluster: "a", user: "a" } }],
    "current-context": "a",
  };
  writeFileSync(join(folder, "config"), JSON.stringify({ apiVersion: "v1", kind: "Config", ...config }));
  vi.stubEnv("KUBECONFIG", join(folder, "config"));
  const spies = [process.stderr, process.stdout].map((stream) => vi.spyOn(stream, "write").mockReturnValue(true));
  await uninstallCommand().parseAsync(["--yes", ...flags], { from: "user" });
  const err = spies[0]?.mock.calls.join("") ?? "";
  for (const spy of spies) spy.mockRestore();
  const code = process.exitCode;
  process.exitCode = undefined;
  return { code, err, deletes: api.seen.some((line) => line.startsWith("DELETE")) };
}

test.for([
  ["a Deployment that is scaled to 0", inAll(PATH.deployments()), STOPPED],
  ["a StatefulSet", inAll(PATH.statefulSets()), STOPPED],
  ["a pod", inAll(PATH.pods()), POD],
] as const)("%s of a group stops it, even with --yes", async ([, path, object]) => {
  expect(await uninstall(path, object)).toEqual({
    code: EXIT.refused,
    err: expect.stringMatching(/shop\/cache.*--force/s),
    deletes: false,
  });
});

test("--force insists, and a plain Redis does not stop it", async () => {
  const path = inAll(PATH.deployments());
  expect(await uninstall(path, STOPPED, "--force")).toMatchObject({ code: EXIT.ok, deletes: true });
  expect(await uninstall(path, { metadata, spec: { template: {} } })).toMatchObject({ code: EXIT.ok, deletes: true });
});
