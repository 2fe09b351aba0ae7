/** Unit tests of the release scripts. `npm run suite -- release` tests a whole release. */
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { parse } from "yaml";
import { ROOT } from "../../../scripts/bundle/bundle.ts";
import { inTemporaryFolder } from "../../../scripts/release/archive.ts";
import { valuesWith } from "../../../scripts/release/chart.ts";
import { checksumsOf } from "../../../scripts/release/checksums.ts";
import { FILE, NO_DOWNLOADS, NO_REGISTRY, parseRegistry } from "../../../scripts/release/names.ts";
import { changesOf, releaseNotes } from "../../../scripts/release/notes.ts";
import { pushRelease } from "../../../scripts/release/push.ts";

const CHANGELOG = "# Changelog\n\n## Unreleased\n\nnext\n\n## [1.0.10] - 2027-01-02\n\n### Added\n\nten\n\n## 1.0.1\n\none\n";
const RELEASE = {
  version: "1.0.1",
  registry: NO_REGISTRY,
  downloads: NO_DOWNLOADS,
  digests: { boot: "a", server: "b", chart: "c" },
};

test("the notes have the section of their version, or else the unreleased changes", () => {
  expect(["1.0.1", "1.0.10", "2.0.0"].map((version) => changesOf(CHANGELOG, version))).toEqual([
    "one",
    "### Added\n\nten",
    "next",
  ]);
});

test("a tag needs its version in package.json and in the changelog", () => {
  expect(changesOf(CHANGELOG, "1.0.1", "v1.0.1")).toBe("one");
  expect(() => changesOf(CHANGELOG, "1.0.1", "v1.0.10")).toThrow("package.json has the version 1.0.1");
  expect(() => changesOf(CHANGELOG, "2.0.0", "v2.0.0")).toThrow('no section "## 2.0.0"');
});

test("the notes have no relative links", () => {
  expect(releaseNotes(RELEASE, "[a](docs/a.md#b), [c](https://example.org)", "")).toContain("\na, [c](https://example.org)");
});

test("a registry needs a host, and has no scheme and no tag", () => {
  expect(["localhost:5000", "example.org/Team/"].map(parseRegistry)).toEqual(["localhost:5000", "example.org/team"]);
  for (const text of ["", "team", "https://example.org", "example.org/a:1"])
    expect(() => parseRegistry(text)).toThrow("not a registry");
});

test("the chart's values get the images, also from a registry with a port", () => {
  const images = { server: "host:5000/a:1@sha256:aa", boot: "host:5000/b:1@sha256:bb" };
  const text = valuesWith(readFileSync(join(ROOT, "manifests/chart/values.yaml"), "utf8"), images);
  expect(parse(text)).toMatchObject({ image: { repository: "host:5000/a" }, bootImage: { tag: "1@sha256:bb" } });
  expect(text).not.toContain(NO_REGISTRY);
});

test("the push refuses a release that is incomplete, has no registry, or has changed", async () => {
  await inTemporaryFolder(async (folder) => {
    writeFileSync(join(folder, FILE.description), JSON.stringify(RELEASE));
    await expect(pushRelease(folder, {})).rejects.toThrow("no complete release");
    writeFileSync(join(folder, FILE.checksums), checksumsOf(folder, [FILE.description]));
    await expect(pushRelease(folder, { to: "example.org" })).rejects.toThrow("--registry example.org");
    writeFileSync(join(folder, FILE.description), "{}");
    await expect(pushRelease(folder, {})).rejects.toThrow("differ from SHA256SUMS");
  });
});
