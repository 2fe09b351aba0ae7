/** The name of a group in Sentinel comes from its pods (docs/design/security.md). */
import { expect, test } from "vitest";
import { GroupLinks } from "../../../handlers/observe/servers/group-links.ts";
import type { PodFact } from "../../../model/facts.ts";
import { expand } from "../../scenarios/expand.ts";

const [member] = expand({ redis: { a: "master 1000" } }).members;

/** A pod without an address, so that no connection is opened. */
function pod(uid: string, createdAt: number, masterName?: string, ended = false): PodFact {
  const settings = { ...member?.pod.settings, ...(masterName === undefined ? {} : { masterName }) };
  return { ...member?.pod, uid, createdAt, ended, settings, ip: undefined } as PodFact;
}

test("the oldest pod that has not ended decides, and without a name of its own the default holds", () => {
  const links = new GroupLinks({ masterName: "shop.cache", wake: () => undefined, onEvent: () => undefined });
  const nameWith = (...pods: readonly PodFact[]): string => {
    links.sync(pods, undefined);
    return links.masterName;
  };
  expect(nameWith()).toBe("shop.cache");
  expect(nameWith(pod("b", 2, "other"), pod("a", 1, "mymaster"))).toBe("mymaster");
  expect(nameWith(), "all pods are gone for a moment").toBe("mymaster");
  expect(nameWith(pod("a", 1, "mymaster", true), pod("c", 3))).toBe("shop.cache");
});
