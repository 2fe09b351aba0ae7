/** Tests how a build finds the host's Debian mirror. apt is a stand-in. */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { beforeEach, expect, onTestFinished, test, vi } from "vitest";
import { type Apt, debianMirror, mirrorOf } from "../../../scripts/cluster/build/debian.ts";

const MIRROR = "http://mirror.example.org/debian";
const LISTS = `http://mirror.example.org/debian-security bookworm-security main\n${MIRROR} bookworm main\n`;

function aptWith(before: string, afterUpdate: string): Apt & { readonly updates: () => number } {
  let updates = 0;
  return { lists: async () => (updates === 0 ? before : afterUpdate), update: async () => updates++, updates: () => updates };
}

beforeEach(() => void vi.stubEnv("DEBIAN_MIRROR", undefined));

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

test("Ubuntu's mirror is not taken for one of Debian, and DEBIAN_MIRROR replaces the default", async () => {
  const ubuntu = "ID=ubuntu\nID_LIKE=debian\nVERSION_CODENAME=noble\n";
  const apt = aptWith("http://mirror.example.org/ubuntu noble main\n", "");
  const byDefault = "http://default.example.org/debian";
  expect(await debianMirror(ubuntu, apt, async () => byDefault)).toBe(byDefault);
  vi.stubEnv("DEBIAN_MIRROR", MIRROR);
  expect(await debianMirror(ubuntu, apt)).toBe(MIRROR);
});

test("the installer's disc is no mirror, and a file with mirrors stands for its first", async () => {
  const folder = mkdtempSync(join(tmpdir(), "redis-ha-mirrors-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  writeFileSync(join(folder, "list"), `# mirrors\n${MIRROR}\tpriority:1\n`);
  const apt = aptWith(`cdrom://disc bookworm main\nmirror+file:${folder}/list bookworm main\n`, "");
  expect(await debianMirror("ID=debian\nVERSION_CODENAME=bookworm\n", apt)).toBe(MIRROR);
});
