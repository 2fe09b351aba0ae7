import { expect, test, vi } from "vitest";
import { installCommand } from "../../../cli/install/install-command.ts";
import type { Deployment } from "../../../kube/types.ts";

const kube = vi.hoisted(() => ({ get: vi.fn(), list: vi.fn(), request: vi.fn(), create: vi.fn(), remove: vi.fn() }));
vi.mock("../../../cli/target.ts", async (original) => ({
  ...(await original<object>()),
  onCluster: (_: unknown, work: (target: object) => unknown) => work({ kube }),
}));
vi.mock("../../../cli/terminal.ts", async (original) => ({ ...(await original<object>()), print: vi.fn() }));

const running = (name: string, args: string[], replicas = 2): Deployment => ({
  metadata: { name },
  spec: { replicas, selector: {}, template: { spec: { containers: [{ name: "redis-ha", args }] } } },
});

/** Runs the command, and returns the `--forbid` of each applied Deployment. */
async function install(installed: Deployment[], ...flags: string[]): Promise<object> {
  const applied: Record<string, unknown> = {};
  kube.get.mockResolvedValue({ spec: { replicas: 0 } });
  kube.create.mockRejectedValue(new Error('admission webhook "workloads.redis-ha.io" denied the request'));
  kube.list.mockImplementation(async (path, options) => ({ items: path.endsWith("/deployments") && !options ? installed : [] }));
  kube.request.mockImplementation(async ({ body }) => {
    if (body?.kind === "Deployment") applied[body.metadata.name] = /"--forbid=(.*?)"/.exec(JSON.stringify(body))?.[1] ?? "none";
  });
  await installCommand().parseAsync(flags, { from: "user" });
  return applied;
}

test("an upgrade keeps the --forbid of each Deployment, and adds none", async () => {
  const installed = [running("redis-ha", ["--forbid=expose,tls"]), running("redis-ha-handlers", ["--forbid", "expose"])];
  expect(await install(installed)).toEqual({ "redis-ha": "expose,tls", "redis-ha-handlers": "expose" });
  expect(await install([])).toEqual({ "redis-ha": "none", "redis-ha-handlers": "none" });
});

test("new and stopped handlers forbid all that other handlers forbid", async () => {
  const installed = [running("redis-ha-handlers", ["--forbid=tls"], 0), running("redis-ha-handlers-shop", ["--forbid=expose"])];
  expect(await install(installed, "--separate-handlers", "--only-namespaces=shop,blog")).toEqual({
    "redis-ha": "none",
    "redis-ha-handlers": "tls,expose",
    "redis-ha-handlers-shop": "expose",
    "redis-ha-handlers-blog": "tls,expose",
  });
});

test.each([
  [[], [], 0],
  [[], ["--no-rebalance", "--separate-handlers", "--only-namespaces=shop"], 2],
  [["--no-rebalance"], [], 1],
  [["--no-rebalance"], ["--rebalance"], 0],
])("handlers with %j, installed again with %j: %i Deployments have --no-rebalance", async (args, flags, count) => {
  kube.request.mockClear();
  await install([running("redis-ha-handlers", args)], ...flags);
  expect(kube.request.mock.calls.filter((call) => JSON.stringify(call).includes("--no-rebalance"))).toHaveLength(count);
});

test.each([
  [[], "mirror/exporter:1"],
  [["--exporter-image", "mirror/exporter:2"], "mirror/exporter:2"],
  [["--exporter-image", ""], undefined],
])("a webhook with a chosen exporter image, installed again with %j, has %s", async (flags, image) => {
  kube.request.mockClear();
  const containers = [{ name: "redis-ha", env: [{ name: "REDIS_HA_EXPORTER_IMAGE", value: "mirror/exporter:1" }] }];
  await install([{ metadata: { name: "redis-ha" }, spec: { selector: {}, template: { spec: { containers } } } }], ...flags);
  expect(/"REDIS_HA_EXPORTER_IMAGE","value":"(.*?)"/.exec(JSON.stringify(kube.request.mock.calls))?.[1]).toBe(image);
});
