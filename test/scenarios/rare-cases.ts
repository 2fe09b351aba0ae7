/** fast-check generators for situations that the arbitrary facts almost never contain. */
import fc from "fast-check";
import type { GroupFacts } from "../../model/facts.ts";
import { freshMemory, type Memory } from "../../model/memory.ts";
import { expand, type Situation } from "./expand.ts";
import { START } from "./words.ts";

export type Cases = fc.Arbitrary<[GroupFacts, Memory]>;

const word = (...words: string[]): fc.Arbitrary<string> => fc.constantFrom(...words);
const WAITING = word("replica none 0 keys=0", "replica none 900", "replica none 1000");
const IDLE = { a: "idle", b: "idle", c: "idle" };

function casesOf(situations: fc.Arbitrary<Situation>, remembered: Partial<Memory> = {}): Cases {
  return situations.map((situation) => [expand(situation), { ...freshMemory(START - 300_000), ...remembered }]);
}

/** A minute after a total outage. The last master is gone, and the container of another pod may have crashed. */
export const outageWithCrash = casesOf(
  fc.record({
    redis: fc.record({ a: WAITING, b: WAITING, c: fc.oneof(WAITING, word("refused")) }),
    pods: fc.record({ c: word("", "container-ended") }),
    sentinels: fc.constant(IDLE),
    service: fc.constant({ selects: "d", record: "d epoch 7" }),
  }),
  { lostAt: START - 60_000, ableToChoose: { since: START - 60_000, missingSince: undefined } },
);

/** A first master is claimed, and the handlers cannot list the workload's other pods. */
export const claimBesideUnread = casesOf(
  fc.record({
    redis: fc.record({ a: WAITING, b: WAITING, c: WAITING }),
    sentinels: fc.constant(IDLE),
    service: fc.constant({ record: "a epoch 0 claimed since=0" }),
    outsideUnread: fc.constant(true),
  }),
);

const WATCHING = word("a 7", "a 7 unanswered=2s", "a 7 s_down");

/** The master answers the handlers, but perhaps not the sentinels. One replica follows another server. */
export const masterApart = casesOf(
  fc.record({
    redis: fc.record({
      a: word("master 1000"),
      b: word("replica none 0", "replica c 1000 down=0s"),
      c: word("timeout", "refused", "replica a 1000"),
    }),
    sentinels: fc.record({ a: word("a 7"), b: WATCHING, c: WATCHING }),
    service: fc.constant({ selects: "a", record: "a epoch 7" }),
  }),
);
