/** Tests the answers of docs/promise.md, "Was anything lost?". The simulator compares them with the clients' record. */
import { describe, expect, test } from "vitest";
import { hasDeadline } from "../../handlers/decide/deadlines.ts";
import { decide } from "../../handlers/decide/decide.ts";
import { afterPulse, withMark } from "../../handlers/decide/losses/marks.ts";
import { freshMemory } from "../../model/memory.ts";
import { isSerious, lossText } from "../../model/status/loss.ts";
import { expand, type Situation } from "./expand.ts";
import { START } from "./words.ts";

const PODS = { a: "volume=data-a", b: "volume=data-b", c: "volume=data-c" };
const ledBy = (pod, record) => ({
  pods: PODS,
  sentinels: { a: `${pod} 7`, b: `${pod} 7`, c: `${pod} 7` },
  service: { selects: pod, record: `${pod} epoch 7 ${record}` },
});
const well = (at, words): Situation => ({
  ...ledBy("a", ""),
  at,
  redis: { a: `master ${words}`, b: "replica a 1000", c: "replica a 1000" },
});
const without = (at, a, b = "replica a 1000 down=0s"): Situation => ({ ...ledBy("a", ""), at, redis: { a, b, c: "refused" } });
const NEW = "master 1000 replid=history-2";
const failedOver = (at, a, reason = "FailedOver"): Situation => ({
  ...ledBy("b", `replid=history-2 since=${at} reason=${reason}`),
  at,
  redis: { a, b: `${NEW} replid2=history-1 second=1001`, c: "refused" },
});
const recovered = (at, words): Situation => ({
  ...ledBy("a", "replid=history-2"),
  at,
  redis: { a: `${NEW} run=2 ${words}`, b: "refused", c: "refused" },
});

/** Runs the rounds as the leader does, which stores each answer. */
class Group {
  memory = freshMemory(START - 60_000);
  readonly answers: string[] = [];
  losses;

  round(...situations: Situation[]): this {
    for (const situation of situations) {
      const facts = expand(situation);
      const record = { ...facts.masterService?.record, losses: this.losses };
      const plan = decide({ ...facts, masterService: { ...facts.masterService, record } }, this.memory);
      this.memory = plan.memory;
      for (const { loss, record: stored } of plan.actions.filter(({ kind }) => kind === "record-loss")) {
        this.losses = stored.losses;
        this.answers.push(`${isSerious(loss) ? "Warning: " : ""}${lossText(loss)}`);
      }
    }
    return this;
  }
}

const answersTo = (...situations: Situation[]): string[] => new Group().round(...situations).answers;
const CALM = well("0ms", "1000 writes=1");

describe("a failover", () => {
  test("after a crash is bounded by the last reading, and stored once", () => {
    const rounds = [CALM, without("700ms", "refused"), failedOver("900ms", "refused"), failedOver("2s", "refused")];
    expect(answersTo(...rounds)).toEqual(["at most the writes of the last 0.7 s were lost"]);
  });

  test.each([
    ["writes", "writes=2", "Warning: at most the writes of the last 1.7 s were lost, and at least 15000 kB"],
    ["only Sentinel's messages", "writes=1", "at most the writes of the last 0.7 s were lost"],
  ])("to a replica that lacks %s", (_, count, answer) => {
    const group = new Group().round(CALM);
    const { redis } = expand(well("1s", `15001000 ${count}`)).members[0];
    const lastWrite = count === "writes=1" ? { count: "1", offset: 1000 } : redis.lastWrite;
    group.memory = afterPulse(group.memory, { ...redis, lastWrite }, START + 1000);
    expect(group.round(without("1700ms", "refused"), failedOver("1900ms", "refused")).answers).toEqual([answer]);
  });

  test.each([
    ["has no more than the group", "replica b 1000 down=0s", ["nothing was lost"]],
    ["has continued its stream", "replica b 1200 replid=history-2 replid2=history-1 second=1001", ["nothing was lost"]],
    ["has more", "replica b 1300 down=0s", ["Warning: at most the writes of the last 9 s were lost, and at least 300 bytes"]],
    ["is still a master", "master 1000", []],
    ["has had its full sync", "replica b 1200 replid=history-2", []],
    ["has restarted from a snapshot", "replica b 900 down=always run=2 rdb=-60s", []],
  ])("gets another answer, or none, when the silent master %s", (_, returned, later) => {
    const rounds = [CALM, without("1s", "timeout"), failedOver("6s", "timeout"), { ...failedOver("6s", returned), at: "9s" }];
    expect(answersTo(...rounds)).toEqual(["Warning: at most the writes of the last 6 s were lost", ...later]);
  });
});

test("a switchover needs no stored answer, unless the follower has written its record", () => {
  expect(answersTo(CALM, failedOver("2s", "refused", "HandedOver"))).toEqual([]);
  expect(answersTo(CALM, failedOver("2s", "master 1000 lag=0", "MasterRouted"))).toEqual(["nothing was lost"]);
});

test.each([
  ["FailedOver", ["Warning: at most the writes that were not yet replicated or saved were lost"]],
  ["HandedOver", []],
])("after a master that no round has seen, only a switchover proves that nothing was lost: %s", (reason, answers) => {
  const last = failedOver("3s", "replica b 1000 replid=history-2", reason);
  const history = ["c epoch 7 since=2s reason=HandedOver", "a epoch 7"];
  expect(answersTo(CALM, { ...last, service: { ...last.service, history } })).toEqual(answers);
});

test.each([
  ["2s", []],
  ["5s", ["at most the writes of the last 1 s were lost"]],
])("the follower stores its answer only if the leader has not: after %s", (at, answers) => {
  const rounds = [CALM, failedOver("1s", "refused"), { ...failedOver("1s", "refused"), at }];
  expect(answersTo(...rounds.map((round) => ({ ...round, leading: false })))).toEqual(answers);
});

describe("a recovery", () => {
  const RESTARTED = "replica none 1 run=2 replid=fresh keys=100";
  const SINCE = new Date(START - 602_000).toISOString();

  test.each([
    ["its file with appendfsync always", "aof=-1s fsync=always", "nothing was lost"],
    ["its file with appendfsync everysec", "aof=-1s fsync=everysec", "at most the writes of the last 2 s were lost"],
    ["its file with appendfsync no", "aof=-1s fsync=no", "Warning: at most the writes of the last 30 s were lost"],
    ["the files of an orderly stop", "aof=-1s fsync=no final=history-1:1000", "nothing was lost"],
    [
      "a repaired file, which counts as a minute older",
      "aof=-540s fsync=always repaired",
      `Warning: at most the data since ${SINCE} was lost`,
    ],
    ["an old snapshot", "rdb=-600s", `Warning: at most the data since ${SINCE} was lost`],
  ])("of the master from %s, by handlers that have just started", (_, files, answer) => {
    expect(answersTo(without("5s", `${RESTARTED} ${files}`, "refused"), recovered("6s", files))).toEqual([answer]);
  });

  test.each([
    ["boot=5s", ["Warning: at most the writes that were not yet replicated or saved were lost"]],
    ["boot=-3000s", []],
  ])("that no handlers saw is told from a new replication ID alone by %s", (boot, answers) => {
    const record = ledBy("a", "replid=history-1 since=-60s");
    expect(answersTo({ ...recovered("6s", boot), ...record }, recovered("7s", boot))).toEqual(answers);
  });

  test.each([
    ["boot=5s", ["Warning: at most the writes that were not yet replicated or saved were lost"]],
    ["boot=-55s", []],
  ])("whose ID earlier handlers have recorded gets an answer only while it is recent: %s", (boot, answers) => {
    expect(answersTo(recovered("6s", boot), recovered("7s", boot))).toEqual(answers);
  });

  test.each([
    [100, "Warning: all data was lost"],
    [0, "at most the writes of the last 0.5 s were lost"],
  ])("without data, of a group that had %i keys", (keys, answer) => {
    const empty = without("500ms", "replica none 1 run=2 replid=fresh keys=0", "refused");
    expect(answersTo(well("0ms", `1000 keys=${keys}`), empty, recovered("6s", "keys=0"))).toEqual([answer]);
  });
});

test("the marks of a busy month are few, and make no bound more than a third too long", () => {
  let marks = [];
  const times = Array.from({ length: 50_000 }, (_, at) => at * 60_000);
  for (const at of times) marks = withMark(marks, { at, replid: "h", offset: at });
  expect(marks.length).toBeLessThan(100);
  const end = times.at(-1);
  const stretch = (at) => (end - marks.findLast(({ offset }) => offset <= at).at) / (end - at);
  expect(Math.max(...times.slice(0, -1).map(stretch))).toBeLessThanOrEqual(4 / 3);
});

describe("kept files are mentioned", () => {
  const at = new Date(START).toISOString();
  const BOUNDED = { kind: "bounded", at, since: at, lastMs: 700 };

  test.each([
    ["an append-only file", "aof=0s boot=2s", BOUNDED, true],
    ["an append-only file, if nothing was lost", "aof=0s", { kind: "nothing", at }, false],
    ["a snapshot that is older than the successor's data", "rdb=-60s boot=2s", BOUNDED, false],
    ["a snapshot of the master's last moment", "rdb=500ms boot=2s", BOUNDED, true],
    ["a snapshot of unknown age, after a known loss", "rdb=-60s", { ...BOUNDED, leastBytes: 300 }, true],
    ["the files of a failover under 0.8.0", "rdb=-60s boot=2s", undefined, true],
  ])("or not: %s", (_, files, loss, isMentioned) => {
    const situation = { ...failedOver("1s", `replica b 1000 replid=history-2 ${files}`), at: "10s" };
    const facts = expand({ ...situation, service: { ...situation.service, history: ["a epoch 6"] } });
    facts.members[0].redis.keptFiles = { state: "kept", at: START + 5000 };
    facts.masterService.record.losses = loss && [loss];
    const notice = decide(facts, freshMemory(START)).notices.find(({ reason }) => reason === "FilesKept");
    expect(notice !== undefined).toBe(isMentioned);
    expect(notice?.message ?? "").not.toContain("--keys");
  });

  const STOPPED = "stopped=-60s boot=2s";
  test.each([
    ["only its volume has no note of the stop", "boot=2s", STOPPED, 5000, "restore the files that the pod keeps"],
    ["and it still has other kept files", "boot=2s", STOPPED, -86_400_000, "could not be kept"],
    ["all volumes have the note", STOPPED, STOPPED, 5000, undefined],
    ["none has it, as after a power cut", "boot=2s", "boot=2s", 5000, undefined],
    ["the others have run since that stop", "boot=2s", "stopped=-700s boot=-600s", 5000, undefined],
    ["its server has crashed since the start", "boot=4s", STOPPED, 5000, undefined, "restarts=1"],
    ["its pod was deleted by force since the start", "boot=9s", STOPPED, 9000, undefined],
  ])("after a stop: %s", (_, own, others, keptMs, advice, podWords = "") => {
    const files = "rdb=-60s saved=-60s";
    const redis = { a: `master 1000 ${files} ${others}`, b: `replica a 1000 ${files} ${own}`, c: "replica a 1000" };
    const facts = expand({
      ...CALM,
      at: "10s",
      redis,
      pods: { a: "created=3600s volume=data-a", b: `created=3600s volume=data-b ${podWords}` },
    });
    facts.members[1].redis.keptFiles = { state: "kept", at: START + keptMs };
    facts.masterService.history = [{ ...facts.masterService.record, volume: "data-a" }];
    facts.masterService.record.since = new Date(START + 3000).toISOString();
    const { notices } = decide(facts, freshMemory(START));
    const warning = notices.find(({ reason }) => reason === "SourcePassedOver");
    expect(warning?.message).toEqual(advice && expect.stringContaining(advice));
    expect(notices.some(({ reason }) => reason === "FilesKept")).toBe(advice !== undefined);
  });
});

test.each([
  ["a healthy group has no", {}, false],
  ["a sentinel that lists a dead peer has a", { c: "a 7 dead-peers=10.0.0.9" }, true],
])("%s deadline", (_, sentinels, expected) => {
  const calm = well("600s", "1000");
  const settled = decide(expand(CALM), freshMemory(START - 60_000)).memory;
  const facts = expand({ ...calm, sentinels: { ...calm.sentinels, ...sentinels } });
  const plan = decide(facts, settled);
  expect(hasDeadline(facts, plan, plan.memory, 60_000)).toBe(expected);
});
