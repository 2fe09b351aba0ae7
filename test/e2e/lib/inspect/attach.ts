/**
 * Pauses the handlers' Node process at one step of a failover or a hand-over, with a conditional breakpoint. stop-at.ts
 * opens the inspector of the process with SIGUSR1, and runs this script in the pod's network namespace. So the shipped
 * program needs no test hooks.
 */
import { stdin, stdout } from "node:process";
import { createInterface } from "node:readline";
import { setTimeout as sleep } from "node:timers/promises";

const INSPECTOR = "http://127.0.0.1:9229/json/list";
const OPEN_MS = 10_000;
/**
 * Matches the method Stopwatch.mark (handlers/act/keep-timeline.ts) in the bundle. Every step calls this method. The
 * pattern captures the name of the parameter, because the bundler may rename it.
 */
const MARK = /\bmark\((\w+)\)\s*\{\s*/;

interface Message {
  readonly id?: number;
  readonly method?: string;
  readonly params?: { readonly url?: string; readonly scriptId?: string };
  readonly result?: { readonly scriptSource?: string };
  readonly error?: { readonly message: string };
}

// Usage: `node attach.ts KIND STEP`. KIND is failover or handover. STEP is a step name, such as promoted.
// The script prints "armed" when the breakpoint is set, and "reached" when it is hit.
// The input line "resume" lets the process continue.
const [kind, step] = process.argv.slice(2);
const socket = new WebSocket(await debuggerUrl());
const waiting = new Map<number, { resolve: (result: Message["result"]) => void; reject: (error: Error) => void }>();
let lastId = 0;

socket.addEventListener("close", () => process.exit(0));
socket.addEventListener("message", ({ data }) => {
  const message = JSON.parse(String(data)) as Message;
  const asked = message.id === undefined ? undefined : waiting.get(message.id);
  if (message.error !== undefined) asked?.reject(new Error(message.error.message));
  else asked?.resolve(message.result);
  if (message.method === "Debugger.paused") stdout.write("reached\n");
  const { url = "", scriptId } = message.params ?? {};
  if (message.method === "Debugger.scriptParsed" && url.startsWith("redis-ha/") && scriptId !== undefined)
    void arm(scriptId, url);
});
await new Promise((resolve) => socket.addEventListener("open", resolve));
createInterface({ input: stdin }).on("line", () => void ask("Debugger.disable"));
await ask("Debugger.enable");

function ask(method: string, params: object = {}): Promise<Message["result"]> {
  lastId += 1;
  const id = lastId;
  return new Promise((resolve, reject) => {
    waiting.set(id, { resolve, reject });
    socket.send(JSON.stringify({ id, method, params }));
  });
}

async function arm(scriptId: string, url: string): Promise<void> {
  const source = (await ask("Debugger.getScriptSource", { scriptId }))?.scriptSource ?? "";
  const found = MARK.exec(source);
  // Only one part of the bundle has it.
  if (found === null) return;
  // The bundle is minified, so the breakpoint needs the column of the first statement.
  const before = source.slice(0, found.index + found[0].length).split("\n");
  const lineNumber = before.length - 1;
  const columnNumber = before.at(-1)?.length ?? 0;
  const condition = `${found[1]} === ${JSON.stringify(step)} && this.timeline.kind === ${JSON.stringify(kind)}`;
  await ask("Debugger.setBreakpointByUrl", { url, lineNumber, columnNumber, condition });
  stdout.write("armed\n");
}

/** Returns the inspector's WebSocket URL. Retries, because the inspector opens a moment after SIGUSR1. */
async function debuggerUrl(): Promise<string> {
  const deadline = performance.now() + OPEN_MS;
  for (;;) {
    try {
      const [target] = (await (await fetch(INSPECTOR)).json()) as { webSocketDebuggerUrl: string }[];
      if (target === undefined) throw new Error("the inspector lists no target");
      return target.webSocketDebuggerUrl;
    } catch (error) {
      if (performance.now() > deadline) throw error;
    }
    await sleep(50);
  }
}
