import { describe, expect, test } from "vitest";
import type { EventInput } from "../../../kube/events.ts";
import { createLog } from "../../../report/log.ts";
import { createMetrics } from "../../../report/metrics.ts";
import { createReporter } from "../../../report/report.ts";

function setup() {
  const lines: Record<string, unknown>[] = [];
  const { log } = createLog({ stream: { write: (line: string) => void lines.push(JSON.parse(line)) } });
  const metrics = createMetrics();
  const events: EventInput[] = [];
  const reporter = createReporter({
    log,
    metrics,
    events: { record: (event) => void events.push(event), flush: async () => undefined },
  });
  return { lines, log, metrics, events, reporter };
}

describe("createReporter", () => {
  test("one notice: one log line, one count and one Event for each object, all with the same reason", async () => {
    const { lines, metrics, events, reporter } = setup();
    const pod = { apiVersion: "v1", kind: "Pod", namespace: "ns", name: "a", uid: "1" };
    const service = { apiVersion: "v1", kind: "Service", namespace: "ns", name: "cache-master", uid: "2" };
    reporter.report({
      reason: "FailedOver",
      message: "a is master",
      namespace: "ns",
      cluster: "cache",
      involved: [pod, service],
      fields: { epoch: 7 },
    });
    expect(lines).toMatchObject([
      { level: "info", reason: "FailedOver", message: "a is master", namespace: "ns", cluster: "cache", epoch: 7 },
    ]);
    expect(events.map((event) => [event.involved.name, event.reason, event.type])).toEqual([
      ["a", "FailedOver", "Normal"],
      ["cache-master", "FailedOver", "Normal"],
    ]);
    expect(await metrics.registry.getSingleMetricAsString("redis_ha_events_total")).toContain(
      'redis_ha_events_total{reason="FailedOver"} 1',
    );
  });

  test.each(["SentinelGhostForgotten", "ReplicaAttached"] as const)(
    "%s is logged and counted, without an Event",
    async (reason) => {
      const { lines, metrics, events, reporter } = setup();
      const involved = [{ apiVersion: "v1", kind: "Service", namespace: "ns", name: "cache-master", uid: "2" }];
      reporter.report({ reason, message: "text", involved });
      expect(events).toEqual([]);
      expect(lines).toMatchObject([{ level: "info", reason }]);
      expect(await metrics.registry.metrics()).toContain(`redis_ha_events_total{reason="${reason}"} 1`);
    },
  );

  test("the counter of TlsProcessFailed starts at 0, so that its alert notices the first failure", async () => {
    expect(await setup().metrics.registry.metrics()).toContain('redis_ha_events_total{reason="TlsProcessFailed"} 0');
  });

  test("a message of a megabyte is shortened before anything keeps it", () => {
    const { lines, events, reporter } = setup();
    const involved = [{ apiVersion: "v1", kind: "Pod", namespace: "ns", name: "a" }];
    reporter.report({ reason: "SettingsCopied", message: "x".repeat(1_000_000), involved });
    expect(String(lines[0]?.message).length).toBeLessThan(5000);
    expect(events[0]?.message.length).toBeLessThan(5000);
  });

  test("a halt is logged as an error, a warning as a warning", () => {
    const { lines, events, reporter } = setup();
    const involved = [{ apiVersion: "v1", kind: "Pod", namespace: "ns", name: "a" }];
    reporter.report({ reason: "HaltedDataMissing", message: "x", involved });
    reporter.report({ reason: "QuorumLost", message: "x", involved });
    expect(lines.map((line) => line.level)).toEqual(["error", "warn"]);
    expect(events.map((event) => event.type)).toEqual(["Warning", "Warning"]);
  });
});

describe("createLog", () => {
  test("secrets do not get into the log, also not through an error of ioredis", () => {
    const { lines, log } = setup();
    const error = Object.assign(new Error("WRONGPASS"), { command: { name: "auth", args: ["hunter2"] } });
    log.info({ password: "hunter2", settings: { auth: "hunter2", deep: { masterauth: "hunter2" } }, err: error }, "connecting");
    expect(JSON.stringify(lines)).not.toContain("hunter2");
    expect(lines).toMatchObject([{ message: "connecting", err: { message: "WRONGPASS" } }]);
  });
});

describe("createMetrics", () => {
  test("every metric has the prefix of redis-ha, a help text and the usual ending of its type", async () => {
    const { registry } = createMetrics();
    for (const metric of await registry.getMetricsAsJSON()) {
      expect(metric.name).toMatch(/^redis_ha_[a-z_]+$/);
      expect(metric.help.length).toBeGreaterThan(10);
      if (String(metric.type) === "counter") expect(metric.name).toMatch(/_total$/);
      if (String(metric.type) === "histogram") expect(metric.name).toMatch(/_seconds$/);
    }
  });

  test("two registries do not share state", async () => {
    const [one, two] = [createMetrics(), createMetrics()];
    one.events.inc({ reason: "FailedOver" });
    expect(await two.registry.metrics()).not.toContain('reason="FailedOver"');
  });

  test("changes of master and lost writes are counted for each group", async () => {
    const { metrics, reporter } = setup();
    const group = { namespace: "ns", cluster: "cache" };
    reporter.report({ reason: "HandedOver", message: "a is master", ...group });
    reporter.report({ reason: "ReplicaAttached", message: "b follows", ...group });
    reporter.report({ reason: "WritesLost", message: "12 bytes", ...group, fields: { lostBytes: 12 } });
    expect((await metrics.masterChanges.get()).values).toEqual([
      { labels: { namespace: "ns", group: "cache", reason: "HandedOver" }, value: 1 },
    ]);
    expect((await metrics.lostBytes.get()).values).toEqual([{ labels: { namespace: "ns", group: "cache" }, value: 12 }]);
  });
});
