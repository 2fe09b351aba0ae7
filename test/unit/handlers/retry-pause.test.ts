/** Tests the backoff before the handlers reconnect to a Redis or Sentinel. */
import { expect, test } from "vitest";
import { RetryPause } from "../../../handlers/redis/retry-pause.ts";

test("redis-ha connects less and less often to a server that ends each connection after the TLS handshake", () => {
  const pause = new RetryPause();
  const pauses = Array.from({ length: 24 }, () => pause.next(false, undefined, true));
  expect(pauses.slice(0, 8)).toEqual([0, 20, 50, 100, 200, 200, 500, 500]);
  expect(pauses.slice(-5)).toEqual([500, 1000, 5000, 15_000, 15_000]);
  pause.renewed();
  expect(pause.next(false, undefined, true)).toBeLessThan(1000);
});

test("redis-ha connects twice a second to a server that takes long to restart", () => {
  const pause = new RetryPause();
  const pauses = Array.from({ length: 100 }, () => pause.next(false, undefined, false));
  expect(Math.max(...pauses)).toBe(500);
});

test("connections of some seconds do not end the long pauses after TLS handshakes", () => {
  const pause = new RetryPause();
  const pauses = Array.from({ length: 24 }, () => {
    pause.answered();
    return pause.next(false, 3000, true);
  });
  expect(pauses.slice(-4)).toEqual([1000, 5000, 15_000, 15_000]);
});

test("a connection that lasted ends the long pauses", () => {
  const pause = new RetryPause();
  for (let attempt = 0; attempt < 24; attempt += 1) pause.next(false, undefined, true);
  pause.answered();
  expect(pause.next(false, 60_000, true)).toBe(0);
});
