/** Reads executables for macOS and Windows with LLVM, because they cannot run here. */
import { readFileSync } from "node:fs";
import { installPackage } from "../../scripts/cluster/build/debian.ts";
import { run } from "../../scripts/cluster/process.ts";

/**
 * Returns what llvm-objdump prints about the headers. Throws if the positions and sizes in the headers do not fit the
 * file.
 */
export async function headersOf(file: string): Promise<string> {
  await installPackage("llvm", "/usr/bin/llvm-objdump");
  return (await run("llvm-objdump", ["--private-headers", file])).stdout;
}

/** Splits a Mach-O file at its signature. */
export async function signedParts(file: string): Promise<{ code: Buffer; signature: Buffer }> {
  const found = /LC_CODE_SIGNATURE\s+cmdsize 16\s+dataoff (\d+)\s+datasize (\d+)/.exec(await headersOf(file));
  if (found === null) throw new Error(`${file} has no signature`);
  const [content, start] = [readFileSync(file), Number(found[1])];
  return { code: content.subarray(0, start), signature: content.subarray(start, start + Number(found[2])) };
}
