/** Which claims have the newest data after some of them were created anew. */
import { expect, test } from "vitest";
import { POOL } from "../../../model/names.ts";
import { poolOf, poolRecordText } from "../../../model/volumes/pool.ts";

const ALL = ["cache", "cache-1-redis-ha", "cache-2-redis-ha"];
const [ORIGINAL, ONE, TWO] = ALL;

function poolWith(anew, text) {
  const annotationsOf = (name) => (name === ORIGINAL ? {} : { [POOL.record]: text });
  const claimOf = (name) => ({
    metadata: { name, uid: anew.includes(name) ? `new ${name}` : name, annotations: annotationsOf(name) },
  });
  return poolOf(ORIGINAL, ALL.map(claimOf));
}

const RECORD = poolRecordText(poolWith([], undefined), { current: ALL, used: ALL });
const RECORD_OF_VERSION_6 = JSON.stringify({ current: ALL, used: ALL, uid: ORIGINAL });

test.each([
  ["no claim", [], RECORD, ALL, undefined],
  ["the whole namespace", ALL, RECORD, ALL, undefined],
  ["the original", [ORIGINAL], RECORD, [ONE, TWO], true],
  ["the original and one sibling", [ORIGINAL, ONE], RECORD, [ONE, TWO], true],
  ["no claim of release 0.4.0", [], RECORD_OF_VERSION_6, ALL, undefined],
  ["a namespace of release 0.4.0", ALL, RECORD_OF_VERSION_6, [ONE, TWO], true],
])("%s is restored", (_, anew, text, current, replaced) => {
  const { record } = poolWith(anew, text);
  expect([record.current, record.replaced]).toEqual([current, replaced]);
});
