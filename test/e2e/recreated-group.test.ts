import { join } from "node:path";
import { expect } from "vitest";
import { EXAMPLES } from "../../scripts/driver/k8s.ts";
import { waitUntil } from "../../scripts/driver/wait.ts";
import { test } from "./lib/scenario.ts";

test("a group that was removed completely can be created again under the same name", async ({ k8s, space }) => {
  const group = space.group();
  await space.apply({ file: join(EXAMPLES, "quickstart.yaml") });
  await waitUntil("a ready group", 30_000, async () => await group.ready({ replicas: 2, sentinels: 3 }));
  const password = await group.password();
  const inside = ["-n", space.namespace];
  await k8s.kubectl([...inside, "delete", "deployment", "cache", "--wait=false"]);
  // Do not force the deletion. The old sentinels would keep running and give the new group the old master's address.
  await k8s.kubectl([...inside, "delete", "pods", "-l", "app=cache", "--grace-period=1"]);
  await k8s.kubectl([...inside, "delete", "services,secrets", "-l", "redis-ha.io/cluster=cache"]);

  await space.apply({ file: join(EXAMPLES, "quickstart.yaml") });
  const again = space.group("cache", { anew: true });
  await waitUntil("a ready group again", 60_000, async () => await again.ready({ replicas: 2, sentinels: 3 }));
  expect(await again.password()).not.toBe(password);
  expect(await again.history()).toEqual([]);
});
