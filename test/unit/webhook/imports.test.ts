/** Checks the webhook's imports, to make sure that it calls no other server during an admission. */
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";

const FOLDER = join(import.meta.dirname, "../../../webhook");
/** The modules that the webhook may import, besides its own files and the model. */
const ALLOWED = /^(fastify|pino|prom-client|valibot|commander|node:(buffer|crypto|https|stream|timers\/promises|tls))$/;

test("no call to anything else during an admission: the webhook imports only its own files, the model and a few known modules", () => {
  const files = readdirSync(FOLDER, { recursive: true }).map(String);
  const imports = files
    .filter((file) => file.endsWith(".ts"))
    .flatMap((file) => {
      const text = readFileSync(join(FOLDER, file), "utf8");
      const found = [
        ...text.matchAll(/^(?:import|export)\s(?!type\b)[^;]*?from "([^"]+)"/gm),
        ...text.matchAll(/import\("([^"]+)"\)/g),
      ];
      return found.map(([, from = ""]) => ({ file, from }));
    });
  expect(imports.length).toBeGreaterThan(20);
  const others = imports.filter(
    ({ from }) => !(from.startsWith("./") || /^(\.\.\/)+(model\/|pod\/|[a-z-]+\.ts)/.test(from) || ALLOWED.test(from)),
  );
  expect(others).toEqual([]);
  // The webhook may import only types from node:https. The patterns above skip `import type`.
  expect(imports.filter(({ from }) => from === "node:https")).toEqual([]);
});
