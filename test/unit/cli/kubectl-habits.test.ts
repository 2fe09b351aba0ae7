import type { Command } from "commander";
import { describe, expect, onTestFinished, test } from "vitest";
import { EXAMPLES } from "../../../cli/examples.ts";
import { resolveGroup } from "../../../cli/group-argument.ts";
import { adviceForUnknown } from "../../../cli/kubectl-habits.ts";
import { createProgram } from "../../../cli/program.ts";
import type { Target } from "../../../cli/target.ts";
import { runningParts } from "../../../cli/version-command.ts";
import { PATH } from "../../../kube/paths.ts";
import type { KubeObject, Pod } from "../../../kube/types.ts";
import { ANNOTATION, HANDLERS_LABELS, LABEL, OWN_LABELS } from "../../../model/names.ts";
import { startFakeApi } from "../kube/fake-api.ts";

async function visibleCommands() {
  const program = await createProgram();
  return program.commands.filter((command) => program.createHelp().visibleCommands(program).includes(command));
}

/** Parses a command line as the program does, but runs nothing. */
async function parsed(line: string) {
  const [name, ...words] = line.split(" ");
  const command = (await visibleCommands()).find((one) => one.name() === name);
  if (command === undefined) throw new Error(`there is no command ${name}`);
  command
    .exitOverride()
    .configureOutput({ writeErr: () => undefined })
    .action(() => undefined)
    .parse(words, { from: "user" });
  return { args: command.args, flags: command.opts() };
}

function helpOf(command: Command): string {
  let text = "";
  command.configureOutput({ writeOut: (piece) => (text += piece) }).outputHelp();
  return text;
}

test.each((await visibleCommands()).map((command) => [command.name(), command] as const))(
  "the help of %s has examples that the command accepts, and its own flags first",
  async (name, command) => {
    const help = helpOf(command);
    expect(help).toMatch(new RegExp(`Examples:\\n  # .+\\n  redis-ha ${name}\\b`));
    for (const [, line] of EXAMPLES[name] ?? []) await parsed(line.replace(/^redis-ha | [|>].*/g, ""));
    if (help.includes("--as-group")) expect(help.indexOf("--help")).toBeLessThan(help.indexOf("Global options:"));
  },
);

test.each(["-o json", "-ojson", "-o=json", "--output json", "--output=json"])("%s is --json", async (flag) => {
  for (const command of ["status", "doctor", "history cache", "switchover cache", "logs cache", "version"])
    expect((await parsed(`${command} ${flag}`)).flags.json).toBe(true);
});

test("another output format is refused, and the message names the one that exists", async () => {
  await expect(parsed("status -o yaml")).rejects.toThrow("the only format is json");
});

test("cli passes a command on, also with negative numbers, and after -- the client's own options", async () => {
  expect((await parsed("cli cache lrange jobs 0 -1")).args).toEqual(["cache", "lrange", "jobs", "0", "-1"]);
  expect(await parsed("cli cache -n shop -- -n 2 dbsize")).toMatchObject({
    args: ["cache", "-n", "2", "dbsize"],
    flags: { namespace: "shop" },
  });
});

test("a command of a similar tool leads to ours, and hides none of ours", async () => {
  expect(adviceForUnknown("failover")).toContain("redis-ha switchover");
  expect(adviceForUnknown("check")).toContain("redis-ha doctor");
  expect(adviceForUnknown("hibernate")).toContain("--replicas=0");
  expect((await visibleCommands()).filter((command) => adviceForUnknown(command.name()) !== undefined)).toEqual([]);
});

describe("the argument that names a group", () => {
  async function clusterWith(objects: Readonly<Record<string, object>>): Promise<Target> {
    const api = await startFakeApi();
    onTestFinished(() => api.close());
    for (const [path, object] of Object.entries(objects)) api.put(path, object as KubeObject);
    return { kube: api.kube, namespace: "shop", system: "redis-ha-system" };
  }
  const annotated = (cluster: string): object => ({ metadata: { annotations: { [ANNOTATION.cluster]: cluster } } });
  const labelled = { metadata: { labels: { [LABEL.cluster]: "cache" } } };
  const OBJECTS = {
    [PATH.deployments("shop", "redis")]: { ...annotated("former"), spec: { template: annotated("cache") } },
    [PATH.statefulSets("shop", "redis")]: annotated("cache"),
    [PATH.pods("shop", "redis-0")]: labelled,
    [PATH.services("shop", "redis")]: labelled,
    [PATH.deployments("shop", "web")]: {},
  };

  test.each(["cache", "shop/cache", "deploy/redis", "deployment.apps/redis", "sts/redis", "pod/redis-0", "svc/redis"])(
    "%s",
    async (text) => {
      expect(await resolveGroup(text, await clusterWith(OBJECTS))).toEqual({ namespace: "shop", cluster: "cache" });
    },
  );

  test("a group in a namespace that is called like a kind keeps its name", async () => {
    const target = await clusterWith({ ...OBJECTS, [PATH.services("deploy", "cache-master")]: labelled });
    expect(await resolveGroup("deploy/cache", target)).toEqual({ namespace: "deploy", cluster: "cache" });
  });

  test("an object that is missing, or in no group, is named", async () => {
    const target = await clusterWith(OBJECTS);
    await expect(resolveGroup("deploy/gone", target)).rejects.toThrow("there is no Deployment gone in namespace shop");
    await expect(resolveGroup("deploy/web", target)).rejects.toThrow("Deployment web in namespace shop belongs to no group");
  });
});

test("during an upgrade, version lists both images of a part", () => {
  const pod = (labels: Record<string, string>, tag: string): Pod => ({
    metadata: { labels },
    spec: { containers: [{ name: "redis-ha", image: `registry.test:5000/redis-ha:${tag}` }] },
    status: { phase: "Running" },
  });
  const pods = [pod(OWN_LABELS, "0.2.0"), pod(OWN_LABELS, "0.2.0"), pod(HANDLERS_LABELS, "0.1.0"), pod(HANDLERS_LABELS, "0.2.0")];
  expect(runningParts(pods).map(({ part, version, pods }) => [part, version, pods])).toEqual([
    ["handlers", "0.1.0", 1],
    ["handlers", "0.2.0", 1],
    ["webhook", "0.2.0", 2],
  ]);
});
