/**
 * The Helm chart is generated from manifests/base. `npm run suite -- own-chart` checks that helm renders the same objects as
 * kustomize. With a cluster, that command also installs the chart.
 */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { parse } from "yaml";
import { defaultImages } from "../../../scripts/manifests/base.ts";
import { CHART, chartTemplates, writtenTemplates } from "../../../scripts/manifests/chart.ts";
import { asObject, at } from "../../../webhook/json.ts";

const read = (name: string): unknown => parse(readFileSync(join(CHART, name), "utf8"));
const byName = (a: { name: string }, b: { name: string }): number => (a.name < b.name ? -1 : 1);

test("the templates match the base (after a change: npm run manifests)", () => {
  expect(writtenTemplates().toSorted(byName)).toEqual(chartTemplates().toSorted(byName));
});

test("chart and program have one version, and the images are those of the default overlay", () => {
  const { version } = parse(readFileSync(new URL("../../../package.json", import.meta.url), "utf8")) as { version: string };
  expect(read("Chart.yaml")).toMatchObject({ version, appVersion: version });
  const values = read("values.yaml");
  expect(defaultImages()).toEqual({
    server: `${String(at(values, "image", "repository"))}:${version}`,
    boot: `${String(at(values, "bootImage", "repository"))}:${version}`,
  });
});

test("every value is in the schema, and every value that a template uses exists", () => {
  const values = read("values.yaml");
  const inSchema = Object.keys(asObject(at(read("values.schema.json"), "properties")) ?? {});
  expect(Object.keys(asObject(values) ?? {}).filter((key) => !inSchema.includes(key))).toEqual([]);
  const used = chartTemplates().flatMap(({ text }) => [...text.matchAll(/\.Values\.([\w.]+)/g)].map(([, path]) => path ?? ""));
  expect(used.filter((path) => at(values, ...path.split(".")) === undefined)).toEqual([]);
});

test("the images are quoted, so that a value cannot add fields to a pod", () => {
  const lines = chartTemplates().flatMap(({ text }) =>
    text.split("\n").filter((line) => /^(?! *\{\{- if).*mage\.(repository|tag)/.test(line)),
  );
  expect(lines).toHaveLength(6);
  for (const line of lines) expect(line).toMatch(/: \{\{ [^{}]+ \| quote \}\}$/);
});
