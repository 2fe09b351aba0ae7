import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { MARK, PREFIX, REQUEST } from "../../../model/names.ts";

test("the commands that give a Service back remove each annotation that the handlers would", () => {
  const page = readFileSync(new URL("../../../docs/adoption.md", import.meta.url), "utf8");
  const removed = [...page.matchAll(/redis-ha\.io\/\{([\w,-]+)\}-\s/g)].flatMap(([, names]) => names.split(","));
  const ofPods = [MARK.status, MARK.sentinelSlot, MARK.groupRuns];
  const ofServices = [...Object.values(MARK), ...Object.values(REQUEST)].filter((key) => !ofPods.includes(key));
  expect(removed.map((name) => PREFIX + name).sort()).toEqual(ofServices.sort());
});
