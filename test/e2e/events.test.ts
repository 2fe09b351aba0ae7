/**
 * After several faults, `kubectl describe service cache-master` alone must explain what happened. A deleted Secret and
 * a changed NetworkPolicy must be restored.
 */
import { expect } from "vitest";
import { PATH } from "../../kube/paths.ts";
import type { NetworkPolicy, Secret } from "../../kube/types.ts";
import { ANNOTATION, networkPolicyName, SECRET_KEY, secretName } from "../../model/names.ts";
import { REASON, type Reason } from "../../model/reasons.ts";
import { WHOLE_MS } from "../../scripts/driver/group.ts";
import { signal } from "../../scripts/driver/k8s.ts";
import { say, waitUntil } from "../../scripts/driver/wait.ts";
import { eventsSoFar, waitForEvent } from "./lib/events.ts";
import { underFault } from "./lib/fault.ts";
import { annotatedQuickstart } from "./lib/quickstart.ts";
import { test } from "./lib/scenario.ts";

const EXPECTED = { replicas: 2, sentinels: 3 };
/** The handlers must restore the Secret within this time, in ms. They check the Secret every 30 s. */
const RESTORED_MS = 60_000;
/** The handlers must restore the NetworkPolicy within this time, in ms. They check the policy in every round. */
const POLICY_MS = 30_000;
/** The maximum number of Events with the same reason after a start, a failover and a total outage. */
const MAX_LINES = 12;
const OF_THE_GROUP: readonly Reason[] = [
  REASON.ServiceCreated,
  REASON.Bootstrapped,
  REASON.MasterRouted,
  REASON.FailedOver,
  REASON.SecretRestored,
  REASON.Recovered,
];
/**
 * The Events that must also appear on the Deployment. The earliest Events are not among them, because redis-ha needs
 * about a second to find the Deployment of a new group.
 */
const OF_THE_WORKLOAD: readonly Reason[] = [REASON.FailedOver, REASON.SecretRestored, REASON.Recovered];

test("a start, a failover, a deleted Secret and the loss of all pods: the Events of the master Service explain them", {
  timeout: 400_000,
}, async ({ k8s, space }) => {
  const group = space.group();
  await space.apply({ yaml: annotatedQuickstart(ANNOTATION.networkPolicy, "namespace") });
  await waitUntil("a whole group", WHOLE_MS, async () => await group.whole(EXPECTED));
  const policyPath = PATH.networkPolicies(space.namespace, networkPolicyName("cache"));
  const policy = await k8s.kube.get<NetworkPolicy>(policyPath);
  // The four rules cover the servers, the guard, the archiver, and all other ports.
  expect(policy.spec?.ingress).toHaveLength(4);
  // Change the NetworkPolicy to allow all ingress, as another program might. redis-ha must revert the change.
  await k8s.kube.mergePatch(policyPath, { spec: { ingress: [{}] } });

  const password = await group.password();
  await k8s.kubectl(["-n", space.namespace, "delete", "secret", secretName("cache")]);
  await space.client.startWriters(await group.throughService());
  const kill = async (pod: string): Promise<void> => await signal(k8s, space.namespace, pod, "redis", "SIGKILL");
  // The killed container can start only when its Secret has been restored.
  await underFault(group, "kill -9", EXPECTED, kill, RESTORED_MS + WHOLE_MS);
  await space.client.stopWriters();
  await waitUntil("the Secret to be back", RESTORED_MS, async () => {
    const secret = await k8s.kube.get<Secret>(PATH.secrets(space.namespace, secretName("cache")));
    expect(Buffer.from(secret.data?.[SECRET_KEY] ?? "", "base64").toString()).toBe(password);
  });
  // New pods start with the restored Secret.
  const before = new Set((await group.pods()).map(({ metadata }) => metadata?.name));
  await k8s.kubectl(["-n", space.namespace, "delete", "pods", "-l", "app=cache", "--wait=false", "--grace-period=1"]);
  await waitUntil("a whole group of new pods", WHOLE_MS, async () => {
    await group.whole(EXPECTED);
    if ((await group.pods()).some(({ metadata }) => before.has(metadata?.name))) throw new Error("old pods are still there");
  });

  await waitUntil("the NetworkPolicy to be back", POLICY_MS, async () => {
    const { spec } = await k8s.kube.get<NetworkPolicy>(policyPath);
    expect(spec?.ingress).toEqual(policy.spec?.ingress);
  });

  for (const reason of OF_THE_GROUP) await waitForEvent(k8s, space.namespace, "Service", "cache-master", reason);
  const events = await eventsSoFar(k8s, space.namespace, "Service", "cache-master");
  for (const { reason, type, count, message } of events) say(`${type} ${reason} ×${count}: ${message}`);
  for (const [reason, lines] of Map.groupBy(events, (event) => event.reason))
    expect(lines.length, `lines that tell ${reason}`).toBeLessThanOrEqual(MAX_LINES);
  const onWorkload = await eventsSoFar(k8s, space.namespace, "Deployment", "cache");
  expect(onWorkload.filter(({ reason }) => OF_THE_WORKLOAD.some((one) => one === reason))).toEqual([]);
  const { stdout } = await k8s.kubectl(["-n", space.namespace, "describe", "service", "cache-master"]);
  for (const reason of OF_THE_GROUP) expect(stdout).toContain(reason);
});
