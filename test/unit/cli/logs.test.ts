/** Reads logs from a stand-in for the API server. test/e2e/cli.test.ts reads them from a real one. */
import { expect, onTestFinished, test, vi } from "vitest";
import { followLogs } from "../../../cli/inspect/log-follower.ts";
import { plainText } from "../../../cli/inspect/log-format.ts";
import { type LogLine, parseLine, readLogs } from "../../../cli/inspect/log-reader.ts";
import { findSources, type LogSource } from "../../../cli/inspect/log-sources.ts";
import type { Target } from "../../../cli/target.ts";
import { PATH } from "../../../kube/paths.ts";
import type { KubeObject } from "../../../kube/types.ts";
import { ENV, HANDLERS_LABELS, INJECTED, LABEL } from "../../../model/names.ts";
import { type FakeApi, startFakeApi } from "../kube/fake-api.ts";

const GROUP = { namespace: "shop", cluster: "cache" };
const RUNNING = { restartCount: 0, state: { running: {} } };

function putPod(api: FakeApi, name: string, redis: object = RUNNING): void {
  const pod = {
    metadata: { name, namespace: "shop", labels: { [LABEL.cluster]: "cache", [LABEL.redis]: "true" } },
    spec: { containers: [{ name: "server", env: [{ name: ENV.masterName, value: "shop.cache" }] }] },
    status: {
      initContainerStatuses: [{ name: INJECTED.sentinelContainer, ...RUNNING }],
      containerStatuses: [{ name: "server", ...redis }],
    },
  };
  api.put(PATH.pods("shop", name), pod as KubeObject);
}

/** @param logs by "POD CONTAINER", with " previous" for the run before a restart. Other logs answer with an error */
async function clusterWith(logs: Record<string, readonly string[]>): Promise<{ api: FakeApi; target: Target }> {
  const api = await startFakeApi();
  onTestFinished(() => api.close());
  const handlers = {
    metadata: { name: "handlers", namespace: "system", labels: HANDLERS_LABELS },
    status: { phase: "Running", containerStatuses: [{ name: "redis-ha", ...RUNNING }] },
  };
  api.put(PATH.pods("system", "handlers"), handlers as KubeObject);
  api.fault = (request, response) => {
    const { pathname, searchParams } = new URL(request.url ?? "", "http://api.test");
    const [, pod] = /pods\/([^/]+)\/log$/.exec(pathname) ?? [];
    if (pod === undefined) return false;
    const lines = logs[`${pod} ${searchParams.get("container")}${searchParams.get("previous") === "true" ? " previous" : ""}`];
    response.writeHead(lines === undefined ? 500 : 200).end(lines?.join("\n") ?? "the node does not answer");
    return true;
  };
  return { api, target: { kube: api.kube, namespace: "shop", system: "system" } };
}

const at = (second: string, text: string): string => `2026-03-01T10:00:${second}Z ${text}`;
const ofHandlers = (namespace: string, cluster: string, message: string): string =>
  JSON.stringify({ level: "info", time: "x", namespace, cluster, reason: "FailedOver", message, epoch: 3 });

test("the times of nodes in other zones, and with fewer decimals, sort correctly", () => {
  expect(parseLine("2026-03-01T12:00:01.5+02:00 a b")).toEqual({ time: "2026-03-01T10:00:01.500000000Z", text: "a b" });
  expect(parseLine("2026-03-01T10:00:01Z ")).toEqual({ time: "2026-03-01T10:00:01.000000000Z", text: "" });
  expect(parseLine("unable to retrieve container logs")).toBeUndefined();
});

test("logs are merged by time, with a crashed run and only this group's lines of the handlers; a missing log is named", async () => {
  const { api, target } = await clusterWith({
    "a server previous": [at("01", "1:M 01 Mar 2026 10:00:01.000 # crashed")],
    "a server": [at("04", "started again")],
    "handlers redis-ha": [
      at("02", ofHandlers("shop", "cache", "b took over")),
      at("03", ofHandlers("blog", "cache", "of another namespace")),
      at("03", ofHandlers("shop", "cache-2", "of another group")),
    ],
  });
  putPod(api, "a", { restartCount: 1, state: { running: {} }, lastState: { terminated: {} } });
  const { sources } = await findSources(target, GROUP);
  const { lines, problems } = await readLogs(target, GROUP, sources, {});
  expect(lines.map((line) => `${line.source.part}: ${plainText(line)}`)).toEqual([
    "redis: M # crashed",
    "handlers: info FailedOver: b took over epoch=3",
    "redis: started again",
  ]);
  expect(problems).toEqual([expect.stringMatching(/container redis-ha-sentinel in pod a is missing.*the node does not answer/)]);
});

test("following shows each line once, also after a broken stream, a crash and in a new pod", async () => {
  const logs: Record<string, string[]> = { "a server": [at("01", "first")] };
  const { api, target } = await clusterWith(logs);
  putPod(api, "a");
  const shown: string[] = [];
  const stop = new AbortController();
  const following = followLogs({
    target,
    group: GROUP,
    findSources: async (): Promise<readonly LogSource[]> => (await findSources(target, GROUP)).sources,
    readUntil: new Map(),
    show: (lines: readonly LogLine[]) => shown.push(...lines.map(({ text }) => text)),
    signal: stop.signal,
  });
  await vi.waitFor(() => expect(shown).toEqual(["first"]), 20_000);

  const { metadata } = api.objects.get(PATH.pods("shop", "a")) ?? {};
  logs["a server previous"] = [at("01", "first"), at("02", "last words")];
  logs["b server"] = [at("03", "a new pod")];
  putPod(api, "a", { restartCount: 0, state: { waiting: {} }, lastState: { terminated: {} } });
  Object.assign(api.objects.get(PATH.pods("shop", "a"))?.metadata ?? {}, { uid: metadata?.uid });
  putPod(api, "b");
  await vi.waitFor(() => expect(shown.toSorted()).toEqual(["a new pod", "first", "last words"]), 20_000);
  stop.abort();
  await following;
});
