import { describe, expect, test } from "vitest";
import { merge, readAnswer } from "../../../cli/handlers.ts";
import { fromKubernetes, groupsIn } from "../../../cli/status/from-kubernetes.ts";
import type { PrintedGroup } from "../../../cli/status/printed.ts";
import { printedGroup } from "../../../cli/status/read.ts";
import { renderGroup, renderList } from "../../../cli/status/render.ts";
import { PLAIN } from "../../../cli/terminal.ts";
import { decide } from "../../../handlers/decide/decide.ts";
import { groupStatus } from "../../../handlers/status/group-status.ts";
import type { Pod, Service } from "../../../kube/types.ts";
import { freshMemory } from "../../../model/memory.ts";
import type { Notice } from "../../../model/plan.ts";
import { REASON } from "../../../model/reasons.ts";
import { type GroupStatus, STATUS_VERSION } from "../../../model/status/status.ts";
import type { Timeline } from "../../../model/status/timeline.ts";
import { expand, type Situation } from "../../scenarios/expand.ts";
import { START } from "../../scenarios/words.ts";

const HEALTHY: Situation = {
  at: "60s",
  redis: { a: "master 1000", b: "replica a 1000", c: "replica a 900" },
  sentinels: { a: "a 7", b: "a 7", c: "a 7" },
  service: { selects: "a", record: "a epoch 7 since=-60s" },
};

const TIMELINE: Timeline = {
  kind: "handover",
  cause: "a user requested a switchover",
  startedAt: new Date(START).toISOString(),
  from: "b",
  to: "a",
  outcome: "done",
  steps: [
    { step: "paused", ms: 1.5 },
    { step: "routed", ms: 1250 },
  ],
};

/**
 * Returns the status that the handlers serve, after a round trip through JSON.
 * @param situation undefined if the handlers have not read the group yet
 */
function served(situation: Situation | undefined, timelines: Timeline[] = [], halted?: Notice): GroupStatus {
  const facts = situation === undefined ? undefined : expand(situation);
  const memory = { ...freshMemory(START - 600_000), leadingSince: START - 600_000 };
  const plan = facts === undefined ? undefined : decide(facts, memory);
  const status = groupStatus({ group: { namespace: "shop", cluster: "cache" }, facts, plan, timelines, halted });
  return JSON.parse(JSON.stringify(status)) as GroupStatus;
}

const statusOf = (...of: Parameters<typeof served>): PrintedGroup =>
  printedGroup(served(...of), { pods: [], services: [] }, START);

const text = (status: PrintedGroup, options = { verbose: false }): string =>
  renderGroup(status, PLAIN, START + 60_000, options).join("\n");

describe("from the handlers' view", () => {
  test("a healthy group: only the verdict, the master and the pods", () => {
    expect(text(statusOf(HEALTHY, [TIMELINE]))).toMatchInlineSnapshot(`
      "shop/cache  ok  takes writes
        master   a since 2025-12-31T23:59:00.000Z (2 min, MasterRouted)
        data     at 2025-12-31T23:59:00.000Z, at most the writes that were not yet replicated or saved were lost
        Service  cache-master → a

        POD  ROLE     NODE    LINK  LAG    KEYS
        a    master   node-1  -     -      100
        b    replica  node-1  up    0 B    100
        c    replica  node-1  up    100 B  100"
    `);
  });

  test("the memory of a full cache is compared with the container's limit", () => {
    const status = served(HEALTHY);
    const memory = { usedBytes: 117 * 2 ** 20, maxmemoryBytes: 100 * 2 ** 20, limitBytes: 256 * 2 ** 20 };
    const members = status.members.map((one) => ({ ...one, redis: { ...one.redis, memory } }));
    expect(text(printedGroup({ ...status, members }, { pods: [], services: [] }, START))).toContain("117 MiB of 256 MiB");
  });

  test("warnings and the next step come before the master, and missing sentinels are counted", () => {
    const status = statusOf({ ...HEALTHY, sentinels: { a: "a 7", b: "timeout for=5s", c: "timeout for=5s" } });
    expect(text(status)).toMatch(/^shop.*\n {2}! QuorumLost.*\n {2}next: .*\n\n {2}master /);
    expect(text(status)).toContain("sentinels  1 of 3 answer");
  });

  test("--verbose adds the version, the sentinels, and the last change with its steps", () => {
    expect(text(statusOf(HEALTHY, [TIMELINE]), { verbose: true })).toMatchInlineSnapshot(`
      "shop/cache  ok  takes writes
        master   a since 2025-12-31T23:59:00.000Z (2 min, MasterRouted)
        data     at 2025-12-31T23:59:00.000Z, at most the writes that were not yet replicated or saved were lost
        Service  cache-master → a
        version  redis 7.4.0

        POD  ROLE     NODE    LINK  OFFSET  LAG    KEYS  SENTINEL
        a    master   node-1  -     1000    -      100   ok
        b    replica  node-1  up    1000    0 B    100   ok
        c    replica  node-1  up    900     100 B  100   ok

        sentinels  3 of 3 answer, 2 are needed to elect a master

        last change  switchover b → a, 60 s ago (2026-01-01T00:00:00.000Z), done
          because  a user requested a switchover
          paused      1.5 ms  writes are paused
          routed      1.25 s  new connections lead to the new master"
    `);
  });

  test("a replica whose link is down, a replica that copies, a replica that does not answer", () => {
    const status = statusOf({
      ...HEALTHY,
      redis: { a: "master 1000", b: "replica a 900 down=3s", c: "replica a 0 syncing", d: "timeout for=4s" },
    });
    expect(status.state).toBe("degraded");
    expect(status.pods.map(({ name, role, link }) => `${name} ${role} ${link}`)).toEqual([
      "a master ",
      "b replica down 3 s",
      "c replica copying",
      "d unknown timeout for 4 s",
    ]);
  });

  test("a second writable server is reported as such", () => {
    const status = statusOf({ ...HEALTHY, redis: { a: "master 1000", b: "master 990", c: "replica a 1000" } });
    expect(status.pods.find(({ name }) => name === "b")).toMatchObject({ role: "master", note: "writable, but not the master" });
    expect(status.master).toBe("a");
  });

  test("sentinels: no answer, TILT mode, and too few to elect", () => {
    const status = statusOf({ ...HEALTHY, sentinels: { a: "a 7", b: "timeout for=5s", c: "a 7 tilt" } });
    expect(status.pods.map(({ sentinel }) => sentinel)).toEqual(["ok", "timeout", "tilt"]);
    expect(status.sentinels).toEqual({ answering: 1, known: 3, needed: 2 });
    expect(text(status)).toContain("QuorumLost");
    expect(text(status)).toContain("next: start the missing sentinels");
  });

  test("a halted group shows the reason, and the command that chooses a master", () => {
    const status = statusOf({
      at: "60s",
      settings: { recovery: "manual" },
      redis: { b: "replica none 0 keys=5 rdb=-60s boot=1s", c: "replica none 0 keys=9 rdb=-90s boot=1s" },
      sentinels: { b: "idle", c: "idle" },
      service: { selects: "a", record: "a epoch 7 since=-60s", halted: "recovery is manual" },
    });
    expect(status).toMatchObject({ state: "halted", master: undefined, halted: "recovery is manual" });
    expect(text(status)).toContain("next: bring back missing pods, or choose a master: redis-ha promote shop/cache b");
  });

  test("until the handlers have read the group, only the objects of Kubernetes are shown", () => {
    expect(statusOf(undefined)).toMatchObject({ state: "unknown", source: "kubernetes", master: undefined });
  });

  test("a group that the handlers cannot log in to is halted, and its message has the command", () => {
    const halted = {
      reason: REASON.HaltedSecretMissing,
      message: "Secret cache-redis-ha is gone; put it back with: kubectl create",
    };
    const status = statusOf(undefined, [], halted);
    expect(status).toMatchObject({ state: "halted", source: "kubernetes" });
    const lines = renderGroup(status, PLAIN, START).join("\n");
    expect(lines).toContain("the handlers have not checked this group yet");
    expect(lines).toContain("halted: HaltedSecretMissing: Secret cache-redis-ha is gone");
    expect(lines).toContain("next: put the Secret back");
    const afterwards = statusOf(HEALTHY, [], halted);
    expect(afterwards).toMatchObject({ state: "halted", halted: expect.stringContaining("put it back with") });
  });

  test("a list has one line for each group", () => {
    expect(renderList([statusOf(HEALTHY)], PLAIN, START + 60_000)).toMatchInlineSnapshot(`
      [
        "NAMESPACE  GROUP  STATE  MASTER  REPLICAS  SENTINELS  SINCE  BECAUSE",
        "shop       cache  ok     a       2/2       3/3        2 min  MasterRouted",
      ]
    `);
  });
});

describe("two replicas of the handlers", () => {
  test("the leader's status is used, and the timelines are merged without duplicates", () => {
    const leader = served({ ...HEALTHY, leading: true }, [TIMELINE]);
    const other = served({ ...HEALTHY, at: "70s", leading: false }, [
      TIMELINE,
      { ...TIMELINE, startedAt: "2027-01-01T00:00:00Z", to: "c" },
    ]);
    const [only, ...more] = merge([other, leader]);
    expect(more).toEqual([]);
    expect(only?.leading).toBe(true);
    expect(only?.changes.map(({ to }) => to)).toEqual(["c", "a"]);
  });

  test("without a leader the newer status is used", () => {
    const [only] = merge([served({ ...HEALTHY, leading: false }), served({ ...HEALTHY, at: "70s", leading: false })]);
    expect(only?.readAt).toBe(START + 70_000);
  });
});

describe("a redis-ha of another version", () => {
  test("the status is read if its version is the same, whatever the version of the program", () => {
    const groups = [served(HEALTHY)];
    expect(readAnswer({ version: STATUS_VERSION, program: "9.9.9", groups })).toEqual({ ok: true, groups });
  });

  test.each([
    ["a list without a version", [], /the redis-ha in the cluster is older than this program .* upgrade it/],
    ["an older version", { version: 0, program: "0.0.9", groups: [] }, /\(0\.0\.9\) is older than this program .* upgrade it/],
    [
      "a newer version",
      { version: STATUS_VERSION + 1, program: "9.9.9", groups: [] },
      /\(9\.9\.9\) is newer than this program .* install the program of that version/,
    ],
  ])("%s: says what to do", (_, answer, why) => {
    expect(readAnswer(answer)).toEqual({ ok: false, why: expect.stringMatching(why) });
  });
});

describe("from Kubernetes objects alone", () => {
  const labels = (name: string, role: string): Record<string, string> => ({
    "redis-ha.io/cluster": "cache",
    "redis-ha.io/instance": `i-${name}`,
    "redis-ha.io/has-redis": "true",
    "redis-ha.io/has-sentinel": "true",
    "redis-ha.io/role": role,
  });
  const pod = (name: string, role: string): Pod => ({
    metadata: { name, namespace: "shop", labels: labels(name, role) },
    status: { phase: "Running", conditions: [{ type: "Ready", status: "True" }] },
  });
  const service: Service = {
    metadata: {
      name: "cache-master",
      namespace: "shop",
      uid: "u",
      resourceVersion: "1",
      labels: { "redis-ha.io/cluster": "cache" },
      annotations: {
        "redis-ha.io/master": JSON.stringify({
          pod: "a",
          uid: "uid-a",
          instance: "i-a",
          ip: "10.0.0.1",
          epoch: 3,
          since: "2026-01-01T00:00:00Z",
          reason: "HandedOver",
        }),
      },
    },
    spec: { selector: { "redis-ha.io/cluster": "cache", "redis-ha.io/instance": "i-a" } },
  };
  const objects = { pods: [pod("a", "master"), pod("b", "replica")], services: [service] };

  test("shows the last recorded state, and says why there is no newer one", () => {
    const [group = { namespace: "", cluster: "" }] = groupsIn(objects);
    const status = fromKubernetes(objects, group, "no status from the handlers: no pod of redis-ha runs", START);
    expect(status).toMatchObject({
      source: "kubernetes",
      state: "unknown",
      master: "a",
      masterReason: "HandedOver",
      leadsTo: ["a"],
    });
    expect(text(status)).toContain("no status from the handlers: no pod of redis-ha runs");
    expect(text(status)).toContain("next: redis-ha doctor");
  });

  test("without a master Service, a pod that was not injected is not the master", () => {
    const plain = { metadata: { name: "plain", namespace: "shop", labels: { "redis-ha.io/cluster": "cache" } } };
    const status = fromKubernetes({ pods: [plain], services: [] }, { namespace: "shop", cluster: "cache" }, "away", START);
    expect(status.master).toBeUndefined();
  });

  test("a Service that selects a deleted pod leads to no pod", () => {
    const status = fromKubernetes(
      { ...objects, pods: [pod("b", "replica")] },
      { namespace: "shop", cluster: "cache" },
      "away",
      START,
    );
    expect(status.leadsTo).toEqual([]);
    expect(status.master).toBeUndefined();
  });
});

test("an archive that records is not marked as a problem", () => {
  const notices = (["ArchiveRecording", "ArchiveGap"] as const).map((reason) => ({ reason, message: "text" }));
  expect(text({ ...statusOf(HEALTHY), notices }, { verbose: true })).toContain(
    "\n  ! ArchiveGap: text\n    ArchiveRecording: text",
  );
  expect(text({ ...statusOf(HEALTHY), notices })).not.toContain("ArchiveRecording");
});
