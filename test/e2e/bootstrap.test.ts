/**
 * Tests that a group gets its first master exactly once, despite faults. The preferred pod starts slowly. The handlers'
 * leader is frozen right after it has recorded its choice of master (the claim). It resumes after it has lost the
 * Lease. Later the group loses all pods, which must not cause a second bootstrap.
 */
import { expect } from "vitest";
import { PATH } from "../../kube/paths.ts";
import type { Service } from "../../kube/types.ts";
import { MARK, masterServiceName } from "../../model/names.ts";
import { REASON } from "../../model/reasons.ts";
import { type Group, WHOLE_MS } from "../../scripts/driver/group.ts";
import { SYSTEM, signal } from "../../scripts/driver/k8s.ts";
import { say, waitUntil } from "../../scripts/driver/wait.ts";
import { countOf, seed } from "./lib/data.ts";
import { eventsSoFar, waitForEvent } from "./lib/events.ts";
import { leader, untilWell } from "./lib/handlers.ts";
import { test } from "./lib/scenario.ts";

const EXPECTED = { replicas: 2, sentinels: 3 };
const TEST_MS = 240_000;
/** Timeout in ms for another handler pod to take over the Lease from the frozen leader. */
const OVERTAKEN_MS = 30_000;
const KEYS = 1000;
/** How long an init container delays the preferred first master, in s. */
const SLOW_S = 4;

const redis = `{ name: redis, image: "docker.io/library/redis:7", imagePullPolicy: IfNotPresent, ports: [{ containerPort: 6379 }] }`;
const deployment = (name: string, replicas: number, annotations: string, more: string): string => `
apiVersion: apps/v1
kind: Deployment
metadata: { name: ${name} }
spec:
  replicas: ${replicas}
  selector: { matchLabels: { app: ${name} } }
  template:
    metadata: { labels: { app: ${name} }, annotations: { redis-ha.io/cluster: cache, ${annotations} } }
    spec:
      ${more}
      containers: [${redis}]
`;
const slow = `initContainers: [{ name: slow, image: "docker.io/library/redis:7", imagePullPolicy: IfNotPresent, command: [sleep, "${SLOW_S}"] }]`;
const MANIFEST = [
  deployment("preferred", 1, "redis-ha.io/role: master, redis-ha.io/sentinel: sidecar", slow),
  deployment("others", 2, "redis-ha.io/role: replica, redis-ha.io/sentinel: sidecar", ""),
].join("---\n");

async function record(group: Group): Promise<{ pod: string; reason: string }> {
  const service = await group.k8s.kube.get<Service>(PATH.services(group.namespace, masterServiceName(group.cluster)));
  const text = service.metadata?.annotations?.[MARK.master];
  if (text === undefined) throw new Error("there is no claim");
  return JSON.parse(text) as { pod: string; reason: string };
}

/** Returns the distinct messages of the Bootstrapped Events. Each message says which pod became the first master. */
async function firstMasters(group: Group): Promise<Set<string>> {
  const events = await eventsSoFar(group.k8s, group.namespace, "Service", masterServiceName(group.cluster));
  return new Set(events.filter(({ reason }) => reason === REASON.Bootstrapped).map(({ message }) => message));
}

test("the leading handler is stopped in the middle, replaced and resumed; then it is killed", { timeout: TEST_MS }, async ({
  k8s,
  space,
}) => {
  const group = space.group();
  const first = await leader(k8s);
  await space.apply({ yaml: MANIFEST });
  const claim = await waitUntil("the claim of the first master", WHOLE_MS, async () => await record(group));
  say(`claimed ${claim.pod} (${claim.reason}); ${first} is stopped`);
  await signal(k8s, SYSTEM, first, "redis-ha", "SIGSTOP");
  try {
    const second = await waitUntil("the other handler to lead", OVERTAKEN_MS, async () => {
      const now = await leader(k8s);
      if (now === first) throw new Error(`${first} still leads`);
      return now;
    });
    await waitUntil("the first master", WHOLE_MS, async () => await group.ready(EXPECTED));
    await signal(k8s, SYSTEM, first, "redis-ha", "SIGCONT");
    await waitUntil("a whole group", WHOLE_MS, async () => await group.whole(EXPECTED));
    const { name } = await group.master();
    expect(name).toMatch(/^preferred-/);
    expect(await group.history(), "there was no master before").toEqual([]);
    // Wait for the Event. If the frozen leader promoted the pod, it writes the Event only after it resumes.
    await waitForEvent(k8s, space.namespace, "Service", masterServiceName(group.cluster), REASON.Bootstrapped);
    expect((await firstMasters(group)).size, "told for one pod").toBe(1);
    await seed(group, "kept", KEYS, "1", EXPECTED.replicas);

    say(`${name} is the first master; the leader ${second} is killed, and so are all pods of the group`);
    await signal(k8s, SYSTEM, second, "redis-ha", "SIGKILL");
    await k8s.kubectl([
      "-n",
      space.namespace,
      "delete",
      "pods",
      "-l",
      "app in (preferred, others)",
      "--wait=false",
      "--grace-period=1",
    ]);
    await waitUntil("a whole group again", WHOLE_MS, async () => {
      await group.whole(EXPECTED);
      if ((await group.pods()).some(({ metadata }) => metadata?.name === name)) throw new Error(`${name} is still there`);
    });
    expect((await firstMasters(group)).size, "never bootstrapped again").toBe(1);
    expect((await record(group)).reason).not.toBe(REASON.WaitingForPods);
    say(
      `after the loss of all pods: ${(await record(group)).reason}, ${await countOf(group, "kept", KEYS, "1")} of ${KEYS} keys`,
    );
  } finally {
    await signal(k8s, SYSTEM, first, "redis-ha", "SIGCONT").catch(() => undefined);
    await untilWell(k8s);
  }
});
