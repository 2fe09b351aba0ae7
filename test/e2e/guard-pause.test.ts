/** The guard pauses a master that is cut off, also with TLS and under a CPU limit, and users can see that. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect } from "vitest";
import { ANNOTATION, masterServiceName } from "../../model/names.ts";
import { REASON } from "../../model/reasons.ts";
import { type Group, WHOLE_MS } from "../../scripts/driver/group.ts";
import { EXAMPLES } from "../../scripts/driver/k8s.ts";
import { waitUntil } from "../../scripts/driver/wait.ts";
import { commandLine } from "./lib/cli.ts";
import { ownCluster } from "./lib/clusters.ts";
import { waitForEvent } from "./lib/events.ts";
import { untilArmed, untilPaused, untilReplaced, withoutPackets } from "./lib/guard.ts";
import { metricOfEachReplica } from "./lib/installation.ts";
import { test } from "./lib/scenario.ts";
import { untilSettled } from "./lib/settled.ts";
import { makeDayAuthority, makeTlsSecret } from "./lib/tls.ts";

const THREE = { replicas: 2, sentinels: 3 };
const TEST_MS = 300_000;

/** With these values, neither Sentinel nor Redis acts during a test: only the guard can cause a failover or a pause. */
const ONLY_THE_GUARD = [`${ANNOTATION.guard}: enabled`, `${ANNOTATION.downAfter}: 600s`, `${ANNOTATION.minReplicasMaxLag}: 300s`];

function guarded(example: string): string {
  const key = `${ANNOTATION.cluster}: cache`;
  return readFileSync(join(EXAMPLES, example), "utf8").replace(key, [key, ...ONLY_THE_GUARD].join("\n        "));
}

/** Cuts the master off until it is replaced. Checks that it takes no write then, and that the pause is reported. */
async function cutOffMaster(group: Group): Promise<void> {
  const { k8s, namespace } = group;
  await untilSettled(group, THREE);
  await untilArmed(group);
  const status = async (): Promise<string> =>
    (await commandLine(ownCluster()).run("status", `${namespace}/cache`, "--verbose")).stdout;
  await waitUntil("armed guards in the status", WHOLE_MS, async () => expect(await status()).toContain("3 of 3 are armed"));

  const { name } = await group.master();
  await withoutPackets(group, "", async () => {
    await untilReplaced(group, name);
    const tls = group.authority === undefined ? "" : "--tls --insecure";
    const write = `REDISCLI_AUTH=$REDIS_HA_PASSWORD timeout 3 redis-cli ${tls} set late write; echo "exit code $?"`;
    const { stdout } = await k8s.kubectl(["-n", namespace, "exec", name, "-c", "redis", "--", "sh", "-c", write]);
    expect(stdout.trim(), "a write to the former master waits or is refused").toMatch(/^(exit code 124|READONLY)/);
    await untilPaused(group, name);
  });

  await waitForEvent(k8s, namespace, "Service", masterServiceName("cache"), REASON.GuardPaused, {
    withinMs: WHOLE_MS,
    containing: name,
  });
  const counts = await metricOfEachReplica(k8s, `redis_ha_guard_pauses_total{namespace="${namespace}",group="cache"}`);
  expect(Math.max(...counts)).toBeGreaterThanOrEqual(1);
  await waitUntil("the pause in the status", WHOLE_MS, async () =>
    expect(await status()).toMatch(new RegExp(`pauses: .*\\d in ${name}`)),
  );
}

test("with TLS, a master that is cut off is paused and replaced", { timeout: TEST_MS }, async ({ k8s, space }) => {
  const group = space.group();
  const authority = await makeDayAuthority();
  group.authority = authority.cert;
  await makeTlsSecret(k8s, space.namespace, authority);
  await space.apply({ yaml: guarded("tls.yaml") });
  await cutOffMaster(group);
});

test("with a CPU limit of 100m, a master that is cut off is paused and replaced", { timeout: TEST_MS }, async ({ space }) => {
  const group = space.group();
  await space.apply({ yaml: `${guarded("quickstart.yaml").trimEnd()}\n          resources: { limits: { cpu: 100m } }\n` });
  await untilSettled(group, THREE);
  expect((await group.master()).pod.spec?.containers[0]?.resources?.limits).toEqual({ cpu: "100m" });
  await cutOffMaster(group);
});
