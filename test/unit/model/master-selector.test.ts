import { expect, test } from "vitest";
import { masterSelector, ownKeys, whyNotRouted } from "../../../handlers/decide/rules/master-selector.ts";
import type { PodFact, ServiceFact } from "../../../model/facts.ts";
import { POD_NAME_LABEL } from "../../../model/workloads/stateful-set.ts";

const originalSelector = { app: "cache", component: "master", [POD_NAME_LABEL]: "cache-0" };
const pod = { instance: "a", labels: { ...originalSelector, component: "replica" } } as unknown as PodFact;
const service = (more: object): ServiceFact =>
  ({ originalSelector, selector: { ...masterSelector("cache", "a"), ...more } }) as unknown as ServiceFact;

test("the selector keeps the user's keys that the master has, and needs none of them", () => {
  expect(ownKeys(service({}), pod)).toEqual({ app: "cache" });
  const why = (more: object): string | undefined => whyNotRouted(service(more), { namespace: "shop", cluster: "cache" }, pod);
  expect([{}, { app: "cache" }, { app: "cache", component: "master" }].map(why)).toEqual([
    undefined,
    undefined,
    "component=master",
  ]);
});
