/** Follows a guard's report from the server's reply to the Event, the metrics, `status` and `doctor`. */
import { Registry } from "prom-client";
import { expect, test } from "vitest";
import type { Facts } from "../../../cli/doctor/findings.ts";
import { guards } from "../../../cli/doctor/group-checks.ts";
import { fromHandlers } from "../../../cli/status/from-handlers.ts";
import { renderGroup } from "../../../cli/status/render.ts";
import { PLAIN } from "../../../cli/terminal.ts";
import { decide } from "../../../handlers/decide/decide.ts";
import { redisFact } from "../../../handlers/observe/servers/replies.ts";
import { registerGroupMetrics } from "../../../handlers/status/group-metrics.ts";
import { groupStatus } from "../../../handlers/status/group-status.ts";
import type { GroupFacts, MemberFact } from "../../../model/facts.ts";
import { freshMemory } from "../../../model/memory.ts";
import { REASON } from "../../../model/reasons.ts";
import { GUARD_REPORT_PARAMETER, GUARD_STATES } from "../../../model/servers/guard.ts";
import { isShared } from "../../../model/servers/shared-settings.ts";
import { WHOLE } from "../../monitoring/exposition.ts";
import { expand } from "../../scenarios/expand.ts";
import { START } from "../../scenarios/words.ts";

/** What each pod's guard has appended to the title. "silent": the server does not answer. */
type Reports = Readonly<Record<string, string>>;

function factsOf(reports: Reports, runId = "run"): GroupFacts {
  const facts = expand(WHOLE);
  const members = facts.members.map((member): MemberFact => {
    const report = reports[member.pod.name] ?? "";
    if (report === "silent" || member.redis?.state !== "up")
      return { ...member, redis: { state: "timeout", forMs: 1000, last: undefined } };
    const guard = redisFact("role:master", [GUARD_REPORT_PARAMETER, `{title} {listen-addr} ${report}`])?.guard;
    return { ...member, redis: { ...member.redis, runId, ...(guard === undefined ? {} : { guard }) } };
  });
  return { ...facts, members };
}

async function observe(...rounds: GroupFacts[]) {
  let memory = freshMemory(START);
  const views = rounds.map((facts) => {
    const plan = decide(facts, memory);
    memory = plan.memory;
    return { group: facts.group, facts, plan, timelines: [] };
  });
  const registry = new Registry();
  registerGroupMetrics(registry, () => views.slice(-1));
  await registry.metrics();
  const metrics = await registry.metrics();
  const groups = views.slice(-1).map((view) => fromHandlers(groupStatus(view), START));
  return {
    events: views.map(({ plan }) => plan.notices.find(({ reason }) => reason === REASON.GuardPaused)?.message.split(",")[0]),
    metric: (name: string) => new RegExp(`^${name}\\{.*\\} (\\S+)$`, "m").exec(metrics)?.[1],
    status: groups.flatMap((group) => renderGroup(group, PLAIN, START, { verbose: true })).join("\n"),
    findings: guards({ groups, pods: [] } as Partial<Facts> as Facts),
  };
}

const armed = (pauses: number): string => `guard=armed peers=2/2 pauses=${pauses}`;

test("each pause is reported once and counted, also one that happened while the pod did not answer", async () => {
  const rounds = ["", armed(0), armed(1), armed(1), "silent", armed(3)].map((a) => factsOf({ a }));
  const { events, metric, status } = await observe(...rounds);
  expect(events).toEqual([
    undefined,
    undefined,
    "the guard paused the writes of a (pause 1 of this server)",
    undefined,
    undefined,
    "the guard paused the writes of a (pauses 2 to 3 of this server)",
  ]);
  expect(metric("redis_ha_guard_pauses_total")).toBe("3");
  expect(status).toMatch(/1 of 3 are armed .*; pauses: 3 in a/);
});

test("new handlers do not repeat old pauses, and a restarted server counts from 0", async () => {
  const { events, metric } = await observe(factsOf({ a: armed(7) }), factsOf({}, "new"), factsOf({ a: armed(1) }, "new"));
  expect(events.map((event) => event !== undefined)).toEqual([false, false, true]);
  expect(metric("redis_ha_guard_pauses_total")).toBe("1");
});

test("armed guards need no word of doctor", async () => {
  const { status, findings, metric } = await observe(factsOf({ a: armed(0), b: armed(0), c: armed(0) }));
  expect(status).toContain("guards     3 of 3 are armed");
  expect(findings).toEqual([]);
  expect(metric("redis_ha_group_guard_armed")).toBe("1");
});

test("status and doctor say why a guard is not armed", async () => {
  const alone = "guard=unconnected peers=1/2 pauses=0";
  const { status, findings, metric } = await observe(factsOf({ a: alone, b: alone, c: armed(0) }));
  expect(status).toMatch(/1 of 3 are armed .*\n +not armed in a(,| and) b: it is connected to 1 of 2 other guards/);
  expect(findings).toEqual([expect.objectContaining({ level: "hint", mend: expect.stringContaining("port 26378") })]);
  expect(metric("redis_ha_group_guard_armed")).toBe("0");
});

test.each(GUARD_STATES.filter((state) => state !== "armed"))("the state %s has its own words", async (state) => {
  const { findings } = await observe(factsOf({ a: `guard=${state} peers=1/1 pauses=0` }));
  expect(findings.map(({ message }) => message)).toEqual([expect.stringMatching(/not armed in a: \S+ .*\. A lost master/)]);
});

test("a guard that the annotations switch off", async () => {
  const facts = factsOf({});
  const members = facts.members.map((one) => ({
    ...one,
    pod: { ...one.pod, settings: { ...one.pod.settings, guard: "disabled" as const } },
  }));
  expect((await observe({ ...facts, members })).status).toMatch(/0 of 3 are armed .*\n.*switches it off/);
});

test.each(["", "guard=new-word peers=2/2 pauses=1", "guard=armed peers=2/2 pauses=99999999999999999999"])(
  "a pod with older scripts, or the report %j, says nothing about its guard",
  async (a) => {
    const { status, findings, metric } = await observe(factsOf({ a }));
    expect(status).not.toContain("guard");
    expect(findings).toEqual([]);
    expect(metric("redis_ha_group_guard_armed")).toBeUndefined();
  },
);

test("the report is not copied to the replicas", () => expect(isShared(GUARD_REPORT_PARAMETER)).toBe(false));
