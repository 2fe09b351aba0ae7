/**
 * A server's error can repeat the arguments of a command, such as a password. Errors appear in log lines and Events, so
 * they must not keep these arguments.
 */
import type { Redis } from "ioredis";
import { expect, test, vi } from "vitest";
import { callAll, LinkError } from "../../../handlers/redis/calls.ts";

/** Sends one command to a server that answers with this error. */
async function refused(command: readonly string[], message: string): Promise<Error> {
  const error = Object.assign(new Error(message), { name: "ReplyError", command: { name: command[0], args: command.slice(1) } });
  const redis = { call: () => Promise.reject(error) } as unknown as Redis;
  const [answer] = await callAll(redis, { commands: [command], withinMs: 1000, server: "a", onLate: () => undefined });
  if (!(answer instanceof Error)) throw new Error("the answer is no error");
  return answer;
}

test.each([
  [
    ["CONFIG", "SET", "masterauth", "S3cret"],
    "ERR unknown command 'CONFIG', with args beginning with: 'SET' 'masterauth' 'S3cret' ",
    "ERR unknown command 'CONFIG'",
  ],
  [["CONFIG", "SET", "masterauth", "S3cret"], "ERR I was told S3cret", "ERR I was told (secret)"],
  [["SENTINEL", "CONFIG", "SET", "sentinel-pass", "S3cret"], "ERR I was told S3cret", "ERR I was told (secret)"],
  [["SENTINEL", "SET", "shop.cache", "auth-pass", "S3cret"], "ERR Invalid argument 'S3cret'", "ERR Invalid argument '(secret)'"],
  [
    ["ACL", "SETUSER", "default", "#S3cret"],
    "ERR Error in ACL SETUSER modifier '#S3cret'",
    "ERR Error in ACL SETUSER modifier '(secret)'",
  ],
])("the error of %j has no password", async (command, message, seen) => {
  const error = await refused(command, message);
  expect(error.message).toBe(seen);
  expect(`${error.stack} ${JSON.stringify(error)}`).not.toContain("S3cret");
});

test("other errors stay as the server sent them", async () => {
  const message = "ERR No such master with that name";
  const error = await refused(["SENTINEL", "RESET", "shop.cache"], message);
  expect(String(error)).toBe(`ReplyError: ${message}`);
  expect(error).not.toBeInstanceOf(LinkError);
});

test("a closed connection is no refusal, and the error that its commands share is not changed", async () => {
  const shared = Object.assign(new Error("Connection is closed."), { name: "AbortError" });
  const redis = { call: () => Promise.reject(shared) } as unknown as Redis;
  const commands = Array.from({ length: 4 }, () => ["CONFIG", "SET", "requirepass", "e"]);
  const answers = await callAll(redis, { commands, withinMs: 1000, server: "a", onLate: () => undefined });
  expect(shared.message).toBe("Connection is closed.");
  expect(answers.map(String)).toEqual(commands.map(() => "LinkError: Conn(secret)ction is clos(secret)d."));
  expect(answers[0]).toBeInstanceOf(LinkError);
});

test.each([
  ["a password that is part of the replacement", ["e", "e", "e"], "ERR e", "ERR (secret)"],
  ["a password that begins with another password", ["ab", "abcd"], "ERR abcd", "ERR (secret)"],
  ["a password in each character", ["e"], "e".repeat(4000), `${"(secret)".repeat(64)}…`],
  ["a password that is longer than the result", ["x".repeat(3000)], `ERR ${"x".repeat(3000)}!`, "ERR (secret)!"],
  ["hundreds of passwords", Array.from({ length: 300 }, (_, at) => `p${at}`), "ERR p299", "(secret)"],
])("an error stays short and has no password with %s", async (_, passwords, message, seen) => {
  const command = ["CONFIG", "SET", ...passwords.flatMap((password) => ["requirepass", password])];
  expect((await refused(command, message)).message).toBe(seen);
});

test("a server that does not read its commands gets no more", async () => {
  const call = vi.fn(() => Promise.resolve("PONG"));
  const redis = { call, stream: { writableLength: 1_000_000, cork: vi.fn(), uncork: vi.fn() } } as unknown as Redis;
  const answers = await callAll(redis, { commands: [["PING"]], withinMs: 1000, server: "a", onLate: () => undefined });
  expect(answers).toEqual([expect.any(LinkError)]);
  expect(call).not.toHaveBeenCalled();
});
