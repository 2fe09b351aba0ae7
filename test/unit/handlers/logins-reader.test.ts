/** When the servers are asked for their passwords during a change. The links are stand-ins. */
import { beforeEach, expect, test, vi } from "vitest";
import { LoginsReader } from "../../../handlers/observe/servers/logins-reader.ts";
import { LinkError } from "../../../handlers/redis/calls.ts";
import { hashOf } from "../../../model/users/password-hash.ts";

const HASHES = [hashOf("new"), hashOf("old")];
const WAITING = { hadSteps: false, hasPostponed: false, isUnderWay: true, notice: undefined };
const MEMBERS = [{ pod: { name: "a", uid: "a", hasRedis: true, settings: {} } }];
const ANSWERS = [
  ["flags", ["on"], "passwords", [hashOf("new")]],
  ["masterauth", "new", "requirepass", "new"],
];

beforeEach(() => {
  vi.useFakeTimers();
  vi.advanceTimersByTime(60_000);
  return () => vi.useRealTimers();
});

function readerOf(state, replies) {
  const connectedAt = performance.now() - 100;
  const link = {
    state,
    get forMs() {
      return performance.now() - connectedAt;
    },
    all: async () => replies.shift(),
  };
  const reader = new LoginsReader({ redisLink: () => link, sentinelLink: () => undefined });
  return { read: () => reader.read(MEMBERS, HASHES, WAITING), isPending: () => reader.arePending(MEMBERS, WAITING) };
}

const late = () => ANSWERS.map(() => new LinkError("no answer"));

test("a new server that answers too late is asked again in the next round, until it has answered", async () => {
  const { read, isPending } = readerOf("up", [late(), late(), ANSWERS]);
  expect(await read()).toEqual({ logins: [], complete: false });
  expect(await read()).toEqual({ logins: [], complete: false });
  expect(isPending()).toBe(true);
  expect(await read()).toMatchObject({ logins: [{ accepts: [hashOf("new")] }], complete: true });
  expect(isPending()).toBe(false);
  expect(await read()).toBeUndefined();
});

test("a server without a connection causes no further readings", async () => {
  const { read } = readerOf("connecting", [late()]);
  expect(await read()).toEqual({ logins: [], complete: false });
  expect(await read()).toBeUndefined();
});

test("a server that started without a password is asked in each round only at first", async () => {
  const open = [ANSWERS[0], ["masterauth", "", "requirepass", ""]];
  const { read } = readerOf("up", [open, open, open]);
  expect(await read()).toEqual({ logins: [], complete: true });
  vi.advanceTimersByTime(9000);
  expect(await read()).toEqual({ logins: [], complete: true });
  vi.advanceTimersByTime(1000);
  expect(await read()).toBeUndefined();
});
