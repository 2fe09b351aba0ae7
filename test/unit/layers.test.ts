/**
 * Each folder imports only what the table of docs/reference/source-folders.md allows. Imports of types count too. The linter finds
 * import cycles (noImportCycles).
 */
import { globSync, readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { isStringLiteral } from "typescript/unstable/ast/is";
import { API } from "typescript/unstable/sync";
import { expect, test } from "vitest";

const ROOT = join(import.meta.dirname, "../..");
/** The top folders that are not the product. Any other folder with TypeScript needs a row in the table. */
const TOOLS = ["scripts", "demo", "site"];
const TESTS = ["test", "bench"];
const FILES = globSync("*/**/*.ts", { cwd: ROOT, exclude: [...TESTS, "**/node_modules", "**/dist", "results"] });
const PRODUCT = FILES.filter((file) => !TOOLS.some((folder) => file.startsWith(`${folder}/`)));

const folderOf = (file: string): string => `${dirname(file)}/`;
const pathsIn = (cell: string): string[] => [...cell.matchAll(/`([^`]+)`/g)].map(([, path = ""]) => path);

/** Maps each folder of the table in docs/reference/source-folders.md to the folders and files that it may import. */
function readRules(): Map<string, string[]> {
  const section = readFileSync(join(ROOT, "docs/reference/source-folders.md"), "utf8");
  const rows = [...section.matchAll(/^\| (`[^|]+)\|[^|]+\|([^|]*)\|$/gm)];
  return new Map(rows.flatMap(([, folders = "", allowed = ""]) => pathsIn(folders).map((one) => [one, pathsIn(allowed)])));
}

/** Lists the imports of project files. Ignores imports of npm packages and Node modules. */
function readImports(): { file: string; imported: string }[] {
  const config = join(ROOT, "layers.json");
  const text = JSON.stringify({ compilerOptions: { noResolve: true, noLib: true, types: [] }, files: FILES });
  const api = new API({ cwd: ROOT, fs: { readFile: (path) => (path === config ? text : undefined) } });
  try {
    const program = api.updateSnapshot({ openProject: config }).getProject(config)?.program;
    return FILES.flatMap((file) => {
      const specifiers = program?.getSourceFile(join(ROOT, file))?.imports.filter(isStringLiteral) ?? [];
      return specifiers
        .filter(({ text }) => text.startsWith("."))
        .map(({ text }) => ({ file, imported: join(dirname(file), text) }));
    });
  } finally {
    api.close();
  }
}

const RULES = readRules();
const IMPORTS = readImports();

test("the table has a row for each source folder, and for no other", () => {
  expect([...RULES.keys()].sort()).toEqual([...new Set(PRODUCT.map(folderOf))].sort());
});

test("each folder imports only what docs/reference/source-folders.md allows", () => {
  const imports = IMPORTS.filter(({ file }) => PRODUCT.includes(file));
  expect(imports.length).toBeGreaterThan(PRODUCT.length);
  const forbidden = imports.filter(({ file, imported }) => {
    const shared = file.startsWith("handlers/") ? ["model/", "handlers/decide/rules/"] : ["model/"];
    const allowed = [folderOf(file), ...shared, ...(RULES.get(folderOf(file)) ?? [])];
    return !allowed.some((path) => imported.startsWith(path));
  });
  expect(forbidden).toEqual([]);
});

test("the table allows no import between watch/, policies/ and act/", () => {
  const folders = ["handlers/observe/watch/", "handlers/decide/", "handlers/act/"];
  const overlaps = (path: string): boolean => folders.some((folder) => path.startsWith(folder) || folder.startsWith(path));
  expect(folders.map((folder) => RULES.get(folder)?.filter(overlaps))).toEqual([[], [], []]);
});

test("handlers/ has floors: only the manager imports the loop, and the shared part imports nothing that uses it", () => {
  const importersOf = (folder: string) =>
    new Set(
      IMPORTS.filter(({ file, imported }) => imported.startsWith(folder) && !file.startsWith(folder)).map(({ file }) => file),
    );
  expect([...importersOf("handlers/group/")]).toEqual(["handlers/manager.ts"]);
  const above = new Set([...importersOf("handlers/shared/")].map(folderOf));
  expect([...above]).toEqual(expect.arrayContaining(["handlers/secrets/", "handlers/act/objects/", "handlers/observe/lookups/"]));
  const ofShared = IMPORTS.filter(({ file }) => file.startsWith("handlers/shared/"));
  expect(ofShared.filter(({ imported }) => above.has(folderOf(imported)))).toEqual([]);
});

test("handlers read the machine's clock only to compare it with times of objects and certificates", () => {
  const readers = FILES.filter(
    (file) => file.startsWith("handlers/") && /Date\.now\b/.test(readFileSync(join(ROOT, file), "utf8")),
  );
  // The wall clock can jump, so durations and timeouts must use steadyNow (model/clock.ts).
  // Only these files may use Date.now.
  expect(readers.sort()).toEqual([
    "handlers/act/keep-timeline.ts",
    "handlers/failed-creates.ts",
    "handlers/group/observer.ts",
    "handlers/act/claims/keeper.ts",
    "handlers/secrets/certificates.ts",
    "handlers/observe/watch/workload-refs.ts",
  ]);
});

test("one file of the handlers reads workloads, and one writes them", () => {
  const namesWorkload = (file: string): boolean =>
    /PATH\.(deployments|statefulSets|replicaSets)\b/.test(readFileSync(join(ROOT, file), "utf8"));
  const files = FILES.filter((file) => file.startsWith("handlers/") && namesWorkload(file));
  expect(files.sort()).toEqual(["handlers/act/deployments.ts", "handlers/observe/lookups/workloads.ts"]);
});
