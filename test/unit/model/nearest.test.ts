import { expect, test } from "vitest";
import { nearestName } from "../../../model/text/nearest.ts";

test("finds the most similar name, and suggests none that is too different", () => {
  const names = ["cluster", "role", "quorum"];
  expect(nearestName("clutser", names)).toBe("cluster");
  expect(nearestName("rolle", names)).toBe("role");
  expect(nearestName("something", names)).toBeUndefined();
});
