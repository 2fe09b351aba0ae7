/** The Lease that stops an uninstallation. The guide docs/upgrade.md and test/chart/on-cluster.ts show that it does. */
import { expect, onTestFinished, test } from "vitest";
import { writeInUse } from "../../../handlers/in-use.ts";
import { PATH } from "../../../kube/paths.ts";
import { IN_USE_BY } from "../../../model/names.ts";
import { silentLog } from "../../../report/log.ts";
import { startFakeApi } from "../kube/fake-api.ts";

test.for([
  [undefined, "redis-ha-handlers.groups"],
  ["shop", "redis-ha-handlers-shop.groups"],
])("the Lease of the handlers for %s names the groups, and ends with the last one", async ([handlersFor, name]) => {
  const api = await startFakeApi();
  onTestFinished(() => api.close());
  const namesAfter = async (...groups: string[]): Promise<string | undefined> => {
    await writeInUse({ kube: api.kube, log: silentLog(), namespace: "system", handlersFor }, groups);
    return api.objects.get(PATH.leases("system", name))?.metadata?.annotations?.[IN_USE_BY];
  };
  expect(await namesAfter()).toBeUndefined();
  expect(await namesAfter("shop/b")).toBe("shop/b");
  expect(await namesAfter("shop/b", "shop/a")).toBe("shop/a, shop/b");
  expect(await namesAfter("shop/a", "shop/b")).toBe("shop/a, shop/b");
  expect(await namesAfter()).toBeUndefined();
  expect(api.seen.map((line) => line.split(" ")[0]).filter((verb) => verb !== "GET")).toEqual(["POST", "PUT", "PUT", "DELETE"]);
});
