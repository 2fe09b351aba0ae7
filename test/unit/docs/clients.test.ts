import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { settingsBlock, WITH_SETTINGS } from "../../clients/docs.ts";
import { versionOf } from "../../clients/programs.ts";

const read = (page: string): string => readFileSync(new URL(`../../../docs/${page}`, import.meta.url), "utf8");

test.each(WITH_SETTINGS)("docs/clients shows the settings of the program %s", (name) => {
  expect(read("clients.md")).toContain(settingsBlock(name));
});

const IN_TABLE = WITH_SETTINGS.filter(([, { kind }]) => kind !== "framework");

test.each(IN_TABLE)("the measurements name %s with its pinned version", (name, { title }) => {
  expect(read("measurements.md")).toContain(`[${title}](clients.md#${name}) ${versionOf(name)}`);
});
