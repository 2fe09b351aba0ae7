/** Checksums of what the result of a test depends on. They follow the content of the files, whether it is committed or not. */
import { hash } from "node:crypto";
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";

/** The folders and files from which the images, the program and the manifests are made. */
const PRODUCT = [
  "archive",
  "certs",
  "cli",
  "docker",
  "handlers",
  "kube",
  "manifests",
  "model",
  "node-agent",
  "report",
  "webhook",
  "package-lock.json",
];

/** The command line and the page. */
export const isUserInterface = (path: string): boolean => path.startsWith("cli/") || path.startsWith("handlers/page/");

/** What tools and tests write into the checkout (.gitignore). */
const GENERATED = /^(\.git|\.DS_Store|node_modules|dist|results|target|simulation-.*\.json|.*\.log)$/;

/** These variables say where a test runs, or where it finds a tool. Each other REDIS_HA_ variable may change what it tests. */
const NEUTRAL_VARIABLES = [
  "REDIS_HA_CHARTS_FROM",
  "REDIS_HA_CHROMIUM",
  "REDIS_HA_E2E_CLUSTER",
  "REDIS_HA_E2E_CLUSTERS",
  "REDIS_HA_HELM",
  "REDIS_HA_SHARD",
  "REDIS_HA_KEEP",
];

export const checksumOf = (...parts: readonly string[]): string => hash("sha256", JSON.stringify(parts)).slice(0, 16);

export const checksumOfFile = (path: string): string => hash("sha256", readFileSync(path));

function filesIn(root: string, folder = ""): string[] {
  return readdirSync(join(root, folder), { withFileTypes: true }).flatMap((entry) => {
    if (GENERATED.test(entry.name)) return [];
    const path = join(folder, entry.name);
    if (entry.isDirectory()) return filesIn(root, path);
    return entry.isFile() ? [path] : [];
  });
}

const isProduct = (path: string): boolean => PRODUCT.includes(path.split("/")[0] ?? "") && !path.endsWith(".md");

export interface Fingerprint {
  /** changes with the product's code */
  readonly product: string;
  /** the same without the command line and the page */
  readonly withoutUserInterface: string;
  /** changes with any file, also a test or a page */
  readonly files: string;
}

export function fingerprintOf(root: string): Fingerprint {
  const files = filesIn(root)
    .sort()
    .map((path) => ({ path, line: `${checksumOfFile(join(root, path))} ${path}` }));
  const checksumWhere = (counts: (path: string) => boolean): string =>
    checksumOf(...files.filter(({ path }) => counts(path)).map(({ line }) => line));
  return {
    product: checksumWhere(isProduct),
    withoutUserInterface: checksumWhere((path) => isProduct(path) && !isUserInterface(path)),
    files: checksumWhere(() => true),
  };
}

/** A run with fewer seeds or images must not count for one with more. */
export function checksumOfVariables(variables: NodeJS.ProcessEnv): string {
  const relevant = Object.entries(variables).filter(
    ([name]) => name.startsWith("REDIS_HA_") && !NEUTRAL_VARIABLES.includes(name),
  );
  return checksumOf(...relevant.map(([name, value]) => `${name}=${value}`).sort());
}
