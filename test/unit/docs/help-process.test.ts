import { expect, test } from "vitest";
import manifest from "../../../package.json" with { type: "json" };
import { ROOT } from "../../../scripts/bundle/bundle.ts";
import { run } from "../../../scripts/cluster/process.ts";

const script = (command: string) => run("sh", ["-c", command], { cwd: ROOT, timeoutMs: 60_000 });

test.for(Object.entries(manifest.scripts))(
  "npm run %s -- --help only prints its usage",
  { timeout: 60_000 },
  async ([name, command]) => {
    const { stdout, stderr } = await script(`${command} --help`);
    // The options of `format` are those of Biome.
    expect(stdout + stderr).toMatch(name === "format" ? /^Usage: biome check /m : /^(Usage: )?npm /);
  },
);

test("a wrong option gets the usage, and no stack trace", { timeout: 60_000 }, async () => {
  const { stdout } = await script(`${manifest.scripts.clients} --nope 2>&1; echo "exit $?"`);
  expect(stdout).toMatch(/^Unknown option '--nope'\n\nUsage: npm run clients.*exit 2\n$/s);
});
