/**
 * Tests that the webhook server stays well below its memory limit when it receives many very large AdmissionReviews at
 * once. The test starts the bundled program with the environment variables from the manifest.
 */

import { once } from "node:events";
import { mkdtempSync } from "node:fs";
import { request } from "node:https";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { drive } from "../../../bench/webhook/load.ts";
import { reviews } from "../../../bench/webhook/reviews.ts";
import { remove, startRedisHa } from "../../../bench/webhook/servers.ts";
import { createAuthority, writePair } from "./certificate.ts";
import { review } from "./review.ts";
import { redisPod } from "./support.ts";

/**
 * The server's peak memory must stay below this value. The server needs 114 to 116 MiB. If it read the bodies of all
 * callers at once, it would need 171 to 200 MiB.
 */
const MAX_MIB = 145;
const CONTAINER_MIB = 256;
const CALLERS = 24;

/** Starts the bundled server, which ends with the test. */
async function start(port: number) {
  const folder = mkdtempSync(join(tmpdir(), "redis-ha-memory-"));
  const authority = await createAuthority();
  writePair(folder, await authority.issue("localhost"));
  const server = await startRedisHa(port, folder, "0");
  onTestFinished(() => {
    server.stop();
    remove(folder);
  });
  return { server, target: { port: server.port, ca: authority.ca } };
}

test("a flood of the largest reviews from many callers stays far below the container's limit", async () => {
  const { server, target } = await start(22_480);
  const [, usual, , largest] = reviews();
  if (usual === undefined || largest === undefined) throw new Error("the benchmark has no such reviews");
  await drive(target, usual.body, { connections: CALLERS, forMs: 1500 });
  const { latenciesMs } = await drive(target, largest.body, { connections: CALLERS, forMs: 4000 });
  const { mostMiB } = server.memory();
  console.log(`${latenciesMs.length} reviews of ${largest.name} from ${CALLERS} callers: ${mostMiB.toFixed(0)} MiB at most`);
  expect(latenciesMs.length).toBeGreaterThanOrEqual(CALLERS);
  expect(mostMiB).toBeLessThan(MAX_MIB);
}, 60_000);

test("callers that do not read their long answers cannot fill the heap", async () => {
  const { server, target } = await start(22_490);
  // The webhook's patch contains the command, so a long command makes a long answer.
  const containers = [{ name: "redis", image: "redis:7", command: ["a".repeat(5_500_000)] }];
  const body = JSON.stringify(review(redisPod(undefined, { containers })));
  const options = { ...target, host: "127.0.0.1", servername: "localhost", method: "POST", path: "/mutate/pods" };
  for (let caller = 0; caller < CALLERS; caller += 1) {
    const call = request({ ...options, headers: { "content-type": "application/json" } }).end(body);
    const [answer] = await once(call, "response");
    // The server may close the connections of earlier callers.
    call.on("error", () => undefined);
    expect(answer).toHaveProperty("statusCode", 200);
    expect(Number(answer.headers["content-length"]), "a long answer, not a denial").toBeGreaterThan(5_500_000);
  }
  const { mostMiB } = server.memory();
  console.log(`${CALLERS} unread answers: ${mostMiB.toFixed(0)} MiB at most`);
  expect(mostMiB).toBeLessThan(CONTAINER_MIB);
}, 60_000);
