/** Tests that an application can use the master Service's DNS name, and that redis-ha repairs a changed selector. */
import { setTimeout as sleep } from "node:timers/promises";
import { expect } from "vitest";
import { PATH } from "../../kube/paths.ts";
import type { Service } from "../../kube/types.ts";
import { LABEL } from "../../model/names.ts";
import { REASON } from "../../model/reasons.ts";
import { WHOLE_MS } from "../../scripts/driver/group.ts";
import { say, waitUntil } from "../../scripts/driver/wait.ts";
import { eventsSoFar } from "./lib/events.ts";
import { underFault, verdict } from "./lib/fault.ts";
import { metricSum } from "./lib/installation.ts";
import { test } from "./lib/scenario.ts";
import { withoutSelectorWebhook } from "./lib/selector-webhook.ts";

const EXPECTED = { replicas: 2, sentinels: 3 };

/**
 * Time limit in ms for the application to increment its counter ten times, 0.2 s apart. Includes unpacking the image
 * and waiting for DNS.
 */
const COUNTS_MS = 60_000;
/**
 * An application that gets the password from the Secret through an environment variable. Each command has a timeout,
 * because it could otherwise hang when the master's pod terminates (docs/clients.md).
 */
const APPLICATION = `
apiVersion: v1
kind: Pod
metadata: { name: application }
spec:
  restartPolicy: Never
  enableServiceLinks: false
  terminationGracePeriodSeconds: 1
  containers:
    - name: application
      image: docker.io/library/redis:7
      imagePullPolicy: IfNotPresent
      resources: { requests: { cpu: 20m } }
      env: [{ name: REDISCLI_AUTH, valueFrom: { secretKeyRef: { name: cache-redis-ha, key: password } } }]
      command: [sh, -c, "while :; do timeout 5 redis-cli -h cache-master incr visits; sleep 0.2; done"]
`;

test("another pod uses the DNS name and the Secret's password during a failover; a wrong password is refused", async ({
  k8s,
  sharedSpace,
  sharedGroup: group,
}) => {
  const target = await group.throughService();
  expect(target.host).toBe("cache-master");

  await expect(group.client.commands({ ...target, password: "wrong" }, [["PING"]])).rejects.toMatchObject({ kind: "WRONGPASS" });
  const withoutPassword = { host: target.host, port: target.port };
  expect(await group.client.commands(withoutPassword, [["PING"]])).toEqual([{ error: expect.stringContaining("NOAUTH") }]);
  for (const { ip } of await group.redises()) {
    await expect(group.client.commands({ host: ip, port: 26379, password: "wrong" }, [["PING"]])).rejects.toMatchObject({
      kind: "WRONGPASS",
    });
  }

  await sharedSpace.apply({ yaml: APPLICATION });
  await group.client.startWriters(target);
  await underFault(group, "delete pod", EXPECTED, async (pod) => await k8s.kube.remove(PATH.pods(group.namespace, pod)));
  expect((await verdict(group)).missing).toBe(0);

  const counts = async () => {
    const { stdout } = await k8s.kubectl(["-n", group.namespace, "logs", "application"]);
    return stdout
      .split("\n")
      .filter((line) => /^\d+$/.test(line))
      .map(Number);
  };
  // Wait for ten more increments, which prove that the application has reached the new master. This can take a while,
  // because the application's pod may start late.
  const before = (await counts()).length;
  const numbers = await waitUntil("ten more counts of the application", COUNTS_MS, async () => {
    const now = await counts();
    expect(now.length).toBeGreaterThanOrEqual(before + 10);
    return now;
  });
  expect(numbers, "every count is one more than the last that was acknowledged, or more: none went back").toEqual(
    [...numbers].sort((one, other) => one - other),
  );
  expect(new Set(numbers).size).toBe(numbers.length);
});

const RESETS_MS = 4000;
/** Repairs are rate-limited. Each of the two handler replicas may make a burst of three, then one per second. */
const MAX_REPAIRS = 2 * (3 + RESETS_MS / 1000 + 1);

test("another program resets the selector again and again: it is repaired, counted and reported, without a race", async ({
  k8s,
  sharedGroup: group,
}) => {
  const path = PATH.services(group.namespace, "cache-master");
  const { pod, name } = await group.master();
  const right = pod.metadata?.labels?.[LABEL.instance];
  const wrong = (await group.pods()).find(({ metadata }) => metadata?.name !== name)?.metadata?.labels?.[LABEL.instance];
  const counted = async (): Promise<number> => await metricSum(k8s, `redis_ha_events_total{reason="${REASON.SelectorRepaired}"}`);
  const [before, history] = [await counted(), await group.history()];

  const reset = async (): Promise<boolean> => {
    const { spec } = await k8s.kube.get<Service>(path);
    if (spec?.selector?.[LABEL.instance] !== right) return false;
    await k8s.kube.mergePatch(path, { spec: { selector: { [LABEL.instance]: wrong } } });
    return true;
  };
  const countEvents = async (): Promise<number> => {
    const events = await eventsSoFar(k8s, group.namespace, "Service", "cache-master");
    const repairs = events.filter(({ reason }) => reason === REASON.SelectorRepaired);
    expect(repairs.every(({ message }) => message.includes("--show-managed-fields"))).toBe(true);
    return repairs.reduce((sum, { count }) => sum + count, 0);
  };
  // As `helm upgrade` would, add a label to the selector. The master's pod does not have this label.
  const addLabel = async (): Promise<void> => {
    await k8s.kube.mergePatch(path, { spec: { selector: { component: "master" } } });
    await waitUntil("the label to be removed", 5000, async () => {
      const { spec } = await k8s.kube.get<Service>(path);
      expect(Object.keys(spec?.selector ?? {}).sort()).toEqual([LABEL.cluster, LABEL.instance]);
    });
  };
  const untilProgramIsNamed = (): Promise<void> =>
    waitUntil("the program to be named", 5000, async () => {
      const events = await eventsSoFar(k8s, group.namespace, "Service", "cache-master");
      expect(events.map(({ message }) => message).join("\n")).toContain(
        "redis-ha-test changed the selector of Service cache-master (component=master)",
      );
    });

  let resets = 0;
  await withoutSelectorWebhook(k8s, group.namespace, "cache-master", async () => {
    await reset();
    await waitUntil("the Event about the repair", 5000, async () => expect(await countEvents()).toBeGreaterThan(0));
    expect((await group.master()).name).toBe(name);

    await addLabel();
    // The slower replica may still retry the first repair. That retry removes the label too, and is no new repair.
    await untilProgramIsNamed().catch(async () => {
      await addLabel();
      await untilProgramIsNamed();
    });

    const until = performance.now() + RESETS_MS;
    while (performance.now() < until) {
      if (await reset()) resets += 1;
      await sleep(20);
    }
  });
  await waitUntil("the last repair", 5000, async () => expect((await group.master()).name).toBe(name));
  const repairs = (await counted()) - before;
  say(`the selector was reset ${resets} times in ${RESETS_MS} ms, counted ${repairs} times`);
  expect(resets, "repaired again and again").toBeGreaterThan(3);
  expect(resets, "but not in a race").toBeLessThanOrEqual(MAX_REPAIRS);
  // The metric may be lower than the number of resets, because the handlers can count two quick resets as one.
  expect(repairs).toBeGreaterThanOrEqual(resets / 2);
  await waitUntil("the Events about all of it", 5000, async () => expect(await countEvents()).toBeGreaterThanOrEqual(resets / 2));
  expect(await group.history(), "no change of master").toEqual(history);
  // redis-ha closes all connections to the wrongly selected pod, including the test's. So the check may need retries.
  await waitUntil("a whole group", WHOLE_MS, async () => await group.whole(EXPECTED));
});
