/** Groups whose pods differ in their TLS settings. */
import { expect, test } from "vitest";
import { decide } from "../../../handlers/decide/decide.ts";
import type { GroupFacts } from "../../../model/facts.ts";
import { freshMemory } from "../../../model/memory.ts";
import { REASON } from "../../../model/reasons.ts";
import { expand } from "../../scenarios/expand.ts";

const WHOLE = {
  redis: { a: "master 1000", b: "replica a 1000", c: "replica a 1000" },
  sentinels: { a: "a 7", b: "a 7", c: "a 7" },
  service: { selects: "a", record: "a epoch 7" },
};

/** Returns the facts of a whole group in which only the pods in `withTls` use TLS. */
function facts(withTls: readonly string[]): GroupFacts {
  const plain = expand(WHOLE);
  const members = plain.members.map((member) => {
    const { pod } = member;
    return withTls.includes(pod.name)
      ? { ...member, pod: { ...pod, settings: { ...pod.settings, tlsSecret: "cache-tls" } } }
      : member;
  });
  // A group takes its settings from its newest pod, so use those of the last pod in the list.
  return { ...plain, settings: members.at(-1)?.pod.settings ?? plain.settings, members };
}

const messages = (withTls: readonly string[]): readonly string[] => {
  const observed = facts(withTls);
  return decide(observed, freshMemory(observed.at)).notices.flatMap(({ reason, message }) =>
    reason === REASON.SettingsDiffer ? message : [],
  );
};

test("a group with TLS in only some pods is reported, and the notice names the pods of both kinds", () => {
  expect(messages(["c"])).toEqual([expect.stringContaining("c use TLS and a, b do not, so they cannot connect to each other")]);
});

test("no notice if all pods use the same protocol", () => {
  expect(messages([])).toEqual([]);
  expect(messages(["a", "b", "c"])).toEqual([]);
});

test("tls-replication, which an adoption from a plain server turned off, is turned on again once there is a master", () => {
  const observed = facts(["a", "b", "c"]);
  const members = observed.members.map((member) =>
    member.redis?.state === "up"
      ? {
          ...member,
          redis: {
            ...member.redis,
            parameters: { ...member.redis.parameters, "tls-replication": member.pod.name === "b" ? "no" : "yes" },
          },
        }
      : member,
  );
  const { actions } = decide({ ...observed, members }, freshMemory(observed.at));
  const configured = actions.flatMap((action) =>
    action.kind === "configure-redis" ? [[action.member.pod.name, action.parameters]] : [],
  );
  expect(configured).toEqual([["b", { "tls-replication": "yes" }]]);
});

test("no notice if the group has taken a Service that no pod names", () => {
  const observed = facts([]);
  const adopted = { ...observed, settings: { ...observed.settings, masterService: "legacy" } };
  expect(decide(adopted, freshMemory(observed.at)).notices).toEqual([]);
});
