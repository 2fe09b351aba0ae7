/** A group in a namespace that denies all traffic. Its user has allowed only the client, and nothing for redis-ha. */
import { join } from "node:path";
import { expect } from "vitest";
import { PATH } from "../../kube/paths.ts";
import type { Pod } from "../../kube/types.ts";
import { GUARD_PORT, REDIS_PORT, SENTINEL_PORT } from "../../model/names.ts";
import { ClientPod } from "../../scripts/driver/client-pod.ts";
import { EXAMPLES, signal } from "../../scripts/driver/k8s.ts";
import { untilGuarded } from "../../scripts/driver/lost-node.ts";
import { waitUntil } from "../../scripts/driver/wait.ts";
import { untilPassed } from "../advice/printed.ts";
import { BLOCKED, enforcePolicies } from "./lib/enforce-policies.ts";
import { CONFIRMED, underFault, verdict } from "./lib/fault.ts";
import { expectSteps } from "./lib/newest-timeline.ts";
import { STEP_MS } from "./lib/plain-cache.ts";
import { test } from "./lib/scenario.ts";
import { untilSettled } from "./lib/settled.ts";

const THREE = { replicas: 2, sentinels: 3 };

const apps = (...values: string[]): object => ({ matchExpressions: [{ key: "app", operator: "In", values }] });

const POLICIES = {
  "default-deny": { podSelector: {}, policyTypes: ["Ingress", "Egress"] },
  // The stranger is as free as the client, so only the policies of the group's pods can block it.
  "test-pods": { podSelector: apps("client", "stranger"), policyTypes: ["Ingress", "Egress"], ingress: [{}], egress: [{}] },
  "client-to-cache": {
    podSelector: apps("cache"),
    ingress: [{ from: [{ podSelector: apps("client") }], ports: [{ port: REDIS_PORT }, { port: SENTINEL_PORT }] }],
  },
};

test("under default-deny, a group forms, fails over and switches over, and has no traffic with a stranger", {
  timeout: 600_000,
}, async ({ k8s, space, onTestFinished }) => {
  const { namespace, client } = space;
  onTestFinished(await enforcePolicies(k8s), STEP_MS);
  for (const [name, spec] of Object.entries(POLICIES))
    await k8s.kube.create(PATH.networkPolicies(namespace), { metadata: { name }, spec });
  await space.apply({ file: join(EXAMPLES, "quickstart.yaml") });
  const stranger = await ClientPod.start(k8s, namespace, "stranger");
  const group = space.group();
  await untilSettled(group, THREE);
  await untilGuarded(group);

  await client.startWriters(await group.throughService(), CONFIRMED);
  await underFault(group, "kill -9", THREE, async (pod) => {
    await signal(k8s, namespace, pod, "redis", "SIGKILL");
  });
  await expectSteps(group, "failover");
  await underFault(group, "delete pod", THREE, async (pod) => {
    await k8s.kube.remove(PATH.pods(namespace, pod));
  });
  await expectSteps(group, "handover");
  expect((await verdict(group)).missing).toBe(0);
  await untilPassed(namespace, "network");

  const service = await group.throughService();
  await expect(stranger.command(service, "PING")).rejects.toMatchObject(BLOCKED);
  for (const { status } of await group.pods())
    for (const port of [REDIS_PORT, SENTINEL_PORT, GUARD_PORT])
      await expect(stranger.command({ host: status?.podIP ?? "", port }, "PING")).rejects.toMatchObject(BLOCKED);

  const strangersPod = await k8s.kube.get<Pod>(PATH.pods(namespace, "stranger"));
  const [strangerIp, strangerPort] = [strangersPod.status?.podIP, strangersPod.spec?.containers[0]?.ports?.[0]?.containerPort];
  const inMaster = ["-n", namespace, "exec", (await group.master()).name, "-c", "redis", "--"];
  const connectToStranger = (): Promise<unknown> =>
    k8s.kubectl([...inMaster, "bash", "-c", `: </dev/tcp/${strangerIp}/${strangerPort}`]);
  await expect(connectToStranger()).rejects.toThrow("Connection refused");

  // This shows that the policies were the obstacle, and that those of redis-ha isolate nothing by themselves.
  await k8s.kubectl(["-n", namespace, "delete", "networkpolicy", ...Object.keys(POLICIES)]);
  await waitUntil("the stranger to reach the master", STEP_MS, () => stranger.command(service, "PING"));
  await waitUntil("the master to reach the stranger", STEP_MS, connectToStranger);
});
