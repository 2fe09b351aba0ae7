/**
 * fast-check generators for groups whose master is lost or terminating. The replicas have different data, and the
 * policies must choose one replica as the new master.
 */
import fc from "fast-check";
import type { GroupFacts } from "../../model/facts.ts";
import { freshMemory, type Memory } from "../../model/memory.ts";
import { expand } from "./expand.ts";
import { ipOf, START } from "./words.ts";

const word = (...words: string[]): fc.Arbitrary<string> => fc.constantFrom(...words);

const replica = fc
  .tuple(
    word("0", "900", "1000", "1000", "1200"),
    word("", "keys=0"),
    word("", "", "replid=history-2", "replid=history-2 replid2=history-1"),
    word("", "", "", "syncing"),
  )
  .map((words) => words.join(" "));

export const lostMaster: fc.Arbitrary<GroupFacts> = fc
  .record({
    master: word(
      "refused",
      "refused",
      "replica none 0 keys=0",
      "master 1000",
      "master 1000",
      "master 1000 keys=0",
      "timeout known",
    ),
    replicas: fc.record({ b: replica, c: replica, d: replica }),
    pods: fc.record({ b: word("", "", "terminating", "priority=0", "role=master"), c: word("", "", "node-going", "revision=2") }),
    historyKnown: fc.boolean(),
    promotion: fc.constantFrom<("direct" | "sentinel")[]>("direct", "direct", "sentinel"),
  })
  .map(({ master, replicas, pods, historyKnown, promotion }) => {
    const link = master.startsWith("master") ? "" : "down=0s";
    const following = Object.entries(replicas).map(([name, words]) => [name, `replica a ${words} ${link}`]);
    return expand({
      redis: { a: master, ...Object.fromEntries(following) },
      pods: { a: "terminating", ...pods },
      sentinels: { a: "a 7", b: "a 7", c: "a 7" },
      service: { selects: "a", record: `a epoch 7 ${historyKnown ? "" : "replid="}` },
      settings: { promotion },
    });
  });

/** Generates the state that the handlers keep between rounds. It may lack the master, as after a handler restart. */
export const memoryOfLoss: fc.Arbitrary<Memory> = fc.boolean().map((knowsMaster) => {
  const address = { ip: ipOf("a"), port: 6379 };
  const master = { uid: "uid-a", address, epoch: 7, replid: "history-1", seenAt: START };
  return { ...freshMemory(START - 300_000), leadingSince: START - 300_000, ...(knowsMaster ? { master } : {}) };
});
