/**
 * Tests the webhook's request queue. A request waits for its turn before the webhook reads the whole body, which limits
 * memory use. The tests with a real server send large AdmissionReviews from many callers. Some callers disconnect or
 * never send the whole body.
 */
import { once } from "node:events";
import type { AddressInfo } from "node:net";
import { type ConnectionOptions, connect as connectTls, type TLSSocket } from "node:tls";
import { afterEach, beforeEach, describe, expect, test, vi } from "vitest";
import { FIRST_BYTES } from "../../../webhook/http/namespace.ts";
import { createTurns, type Turn } from "../../../webhook/http/turns.ts";
import type { JsonObject } from "../../../webhook/json.ts";
import { connect } from "./client.ts";
import { review } from "./review.ts";
import { type Served, startServed } from "./served.ts";
import { redisPod } from "./support.ts";

/** The beginning of a body. The webhook reads this many bytes, to find the namespace, before it queues the request. */
const BEGINNING = "{".padEnd(FIRST_BYTES);

describe("turns", () => {
  beforeEach(() => void vi.useFakeTimers());
  afterEach(() => void vi.useRealTimers());

  const MAX_DELAY_MS = 1000;
  /**
   * Requests one turn for each size in bytes, and records the order in which the turns begin. `room` is the total byte
   * limit, and `share` is the limit per caller. `addresses` has one letter per turn: "aab" means callers a, a and b.
   */
  function taken(room: number, sizes: readonly number[], addresses = "", share = room): { begun: number[]; turns: Turn[] } {
    const take = createTurns(room, MAX_DELAY_MS, share);
    const begun: number[] = [];
    const turns = sizes.map((bytes, index) => {
      const turn = take(bytes, addresses[index] ?? "", "shop");
      if (turn.begun === undefined) begun.push(index);
      else void turn.begun.then(() => begun.push(index));
      return turn;
    });
    return { begun, turns };
  }

  test("begin at once while there is room, then in the order of arrival", async () => {
    const { begun, turns } = taken(10, [4, 6, 5, 1]);
    expect(begun).toEqual([0, 1]);
    turns[0]?.end();
    await vi.advanceTimersByTimeAsync(0);
    // The last turn would fit, but small requests must not delay a large request for ever.
    expect(begun).toEqual([0, 1]);
    turns[1]?.end();
    await vi.advanceTimersByTimeAsync(0);
    expect(begun).toEqual([0, 1, 2, 3]);
  });

  test("a request that is larger than the room runs alone", async () => {
    const { begun, turns } = taken(10, [50, 1]);
    expect(begun).toEqual([0]);
    turns[0]?.end();
    await vi.advanceTimersByTimeAsync(0);
    expect(begun).toEqual([0, 1]);
  });

  test("ending a turn twice frees its room once", async () => {
    const { begun, turns } = taken(10, [10, 10, 10]);
    turns[0]?.end();
    turns[0]?.end();
    await vi.advanceTimersByTimeAsync(0);
    expect(begun).toEqual([0, 1]);
  });

  test("one caller gets only its share of the room", async () => {
    const { begun, turns } = taken(10, [2, 2, 2, 4], "aaab", 4);
    expect(begun).toEqual([0, 1, 3]);
    turns[0]?.end();
    await vi.advanceTimersByTimeAsync(0);
    expect(begun).toEqual([0, 1, 3, 2]);
  });

  test("a caller with many requests does not delay another one for longer than one turn", async () => {
    const { begun, turns } = taken(10, [10, 10, 10, 10], "aaab");
    turns[0]?.end();
    await vi.advanceTimersByTimeAsync(0);
    expect(begun).toEqual([0, 3]);
  });

  test("a namespace whose only request gives up waiting does not block the other namespaces", async () => {
    const take = createTurns(10, MAX_DELAY_MS);
    const [first, gone, last] = ["shop", "blog", "shop"].map((namespace) => take(10, "a", namespace));
    gone?.end();
    first?.end();
    await expect(last?.begun).resolves.toBeUndefined();
  });

  test("a request that gives up waiting is skipped", async () => {
    const { begun, turns } = taken(10, [10, 10, 10]);
    turns[1]?.end();
    turns[0]?.end();
    await vi.advanceTimersByTimeAsync(0);
    expect(begun).toEqual([0, 2]);
  });

  test("a slow request delays the others no longer than the limit, and its end does not free the room again", async () => {
    const { begun, turns } = taken(10, [10, 10, 10]);
    await vi.advanceTimersByTimeAsync(MAX_DELAY_MS);
    expect(begun).toEqual([0, 1]);
    turns[0]?.end();
    await vi.advanceTimersByTimeAsync(0);
    expect(begun).toEqual([0, 1]);
  });
});

/** Any pod can open idle connections that announce a large body. Such connections must not block other callers. */
test("a usual review is answered beside many connections of another address that never send their whole body", async () => {
  const { webhook, authority, client, close } = await startServed({ maxDelayMs: 600_000, bodyMs: 600_000 });
  const { port } = webhook.app.server.address() as AddressInfo;
  const idle = Array.from({ length: 40 }, () =>
    connectTls({ host: "localhost", port, ca: authority.ca, localAddress: "127.0.0.2", family: 4 } as ConnectionOptions),
  );
  let begun = 0;
  const all = new Promise<void>((resolve) => webhook.app.server.on("request", () => ++begun === idle.length && resolve()));
  for (const socket of idle) {
    socket.on("error", () => undefined);
    socket.write(
      `POST /mutate/pods HTTP/1.1\r\nhost: x\r\ncontent-type: application/json\r\ncontent-length: ${2 ** 17}\r\n\r\n${BEGINNING}`,
    );
  }
  await all;
  expect((await client.post("/mutate/pods", review(redisPod()))).status).toBe(200);
  for (const socket of idle) socket.destroy();
  await close();
});

describe("large reviews", () => {
  const MIB = 1024 * 1024;
  let served: Served;
  beforeEach(async () => {
    served = await startServed();
  });
  afterEach(async () => await served.close());

  const largeReview = (bytes = 1.5 * MIB): JsonObject => {
    const pod = redisPod();
    return review({
      ...pod,
      metadata: { ...(pod.metadata as object), managedFields: [{ big: "x".repeat(bytes) }] },
    } as JsonObject);
  };
  /** Announces a large body, and sends only its beginning. */
  async function begin({ webhook, authority } = served): Promise<TLSSocket> {
    const { port } = webhook.app.server.address() as AddressInfo;
    const socket = connectTls({ host: "localhost", port, ca: authority.ca });
    socket.on("error", () => undefined);
    const reached = once(webhook.app.server, "request");
    socket.write(
      `POST /mutate/pods HTTP/1.1\r\nhost: localhost\r\ncontent-type: application/json\r\ncontent-length: ${2 * MIB}\r\n\r\n${BEGINNING}`,
    );
    await reached;
    return socket;
  }

  test("from many callers at once are all answered", async () => {
    const callers = Array.from({ length: 6 }, () => connect(served.webhook, served.authority.ca));
    const answers = await Promise.all(callers.map(({ post }) => post("/mutate/pods", largeReview())));
    for (const caller of callers) caller.close();
    expect(answers.map(({ status }) => status)).toEqual(answers.map(() => 200));
    expect(answers.every(({ body }) => body.includes('"patchType":"JSONPatch"'))).toBe(true);
  });

  test("are answered although another one was begun and does not go on; normal reviews do not wait", async () => {
    const slow = await begin();
    const other = connect(served.webhook, served.authority.ca);
    const order: string[] = [];
    const one = async (name: string, answer: Promise<{ readonly status: number }>): Promise<void> => {
      expect((await answer).status).toBe(200);
      order.push(name);
    };
    await Promise.all([
      one("large", other.post("/mutate/pods", largeReview())),
      one("usual", served.client.post("/mutate/pods", review(redisPod()))),
    ]);
    expect(order).toEqual(["usual", "large"]);
    other.close();
    slow.destroy();
  });

  describe("with a very long limit, so that a turn that is never ended would block the server", () => {
    let unhurried: Served;
    beforeEach(async () => {
      unhurried = await startServed({ maxDelayMs: 600_000, bodyMs: 600_000 });
    });
    afterEach(async () => await unhurried.close());

    test("a caller that disconnects during reading or waiting frees its turn", async () => {
      const gone = [await begin(unhurried), await begin(unhurried), await begin(unhurried)];
      for (const socket of gone) socket.destroy();
      expect((await unhurried.client.post("/mutate/pods", largeReview())).status).toBe(200);
    });

    test("refused requests free their turn", async () => {
      for (let time = 0; time < 3; time += 1)
        expect((await unhurried.client.post("/mutate/pods", "{".repeat(1.5 * MIB))).status).toBe(400);
      expect((await unhurried.client.post("/mutate/pods", largeReview())).status).toBe(200);
    });
  });
});
