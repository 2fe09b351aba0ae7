/** The API server is a stand-in here; test/e2e/advice.test.ts has a real LimitRange. */
import { expect, test, vi } from "vitest";
import { FailedCreates, type FailedCreatesOptions } from "../../../handlers/failed-creates.ts";

const EVENT = {
  metadata: { namespace: "shop" },
  involvedObject: { kind: "StatefulSet", name: "store", uid: "one" },
  message: "minimum cpu usage per Container is 150m, but request is 10m",
  firstTimestamp: new Date(Date.now() - 120_000).toISOString(),
  lastTimestamp: new Date().toISOString(),
};

async function reportsWith(pods: number, annotations: object): Promise<unknown[]> {
  const workload = {
    metadata: { namespace: "shop", name: "store", uid: "one", annotations },
    spec: { replicas: 3, template: { metadata: { annotations } } },
    status: { replicas: pods },
  };
  const report = vi.fn();
  const kube = { list: async () => ({ items: [EVENT] }), get: async () => workload };
  const options = { kube, reporter: { report }, leading: () => true, isRunning: () => false };
  // The first check begins at once, and `stop` waits for it.
  await new FailedCreates(options as unknown as FailedCreatesOptions).stop();
  return report.mock.calls.flat();
}

test("a group's StatefulSet that gets no pod is reported, with the annotation that helps", async () => {
  const group = { "redis-ha.io/cluster": "store" };
  const command = "kubectl -n shop annotate statefulset store redis-ha.io/injected-resources=cpu=150m --overwrite";
  expect(await reportsWith(0, group)).toMatchObject([{ reason: "Stalled", message: expect.stringContaining(command) }]);
  expect(await reportsWith(3, group)).toEqual([]);
  expect(await reportsWith(0, {})).toEqual([]);
});
