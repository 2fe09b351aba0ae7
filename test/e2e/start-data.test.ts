/** Which data a group starts with (docs/recovery.md), on a real cluster with MinIO. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect } from "vitest";
import { REASON } from "../../model/reasons.ts";
import { Group, WHOLE_MS } from "../../scripts/driver/group.ts";
import { EXAMPLES } from "../../scripts/driver/k8s.ts";
import { archiveAt, quickstartWith, removeNamespace, untilArchived } from "../../scripts/driver/lost-namespace.ts";
import { giveStoreLogin, startStore } from "../../scripts/driver/store.ts";
import { waitUntil } from "../../scripts/driver/wait.ts";
import { ownCluster } from "./lib/clusters.ts";
import { waitForEvent } from "./lib/events.ts";
import { makeNamespace } from "./lib/namespace.ts";
import { test } from "./lib/scenario.ts";

const LONG = { timeout: 600_000 };
const onePod = (yaml: string): string => yaml.replace("replicas: 3", "replicas: 1");

const ask = (group: Group, ...words: string[]): Promise<unknown> =>
  waitUntil(words.join(" "), 2 * WHOLE_MS, async () => await group.client.command(await group.throughService(), ...words));

async function remove({ k8s, namespace }: Group, kind: string, name: string): Promise<void> {
  await k8s.kubectl(["-n", namespace, "delete", kind, name]);
  await k8s.kubectl(["-n", namespace, "delete", "pods", "-l", `app=${name}`, "--grace-period=1", "--ignore-not-found"]);
}

test("a group that returns from a second site has the writes of both", LONG, async ({ k8s, space }) => {
  await startStore(ownCluster());
  const input = onePod(quickstartWith(archiveAt(space.namespace)));
  const [home, away] = [space.group(), new Group(k8s, space.client, await makeNamespace(k8s))];
  try {
    for (const site of [home, away]) {
      await giveStoreLogin(k8s, site.namespace);
      await k8s.kubectl(["-n", site.namespace, "apply", "-f", "-"], { input });
      await ask(site, "SET", site.namespace, "kept");
      await untilArchived(site);
      await remove(site, "deployment", "cache");
    }
  } finally {
    await removeNamespace(k8s, away.namespace);
  }
  await space.apply({ yaml: input });
  expect(await ask(home, "MGET", home.namespace, away.namespace)).toEqual(["kept", "kept"]);
  await waitForEvent(k8s, home.namespace, "Service", "cache-master", REASON.SourcePassedOver);
});

test("a new workload whose former claims were deleted starts anew, and says so", LONG, async ({ k8s, space }) => {
  const [group, yaml] = [space.group("store"), onePod(readFileSync(join(EXAMPLES, "statefulset.yaml"), "utf8"))];
  await space.apply({ yaml });
  await ask(group, "SET", "old", "1");
  await remove(group, "statefulset", "store");
  await k8s.kubectl(["-n", space.namespace, "delete", "pvc", "--all"]);
  await space.apply({ yaml });
  await ask(group, "SET", "new", "1");
  expect(await ask(group, "KEYS", "*")).toEqual(["new"]);
  await waitForEvent(k8s, space.namespace, "Service", "store-master", REASON.StartedAnew);
});
