/** Which further passwords of the user `default` each server gets. test/boot/password.test.ts has real servers. */
import { expect, test } from "vitest";
import { RunTimePassword } from "../../../handlers/observe/servers/logins-run-time.ts";
import type { RedisUp } from "../../../model/facts.ts";
import { hashOf } from "../../../model/users/password-hash.ts";

/** A group with the password "own", whose pod `a` is the master. */
function group(defaultUser = "requirepass") {
  const passwords = new RunTimePassword();
  const read = (pod: string, ...accepted: string[]): void => {
    const server = { runId: pod, role: pod === "a" ? "master" : "replica", report: { defaultUser } } as RedisUp;
    const line = `user default on ${accepted.map((one) => `#${hashOf(one)}`).join(" ")} ~* +@all`;
    for (const _ of ["the setting", "the rule"]) passwords.note(pod, server, ["requirepass", "own"], [line]);
  };
  const due = (pod: string, ...ofGroup: string[]): string[] => {
    passwords.reviewFurther([], ["own", ...ofGroup]);
    return passwords.rulesFor(pod);
  };
  return { passwords, read, due };
}

test("a second password reaches the other servers and new ones, and so does its removal", () => {
  const { passwords, read, due } = group();
  for (const pod of ["a", "b"]) read(pod, "own");
  read("a", "own", "second");
  read("c", "own");
  expect([due("a"), due("b"), due("c")]).toEqual([[], [`#${hashOf("second")}`], [`#${hashOf("second")}`]]);
  read("b", "own", "second");
  read("a", "own");
  expect([due("a"), due("b"), due("c")]).toEqual([[], [`!${hashOf("second")}`], []]);
  expect(passwords.set).toBeUndefined();
});

test("new handlers take the further passwords of the master, and not those of a replica", () => {
  const { read, due } = group();
  read("a", "own", "second");
  read("b", "own", "revoked");
  expect([due("a"), due("b")]).toEqual([[], [`#${hashOf("second")}`]]);
});

test("a password of the group's Secret is not spread, also after the group has given it up", () => {
  const { read, due } = group();
  read("a", "own", "former");
  read("b", "own");
  expect([due("b", "former"), due("b")]).toEqual([[], []]);
});

test("a server that starts with the user's own rule keeps that rule", () => {
  const { read, due } = group("aclfile");
  for (const pod of ["a", "b"]) read(pod, "own");
  read("a", "own", "second");
  expect(due("b")).toHaveLength(1);
  read("c", "own");
  expect(due("c")).toEqual([]);
});

test("an open server stays open", () => {
  const { read, due } = group();
  read("a", "own", "second");
  read("b");
  expect(due("b")).toEqual([]);
});
