/** Watch events wait while their namespace is over its CPU time budget. Events of other namespaces do not wait. */
import { expect, onTestFinished, test, vi } from "vitest";
import { identityOf, MAX_WAITING, paceEvents } from "../../../kube/limits/event-pace.ts";
import { PATH } from "../../../kube/paths.ts";
import { keyOf } from "../../../kube/types.ts";
import { watchObjects } from "../../../kube/watch.ts";
import { silentLog } from "../../../report/log.ts";
import { startFakeApi } from "./fake-api.ts";

const WAIT_MS = 3_600_000;

/** Events of the namespace "calm" never wait. All other events wait until `drain` moves the fake clock forward. */
function newPace() {
  vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout"] });
  onTestFinished(() => void vi.useRealTimers());
  const charged: string[] = [];
  const pace = paceEvents((namespace) => ({
    waitMs: () => (namespace === "calm" ? 0 : WAIT_MS),
    charge: (work) => {
      charged.push(namespace);
      work();
    },
  }));
  return { pace, charged, drain: () => vi.advanceTimersByTime(10 * WAIT_MS) };
}

async function startWatch() {
  const api = await startFakeApi();
  const { pace, ...rest } = newPace();
  const events: string[] = [];
  const watch = watchObjects({
    kube: api.kube,
    path: PATH.pods(),
    log: silentLog(),
    silentMs: 100 * WAIT_MS,
    pace,
    onEvent: (type, object) => void events.push(`${type} ${keyOf(object)} ${object.metadata?.resourceVersion}`),
  });
  onTestFinished(async () => {
    watch.stop();
    await api.close();
  });
  await vi.waitFor(() => expect(api.watches()).toBe(1));
  let version = 200;
  const send = (type: string, namespace: string, name: string, spec = {}): void =>
    api.sendLine(JSON.stringify({ type, object: { metadata: { name, namespace, resourceVersion: String(++version) }, spec } }));
  return { api, watch, events, send, ...rest };
}

test("a later event of another namespace comes first, and only the newest event of an object is parsed", async () => {
  const { events, send, charged, drain } = await startWatch();
  send("ADDED", "busy", "a");
  send("ADDED", "busy", "b");
  send("ADDED", "busy", "gone");
  send("MODIFIED", "busy", "a");
  send("DELETED", "busy", "gone");
  send("ADDED", "calm", "c");
  await vi.waitFor(() => expect(events).toEqual(["ADDED calm/c 206"]));
  drain();
  expect(events.slice(1)).toEqual(["ADDED busy/a 204", "ADDED busy/b 202"]);
  expect(charged).toEqual(["busy", "calm", "busy", "busy"]);
});

test("a deletion does not wait, and discards the waiting event of its object", async () => {
  const { watch, events, send, drain } = await startWatch();
  send("ADDED", "busy", "a");
  send("ADDED", "calm", "c");
  await vi.waitFor(() => expect(events).toHaveLength(1));
  drain();
  send("MODIFIED", "busy", "a");
  send("DELETED", "busy", "a");
  await vi.waitFor(() => expect(events.at(-1)).toBe("DELETED busy/a 204"));
  drain();
  expect([...watch.items().keys()]).toEqual(["calm/c"]);
});

test("an object whose event was dropped is outdated until a list replaces it", async () => {
  const { api, watch, events, send, drain } = await startWatch();
  send("ADDED", "busy", "a");
  send("ADDED", "calm", "c");
  await vi.waitFor(() => expect(events).toHaveLength(1));
  drain();
  expect(watch.outdatedForMs("busy/a")).toBe(0);
  send("MODIFIED", "busy", "a", { large: "x".repeat(MAX_WAITING) });
  send("MODIFIED", "calm", "c");
  await vi.waitFor(() => expect(events).toHaveLength(3));
  drain();
  await vi.waitFor(() => expect(watch.outdatedForMs("busy/a")).toBeGreaterThan(0));
  expect(watch.outdatedForMs("calm/c")).toBe(0);
  api.objects.set(`${PATH.pods()}/a`, { metadata: { namespace: "busy", name: "a", resourceVersion: "203" } });
  api.sendLine(JSON.stringify({ type: "ERROR", object: { code: 410, reason: "Expired" } }));
  await vi.waitFor(() => expect(events).toContain("MODIFIED busy/a 203"));
  expect(watch.outdatedForMs("busy/a")).toBe(0);
});

test("an event that has waited since before a new list does not add a deleted object", async () => {
  const { api, events, send, drain } = await startWatch();
  send("ADDED", "busy", "a");
  api.putSilently(`${PATH.pods()}/c`, { metadata: { namespace: "calm", name: "c" } });
  api.sendLine(JSON.stringify({ type: "ERROR", object: { code: 410, reason: "Expired" } }));
  await vi.waitFor(() => expect(events).toHaveLength(1));
  drain();
  expect(events).toEqual([expect.stringContaining("calm/c")]);
});

test("an object with an overlong or invalid name is ignored, in an event and in a list", async () => {
  const { api, watch, events, send } = await startWatch();
  const name = "x".repeat(254);
  for (const one of [name, "\ufffd", "c"]) send("ADDED", "calm", one);
  await vi.waitFor(() => expect(events).toEqual(["ADDED calm/c 203"]));
  for (const one of [name, "d"]) api.putSilently(`${PATH.pods()}/${one}`, { metadata: { namespace: "calm", name: one } });
  api.sendLine(JSON.stringify({ type: "ERROR", object: { code: 410, reason: "Expired" } }));
  await vi.waitFor(() => expect([...watch.items().keys()]).toEqual(["calm/d"]));
});

test("if too many characters wait, the namespace with the most loses its oldest event", () => {
  const { pace, drain } = newPace();
  const applied: string[] = [];
  const send = (namespace: string, key: string, length: number): void =>
    pace({ namespace, key, line: "x".repeat(length), apply: () => applied.push(key) });
  send("small", "first", 100);
  for (const key of ["a", "b", "b", "c"]) send("large", key, MAX_WAITING / 3);
  drain();
  expect(applied.sort()).toEqual(["b", "c", "first"]);
});

test("a name cannot forge the namespace of an event, and the rest of the line is not parsed", () => {
  const metadata = { name: '","namespace":"other","resourceVersion":"1"', namespace: "own", resourceVersion: "7" };
  const start = JSON.stringify({ type: "ADDED", object: { kind: "PodDisruptionBudget", metadata } }).slice(0, -3);
  expect(identityOf(`${start},"labels":not JSON`)).toEqual(metadata);
});
