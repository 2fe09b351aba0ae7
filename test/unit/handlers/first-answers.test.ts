import { expect, test } from "vitest";
import { firstAnswers } from "../../../handlers/act/first-answers.ts";

const never = new Promise<boolean>(() => undefined);
const twoAgree = (answers: readonly boolean[]): boolean => answers.filter(Boolean).length >= 2;

test("a majority does not wait for a member that never answers", async () => {
  expect(await firstAnswers([never, Promise.resolve(true), Promise.resolve(true)], twoAgree)).toEqual([true, true]);
});

test("if the answers are never enough, waits for all of them", async () => {
  const late = new Promise<boolean>((resolve) => setTimeout(() => resolve(false), 5));
  expect(await firstAnswers([late, Promise.resolve(true), Promise.resolve(false)], twoAgree)).toEqual([true, false, false]);
});

test("without a member to ask, there are no answers", async () => {
  expect(await firstAnswers([], twoAgree)).toEqual([]);
});

test("answers after the decision change nothing", async () => {
  const { promise, resolve } = Promise.withResolvers<boolean>();
  const decided = await firstAnswers([promise, Promise.resolve(true), Promise.resolve(true)], twoAgree);
  resolve(true);
  await promise;
  expect(decided).toEqual([true, true]);
});

test("a request that fails before the decision makes the whole call fail", async () => {
  await expect(firstAnswers([Promise.reject(new Error("gone")), never], twoAgree)).rejects.toThrow("gone");
});
