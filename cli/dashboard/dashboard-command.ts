/** `redis-ha dashboard` opens the handlers' status page in the browser, through a proxy server on this machine. */
import { spawn } from "node:child_process";
import { Command, InvalidArgumentError, Option } from "commander";
import { messageOf } from "../../model/text/error.ts";
import { Problem } from "../exit.ts";
import { runOnCluster, type Target, type TargetFlags, withCluster } from "../target.ts";
import { print, progress } from "../terminal.ts";
import { createPodProxy } from "./dashboard-proxy.ts";
import { startDashboard } from "./dashboard-server.ts";

interface Flags extends TargetFlags {
  port: number;
  open: boolean;
}

export function dashboardCommand(): Command {
  return withCluster(new Command("dashboard"))
    .option("-n, --namespace <name>", "with separate handlers: the namespace to show (default: the context's)")
    .addOption(new Option("--port <port>", "local port").default(0, "any free port").argParser(portNumber))
    .option("--no-open", "only print the address")
    .action((flags: Flags) => runOnCluster(flags, (target) => serve(target, flags)));
}

async function serve(target: Target, flags: Flags): Promise<void> {
  const proxy = createPodProxy(target);
  // Try the page before the browser opens: an error message is more useful than an empty page.
  const opening = proxy.open("/", AbortSignal.timeout(15_000)).catch((error: unknown) => {
    throw new Problem(`the page cannot be reached: ${messageOf(error)}`);
  });
  const first = await progress("looking for the page", opening);
  first.destroy();
  const dashboard = await startDashboard(proxy, flags.port).catch((error: NodeJS.ErrnoException) => {
    throw new Problem(`port ${flags.port} cannot be used (${error.code ?? error.message}); choose another with --port`);
  });
  const address = `http://127.0.0.1:${dashboard.port}/`;
  print(`${address}  (^C ends it)`);
  if (flags.open) openBrowser(address);
  await new Promise<void>((resolve) => {
    process.once("SIGINT", resolve);
    process.once("SIGTERM", resolve);
  });
  await dashboard.close();
}

function portNumber(text: string): number {
  const port = Number(text);
  if (!/^\d{1,5}$/.test(text) || port > 65_535) throw new InvalidArgumentError("use a port, 0 to 65535.");
  return port;
}

const OPENERS: Readonly<Partial<Record<NodeJS.Platform, readonly string[]>>> = {
  darwin: ["open"],
  win32: ["cmd", "/c", "start", ""],
};

/** Tries to open a browser. Errors are ignored, because the user can still open the printed address. */
function openBrowser(address: string): void {
  const [command = "xdg-open", ...args] = OPENERS[process.platform] ?? ["xdg-open"];
  const opening = spawn(command, [...args, address], { stdio: "ignore", detached: true });
  opening.on("error", () => undefined);
  opening.unref();
}
