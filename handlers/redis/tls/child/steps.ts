/**
 * Reports each step of the TLS child process to the handlers. A step is one synchronous piece of work for one
 * namespace. The message `enter` is sent before the step begins. If the child process then hangs or crashes, the
 * handlers know which namespace it was working for.
 */
import { createHook, executionAsyncResource } from "node:async_hooks";
import { writeSync } from "node:fs";
import { encode, type Report } from "../messages.ts";

const STDOUT = 1;
/** How long to cache the RSS of this process, in ms. A step cannot allocate much memory in so short a time. */
const MEASURED_MS = 2;

/** Maps each async resource, such as a socket or a timer, to the namespace whose step created it. */
const owners = new WeakMap<object, string>();
/** `depth` counts the nested callbacks of the running step. */
let step: { readonly namespace: string; depth: number } | undefined;
let unsent = "";
let measured = { rss: 0, at: Number.NEGATIVE_INFINITY };

/** Sends a message to the handlers. The messages of a step are sent together when the step ends. */
export function report(message: Report): void {
  unsent += encode(message);
  if (step !== undefined) return;
  // The write blocks while the pipe is full, so messages never pile up in this process.
  for (let bytes = Buffer.from(unsent); bytes.length > 0; ) bytes = bytes.subarray(writeSync(STDOUT, bytes));
  unsent = "";
}

function rss(): number {
  const at = performance.now();
  if (at - measured.at > MEASURED_MS) measured = { rss: process.memoryUsage.rss(), at };
  return measured.rss;
}

function enter(namespace: string | undefined): void {
  if (step !== undefined) step.depth += 1;
  else if (namespace !== undefined) {
    report({ kind: "enter", namespace, rss: rss() });
    step = { namespace, depth: 1 };
  }
}

function leave(): void {
  if (step === undefined || --step.depth > 0) return;
  step = undefined;
  report({ kind: "leave", rss: rss() });
}

/** Runs a step. If `work` throws, the process exits without sending `leave`, so the handlers blame the namespace. */
export function runStep(namespace: string, work: () => void): void {
  enter(namespace);
  work();
  leave();
}

/**
 * Runs each callback that a step has scheduled as a new step of the same namespace. This is needed because Node also
 * calls OpenSSL in such callbacks.
 */
export function followCallbacks(): void {
  createHook({
    init: (_id, _type, _trigger, resource) => step && owners.set(resource, step.namespace),
    before: () => enter(owners.get(executionAsyncResource())),
    after: leave,
  }).enable();
}
