/**
 * Tests how the demo gets a cluster. Shell scripts replace kind, minikube, Docker and kubectl, and record their
 * arguments.
 */
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeEach, expect, test, vi } from "vitest";
import { type DemoCluster, startFirst } from "../../../scripts/demo/ways.ts";

const folder = mkdtempSync(join(tmpdir(), "redis-ha-test-ways-"));
const [bin, usersConfig] = [join(folder, "bin"), join(folder, "kubeconfig")];
vi.stubEnv("XDG_CACHE_HOME", folder);
// Do not build a release, because other tests read dist/ at the same time.
vi.mock("../../../scripts/bundle/for-image.ts", () => ({ release: async () => [] }));
const { dockerCluster } = await import("../../../scripts/demo/docker-cluster.ts");
const { namedCluster } = await import("../../../scripts/demo/named-cluster.ts");

let printed: string[];

const kubeconfig = (name: string): string =>
  JSON.stringify({
    contexts: [{ name, context: { cluster: name, user: name } }],
    clusters: [{ name, cluster: { server: "https://127.0.0.1:1" } }],
    users: [{ name, user: { token: "test" } }],
  });
const writes = (context: string): string => `case $1 in create|export|start) echo '${kubeconfig(context)}' >"$KUBECONFIG";; esac`;
const standIn = (name: string, body = ""): void =>
  writeFileSync(join(bin, name), `#!/bin/sh\necho "${name} $*" >>${bin}/calls\n${body}\n`, { mode: 0o755 });
const calls = (): string[] =>
  readFileSync(join(bin, "calls"), "utf8")
    .trim()
    .split("\n")
    .filter((call) => !/ (version|rollout|get)\b/.test(call));

async function start(context?: string): Promise<DemoCluster> {
  const ways = [namedCluster(context, "shown"), dockerCluster("kind", "demo"), dockerCluster("minikube", "demo")];
  const cluster = await startFirst(ways, (text) => printed.push(text));
  cluster.k8s.close();
  return cluster;
}

beforeEach(() => {
  printed = [];
  rmSync(bin, { recursive: true, force: true });
  mkdirSync(bin);
  writeFileSync(usersConfig, kubeconfig("mine"));
  vi.stubEnv("PATH", bin).stubEnv("KUBECONFIG", usersConfig);
  vi.spyOn(process, "getuid").mockReturnValue(1000);
  // The progress of a stand-in would read as if the real tool had run.
  vi.spyOn(process.stderr, "write").mockReturnValue(true);
  for (const name of ["docker", "kubectl"]) standIn(name);
});

afterAll(() => rmSync(folder, { recursive: true }));

test("a named cluster comes first, and the demo removes only its namespace", async () => {
  standIn("kind");
  await (await start("mine")).remove();
  expect(printed).toEqual(["using context: you named the cluster mine"]);
  expect(calls()).toEqual(["kubectl --context mine delete namespace shown --timeout=100s"]);
});

test.each([
  ["kind", "kind-redis-ha-demo", "create cluster", "load docker-image"],
  ["minikube", "redis-ha-demo", "start", "image load"],
])("%s gets both images before the installation, and the user's kubeconfig stays", async (tool, context, create, load) => {
  standIn(tool, writes(context));
  const cluster = await start();
  await cluster.install();
  await cluster.remove();
  expect(printed.at(-1)).toContain(`using ${tool}`);
  const images = ["redis-ha", "redis-ha-boot"].flatMap((name) => [
    `docker build .*--target=${name} `,
    `${tool} ${load} .*/${name}:`,
  ]);
  const wanted = [
    `${tool} ${create} .*=redis-ha-demo`,
    ...images,
    `kubectl --context ${context} apply`,
    `${tool} delete .*=redis-ha-demo`,
  ];
  expect(calls()).toEqual(wanted.map((pattern) => expect.stringMatching(pattern)));
  expect(readFileSync(usersConfig, "utf8")).toBe(kubeconfig("mine"));
});

test("kind uses the cluster of an earlier demo again", async () => {
  standIn("kind", `echo redis-ha-demo; ${writes("kind-redis-ha-demo")}`);
  await start();
  expect(calls()).toEqual(["kind export kubeconfig --name=redis-ha-demo"]);
});

test.each<[string, () => unknown]>([
  ["no Docker engine answers", () => standIn("docker", "exit 1")],
  ["kubectl is not installed", () => rmSync(join(bin, "kubectl"))],
  ["it refuses to use Docker as root", () => vi.spyOn(process, "getuid").mockReturnValue(0)],
])("an installed tool is skipped if %s", async (why, change) => {
  standIn("minikube");
  change();
  await expect(start()).rejects.toThrow("no cluster can be started");
  expect(printed.slice(1)).toEqual(["skipping kind: it is not installed", `skipping minikube: ${why}`]);
});
