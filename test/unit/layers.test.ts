/**
 * Each folder imports only what the table of docs/architecture.md allows. Imports of types count too. The linter finds
 * import cycles (noImportCycles).
 */
import { globSync, readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { isStringLiteral } from "typescript/unstable/ast/is";
import { API } from "typescript/unstable/sync";
import { expect, test } from "vitest";

const ROOT = join(import.meta.dirname, "../..");
const FILES = globSync("{certs,cli,handlers,kube,model,page,report,webhook}/**/*.ts", { cwd: ROOT });

interface Layer {
  readonly folder: string;
  /** the folders and files that code in `folder` may import */
  readonly mayImport: readonly string[];
}

/** The rows of the table in docs/architecture.md. Longer paths come first, so the first match is the most specific. */
function readLayers(): Layer[] {
  const page = readFileSync(join(ROOT, "docs/architecture.md"), "utf8");
  const rows = page.matchAll(/^\| `([^`]+)\/` +\|([^|]*)\|[^|]*\|$/gm);
  const layers = [...rows].map(([, folder = "", allowed = ""]) => ({
    folder: `${folder}/`,
    mayImport: [...allowed.matchAll(/`([^`]+)`/g)].map(([, path = ""]) => path),
  }));
  return layers.sort((a, b) => b.folder.length - a.folder.length);
}

/** Maps each source file to the project files that it imports. Ignores imports of npm packages and Node modules. */
function readImports(): Map<string, string[]> {
  const config = join(ROOT, "layers.json");
  const text = JSON.stringify({ compilerOptions: { noResolve: true, noLib: true, types: [] }, files: FILES });
  const api = new API({ cwd: ROOT, fs: { readFile: (path) => (path === config ? text : undefined) } });
  try {
    const program = api.updateSnapshot({ openProject: config }).getProject(config)?.program;
    return new Map(
      FILES.map((file) => {
        const specifiers = program?.getSourceFile(join(ROOT, file))?.imports.filter(isStringLiteral) ?? [];
        return [file, specifiers.filter(({ text }) => text.startsWith(".")).map(({ text }) => join(dirname(file), text))];
      }),
    );
  } finally {
    api.close();
  }
}

test("each folder imports only what docs/architecture.md allows", () => {
  const layers = readLayers();
  expect(layers.length).toBeGreaterThan(5);
  const imports = [...readImports()].flatMap(([file, all]) => all.map((imported) => ({ file, imported })));
  expect(imports.length).toBeGreaterThan(FILES.length);
  const forbidden = imports.filter(({ file, imported }) => {
    const layer = layers.find(({ folder }) => file.startsWith(folder));
    return layer !== undefined && ![layer.folder, ...layer.mayImport].some((allowed) => imported.startsWith(allowed));
  });
  expect(forbidden.map(({ file, imported }) => `${file} imports ${imported}`)).toEqual([]);
});

test("the table allows no import between watch/, policies/ and act/", () => {
  const folders = ["handlers/watch/", "handlers/policies/", "handlers/act/"];
  const layers = readLayers().filter(({ folder }) => folders.includes(folder));
  expect(layers).toHaveLength(folders.length);
  const overlaps = (path: string): boolean => folders.some((folder) => path.startsWith(folder) || folder.startsWith(path));
  expect(layers.flatMap(({ mayImport }) => mayImport).filter(overlaps)).toEqual([]);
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
    "handlers/group/loop.ts",
    "handlers/secrets/certificates.ts",
    "handlers/watch/workloads.ts",
  ]);
});
