/** Users copy the exporters of manifests/exporter, so they must be as safe as the one that the webhook adds. */
import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { parse } from "yaml";
import { EXPORTER } from "../../../model/settings/exporter.ts";

test.for(["group.yaml", "production-patch.yaml"])("the exporter of %s has no endpoint /scrape", (file) => {
  const { spec } = parse(readFileSync(new URL(`../../../manifests/exporter/${file}`, import.meta.url), "utf8"));
  const { image, env } = spec.template.spec.containers.find(({ name }) => name === "exporter");
  expect(image).toBe(EXPORTER.image);
  expect(env).toContainEqual({ name: "REDIS_EXPORTER_DISABLE_SCRAPE_ENDPOINT", value: "true" });
});
