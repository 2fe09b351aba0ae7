import { readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect } from "vitest";
import { ANNOTATION, SENTINEL_PORT, sentinelServiceName } from "../../model/names.ts";
import { REASON } from "../../model/reasons.ts";
import { PAUSE_IMAGE } from "../../scripts/cluster/versions.ts";
import { WHOLE_MS } from "../../scripts/driver/group.ts";
import { EXAMPLES, signal } from "../../scripts/driver/k8s.ts";
import { waitUntil } from "../../scripts/driver/wait.ts";
import { waitForEvent } from "./lib/events.ts";
import { CONFIRMED, underFault, verdict } from "./lib/fault.ts";
import { expectSteps } from "./lib/newest-timeline.ts";
import { test } from "./lib/scenario.ts";

const CLUSTER = `${ANNOTATION.cluster}: cache`;
const EXPECTED = { replicas: 2, sentinels: 3 };
/** Each image with a tag as users write it, and the version that INFO must report for that image. */
const SERVERS = [
  ["docker.io/library/redis:7", /^redis_version:7\.0\./m],
  ["docker.io/library/redis:8", /^redis_version:8\.0\./m],
  ["docker.io/valkey/valkey:8", /^valkey_version:8\.1\./m],
  ["docker.io/valkey/valkey:9", /^valkey_version:9\./m],
] as const;

describe("every supported server", () => {
  test.for(SERVERS)(
    "%s: quickstart and a failover, for clients that ask Sentinel for `mymaster`",
    async ([image, version], { k8s, space }) => {
      const group = space.group();
      const quickstart = readFileSync(join(EXAMPLES, "quickstart.yaml"), "utf8");
      const named = quickstart.replace(CLUSTER, `${CLUSTER}\n        ${ANNOTATION.masterName}: mymaster`);
      await space.apply({ yaml: named.replaceAll("docker.io/library/redis:7", image) });
      group.chosenMasterName = "mymaster";
      await waitUntil("a whole group", WHOLE_MS, async () => await group.whole(EXPECTED));
      expect(await space.client.command(await group.throughService(), "INFO", "server")).toMatch(version);
      const password = await group.password();
      const sentinels = [{ host: sentinelServiceName("cache"), port: SENTINEL_PORT, password }];
      await space.client.startWriters({ sentinels, masterName: "mymaster", password }, CONFIRMED);
      await underFault(group, `kill -9 of ${image}`, EXPECTED, async (pod) => {
        await signal(k8s, space.namespace, pod, "redis", "SIGKILL");
      });
      await expectSteps(group, "failover");
      expect((await verdict(group)).missing).toBe(0);
    },
  );

  test("a change of the image from Redis 7.0 to Valkey 8 and 9 loses no write", { timeout: 360_000 }, async ({ k8s, space }) => {
    const group = space.group();
    await space.apply({ file: join(EXAMPLES, "quickstart.yaml") });
    await waitUntil("a whole group", WHOLE_MS, async () => await group.whole(EXPECTED));
    await space.client.startWriters(await group.throughService());
    for (const [image, version] of SERVERS.slice(2)) {
      await k8s.kubectl(["-n", space.namespace, "set", "image", "deployment/cache", `redis=${image}`]);
      await k8s.kubectl(["-n", space.namespace, "rollout", "status", "deployment/cache"], { timeoutMs: 2 * WHOLE_MS });
      await waitUntil(`a whole group of ${image}`, WHOLE_MS, async () => await group.whole(EXPECTED, { lists: false }));
      expect(await space.client.command(await group.throughService(), "INFO", "server")).toMatch(version);
    }
    expect((await verdict(group)).missing).toBe(0);
  });

  test("an image without a server is reported", async ({ k8s, space }) => {
    const quickstart = readFileSync(join(EXAMPLES, "quickstart.yaml"), "utf8");
    await space.apply({ yaml: quickstart.replaceAll("docker.io/library/redis:7", PAUSE_IMAGE) });
    const event = await waitForEvent(k8s, space.namespace, "group", "cache", REASON.StartRefused, { withinMs: 60_000 });
    expect(event.message).toContain("the image has neither valkey-server nor redis-server");
  });

  test("an image that cannot read the data is reported, and the data stays until the roll-out is undone", async ({
    k8s,
    space,
  }) => {
    const group = space.group();
    const quickstart = readFileSync(join(EXAMPLES, "quickstart.yaml"), "utf8");
    await space.apply({ yaml: quickstart.replaceAll("docker.io/library/redis:7", "docker.io/library/redis:8") });
    await waitUntil("a whole group", WHOLE_MS, async () => await group.whole(EXPECTED));
    await space.client.startWriters(await group.throughService());
    const kubectl = async (...args: string[]): Promise<string> => (await k8s.kubectl(["-n", space.namespace, ...args])).stderr;
    const warning = await kubectl("set", "image", "deployment/cache", "redis=docker.io/valkey/valkey:8");
    expect(warning).toContain("valkey 8 cannot read the data of redis 8");
    const event = await waitForEvent(k8s, space.namespace, "group", "cache", REASON.CopyFailed, { withinMs: 60_000 });
    expect(event.message).toContain("cannot read the data of redis 8.");
    await kubectl("rollout", "undo", "deployment/cache");
    await waitUntil("a whole group", WHOLE_MS, async () => await group.whole(EXPECTED, { lists: false }));
    expect((await verdict(group)).missing).toBe(0);
  });
});
