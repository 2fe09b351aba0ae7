/** A sentinel must not watch its group under two names: it would hold two elections (docs/design/security.md). */
import { expect, onTestFinished, test } from "vitest";
import { REDIS_PORT } from "../../model/names.ts";
import { serverBinary } from "../servers/supported.ts";
import { Handlers } from "./handlers.ts";
import { PASSWORD, Sandbox } from "./sandbox.ts";
import { until } from "./wait.ts";

test("a sentinel forgets a former name of its group, and keeps the masters of other groups", async () => {
  const sandbox = await Sandbox.make(await serverBinary("redis 7.0"));
  onTestFinished(() => sandbox.close());
  const pod = await sandbox.pod("0");
  await sandbox.publish([pod]);
  const handlers = await Handlers.make([pod], PASSWORD);
  onTestFinished(() => handlers.close());
  pod.startSentinel();
  pod.startRedis([]);
  await until("a master that the sentinel knows", async () => (await pod.monitored()).ip === pod.ip);
  const monitor = (name: string, ip: string) => pod.callSentinel("sentinel", "monitor", name, ip, String(REDIS_PORT), "1");
  expect(await monitor("stranger", "127.0.0.99")).toEqual(["OK"]);
  expect(await monitor("mymaster", pod.ip)).toEqual(["OK"]);
  const known = async (name: string): Promise<boolean> =>
    !(await pod.callSentinel("sentinel", "ckquorum", name)).join().includes("No such master");
  await until("the former name to be removed", async () => !(await known("mymaster")));
  expect(await known("stranger")).toBe(true);
  expect((await pod.monitored()).ip).toBe(pod.ip);
});
