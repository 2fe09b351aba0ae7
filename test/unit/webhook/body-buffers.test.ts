import { expect, test } from "vitest";
import { bodyBuffers } from "../../../webhook/http/bodies.ts";

test("large bodies reuse one buffer, but never at the same time", () => {
  const bufferFor = bodyBuffers(10, 100);
  const first = bufferFor(50);
  const isShared = (length: number): boolean => bufferFor(length).bytes.buffer === first.bytes.buffer;
  expect(isShared(50)).toBe(false);
  first.release();
  expect([10, 101].map(isShared)).toEqual([false, false]);
  expect(isShared(100)).toBe(true);
  first.release();
  expect(isShared(50), "a repeated release does not free the buffer of a later body").toBe(false);
});
