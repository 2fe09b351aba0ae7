/** Tests how the handlers end the old master's write pause after a failed hand-over. */
import { setTimeout as sleep } from "node:timers/promises";
import { expect, test } from "vitest";
import type { ActContext } from "../../../handlers/act/context.ts";
import { resume } from "../../../handlers/act/resume.ts";
import { LinkError } from "../../../handlers/redis/calls.ts";
import type { Link } from "../../../handlers/redis/link.ts";
import { expand } from "../../scenarios/expand.ts";

const { members } = expand({
  redis: { a: "master 500", b: "replica a 500" },
  sentinels: { a: "a 7", b: "a 7" },
  service: { selects: "a", record: "a epoch 7" },
});
const OLD = { ip: "10.0.0.1", port: 6379 };

test.for([
  ["the pause ends if the other sentinel still names the old master", OLD.ip, ["CLIENT UNPAUSE"]],
  ["the pause stays if another server was promoted meanwhile", "10.0.0.2", []],
] as const)("after the wait for a silent sentinel, %s", async ([, namedLater, wanted]) => {
  let named: string = OLD.ip;
  const answering = { call: async () => [], all: async () => [["ip", named, "port", "6379", "config-epoch", "7"]] };
  const silent = {
    call: async () => [],
    all: async () => {
      await sleep(150);
      named = namedLater;
      return [new LinkError("no answer")];
    },
  };
  const links = { masterName: "cache", sentinelLink: (uid: string) => (uid === "uid-a" ? silent : answering) };
  const sent: string[] = [];
  const link = {
    all: async (commands: readonly string[][]) => commands.map((command) => sent.push(command.join(" "))),
  } as unknown as Link;
  await resume({ links, leading: () => true } as unknown as ActContext, { link, address: OLD }, members);
  expect(sent).toEqual(wanted);
});

/**
 * Ends the write pause of a server that does not answer the first `lost` commands. Returns how many commands were sent.
 * @param namedAfterFirstTry the address that the sentinels name as the master after the first command
 */
async function triesToLift(lost: number, namedAfterFirstTry: string): Promise<number> {
  let tries = 0;
  const sentinel = {
    call: async () => [],
    all: async () => [["ip", tries === 0 ? OLD.ip : namedAfterFirstTry, "port", "6379", "config-epoch", "7"]],
  };
  const all = async (): Promise<unknown[]> => {
    tries += 1;
    return [tries <= lost ? new LinkError("no answer") : "OK"];
  };
  const pending: Promise<unknown>[] = [];
  const context = {
    links: { masterName: "cache", sentinelLink: () => sentinel },
    leading: () => true,
    background: (work: Promise<unknown>) => pending.push(work),
  } as unknown as ActContext;
  await resume(context, { link: { all } as unknown as Link, address: OLD }, members);
  while (pending.length > 0) await pending.shift();
  return tries;
}

test("the command that lifts the pause is repeated until the server confirms it", async () => {
  expect(await triesToLift(5, OLD.ip)).toBe(6);
});

test("the command that lifts the pause is not repeated after the sentinels have named another master", async () => {
  expect(await triesToLift(5, "10.0.0.2")).toBe(1);
});

test.for([
  ["timeout", []],
  ["refused", ["CLIENT UNPAUSE"]],
] as const)("without an answer from most sentinels (%s), the old master gets %j", async ([state, wanted]) => {
  const sentinel = { state, call: async () => [], all: async () => [new LinkError("no answer")] };
  const context = { links: { masterName: "cache", sentinelLink: () => sentinel }, leading: () => true };
  const sent = [];
  const link = { all: async (commands) => commands.map((command) => sent.push(command.join(" "))) };
  await resume(context, { link, address: OLD }, members, 0);
  expect(sent).toEqual(wanted);
});
