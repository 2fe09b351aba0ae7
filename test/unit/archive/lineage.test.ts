import { expect, test } from "vitest";
import { listCatalog } from "../../../archive/read/objects.ts";
import { report } from "../../../archive/read/report.ts";
import { type ArchiveWish, archiveSource } from "../../../archive/read/source.ts";
import { storeOrigin } from "../../../archive/record/origin.ts";
import { type Lineage, type Order, orderCommand, parseOrder } from "../../../model/archive/archiver.ts";
import { NEVER, Recorded, restored, START, StoreStandIn } from "./recorded.ts";

const HOUR = 3_600_000;

const lineage = async (store: StoreStandIn, wish: ArchiveWish): Promise<Lineage | undefined> =>
  (await archiveSource(store, wish).plan(NEVER)).lineage;

const rivals = async (store: StoreStandIn, owner: string): Promise<string[] | undefined> =>
  (await lineage(store, { owner }))?.rivals.map(({ name }) => name);

/** Runs the group for two writes, with a replication ID of its own. */
async function run(store: StoreStandIn, owner: string, hour: number, parent?: Recorded, source = ""): Promise<Recorded> {
  const group = new Recorded(store, owner, START + hour * HOUR);
  for (let count = 0; count < hour; count++) group.failOver(0);
  const { name = "", until = 0 } = parent?.history ?? {};
  if (parent || source) await storeOrigin(store, { history: owner, time: group.now, parent: name, until, source });
  return await (await group.start()).work(1_000, 1_000);
}

test("a group gets the history that has continued its own, also through a third site", async () => {
  const store = new StoreStandIn();
  const away = await run(store, "away", 1, await run(store, "home", 0));
  expect(await restored(store, { owner: "home" })).toBe(away.data);
  const third = await run(store, "third", 2, away);
  expect(await restored(store, { owner: "home" })).toBe(third.data);
  expect(await lineage(store, { owner: "home" })).toMatchObject({ own: { name: "home" }, rivals: [], apart: [] });
});

test("after its return, every group gets its data, and the time at the other site stays restorable", async () => {
  const store = new StoreStandIn();
  const away = await run(store, "away", 1, await run(store, "home", 0));
  const back = await run(store, "home", 2, away);
  for (const owner of ["home", "away", "new"]) {
    expect(await restored(store, { owner })).toBe(back.data);
    expect(await restored(store, { owner, time: away.history.until })).toBe(away.data);
    expect(await rivals(store, owner)).toEqual([]);
  }
  expect(await report(store, { owner: "home", verify: true })).toMatchObject({
    shared: undefined,
    problems: [],
    periods: [{}, { until: away.history.until }, {}],
  });
});

test("a standby follows the group back home", async () => {
  const store = new StoreStandIn();
  const away = await run(store, "away", 1, await run(store, "home", 0));
  const plan = await archiveSource(store, { follow: true }).plan(NEVER);
  await run(store, "home", 2, away);
  await expect(Array.fromAsync(plan.commands(NEVER, NEVER))).rejects.toMatchObject({ problem: "new-base" });
});

test("a return that was lost before its base does not count", async () => {
  const store = new StoreStandIn();
  const away = await run(store, "away", 1, await run(store, "home", 0));
  await storeOrigin(store, { history: "home", time: START + 2 * HOUR, parent: "away", until: away.history.until, source: "" });
  const catalog = await listCatalog(store);
  expect(catalog.shared(catalog.named("home")), "no warning while it stores that base").toBeUndefined();
  expect(await restored(store, { owner: "away" })).toBe(away.data);
  expect(await restored(store, { owner: "home" })).toBe(away.data);
});

test("a later history of unknown origin is a rival", async () => {
  const store = new StoreStandIn();
  await run(store, "home", 0);
  await run(store, "away", 1);
  expect(await rivals(store, "home")).toEqual(["home", "away"]);
  expect(await lineage(store, { owner: "new" })).toMatchObject({ played: { name: "away" }, apart: [{ name: "home" }] });
});

test("writes at both sites need one choice", async () => {
  const store = new StoreStandIn();
  const home = await run(store, "home", 0);
  const away = await run(store, "away", 1, home);
  await home.work(2 * HOUR);
  expect(await rivals(store, "home")).toEqual(["home", "away"]);
  expect(await rivals(store, "away")).toEqual(["away", "home"]);
  await expect(restored(store, { owner: "new" })).rejects.toMatchObject({ lineage: { rivals: [{}, {}] } });
  expect((await report(store, { owner: "home" })).shared).not.toMatch(/delete|Nothing is lost/);
  expect(await restored(store, { owner: "home", history: "away" })).toBe(away.data);
  await expect(restored(store, { history: "typo" })).rejects.toThrow("no history typo");
  expect(await rivals(new StoreStandIn(store.objects, "home"), "home")).toEqual([]);
  await run(store, "home", 3);
  expect(await lineage(store, { owner: "home" })).toMatchObject({ rivals: [], apart: [{ name: "away" }] });
});

test("the archive of a clone knows its source, also after the retention", async () => {
  const clone = Object.assign(await run(new StoreStandIn(), "clone", 0, undefined, "aa"), { retentionMs: HOUR });
  await clone.base();
  await (await clone.work(9 * HOUR)).keepUp();
  const differs = async (sourceHash: string): Promise<unknown> =>
    (await lineage(clone.store, { owner: "new", sourceHash }))?.hasOtherSource;
  expect([await differs("aa"), await differs("bb"), await differs("")]).toEqual([false, true, false]);
});

test("the order to play one history reaches the archiver", () => {
  const order: Order = { kind: "play", id: "r", source: "archive", owner: "home", history: "123" };
  expect(parseOrder(orderCommand(order))).toEqual(order);
});
