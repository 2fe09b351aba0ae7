import { expect, test } from "vitest";
import { ANNOTATION, GUARD_PORT } from "../../../model/names.ts";
import { hasGuard, parseGuardReport } from "../../../model/servers/guard.ts";
import { parseSettings } from "../../../model/settings/settings.ts";

test.each([
  [{}, true],
  [{ [ANNOTATION.guard]: "disabled" }, false],
  [{ [ANNOTATION.downAfter]: "5s" }, true],
  [{ [ANNOTATION.downAfter]: "20s" }, false],
  [{ [ANNOTATION.downAfter]: "20s", [ANNOTATION.guard]: "enabled" }, true],
  [{ [ANNOTATION.sentinel]: "none", [ANNOTATION.guard]: "enabled" }, false],
  [{ [ANNOTATION.port]: `${GUARD_PORT}` }, false],
])("a pod with the annotations %j has a guard: %s", (annotations, expected) => {
  const { settings } = parseSettings({ [ANNOTATION.cluster]: "cache", ...annotations });
  expect(hasGuard(settings)).toBe(expected);
});

test.each([
  ["", undefined],
  [" standing=good", "good"],
  [" standing=resigned", "resigned"],
  [" standing=unheard-of", undefined],
])("a guard's report that ends with %j has the standing %s", (end, standing) => {
  const report = parseGuardReport(`{title} guard=armed peers=2/2 pauses=1${end}`);
  expect(report).toEqual({ state: "armed", connected: 2, peers: 2, pauses: 1, standing });
});
