/** The mark that lets a StatefulSet delete its master although a pod is not Ready. */
import { expect, test } from "vitest";
import { decide } from "../../handlers/decide/decide.ts";
import { freshMemory } from "../../model/memory.ts";
import { expand } from "./expand.ts";

test.for([
  { title: "the middle pod is unready", a: "", b: "out-of-sync", c: "", marks: [true] },
  { title: "all pods are Ready", a: "", b: "", c: "", marks: [] },
  { title: "the first pod is unready", a: "out-of-sync", b: "", c: "", marks: [] },
  { title: "the first pod becomes unready too", a: "out-of-sync", b: "out-of-sync", c: "may-end=yes", marks: [false] },
  { title: "the middle pod is Ready again", a: "", b: "", c: "may-end=yes", marks: [false] },
])("the last pod is the master, and $title", ({ a, b, c, marks }) => {
  const facts = expand({
    redis: { a: "replica c 1000", b: "replica c 1000", c: "master 1000" },
    pods: { a: `stateful ${a}`, b: `stateful ${b}`, c: `stateful ${c}` },
    sentinels: { a: "c 1", b: "c 1", c: "c 1" },
    service: { selects: "c", record: "c epoch 1" },
  });
  const members = facts.members.map((member, ordinal) => ({ ...member, pod: { ...member.pod, name: `cache-${ordinal}` } }));
  const { actions } = decide({ ...facts, members }, freshMemory(facts.at));
  expect(actions.flatMap((action) => (action.kind === "mark-pod" ? (action.mayEnd ?? []) : []))).toEqual(marks);
});
