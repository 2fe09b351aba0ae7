/** Tests the step for job workers with a stand-in for the server. `npm run clients` runs the real Celery. */
import { expect, test } from "vitest";
import { dismissWorkers } from "../../../handlers/act/dismiss-workers.ts";
import { redisFact } from "../../../handlers/observe/servers/replies.ts";

test.each([
  [0, undefined],
  [2, true],
])("INFO with %i patterns", (patterns, expected) => {
  expect(redisFact(`role:master\r\npubsub_channels:1\r\npubsub_patterns:${patterns}\r\n`, []).hasPatterns).toBe(expected);
});

test.each([
  { command: "brpop", isLeader: true, more: ["CLIENT KILL TYPE pubsub", "WorkersDismissed"] },
  { command: "brpoplpush", isLeader: true, more: [] },
  { command: "brpop", isLeader: false, more: [] },
])("a master that has served $command gets $more (leader: $isLeader)", async ({ command, isLeader, more }) => {
  const sent = [];
  const all = async ([words]) => {
    sent.push(words.join(" "));
    return [`cmdstat_${command}:calls=9\r\n`];
  };
  const links = { outsiderLinkAt: () => undefined, redisLinkAt: () => ({ all }) };
  const say = (reason) => sent.push(reason);
  await dismissWorkers({ links, say, leading: () => isLeader }, { master: { ip: "10.0.0.1", port: 6379 } });
  expect(sent).toEqual(["INFO commandstats", ...more]);
});

test("a master that refuses to disconnect is a failure", async () => {
  const all = async ([[command]]) => [command === "INFO" ? "cmdstat_brpop:calls=9\r\n" : new Error("NOPERM")];
  const links = { outsiderLinkAt: () => undefined, redisLinkAt: () => ({ all }) };
  const result = await dismissWorkers({ links, leading: () => true }, { master: { ip: "10.0.0.1", port: 6379 } });
  expect(result).toEqual({ outcome: "failed", why: expect.stringContaining("NOPERM") });
});
