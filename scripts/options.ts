/** Reads the command line of an npm script, so that each answers `--help` and a wrong option in the same way. */
import { type ParseArgsOptionDescriptor, parseArgs } from "node:util";

type Options = Readonly<Record<string, ParseArgsOptionDescriptor & { readonly help: string }>>;
type Values<T extends Options> = ReturnType<typeof parseArgs<{ options: T }>>["values"];

function helpText(script: string, what: string, options: Options): string {
  const rows = Object.entries(options).map(([name, { type, help, default: preset }]) => {
    const flag = `--${name}${type === "string" ? " VALUE" : ""}`;
    return `  ${flag.padEnd(22)} ${help}${typeof preset === "string" ? ` (default: ${preset})` : ""}`;
  });
  const usage = `Usage: npm run ${script}${rows.length > 0 ? " -- [options]" : ""}`;
  return [usage, what, rows.join("\n")].join("\n\n").trimEnd();
}

/** Ends the process after `--help`, and with exit code 2 after a wrong option. */
export function readOptions<const T extends Options>(script: string, what: string, options: T): Values<T> {
  if (process.argv.slice(2).some((word) => word === "--help" || word === "-h")) {
    console.log(helpText(script, what, options));
    process.exit(0);
  }
  try {
    return parseArgs({ options }).values;
  } catch (error) {
    console.error(`${(error as Error).message}\n\n${helpText(script, what, options)}`);
    process.exit(2);
  }
}

/** The value of an option that counts something. */
export function countOf(flag: string, text: string | undefined): number {
  if (!/^[1-9]\d*$/.test(text ?? "")) throw new Error(`${flag} needs a whole number above 0`);
  return Number(text);
}
