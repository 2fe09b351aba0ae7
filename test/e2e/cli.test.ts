/** Runs the bundled command line tool against a real group, with a kubeconfig, as a user would. */
import { mkdtempSync, readFileSync, rmSync, symlinkSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { env } from "node:process";
import { afterAll, expect } from "vitest";
import { parseAllDocuments } from "yaml";
import { EXIT } from "../../cli/exit.ts";
import type { KubeObject } from "../../kube/types.ts";
import { kubectlCommand } from "../../scripts/cluster/operate.ts";
import { run } from "../../scripts/cluster/process.ts";
import { WHOLE_MS } from "../../scripts/driver/group.ts";
import { EXAMPLES, PROJECT } from "../../scripts/driver/k8s.ts";
import { waitUntil } from "../../scripts/driver/wait.ts";
import { installObjects } from "../../scripts/manifests/base.ts";
import { comparable } from "../../scripts/manifests/comparable.ts";
import { type CommandLine, commandLine } from "./lib/cli.ts";
import { ownCluster } from "./lib/clusters.ts";
import { test } from "./lib/scenario.ts";

const EXPECTED = { replicas: 2, sentinels: 3 };
const VIEW_MS = 30_000;
const folder = mkdtempSync(join(tmpdir(), "redis-ha-cli-"));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

/** Plants a password, a key and a value in the group and in its log, and searches the report for them. */
async function inspect({ run: cli, atTerminal }: CommandLine, namespace: string, master: string): Promise<void> {
  const group = ["-n", namespace, "deploy/cache"];
  expect(await cli("cli", ...group, "set", "planted-key", "planted value $HOME")).toMatchObject({ code: 0, stdout: "OK\n" });
  const script = "redis.log(redis.LOG_WARNING, KEYS[1] .. redis.call('get', KEYS[1]) .. ARGV[1])";
  const password = (await cli("cli", ...group, "config", "get", "requirepass")).stdout.split("\n")[1] ?? "";
  expect(password).toMatch(/^\S{16,}$/);
  await cli("cli", ...group, "eval", script, "1", "planted-key", password);

  await waitUntil("the merged log", VIEW_MS, async () => {
    const lines = (await cli("logs", ...group)).stdout.trim().split("\n");
    expect(lines.map((line) => line.slice(0, 24))).toEqual(lines.map((line) => line.slice(0, 24)).toSorted());
    for (const line of [/ handlers .*HandedOver/, / sentinel .*\+switch-master/, `${master} redis .*planted value \\$HOME`])
      expect(lines).toContainEqual(expect.stringMatching(line));
  });

  const file = join(folder, "report.json");
  expect(await cli("report", ...group, file)).toMatchObject({ code: EXIT.ok });
  const report = readFileSync(file, "utf8");
  expect(JSON.parse(report)).toMatchObject({ notCollected: [], status: { master } });
  for (const fact of ["+switch-master", "HandedOver", "role:master", "maxmemory-policy:noeviction"])
    expect(report).toContain(fact);
  for (const secret of ["planted", password]) expect(report).not.toContain(secret);

  expect(await atTerminal("n\n", "backup", ...group, file)).toMatchObject({ code: EXIT.refused });
  expect(readFileSync(file, "utf8")).toBe(report);
}

test("status, explain, doctor, switchover, history, cli, logs and report of a real group; without the handlers, status from Kubernetes", async ({
  space,
}) => {
  const group = space.group();
  await space.apply({ file: join(EXAMPLES, "quickstart.yaml") });
  await waitUntil("a whole group", WHOLE_MS, async () => await group.whole(EXPECTED));
  const { program, run: cli, atTerminal } = commandLine(ownCluster());
  const name = `${space.namespace}/cache`;
  const { master } = await group.whole(EXPECTED);

  // Retry, because `status` shows the handlers' view, which can lag behind the real state.
  await waitUntil("status to be ok", VIEW_MS, async () => {
    const status = await cli("status", name);
    expect(status.stdout).toMatch(new RegExp(`^${name}  ok  .*survive`));
    expect(status.stdout).toContain(`\n  master   ${master} since `);
    expect(status.stdout).toContain(`cache-master → ${master}`);
    expect(status.stdout).not.toMatch(/^ {2}(version|sentinels|promotion|guards|last change) /m);
    const verbose = await cli("status", name, "--verbose");
    expect(verbose.stdout).toMatch(/version {2}redis 7\.\d+\.\d+\n/);
    expect(verbose.stdout).toContain("3 of 3 answer, 2 are needed");
  });
  const seen = await waitUntil("the roles", VIEW_MS, async () => {
    const [found] = JSON.parse((await cli("status", name, "--json")).stdout) as { pods: { name: string; role: string }[] }[];
    expect(found?.pods.map(({ role }) => role).toSorted()).toEqual(["master", "replica", "replica"]);
    return found;
  });

  const explained = await cli("explain", "-n", space.namespace, master, "--diff");
  expect(explained.stdout).toContain("injected by version");
  expect(explained.stdout).toContain("+   initContainers:");

  await waitUntil("doctor to find nothing broken", VIEW_MS, async () => {
    const doctor = await cli("doctor", "-n", space.namespace, "--json");
    const { findings, notLookedAt } = JSON.parse(doctor.stdout) as {
      findings: { level: string; message: string }[];
      notLookedAt: string[];
    };
    expect(findings.filter(({ level }) => level === "broken")).toEqual([]);
    expect(notLookedAt).toEqual([]);
    expect(findings.map(({ message }) => message).join("\n")).toContain("has no volumes");
  });

  const target = seen?.pods.find((pod) => pod.role === "replica")?.name ?? "";
  await space.client.startWriters(await group.throughService());
  const declined = await atTerminal("n\n", "switchover", name, "--to", target);
  expect(declined.stdout).toContain("Move the master? [y/N]");
  expect(declined.stdout).toContain("not confirmed");
  expect(declined.code).toBe(EXIT.refused);
  expect((await cli("switchover", name, "--to", target)).code, "there is no terminal to ask").toBe(EXIT.refused);
  expect((await group.master()).name).toBe(master);
  const switched = await atTerminal("y\n", "switchover", name, "--to", target);
  expect(switched.code, switched.stdout + switched.stderr).toBe(EXIT.ok);
  expect(switched.stdout).toMatch(/promoted\S* +[\d.]+ m?s/);
  expect(switched.stdout).toContain(`the master moves from ${master} to ${target}`);
  expect(switched.stdout).toMatch(new RegExp(`done\\S*: ${target} took over from ${master}`));
  expect(switched.stdout).toMatch(/pause of writes: [\d.]+ m?s/);
  expect(switched.stdout).toContain("lost: 0");
  expect((await group.master()).name).toBe(target);
  await space.client.stopWriters();
  expect((await space.client.verify(await group.throughService())).missing).toBe(0);

  const history = await cli("history", name, "--steps");
  expect(history.stdout).toMatch(new RegExp(`switchover +${master} → ${target}`));
  expect(history.stdout).toMatch(/promoted\S* +[\d.]+ m?s/);
  const refused = await cli("switchover", name, "--to", target, "--yes");
  expect(refused.code).toBe(EXIT.refused);
  expect(refused.stderr).toContain(`${target} is the master of ${name} already`);

  await inspect(commandLine(ownCluster()), space.namespace, target);

  const withoutHandlers = await cli("status", name, "--system-namespace", space.namespace);
  expect(withoutHandlers.stdout).toContain("no status from the handlers: no pod of redis-ha-handlers runs");
  expect(withoutHandlers.stdout).toContain(`cache-master → ${target}`);

  symlinkSync(program, join(folder, "kubectl-redis_ha"));
  const kubectl = await kubectlCommand(["redis-ha", "status", "-n", space.namespace], { name: ownCluster() });
  const path = `${folder}:${join(PROJECT, "node_modules", ".bin")}:${env.PATH}`;
  const plugin = await run(kubectl.command, kubectl.args, { env: { ...kubectl.env, PATH: path }, timeoutMs: 30_000 });
  expect(plugin.stdout).toContain("cache");
});

test("install applies the same objects as kustomize, and changes nothing in an existing installation", async ({ k8s }) => {
  const { stdout } = await k8s.kubectl(["kustomize", join(PROJECT, "manifests", "overlays", "default")]);
  expect(comparable(parseAllDocuments(stdout).map((one) => one.toJS() as KubeObject))).toEqual(comparable(installObjects()));

  const generation = async (): Promise<string> =>
    (await k8s.kubectl(["-n", "redis-ha-system", "get", "deployment", "redis-ha", "-o", "jsonpath={.metadata.generation}"]))
      .stdout;
  const before = await generation();
  const installed = await commandLine(ownCluster()).run("install");
  expect(installed.code, installed.stderr).toBe(EXIT.ok);
  expect(installed.stdout).toContain("installed: redis-ha");
  expect(await generation()).toBe(before);
});
