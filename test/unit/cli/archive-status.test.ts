/** What status, doctor, the metrics and the page say about an archive and a restore. The real policies make the plan. */
import { Registry } from "prom-client";
import { expect, test } from "vitest";
import { archives } from "../../../cli/doctor/archive-check.ts";
import { states } from "../../../cli/doctor/group-checks.ts";
import { fromHandlers } from "../../../cli/status/from-handlers.ts";
import { renderGroup, renderList } from "../../../cli/status/render.ts";
import { PLAIN } from "../../../cli/terminal.ts";
import { decide } from "../../../handlers/decide/decide.ts";
import { verdictOf } from "../../../handlers/page/content/verdict.ts";
import { registerGroupMetrics } from "../../../handlers/status/group-metrics.ts";
import { groupStatus } from "../../../handlers/status/group-status.ts";
import { PLAYER } from "../../../model/archive/archiver.ts";
import { ARCHIVE_BEHIND_MS } from "../../../model/archive/states.ts";
import { isWellFormed } from "../../../model/status/status.ts";
import { WHOLE } from "../../monitoring/exposition.ts";
import { ruleGroups } from "../../monitoring/rules.ts";
import { type GroupSample, recorder, STORE, viewOf } from "../../page/group-view.ts";
import { START } from "../../scenarios/words.ts";
import { healthy } from "./doctor-facts.ts";

const view = (more: Partial<GroupSample>) =>
  viewOf({ namespace: "shop", cluster: "cache", situation: { ...WHOLE, settings: { archive: STORE } }, ...more }, START);

async function shown(seen: ReturnType<typeof view>) {
  const status = JSON.parse(JSON.stringify(groupStatus(seen)));
  expect(isWellFormed(status)).toBe(true);
  const [group, registry] = [fromHandlers(status, START), new Registry()];
  registerGroupMetrics(registry, () => [seen]);
  const samples = (await registry.metrics()).matchAll(/^redis_ha_group_(archive\w+|restoring|following)\{.*\} (\S+)$/gm);
  return {
    state: status.state,
    text: [...renderGroup(group, PLAIN, START), ...renderList([group], PLAIN, START)].join("\n"),
    doctor: [archives, states].flatMap((check) => check({ ...healthy(), groups: [group] })).map(({ level }) => level),
    metrics: Object.fromEntries([...samples].map(([, name, value]) => [name, Number(value)])),
    page: verdictOf(status, []).state.word,
  };
}

test("a group without an archive shows nothing of it", async () => {
  const { text, doctor, metrics } = await shown(view({ situation: WHOLE }));
  expect([doctor, metrics]).toEqual([[], {}]);
  expect(text).not.toMatch(/archive|restor/i);
});

test("an archive that is up to date", async () => {
  const { text, doctor, metrics } = await shown(view({ archivers: { b: recorder(START - 1000) } }));
  expect(text).toMatch(/s3:\/\/backups\/shop, restorable until \S+ \(1 s ago\), 45.8 MiB, 1 gap, b records/);
  expect(doctor).toEqual([]);
  expect(metrics).toEqual({
    archive_recording: 1,
    archive_restorable_until_timestamp_seconds: START / 1000 - 1,
    archive_bytes: 48e6,
  });
});

test("an archive that is behind, or has no recorder, is a warning; the alert has the same limit", async () => {
  expect((await shown(view({ archivers: { b: recorder(START - ARCHIVE_BEHIND_MS - 1) } }))).doctor).toContain("warning");
  const { text, doctor, metrics } = await shown(view({}));
  expect(text).toContain("no pod records");
  expect(doctor).toContain("warning");
  expect(metrics).toEqual({ archive_recording: 0 });
  const rule = ruleGroups()
    .flatMap(({ rules }) => rules)
    .find(({ alert }) => alert === "RedisHaArchiveBehind");
  expect(rule?.expr).toMatch(new RegExp(`<= ${ARCHIVE_BEHIND_MS / 1000}$`));
});

function replaying(step: "following" | "playing", leading = true): ReturnType<typeof view> {
  const seen = view({
    leading,
    situation: {
      settings: { archive: STORE, from: STORE, fromFollow: true },
      redis: { a: "replica b 10", b: "replica a 10", c: "replica a 10" },
      sentinels: { a: "idle", b: "idle", c: "idle" },
      service: { selects: "a" },
    },
    restoration: { id: "r", step, source: "from", pod: "a", uid: "uid-a", since: START, phase: "load", played: "x" },
    archivers: {
      a: { replay: { id: "r", source: "from", stage: step, replid: "x", offset: 10, progress: { done: 5, total: 9 } } },
    },
  });
  const members = seen.facts.members.map((one) => ({
    ...one,
    redis: { ...one.redis, replid: "x", ...(one.archiver && { master: PLAYER }) },
  }));
  const facts = { ...seen.facts, members };
  return { ...seen, facts, plan: decide(facts, seen.memory) };
}

test.each([true, false])("a standby is no outage, and its own archive is not behind (leader: %s)", async (leading) => {
  expect(await shown(replaying("following", leading))).toEqual({
    state: "ok",
    text: expect.stringContaining("following s3://backups/shop, read-only"),
    doctor: ["hint"],
    metrics: { following: 1 },
    page: "ok",
  });
});

test("a restore shows its progress", async () => {
  const text = expect.stringContaining("a loads s3://backups/shop, 5 B of 9 B");
  expect(await shown(replaying("playing"))).toMatchObject({ text, metrics: { restoring: 1 }, page: "waiting" });
});
