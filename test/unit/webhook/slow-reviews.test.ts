/** A review that would take long, or has taken long, must leave time for the reviews of other tenants. */
import { expect, onTestFinished, test } from "vitest";
import { review } from "./review.ts";
import { startServed } from "./served.ts";
import { NOW, redisPod } from "./support.ts";

test("an overlong key is refused before the body is parsed, and an equally long value is admitted", async () => {
  const served = await startServed();
  onTestFinished(() => served.close());
  const long = "k".repeat(16_384);
  const post = (nodeSelector: Record<string, string>) =>
    served.client.post("/mutate/pods", review(redisPod(undefined, { nodeSelector })));
  expect(await post({ [long]: "a" })).toMatchObject({ status: 400, body: expect.stringContaining("overlong key") });
  expect((await post({ a: long })).json).toHaveProperty("response.allowed", true);
});

test("after a slow large review, the next large review waits as long", async () => {
  const slowMs = 200;
  const began: number[] = [];
  let isSlow = true;
  const now = (): number => {
    began.push(performance.now());
    if (isSlow) Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, slowMs);
    isSlow = false;
    return NOW;
  };
  const served = await startServed({ now });
  onTestFinished(() => served.close());
  const large = review(redisPod(undefined, { nodeSelector: { a: "v".repeat(200_000) } }));
  await served.client.post("/mutate/pods", large);
  const ofFirst = began.length;
  await served.client.post("/mutate/pods", large);
  expect((began[ofFirst] ?? 0) - (began[0] ?? 0)).toBeGreaterThan(1.9 * slowMs);
});
