/**
 * A server's error can repeat the arguments of a command, such as a password. Errors appear in log lines and Events, so
 * they must not keep these arguments.
 */
import type { Redis } from "ioredis";
import { expect, test, vi } from "vitest";
import { callAll, LinkError } from "../../../handlers/observe/calls.ts";

/** Sends one command to a server that answers with this error. */
async function refused(command: readonly string[], message: string): Promise<Error> {
  const error = Object.assign(new Error(message), { command: { name: command[0], args: command.slice(1) } });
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
  expect((await refused(["SENTINEL", "RESET", "shop.cache"], message)).message).toBe(message);
});

test("a server that does not read its commands gets no more", async () => {
  const call = vi.fn(() => Promise.resolve("PONG"));
  const redis = { call, stream: { writableLength: 1_000_000, cork: vi.fn(), uncork: vi.fn() } } as unknown as Redis;
  const answers = await callAll(redis, { commands: [["PING"]], withinMs: 1000, server: "a", onLate: () => undefined });
  expect(answers).toEqual([expect.any(LinkError)]);
  expect(call).not.toHaveBeenCalled();
});
