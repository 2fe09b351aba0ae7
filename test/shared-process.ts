/**
 * Makes it safe for unit files to share a process. What can be undone is undone after each file. What cannot be undone, or
 * would see the objects of other files, is refused.
 */
import { syncBuiltinESMExports } from "node:module";
import v8 from "node:v8";
import { afterAll, vi } from "vitest";

const refusal = (name: string) => (): never => {
  throw new Error(`${name} does not work in a process that test files share. Add this file to OWN_PROCESS in vitest.config.ts.`);
};

for (const name of ["mock", "doMock", "resetModules"]) Object.assign(vi, { [name]: refusal(`vi.${name}`) });
Object.assign(v8, { queryObjects: refusal("queryObjects") });
syncBuiltinESMExports();

const before = { env: { ...process.env }, folder: process.cwd() };

// This hook is the first of its file, so it runs last.
afterAll(() => {
  vi.useRealTimers().restoreAllMocks().unstubAllEnvs().unstubAllGlobals().resetConfig();
  for (const name of Object.keys(process.env)) if (!(name in before.env)) delete process.env[name];
  Object.assign(process.env, before.env);
  process.chdir(before.folder);
  process.exitCode = undefined;
});
