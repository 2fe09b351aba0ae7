/** Each piece of advice that changes something is followed by a test, or listed with the reason (test/advice/README.md). */
import { globSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { command, say } from "../../../model/advice/advice.ts";
import { PIECES } from "../../../model/advice/catalogue.ts";
import { setAnnotation } from "../../../model/advice/kubectl.ts";
import { ANNOTATION } from "../../../model/names.ts";
import { CANNOT_BE_FOLLOWED, NOT_YET_FOLLOWED } from "../../advice/unfollowed.ts";

const TESTS = join(import.meta.dirname, "../..");

test("a piece that changes something is either followed by a test or listed", () => {
  const sources = globSync("{e2e,boot}/**/*.test.ts", { cwd: TESTS }).map((file) => readFileSync(join(TESTS, file), "utf8"));
  const followed = new Set([...sources.join().matchAll(/\bfollow\w*\(\s*ADVICE\.(\w+)\(/g)].map(([, name]) => name));
  const listed = [...Object.keys(CANNOT_BE_FOLLOWED), ...Object.keys(NOT_YET_FOLLOWED)];
  const unfollowed = Object.entries(PIECES).filter(([name, { effect }]) => effect === "change" && !followed.has(name));
  expect(listed.sort()).toEqual(unfollowed.map(([name]) => name).sort());
});

test("a text keeps its commands", () => {
  expect(say`run ${command("a", "-b")} ${2} times, ${say`then ${command("c")}`}`).toEqual({
    text: "run a -b 2 times, then c",
    commands: ["a -b", "c"],
  });
});

const GROUP = { [ANNOTATION.cluster]: "cache" };
const WITH_QUORUM = { ...GROUP, [ANNOTATION.quorum]: "1" };

test.each([
  ["the workload has it", WITH_QUORUM, WITH_QUORUM, "annotate"],
  ["the workload has the others", GROUP, GROUP, "annotate"],
  ["the template has it", GROUP, WITH_QUORUM, "patch"],
  ["the template has the others", {}, GROUP, "patch"],
])("an annotation is set where the user keeps it: %s", (_, own, template, verb) => {
  const workload = { namespace: "shop", kind: "statefulset", name: "store", annotations: { own, template } } as const;
  expect(setAnnotation(workload, ANNOTATION.quorum, "2").text).toContain(`kubectl -n shop ${verb} statefulset store `);
});
