/** From a pod's status, its Events and a server's INFO to the Warning, and to the lines of status, doctor and the page. */
import { describe, expect, test } from "vitest";
import type { Facts } from "../../../cli/doctor/findings.ts";
import { causes } from "../../../cli/doctor/group-checks.ts";
import { printedGroup } from "../../../cli/status/read.ts";
import { renderGroup, renderList } from "../../../cli/status/render.ts";
import { PLAIN } from "../../../cli/terminal.ts";
import { decide } from "../../../handlers/decide/decide.ts";
import { mayFailOwnProbe } from "../../../handlers/decide/diagnosis/stalls.ts";
import { RESTARTS_TO_LOAD } from "../../../handlers/decide/rules/deferred-load.ts";
import { causeIn } from "../../../handlers/observe/lookups/pod-events.ts";
import { redisFact } from "../../../handlers/observe/servers/replies.ts";
import { kubeletWords, quoted } from "../../../handlers/observe/watch/kubelet-words.ts";
import { usedOfPod } from "../../../handlers/observe/watch/used-fields.ts";
import { verdictOf } from "../../../handlers/page/content/verdict.ts";
import { groupStatus } from "../../../handlers/status/group-status.ts";
import type { Pod } from "../../../kube/types.ts";
import type { GroupFacts } from "../../../model/facts.ts";
import { freshMemory, type Memory } from "../../../model/memory.ts";
import type { Plan } from "../../../model/plan.ts";
import { WARNING } from "../../../model/reasons.ts";
import { change, expand, type Situation } from "../../scenarios/expand.ts";
import { START } from "../../scenarios/words.ts";

const MIB = 1024 * 1024;
const HEALTHY: Situation = {
  redis: { a: "master 1000", b: "replica a 1000", c: "replica a 1000" },
  sentinels: { a: "a 7", b: "a 7", c: "a 7" },
  service: { selects: "a", record: "a epoch 7" },
};
const UNSTARTED: Situation = { redis: { c: "refused" } };
const COPYING: Situation = { redis: { c: "replica a 0 down=always syncing linked=a" } };

interface Round extends Situation {
  /** the status of pod c */
  readonly status?: Pod["status"];
  /** the readiness probe of each pod */
  readonly probe?: object;
  /** fields of INFO, by pod */
  readonly info?: Readonly<Record<string, Readonly<Record<string, string | number>>>>;
  readonly more?: Partial<GroupFacts>;
}

/** Plays rounds. Each round differs from HEALTHY only as it says itself. Each container has a limit of 64 MiB. */
function play(...rounds: readonly Round[]): { plan: Plan; facts: GroupFacts; warnings: string[] }[] {
  let memory: Memory = { ...freshMemory(START - 600_000), leadingSince: START - 600_000 };
  return rounds.map((round) => {
    const plain = expand(change(HEALTHY, round));
    const members = plain.members.map(({ pod, redis, sentinel }) => {
      const containers = [{ name: "redis", resources: { limits: { memory: "64Mi" } }, readinessProbe: round.probe }];
      const whole = { spec: { containers }, status: pod.name === "c" ? (round.status ?? {}) : {} };
      const lines = Object.entries({ role: "master", used_memory: MIB, ...round.info?.[pod.name] }).map((pair) => pair.join(":"));
      const usage = redisFact(lines.join("\r\n"), [])?.usage;
      const used = redis?.state === "up" && usage !== undefined ? { ...redis, usage } : redis;
      return { pod: { ...pod, ...kubeletWords(usedOfPod(whole), "redis") }, redis: used, sentinel };
    });
    const facts = { ...plain, members, ...round.more };
    const plan = decide(facts, memory);
    memory = plan.memory;
    const warnings = plan.notices
      .filter(({ reason }) => WARNING.has(reason))
      .map(({ reason, message }) => `${reason}: ${message}`);
    return { plan, facts, warnings };
  });
}

const warningsOf = (...rounds: readonly Round[]): string[][] => play(...rounds).map(({ warnings }) => warnings);
const one = (words: RegExp): unknown[] => [expect.stringMatching(words)];
const container = (fields: object): Pod["status"] => ({
  containerStatuses: [{ name: "redis", image: "", imageID: "", ready: false, restartCount: 0, ...fields }],
});
const waiting = (reason: string, message = ""): Pod["status"] => container({ state: { waiting: { reason, message } } });
const unscheduled = (message: string): Pod["status"] => ({
  conditions: [{ type: "PodScheduled", status: "False", reason: "Unschedulable", message }],
});
const NOW = new Date(START).toISOString();
const killed = (reason: string, exitCode: number): Pod["status"] =>
  container({ ready: true, state: { running: {} }, lastState: { terminated: { reason, exitCode, finishedAt: NOW } } });
const evicted = (message: string): Pod["status"] => ({
  phase: "Failed",
  reason: "Evicted",
  message,
  conditions: [{ type: "DisruptionTarget", status: "True", reason: "TerminationByKubelet", lastTransitionTime: NOW }],
});

describe("a stall", () => {
  test.each([
    [unscheduled("0/3 nodes are available: 3 Insufficient memory."), /Insufficient memory.*add a node/],
    [unscheduled("pod has unbound immediate PersistentVolumeClaims"), /unbound.*storage class/],
    [unscheduled("3 node(s) didn't match pod anti-affinity rules"), /anti-affinity.*relax/],
    [waiting("CreateContainerConfigError", 'secret "pw" not found'), /"pw" not found.*create the Secret/],
    [container({ state: { running: {} } }), /runs, but is not ready.*probe/],
    [container({ name: "exporter", state: { terminated: { exitCode: 2 } } }), /exporter: CrashLoopBackOff.*code 2.*-c exporter/],
    [{}, /port 6379 refuses connections/],
  ])("is reported after a minute, until it ends: %#", (status, words) => {
    const at = (time: string): Round => ({ ...UNSTARTED, status, at: time });
    expect(warningsOf(at("0s"), at("59s"), at("60s"), { at: "61s" })).toEqual([[], [], one(words), []]);
  });

  test.each(["ImagePullBackOff", "ErrImagePull", "ErrImageNeverPull", "InvalidImageName"])(
    "is reported at once for %s",
    (reason) => {
      const status = waiting(reason, 'image "redis:77"');
      expect(warningsOf({ ...UNSTARTED, status, at: "0s" }, { at: "1s" })).toEqual([one(/cannot start: .*redis:77/), []]);
    },
  );

  test("keeps its text while the kubelet's words alternate", () => {
    const rounds = ["0s", "60s", "70s", "200s"].map((at, round) => ({
      ...UNSTARTED,
      at,
      status: waiting(round % 2 === 0 ? "ErrImagePull" : "ImagePullBackOff", `try ${round}`),
    }));
    expect(new Set(warningsOf(...rounds).flat()).size).toBe(1);
  });

  test("a copy may take any time while it gets on, and is reported a minute after it has stopped", () => {
    const at = (time: string, info: NonNullable<Round["info"]>): Round => ({ ...COPYING, at: time, info });
    const received = (time: string, bytes: number): Round => at(time, { c: { master_sync_read_bytes: bytes } });
    const saved = at("100s", { a: { current_save_keys_processed: 5 } });
    const rounds = play(at("0s", {}), saved, received("200s", 10), received("300s", 20), received("360s", 20));
    expect(rounds.map(({ warnings }) => warnings)).toEqual([[], [], [], [], one(/Stalled.*full sync from a has stopped/)]);
    expect(rounds.map(({ plan }) => plan.state)).toEqual(["ok", "ok", "ok", "ok", "degraded"]);
  });

  test.each([
    [{ rdb_last_bgsave_status: "err" }, /cannot save an RDB file/],
    [{ maxclients: 10, connected_clients: 10 }, /full sync from a gets "ERR max number/],
  ])("a copy that a limit of the master stops: %o", (a, words) => {
    const [, late] = warningsOf({ ...COPYING, info: { a } }, { ...COPYING, info: { a }, at: "60s" });
    expect(late).toContainEqual(expect.stringMatching(words));
  });

  test("an adoption that waits for a minute is a Warning", () => {
    const gone = { b: null, c: null };
    const round = { redis: { a: "replica none 0", ...gone }, sentinels: { a: "idle", ...gone }, outside: { x: "denied" } };
    const more = { masterService: expand({ service: {} }).masterService };
    const late = one(/Stalled: the adoption.*refuses the group's password/);
    expect(warningsOf({ ...round, more }, { ...round, more, at: "60s" })).toEqual([[], late]);
  });

  test.each([
    [
      "redis-ha: the client fails: IP address mismatch",
      {},
      "degraded",
      one(/c fails the probe of redis-ha: .*IP address mismatch.*redis-cli/),
    ],
    ["redis-ha: no reply on port 6379: Connection refused", {}, "ok", []],
    ["redis-ha: the client fails: IP address mismatch", COPYING, "ok", []],
  ])(
    "our own probe is reported at once only if the client fails beside a server that works: %#",
    (output, more, state, warned) => {
      const round = { ...more, status: container({ state: { running: {} } }) };
      const uid = expand(HEALTHY).members.at(-1)?.pod.uid ?? "";
      const podEvents = new Map([[uid, { reason: "Unhealthy", message: `Startup probe failed: ${output}` }]]);
      const [, last] = play(round, { ...round, at: "25s", more: { podEvents } });
      expect([last?.plan.state, last?.warnings]).toEqual([state, warned]);
    },
  );

  test("the Events are read early only for a container that stays unready beside a server that works", () => {
    const isRead = (more: Round, at: string): boolean => {
      const round = { status: container({ state: { running: {} } }), ...more };
      const [, last] = play(round, { ...round, at });
      return (
        last?.facts.members.some((one) => mayFailOwnProbe(one, last.facts.at, last.plan.memory.progress?.get(one.pod.uid))) ??
        false
      );
    };
    expect([isRead({}, "14s"), isRead({}, "15s"), isRead(UNSTARTED, "30s"), isRead(COPYING, "30s")]).toEqual([
      false,
      true,
      false,
      false,
    ]);
  });

  test("a probe that fails only because the replica has no data is not blamed", () => {
    const round = { ...COPYING, status: container({ state: { running: {} } }) };
    expect(warningsOf(round, { ...round, at: "60s" })).toEqual([[], one(/full sync from a has stopped/)]);
  });

  const ALONE = { redis: { a: null, b: null, c: "replica none 0" }, sentinels: { a: null, b: null, c: "idle" } };
  const NO_RECORD = { masterService: expand({ service: {} }).masterService };
  const UNREADY = container({ state: { running: {} } });
  const stallIn = (round: Round, at = "60s"): string | undefined =>
    warningsOf(round, { ...round, at })[1]?.find((text) => text.startsWith("Stalled"));

  test.each([
    {
      failedCreate: { workload: "Deployment cache", message: "exceeded quota: small", since: START + 5000, last: START + 50_000 },
    },
    { failedWrites: [{ purpose: "service", name: "cache-sentinel", answer: "exceeded quota: small", since: START }] },
  ])("a quota is blamed for a pod that waits for its group, and the probe for a pod that has the data: %#", (more) => {
    const waits = { ...ALONE, redis: { ...ALONE.redis, c: "refused" }, status: UNREADY, more: { ...NO_RECORD, ...more } };
    expect(stallIn(waits)).toMatch(/it waits for .*exceeded quota.*raise the ResourceQuota/);
    expect(stallIn({ status: UNREADY, more })).toMatch(/runs, but is not ready.*probe/);
  });

  test("a refused login is blamed on the certificate, if that is known to be unusable", () => {
    const standing = [{ reason: "GroupCertificateUnusable", message: "Secret cache-tls has expired" }];
    expect(stallIn({ redis: { c: "denied" }, more: { standing } })).toMatch(/Secret cache-tls has expired.*correct that Secret/);
    expect(stallIn({ redis: { c: "denied" } })).toMatch(/refuses the password or the certificate/);
  });

  test("a probe that the kubelet has not run yet is not blamed", () => {
    const round = { status: UNREADY, probe: { initialDelaySeconds: 120, periodSeconds: 10 } };
    expect([stallIn(round, "131s"), stallIn(round, "132s")]).toEqual([undefined, expect.stringContaining("probe")]);
  });

  test("an adoption's wait for a rare probe is no stall", () => {
    const round = {
      ...ALONE,
      redis: { ...ALONE.redis, c: "replica x 1000" },
      outside: { x: "master 1000 min=0" },
      more: NO_RECORD,
    };
    const [, { plan, warnings } = {}] = play(...["0s", "62s"].map((at) => ({ ...round, at, pods: { c: "verdict=63s" } })));
    expect([plan?.notices[0]?.message, warnings]).toEqual([expect.stringContaining("must pass its probes"), []]);
  });

  test("a short wait after a long full sync is no stall", () => {
    const at = (time: string, c: string, bytes: number, x = "master 1000 min=0"): Round => ({
      ...{ ...ALONE, at: time, redis: { ...ALONE.redis, c }, outside: { x }, more: NO_RECORD },
      info: { c: { master_sync_read_bytes: bytes } },
    });
    const copying = [0, 50, 100].map((s) => at(`${s}s`, "replica x 0 down=always syncing", s));
    const waits = ["101s", "160s"].map((time) => at(time, "replica x 1000", 0, "timeout"));
    expect(warningsOf(...copying, ...waits)).toEqual([[], [], [], [], one(/Stalled: the adoption/)]);
  });

  test("a refused pod is reported until the controller stops trying", () => {
    const failedCreate = { workload: "StatefulSet cache", message: "exceeded quota: small", since: START, last: START + 40_000 };
    const rounds = ["50s", "60s", "150s"].map((at) => ({ at, more: { failedCreate } }));
    expect(warningsOf(...rounds)).toEqual([[], one(/exceeded quota.*raise the ResourceQuota/), []]);
  });
});

describe("a kill", () => {
  test.each([
    [killed("OOMKilled", 137), /lack of memory \(OOMKilled.*limit of 64 MiB.*--maxmemory 32mb/],
    [killed("Error", 137), /SIGKILL.*memory limit of 64 MiB/],
    [killed("Error", 139), /SIGSEGV.*--previous/],
    [evicted("Pod ephemeral local storage usage exceeds the total limit of containers 1Mi."), /Evicted.*ephemeral-storage/],
    [evicted("The node was low on resource: memory."), /low on resource: memory.*requests.memory/],
    [evicted("The node was low on resource: pids."), /podPidsLimit/],
  ])("is shown for 15 minutes, even if its pod is replaced: %#", (status, words) => {
    expect(warningsOf({ status }, { at: "14m" }, { at: "16m", status })).toEqual([one(words), one(words), []]);
  });

  test("a server that restarts to load its files was not killed", () => {
    const terminated = { reason: "Completed", exitCode: 0, finishedAt: new Date(START).toISOString() };
    const ended = (message: string): Pod["status"] => container({ state: { terminated: { ...terminated, message } } });
    expect(warningsOf({ ...UNSTARTED, status: ended("") })).toEqual([one(/ServerKilled/)]);
    expect(warningsOf({ ...UNSTARTED, status: ended(`redis-ha: ${RESTARTS_TO_LOAD}`) })).toEqual([[]]);
  });

  test("a crash loop after a failed probe gives one Warning, even when the kubelet's Events stop", () => {
    const event = { reason: "Killing", message: "Container redis failed liveness probe, will be restarted" };
    const ended = (ms: number): Pod["status"] =>
      container({ state: { terminated: { reason: "Completed", exitCode: 0, finishedAt: new Date(START + ms).toISOString() } } });
    const first = { ...UNSTARTED, status: ended(0), more: { podEvents: new Map([["uid-c", event]]) } };
    const [before, after] = warningsOf(first, { ...UNSTARTED, at: "2m", status: ended(100_000) });
    expect(before).toEqual(one(/ServerKilled.*failed liveness probe/));
    expect(after).toEqual(before);
  });

  test.each([
    ["Killing", "Container redis definition changed, will be restarted", 0, /change the image in the workload/],
    ["Killing", "Container redis resize requires restart", 0, /resizePolicy/],
    ["SandboxChanged", "Pod sandbox changed, it will be killed and re-created.", 137, /container runtime restarted/],
  ])("a restart by the kubelet blames no client and no probe: %s %s", (reason, message, exitCode, help) => {
    const status = killed("Completed", exitCode);
    const pod = play({ status })[0]?.facts.members[2]?.pod ?? expect.unreachable("no pod c");
    const events = [
      { reason, message, at: START },
      { reason: "Killing", message: "Stopping container redis", at: START + 1 },
    ];
    const podEvents = new Map([[pod.uid, causeIn(events, pod, true) ?? ("unread" as const)]]);
    const [warning] = warningsOf({ status, more: { podEvents } }).flat();
    expect(warning).toContain(`container redis was restarted by Kubernetes: ${message.slice(0, -1)}`);
    expect(warning).toMatch(help);
  });

  test("a drain is no kill", () => {
    const conditions = [{ type: "DisruptionTarget", status: "True", reason: "EvictionByEvictionAPI", lastTransitionTime: NOW }];
    expect(warningsOf({ status: { conditions } })).toEqual([[]]);
  });

  test("a probe is named only if the kubelet says that it stopped the container for it", () => {
    const status = killed("Completed", 0);
    const pod = play({ status })[0]?.facts.members[2]?.pod;
    if (pod === undefined) throw new Error("no pod c");
    const unhealthy = { reason: "Unhealthy", message: "Liveness probe failed: NOAUTH", at: START };
    const killing = { reason: "Killing", message: "Container redis failed liveness probe, will be restarted", at: START };
    expect(causeIn([unhealthy], pod, true)).toBeUndefined();
    const rounds = (["unread", causeIn([unhealthy, killing], pod, true) ?? "unread"] as const).map((event) => ({
      status,
      more: { podEvents: new Map([[pod.uid, event]]) },
    }));
    expect(warningsOf(...rounds)).toEqual([[], one(/failed liveness probe.*NOAUTH.*correct the probe/)]);
  });
});

test("the Warning about a killed container ends with its pod", () => {
  const gone = { at: "1s", redis: { c: null }, sentinels: { c: null } };
  expect(warningsOf({ status: killed("OOMKilled", 137) }, gone)).toEqual([one(/ServerKilled: pod c/), []]);
});

describe("a limit", () => {
  test.each([
    [{ used_memory_rss: 52 * MIB }, /MemoryLow: pod a has reached 52 MiB of its memory limit of 64 MiB/],
    [{ used_memory: 19 * MIB, maxmemory: 20 * MIB, maxmemory_policy: "noeviction" }, /MaxmemoryReached.*19 MiB.*20 MiB/],
    [{ maxmemory: MIB, maxmemory_policy: "volatile-lru", errorstat_OOM: "count=1" }, /MaxmemoryReached.*volatile-lru/],
    [{ maxclients: 100, connected_clients: 90 }, /MaxclientsReached.*90 connections/],
    [{ maxclients: 100, rejected_connections: 1 }, /MaxclientsReached.*rejected/],
    [{ client_output_buffer_limit_disconnections: 1 }, /BufferLimitReached.*client-output-buffer-limit/],
    [{ client_query_buffer_limit_disconnections: 1 }, /BufferLimitReached.*client-query-buffer-limit/],
    [{ rdb_last_bgsave_status: "err" }, /CannotSave.*free some space/],
  ])("is reported, and the report ends: %o", (a, words) => {
    expect(warningsOf({}, { at: "1s", info: { a } }, { at: "20m" })).toEqual([[], one(words), []]);
  });

  test("a full cache, and old counters, are no Warning", () => {
    const a = { maxmemory: MIB, maxmemory_policy: "allkeys-lru", rejected_connections: 7 };
    expect(warningsOf({ info: { a } }, { at: "1s", info: { a } })).toEqual([[], []]);
  });

  test.each([
    [48, "allkeys-lru", 56, false],
    [48, "allkeys-lru", 61, true],
    [48, "noeviction", 56, true],
    [32, "allkeys-lru", 52, true],
    [56, "allkeys-lru", 52, true],
    [0, "allkeys-lru", 52, true],
  ])("with maxmemory %i of 64 MiB and %s, an RSS of %i MiB is a Warning: %s", (maxmemory, policy, rss, warns) => {
    const a = { maxmemory: maxmemory * MIB, maxmemory_policy: policy, used_memory_rss: rss * MIB };
    expect(warningsOf({ info: { a } })).toEqual([warns ? one(/MemoryLow/) : []]);
  });

  test("memory that moves around the threshold gives one text", () => {
    const rounds = [52, 50, 53, 50].map((used, at) => ({ at: `${at}m`, info: { a: { used_memory: used * MIB } } }));
    const all = warningsOf(...rounds).flat();
    expect([all.length, new Set(all).size]).toEqual([4, 1]);
  });
});

describe("the sentinels", () => {
  test("a group whose sentinels call its running master down is never ok", () => {
    const sentinels = { a: "a 7 s_down", b: "a 7 s_down", c: "a 7 s_down" };
    const rounds = play({ sentinels }, { sentinels, at: "15s" }, { at: "16s" });
    expect(rounds.map(({ plan }) => plan.state)).toEqual(["degraded", "degraded", "ok"]);
    expect(rounds.map(({ warnings }) => warnings)).toEqual([[], one(/MasterUnreachable: the master a runs/), []]);
  });

  test.each(["created=3600s", "terminating"])("two pods that are %s lose no quorum, unless it lasts", (words) => {
    const round = { pods: { b: words, c: words }, sentinels: { b: "refused", c: "refused" } };
    const [early, late] = warningsOf(round, { ...round, at: "60s" });
    expect(early).toEqual([]);
    expect(late).toContainEqual(expect.stringContaining("QuorumLost"));
  });
});

test("one missed answer of the sentinels, and a group that is scaled to zero, raise no Warning", () => {
  expect(warningsOf({ sentinels: { b: "timeout", c: "timeout" } })).toEqual([[]]);
  expect(
    warningsOf({ pods: { a: "terminating", b: "terminating", c: "terminating" }, redis: { b: "refused", c: "refused" } }),
  ).toEqual([[]]);
});

test("status, doctor and the page show the Warning and the memory", () => {
  const [{ facts, plan } = {}] = play({ status: killed("OOMKilled", 137), info: { a: { used_memory: 12 * MIB } } });
  const status = groupStatus({ group: { namespace: "shop", cluster: "cache" }, facts, plan, timelines: [] });
  const printed = printedGroup(status, { pods: [], services: [] }, START);
  const cause = "pod c: container redis was killed for lack of memory (OOMKilled, exit code 137, SIGKILL)";
  const text = renderGroup(printed, PLAIN, START, { verbose: true }).join("\n");
  for (const words of [cause, "12 MiB of 64 MiB", "last end: OOMKilled"]) expect(text).toContain(words);
  expect(renderList([printed], PLAIN, START).join("\n")).toContain(cause);
  expect(causes({ groups: [printed] } as unknown as Facts)).toEqual([
    { level: "warning", check: "group", message: `shop/cache: ServerKilled: ${cause}`, mend: expect.stringMatching(/^raise/) },
  ]);
  const { state, notes } = verdictOf(status, []);
  expect([state.tone, notes[0]?.message]).toEqual(["warn", expect.stringContaining(cause)]);
});

test("a long output of a probe keeps the name of the probe", () => {
  const message = "Readiness probe failed: Warning\nI/O error\nI/O error\nError: Connection reset by peer\n";
  expect(quoted(message)).toBe("Readiness probe failed: I/O error I/O error Error: Connection reset by peer");
});

describe("a message names the cause", () => {
  test.each(["3 node(s) had volume node affinity conflict", "3 node(s) didn't match PersistentVolume's node affinity"])(
    "a volume on a node that is gone: %s",
    (words) => {
      const stallOf = (c: string, more: Round = {}): string => {
        const round = { ...UNSTARTED, pods: { c }, status: unscheduled(words), ...more };
        return warningsOf(round, { ...round, at: "60s" })[1]?.find((text) => text.startsWith("Stalled")) ?? "";
      };
      expect(stallOf("stateful volume=data-c")).toMatch(/bring back that node.*gone for good.*delete pvc\/data-c pod\/c$/);
      const masterless = { redis: { a: "refused", b: "refused", c: "refused" } };
      for (const text of [
        stallOf("stateful volume=shared"),
        stallOf("volume=data-c"),
        stallOf("stateful volume=data-c", masterless),
      ]) {
        expect(text).toContain("bring back that node");
        expect(text).not.toContain("pvc");
      }
    },
  );

  test.each(["Error", "OOMKilled"])("a sentinel that is killed (%s) needs no maxmemory", (reason) => {
    const initContainerStatuses = (killed(reason, 137)?.containerStatuses ?? []).map((one) => ({
      ...one,
      name: "redis-ha-sentinel",
    }));
    const [[warning] = []] = warningsOf({ status: { initContainerStatuses } });
    expect(warning).toMatch(/redis-ha-sentinel was killed.*injected-resources$/);
    expect(warning).not.toContain("maxmemory");
  });
});
