import fc from "fast-check";
import { expect, test } from "vitest";
import { compare, type Order, type Position, positionOf, supersedes } from "../../../handlers/decide/data/position.ts";
import { SEED } from "../../seed.ts";

const at = (replid: string, offset: number, fork?: [string, number]): Position => ({
  replid,
  offset,
  fork: fork && { replid: fork[0], offset: fork[1] },
});
const PROMOTED = at("B", 130, ["A", 100]);
const REVERSE = { newer: "older", older: "newer", same: "same", diverged: "diverged", unknown: "unknown" };

test.for<[string, Position, Position, Order, boolean]>([
  ["a replica that lags", at("A", 100), at("A", 90), "newer", true],
  ["a replica in sync", PROMOTED, at("B", 130), "same", false],
  ["a replica that has missed the promotion", PROMOTED, at("A", 90), "newer", true],
  ["a promotion without a write", at("B", 100, ["A", 100]), at("A", 100), "same", false],
  ["the former master, before its successor took a write", at("B", 100, ["A", 100]), at("A", 120), "older", false],
  ["the former master, which took writes too", PROMOTED, at("A", 120), "diverged", true],
  ["the former master, which took more writes", PROMOTED, at("A", 200), "diverged", false],
  ["a second successor with writes", PROMOTED, at("C", 110, ["A", 100]), "diverged", false],
  ["a second successor without writes", PROMOTED, at("C", 90, ["A", 90]), "newer", true],
  ["another Redis", PROMOTED, at("X", 5), "unknown", false],
  ["a source without an ID", at("", 9), at("", 5), "unknown", false],
])("compared with %s", ([, one, other, order, wins]) => {
  expect([compare(one, other), compare(other, one)]).toEqual([order, REVERSE[order]]);
  expect([supersedes(one, other), wins && supersedes(other, one)]).toEqual([wins, false]);
});

test("two servers that were never promoted have no history in common", () => {
  const [one, other] = ["A", "B"].map((replid) => positionOf({ replid, offset: 1, replid2: "0".repeat(40), secondOffset: -1 }));
  expect(compare(one, other)).toBe("unknown");
});

test("every answer but `unknown` agrees with the writes that the sources really have", () => {
  const number = fc.noBias(fc.nat(99));
  const steps = fc.array(fc.tuple(fc.constantFrom("write", "write", "copy", "promote"), number), {
    minLength: 25,
    maxLength: 25,
  });
  const property = fc.property(steps, (all) => {
    // Each history has one master, the only source that writes to it. A copy may be of an earlier state.
    const states = [{ position: at("0", 0), writes: [] as number[] }];
    const masters = [...states];
    for (const [serial, [step, first]] of all.entries()) {
      const index = first % masters.length;
      const from = step === "write" ? masters[index] : states[first % states.length];
      const { replid, offset } = from.position;
      const next = {
        write: { position: { ...from.position, offset: offset + 1 }, writes: [...from.writes, serial] },
        copy: { ...from, position: at(replid, offset) },
        promote: { ...from, position: at(String(serial + 1), offset, [replid, offset]) },
      }[step];
      states.push(next);
      if (step !== "copy") masters[step === "write" ? index : masters.length] = next;
    }
    const hasMore = (one, other) => one.writes.some((write) => !other.writes.includes(write));
    for (const one of states)
      for (const other of states) {
        const truth = hasMore(one, other) ? ["newer", "diverged"] : ["same", "older"];
        const order = compare(one.position, other.position);
        if (order !== "unknown" && order !== truth[Number(hasMore(other, one))]) return false;
        if (order === "unknown" && one.position.replid === other.position.replid) return false;
      }
    return true;
  });
  fc.assert(property, { seed: SEED, numRuns: 200 });
});
