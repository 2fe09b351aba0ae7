/** Tests how a build finds the host's Debian mirror. apt is a stand-in. */
import { expect, test } from "vitest";
import { type Apt, mirrorOf } from "../../../scripts/cluster/build/debian.ts";

const MIRROR = "http://mirror.example.org/debian";
const LISTS = `http://mirror.example.org/debian-security bookworm-security main\n${MIRROR} bookworm main\n`;

function aptWith(before: string, afterUpdate: string): Apt & { readonly updates: () => number } {
  let updates = 0;
  return { lists: async () => (updates === 0 ? before : afterUpdate), update: async () => updates++, updates: () => updates };
}

test("a host with package lists is not updated", async () => {
  const apt = aptWith(LISTS, LISTS);
  expect(await mirrorOf("bookworm", apt)).toBe(MIRROR);
  expect(apt.updates()).toBe(0);
});

test("a container without package lists downloads them first", async () => {
  const apt = aptWith("", LISTS);
  expect(await mirrorOf("bookworm", apt)).toBe(MIRROR);
  expect(apt.updates()).toBe(1);
});

test("a host without a Debian mirror is told how to name one", async () => {
  await expect(mirrorOf("bookworm", aptWith("", ""))).rejects.toThrow("set DEBIAN_MIRROR");
});
