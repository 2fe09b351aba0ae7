/** Checks that one tenant's CPU-heavy AdmissionReviews do not starve the reviews of other tenants. */
import { expect, onTestFinished, test, vi } from "vitest";
import { connect } from "./client.ts";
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
  const withManyCommas = { [long]: ",".repeat(30_000) };
  expect(await post(withManyCommas)).toMatchObject({ status: 400, body: expect.stringContaining("overlong key") });
  expect((await post({ a: long })).json).toHaveProperty("response.allowed", true);
});

/** Starts a server whose first review takes 700 ms of CPU time. `answered` lists the namespaces of its answers. */
async function withCostlyFirstReview() {
  let isCostly = true;
  const now = (): number => {
    const before = process.threadCpuUsage();
    while (isCostly && process.threadCpuUsage(before).user < 700_000) Math.sqrt(Math.random());
    isCostly = false;
    return NOW;
  };
  const served = await startServed({ now });
  onTestFinished(() => served.close());
  const answered: string[] = [];
  const post = async (namespace: string, client = served.client): Promise<void> => {
    const body = JSON.stringify(review(redisPod())).replace(/"namespace":"[^"]*"/, `"namespace":"${namespace}"`);
    expect((await client.post("/mutate/pods", body)).status).toBe(200);
    answered.push(namespace);
  };
  vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout"] });
  onTestFinished(() => void vi.useRealTimers());
  return { served, answered, post };
}

test("after a costly review, the next review of that namespace waits, and that of another namespace does not", async () => {
  const { answered, post } = await withCostlyFirstReview();
  await post("evil");
  const paused = post("evil");
  await post("shop");
  // The webhook may have paused `shop` too, if its first review was slow on a cold machine. Advance the time past that
  // short pause. The namespace `evil` stays paused.
  vi.advanceTimersByTime(500);
  await post("shop");
  vi.advanceTimersByTime(2000);
  await paused;
  expect(answered).toEqual(["evil", "shop", "shop", "evil"]);
});

test("a caller that names a new namespace in each review waits after a costly review, if another caller has connected", async () => {
  const { served, answered, post } = await withCostlyFirstReview();
  const stranger = connect(served.webhook, served.authority.ca, { localAddress: "127.0.0.2", family: 4 });
  onTestFinished(() => stranger.close());
  // The webhook throttles a caller only for 1 s after another caller has connected. Make the clock count CPU time, so
  // that this second does not run out early on a busy machine.
  const clock = vi.spyOn(performance, "now").mockImplementation(() => process.threadCpuUsage().user / 1000);
  onTestFinished(() => clock.mockRestore());
  await served.client.post("/mutate/pods", {});
  await post("first", stranger);
  const paused = post("second", stranger);
  for (let round = 0; round < 2; round += 1) {
    vi.advanceTimersByTime(300);
    await post("shop");
  }
  vi.advanceTimersByTime(2000);
  await paused;
  expect(answered).toEqual(["first", "shop", "shop", "second"]);
});

test.each([
  { "x-forwarded-uri": "/api/v1/namespaces/evil/pods/https:ended:8443/proxy/mutate/pods" },
  { "x-forwarded-uri": "/mutate/pods" },
  { connection: "keep-alive, xUPGRADEx" },
  { connection: "Upgrade", upgrade: "websocket" },
])("a request through the API server's proxy is refused, because its caller can forge the namespace: %o", async (headers) => {
  const served = await startServed();
  onTestFinished(() => served.close());
  expect((await served.client.post("/mutate/pods", review(redisPod()), headers)).status).toBe(403);
});
