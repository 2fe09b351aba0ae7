/**
 * `npm run demo:record` runs the demo, and saves its standard output as an SVG image for the README. The demo's cluster
 * keeps running afterwards.
 */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { PROJECT } from "../cluster/paths.ts";
import { readOptions } from "../options.ts";
import { type Printed, terminalSvg } from "./terminal-svg.ts";

readOptions("demo:record", "Runs the demo, and saves its output as docs/demo.svg.", {});

const PICTURE = "docs/demo.svg";

const demo = spawn("npm", ["run", "--silent", "demo"], {
  cwd: PROJECT,
  env: { ...process.env, NO_COLOR: undefined, FORCE_COLOR: "1" },
  stdio: ["ignore", "pipe", "inherit"],
});
const lines: Printed[] = [{ ms: 0, text: "$ npm run demo" }];
createInterface(demo.stdout).on("line", (text) => {
  console.log(text);
  lines.push({ ms: performance.now(), text });
});
const [code] = await once(demo, "close");
if (code !== 0) throw new Error(`the demo failed, so ${PICTURE} is not changed`);
writeFileSync(join(PROJECT, PICTURE), terminalSvg("npm run demo, recorded by npm run demo:record", lines));
console.log(`\nwrote ${PICTURE} after ${Math.round(performance.now() / 1000)} s`);
