/**
 * `npm run audit` asks the npm registry for known vulnerabilities of the locked packages, and for newer versions.
 * Exit codes:
 * - 0: no vulnerability is known
 * - 1: there are vulnerabilities
 * - 2: the registry did not answer the audit
 */
import { spawnSync } from "node:child_process";
import { join } from "node:path";
import { readOptions } from "../options.ts";

const ROOT = join(import.meta.dirname, "../..");

interface Audit {
  readonly vulnerabilities?: Readonly<Record<string, { readonly severity: string; readonly range: string }>>;
  readonly metadata?: { readonly vulnerabilities: { readonly total: number } };
}

export interface Verdict {
  readonly code: 0 | 1 | 2;
  readonly lines: readonly string[];
}

/** Parses the output of `npm audit --json`. An incomplete report counts as a failure, not as "no vulnerabilities". */
export function auditVerdict(output: string): Verdict {
  const { vulnerabilities, metadata } = asJson<Audit>(output) ?? {};
  if (vulnerabilities === undefined || metadata === undefined)
    return {
      code: 2,
      lines: [
        "NOT AUDITED: the npm registry does not answer audits. Nothing is known about vulnerabilities.",
        "Many mirrors do not answer audits. Use another registry: npm_config_registry=URL npm run audit",
      ],
    };
  const found = Object.entries(vulnerabilities).map(([name, { severity, range }]) => `  ${severity}: ${name} ${range}`);
  const { total } = metadata.vulnerabilities;
  return { code: total > 0 ? 1 : 0, lines: [`${total} known vulnerabilities in the locked packages`, ...found] };
}

/** Reads the output of `npm outdated --json`. */
export function outdatedLines(output: string): string[] {
  const packages = asJson<Record<string, { readonly wanted?: string; readonly latest?: string }>>(output);
  if (packages === undefined || "error" in packages)
    return ["NOT COMPARED: the npm registry does not answer which versions are the newest."];
  const rows = Object.entries(packages).map(([name, { wanted, latest }]) => `  ${name} ${wanted} → ${latest}`);
  return [`${rows.length} packages have a newer version`, ...rows];
}

function asJson<T>(text: string): T | undefined {
  try {
    return JSON.parse(text) as T;
  } catch {
    return undefined;
  }
}

const npm = (...args: string[]): string => spawnSync("npm", [...args, "--json"], { cwd: ROOT, encoding: "utf8" }).stdout;

if (import.meta.main) {
  readOptions("audit", "Asks the npm registry for known vulnerabilities and newer versions of the locked packages.", {});
  const { code, lines } = auditVerdict(npm("audit"));
  console.log([...lines, "", ...outdatedLines(npm("outdated"))].join("\n"));
  process.exitCode = code;
}
