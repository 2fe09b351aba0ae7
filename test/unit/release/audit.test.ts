import { expect, test } from "vitest";
import { auditVerdict, outdatedLines } from "../../../scripts/release/audit.ts";

test("a registry that does not answer audits is never reported as 0 vulnerabilities", () => {
  const refused = JSON.stringify({ message: "405 Method Not Allowed", statusCode: 405, error: { summary: "" } });
  for (const output of [refused, "", "{}", "<html>"]) {
    const { code, lines } = auditVerdict(output);
    expect(code).toBe(2);
    expect(lines.join("\n")).toContain("NOT AUDITED");
  }
});

test("a complete report gives the number of vulnerabilities", () => {
  const report = (vulnerabilities: object, total: number): string =>
    JSON.stringify({ vulnerabilities, metadata: { vulnerabilities: { total } } });
  expect(auditVerdict(report({}, 0)).code).toBe(0);
  expect(auditVerdict(report({ ajv: { severity: "high", range: "<8.20.1" } }, 1))).toEqual({
    code: 1,
    lines: ["1 known vulnerabilities in the locked packages", "  high: ajv <8.20.1"],
  });
});

test("packages with a newer version are listed", () => {
  expect(outdatedLines('{"ajv":{"wanted":"8.0.0","latest":"9.0.0"}}')).toEqual([
    "1 packages have a newer version",
    "  ajv 8.0.0 → 9.0.0",
  ]);
  expect(outdatedLines("{}")).toEqual(["0 packages have a newer version"]);
  for (const output of ["", '{"error":{"code":"ECONNREFUSED"}}']) expect(outdatedLines(output)[0]).toContain("NOT COMPARED");
});
