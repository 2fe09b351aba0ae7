import { afterEach, beforeEach, describe, expect, test, vi } from "vitest";
import type { Kube } from "../../../kube/client.ts";
import { KubeError } from "../../../kube/error.ts";
import { createEventRecorder, type EventInput, type EventRecorder } from "../../../kube/events.ts";
import type { CoreEvent } from "../../../kube/types.ts";
import { silentLog } from "../../../report/log.ts";
import { type FakeApi, startFakeApi } from "./fake-api.ts";

let api: FakeApi;
let nowMs: number;
let dropped: number;
let pauses: number[];

const event = (message = "master is cache-a"): EventInput => ({
  involved: { apiVersion: "v1", kind: "Pod", namespace: "ns", name: "cache-a", uid: "u1" },
  reason: "MasterRouted",
  message,
  type: "Normal",
});
const recorder = (capacity = 256): EventRecorder =>
  createEventRecorder({
    kube: api.kube,
    log: silentLog(),
    now: () => nowMs,
    capacity,
    pause: (ms) => {
      pauses.push(ms);
      return Promise.resolve();
    },
    onDropped: () => {
      dropped += 1;
    },
  });
const written = (): CoreEvent[] => [...api.objects.values()] as CoreEvent[];

beforeEach(async () => {
  api = await startFakeApi();
  nowMs = Date.parse("2026-01-01T00:00:00Z");
  dropped = 0;
  pauses = [];
});
afterEach(() => api.close());

describe("createEventRecorder", () => {
  test("an owner with the UID of an object in another namespace gets its own Event", async () => {
    const events = recorder();
    for (const namespace of ["hostile", "ns"]) {
      events.record({ ...event(), involved: { ...event().involved, namespace } });
      await events.flush();
    }
    expect(written().map(({ metadata }) => metadata?.namespace)).toEqual(["hostile", "ns"]);
  });

  test("writes an Event that kubectl describe shows", async () => {
    const events = recorder();
    events.record(event());
    await events.flush();
    expect(written()).toMatchObject([
      {
        metadata: { namespace: "ns", name: expect.stringMatching(/^cache-a\.[0-9a-f]{16}$/) },
        involvedObject: { kind: "Pod", name: "cache-a", uid: "u1" },
        reason: "MasterRouted",
        message: "master is cache-a",
        count: 1,
        firstTimestamp: "2026-01-01T00:00:00.000Z",
        source: { component: "redis-ha" },
      },
    ]);
  });

  test("repeats within ten minutes raise the count, later ones are new", async () => {
    const events = recorder();
    for (let round = 0; round < 3; round += 1) {
      events.record(event());
      events.record(event());
      await events.flush();
      nowMs += 60_000;
    }
    expect(written()).toMatchObject([{ count: 6, lastTimestamp: "2026-01-01T00:02:00.000Z" }]);
    nowMs += 11 * 60_000;
    events.record(event());
    events.record(event("another text"));
    await events.flush();
    expect(written().map((one) => one.count)).toEqual([6, 1, 1]);
  });

  test("only a limited number of written Events is remembered", async () => {
    const made: string[] = [];
    const kube = {
      create: async () => void made.push("create"),
      mergePatch: async () => void made.push("count"),
    } as unknown as Kube;
    const events = createEventRecorder({ kube, log: silentLog(), now: () => nowMs });
    for (let index = 0; index < 6000; index += 1) {
      events.record(event(`text ${index}`));
      await events.flush();
    }
    events.record(event("text 5999"));
    events.record(event("text 0"));
    await events.flush();
    expect(made.slice(-2)).toEqual(["count", "create"]);
  });

  test("a deleted Event is created again", async () => {
    const events = recorder();
    events.record(event());
    await events.flush();
    api.objects.clear();
    events.record(event());
    await events.flush();
    expect(written()).toMatchObject([{ count: 1 }]);
  });

  test("Events of cluster-wide objects are in the namespace default", async () => {
    const events = recorder();
    events.record({ ...event(), involved: { apiVersion: "v1", kind: "Node", name: "n1" } });
    await events.flush();
    expect(written()[0]?.metadata.namespace).toBe("default");
  });

  test("the queue is bounded and keeps the newest; failures are dropped, not thrown", async () => {
    const events = recorder(3);
    for (let index = 0; index < 10; index += 1) events.record(event(`number ${index}`));
    await events.flush();
    const messages = written().map((one) => one.message);
    expect(messages.slice(-3)).toEqual(["number 7", "number 8", "number 9"]);
    expect(dropped).toBe(10 - messages.length);
    dropped = 0;
    api.fault = (_request, response) => {
      response.writeHead(403).end("{}");
      return true;
    };
    events.record(event("forbidden"));
    await events.flush();
    expect(dropped).toBe(1);
  });

  test("many Events in one namespace do not displace those of another one", async () => {
    const events = recorder(4);
    const other = event("the only one");
    events.record({ ...other, involved: { ...other.involved, namespace: "quiet" } });
    for (let at = 0; at < 20; at += 1) events.record(event(`number ${at}`));
    await events.flush();
    expect(written().map(({ message }) => message)).toContain("the only one");
  });

  test("a server that is busy or closes the connection is asked again after the time that it requests, or with growing delays; then the Event is dropped", async () => {
    const events = recorder();
    let refusals = 3;
    api.fault = (_request, response) => {
      if (refusals === 0) return false;
      refusals -= 1;
      if (refusals === 1) response.destroy();
      else response.writeHead(429, refusals === 2 ? { "retry-after": "3" } : {}).end("{}");
      return true;
    };
    events.record(event());
    await events.flush();
    expect(written()).toMatchObject([{ count: 1 }]);
    expect(pauses).toEqual([3000, 500, 1000]);
    expect(dropped).toBe(0);

    refusals = Number.POSITIVE_INFINITY;
    events.record(event("never"));
    await events.flush();
    expect(dropped).toBe(1);
    expect(pauses.slice(3)).toEqual([250, 500, 1000, 2000, 4000, 8000]);
  });

  test("a throttled namespace waits alone, and its full queue does not prevent the retry of another namespace", async () => {
    const tried: string[] = [];
    const resume: (() => void)[] = [];
    const create = async (_path: string, { metadata }: CoreEvent): Promise<void> => {
      tried.push(metadata.namespace ?? "");
      if (tried.length <= 2) throw new KubeError({ status: 429, reason: "TooManyRequests", message: "limit reached" });
    };
    const pause = () => new Promise<void>((resolve) => resume.push(resolve));
    const events = createEventRecorder({ kube: { create } as unknown as Kube, log: silentLog(), capacity: 4, pause });
    const flood = (): void => {
      for (let at = 0; at < 20; at += 1)
        events.record({ ...event(`number ${at}`), involved: { ...event().involved, namespace: "hostile" } });
    };
    flood();
    await expect.poll(() => resume.length).toBe(1);
    events.record(event());
    flood();
    await expect.poll(() => resume.length).toBe(2);
    resume[1]?.();
    await expect.poll(() => tried).toEqual(["hostile", "ns", "ns"]);
    resume[0]?.();
    await events.flush();
    expect(tried.slice(3)).toEqual(["hostile", "hostile", "hostile"]);
  });

  test("a write with a lost answer does not create a second Event", async () => {
    const events = recorder();
    const create = api.kube.create.bind(api.kube);
    let lost = 0;
    vi.spyOn(api.kube, "create").mockImplementation(async (...given) => {
      const answer = await create(...given);
      if (lost++ === 0) throw new KubeError({ status: 0, reason: "ConnectionFailed", message: "cut" });
      return answer;
    });
    events.record(event());
    await events.flush();
    events.record(event());
    await events.flush();
    expect(written()).toMatchObject([{ count: 2 }]);
    expect(dropped).toBe(0);
  });

  test("repeats while an Event waits are added to its count", async () => {
    const events = recorder();
    let refused = false;
    api.fault = (_request, response) => {
      if (refused) return false;
      refused = true;
      events.record(event());
      response.writeHead(503).end("{}");
      return true;
    };
    events.record(event());
    await events.flush();
    expect(written()).toMatchObject([{ count: 2 }]);
  });

  test("a message has no characters that move the cursor, reverse the text or begin a line", async () => {
    const events = recorder();
    events.record(event("a\u001b[2K\u202eü\nNormal\rb"));
    await events.flush();
    expect(written()[0]?.message).toBe("a?[2K?ü?Normal?b");
  });

  test("a long message is cut between characters, within 1024 bytes", async () => {
    const events = recorder();
    events.record(event("ü".repeat(2000)));
    await events.flush();
    const message = written()[0]?.message ?? "";
    expect(Buffer.byteLength(message)).toBeLessThanOrEqual(1024);
    expect(message).toMatch(/^ü+…$/);
  });
});
