/** A group whose actions always fail cannot flood the log. */
import { expect, onTestFinished, test, vi } from "vitest";
import { GroupNotifier } from "../../../handlers/act/notifier.ts";
import { CarryOut } from "../../../handlers/group/carry-out.ts";
import type { GroupLinks } from "../../../handlers/observe/servers/group-links.ts";
import type { GroupOptions } from "../../../handlers/observe/source.ts";
import { freshMemory } from "../../../model/memory.ts";
import type { Action } from "../../../model/plan.ts";
import { REASON } from "../../../model/reasons.ts";
import { createLog } from "../../../report/log.ts";
import { expand } from "../../scenarios/expand.ts";

test("a group logs at most 100 failed actions in a minute, and the metric counts all of them", async () => {
  vi.useFakeTimers({ toFake: ["performance"] });
  onTestFinished(() => void vi.useRealTimers());
  const facts = expand({ redis: { a: "master 1000" } });
  const lines: unknown[] = [];
  const { log } = createLog({ stream: { write: (line) => void lines.push(JSON.parse(line)) } });
  const inc = vi.fn();
  const source = { term: () => 1, leading: () => true };
  const options = { group: facts.group, log, metrics: { acts: { inc } }, source } as unknown as GroupOptions;
  const links = { redisLink: () => undefined } as unknown as GroupLinks;
  const carryOut = new CarryOut({
    options,
    links,
    notifier: new GroupNotifier(options),
    facts: () => undefined,
    recordTimeline: () => undefined,
  });
  const fence = { kind: "fence", member: facts.members[0], master: { ip: "10.0.0.2", port: 6379 }, message: "" } as Action;
  for (let round = 0; round < 150; round += 1) await carryOut.run([fence], facts, freshMemory(0));
  expect(lines).toHaveLength(100);
  expect(lines[0]).toMatchObject({ ...facts.group, reason: REASON.ActFailed, action: "fence" });
  expect(inc).toHaveBeenCalledTimes(150);
  vi.advanceTimersByTime(60_000);
  await carryOut.run([fence], facts, freshMemory(0));
  expect(lines).toHaveLength(101);
});
