import { expect, test } from "vitest";
import { choiceOf, type ReplicaSeen } from "../../../handlers/observe/servers/sentinel-choice.ts";
import { LAST_PRIORITY } from "../../../model/servers/announcement.ts";

const WANTED = { ip: "10.0.0.2", port: 6379 };
const HEALTHY = { flags: ["slave"], priority: 100, silentMs: 10, infoAgeMs: 10 };
const DISCONNECTED = { flags: ["slave", "disconnected"] };

type Changes = Partial<ReplicaSeen>;

function isCertain(own: Changes, other: Changes, hasEnded = false): boolean {
  const replicas = [
    { ...WANTED, ...HEALTHY, ...own },
    { ip: "10.0.0.3", port: 6379, ...HEALTHY, ...other },
  ];
  return choiceOf(replicas, WANTED, { pingPeriodMs: 500, unchangedMs: 100, hasEnded: () => hasEnded }).isCertain;
}

test.each<[string, Changes, boolean]>([
  ["has the same priority", {}, false],
  ["has the last priority", { priority: LAST_PRIORITY }, true],
  ["has priority 0", { priority: 0 }, true],
  ["had the last priority before this round", { priority: LAST_PRIORITY, infoAgeMs: 600 }, false],
  ["had priority 0 before this round", { priority: 0, infoAgeMs: 600 }, false],
  ["is down, and has an old INFO", { flags: ["s_down", "slave"], infoAgeMs: 600 }, true],
  ["is down", { flags: ["s_down", "slave"] }, true],
  ["has missed five pings", { silentMs: 2600 }, true],
  ["runs, and is only disconnected", DISCONNECTED, false],
])("the other replica %s", (_, other, expected) => {
  expect(isCertain({}, other)).toBe(expected);
});

test("a disconnected replica whose process has ended is no rival", () => {
  expect(isCertain({}, DISCONNECTED, true)).toBe(true);
});

test.each<[string, Changes]>([
  ["is disconnected", DISCONNECTED],
  ["has priority 0", { priority: 0 }],
  ["has an old INFO", { infoAgeMs: 2400 }],
  ["still has the last priority", { priority: LAST_PRIORITY }],
  ["is not listed", { ip: "10.0.0.9" }],
])("Sentinel may not choose a replica that %s", (_, own) => {
  expect(isCertain(own, { priority: LAST_PRIORITY })).toBe(false);
});
