/** The origin of a restore, from one archiver's process through MinIO to another. */
import { expect, test } from "vitest";
import { ARCHIVER_ENV } from "../../model/settings/archive-settings.ts";
import { OWNER, Pods, storeEnv } from "./lib/pods.ts";
import { startStore } from "./lib/stores.ts";

test("a group is offered the history that began with its data, and learns that its source has changed", async () => {
  await using store = await startStore();
  await using pods = new Pods("redis 8.8");
  const [env, master] = [storeEnv(store), await pods.start()];
  const home = await pods.pod({ env: { ...env, [ARCHIVER_ENV.fromTime]: "2026-01-01T00:00:00Z" } }, master);
  await master.call("SET", "home", 1);
  await home.order({ kind: "record", owner: "home" });
  await home.stored(master);
  await home.order({ kind: "stop" });
  await home.until("the stop", ({ recording }) => recording === undefined);

  const away = await pods.pod({ env });
  await away.restore("archive");
  await (await pods.pod({ env }, away.server)).record();

  await home.order({ kind: "play", id: "back", source: "archive", owner: "home" });
  const { lineage } = await home.reach("ready");
  expect(lineage).toMatchObject({ played: { name: OWNER }, own: { name: "home" }, rivals: [], hasOtherSource: true });
  await home.order({ kind: "play", id: "chosen", source: "archive", owner: "home", history: "home" });
  expect((await home.reach("ready")).lineage).toMatchObject({ played: { name: "home" }, apart: [{ name: OWNER }] });
});
