/**
 * A rollback must not turn the three pods of a group into three separate masters, and no other program can change the
 * selector of the group's Service.
 */
import { expect } from "vitest";
import { PATH } from "../../kube/paths.ts";
import type { Pod, Service } from "../../kube/types.ts";
import { LABEL, REDIS_PORT } from "../../model/names.ts";
import { messageOf } from "../../model/text/error.ts";
import type { Target } from "../../scripts/driver/client-pod.ts";
import { Group, isReady, WHOLE_MS } from "../../scripts/driver/group.ts";
import { waitUntil } from "../../scripts/driver/wait.ts";
import { scaleRedisHa } from "./lib/installation.ts";
import { test } from "./lib/scenario.ts";

const PLAIN = `
apiVersion: apps/v1
kind: Deployment
metadata: { name: cache }
spec:
  replicas: 1
  selector: { matchLabels: { app: cache } }
  template:
    metadata: { labels: { app: cache } }
    spec:
      containers: [{ name: redis, image: docker.io/library/redis:7, imagePullPolicy: IfNotPresent, ports: [{ containerPort: 6379 }] }]
`;

/** The Service as a chart or a GitOps tool applies it again and again. */
const SERVICE = `
apiVersion: v1
kind: Service
metadata: { name: cache-master }
spec: { selector: { app: cache, component: master }, ports: [{ name: redis, port: 6379 }] }
`;

/** A group without a password, because the plain pod at the end of the test has none. */
class OpenGroup extends Group {
  override async throughService(): Promise<Target> {
    return { host: "cache-master", port: REDIS_PORT };
  }

  override async at(ip: string, port = REDIS_PORT): Promise<Target> {
    return { host: ip, port };
  }
}

test("a rollback cannot take three pods out of their group, also while redis-ha is down; their Service keeps its selector", {
  timeout: 300_000,
}, async ({ k8s, space }) => {
  const { namespace } = space;
  const kubectl = async (...args: string[]): Promise<string> => (await k8s.kubectl(["-n", namespace, ...args])).stdout;
  const undo = async (): Promise<string> => await kubectl("rollout", "undo", "deployment", "cache").catch(messageOf);
  const group = new OpenGroup(k8s, space.client, namespace);

  await space.apply({ yaml: PLAIN });
  await kubectl("rollout", "status", "deployment", "cache", "--timeout=60s");
  await kubectl("annotate", "deployment", "cache", "redis-ha.io/cluster=cache", "redis-ha.io/auth=none");
  await kubectl("rollout", "status", "deployment", "cache", "--timeout=100s");
  await kubectl("scale", "deployment", "cache", "--replicas=3");
  await waitUntil("a group of three", WHOLE_MS, async () => await group.whole({ replicas: 2, sentinels: 3 }));
  await space.client.command(await group.throughService(), "SET", "old", "data");

  const selector = async (): Promise<object | undefined> =>
    (await k8s.kube.get<Service>(PATH.services(namespace, "cache-master"))).spec?.selector;
  const before = await selector();
  for (let round = 0; round < 3; round += 1) {
    const input = { input: SERVICE };
    await k8s.kubectl(["-n", namespace, "apply", "--server-side", "--force-conflicts", "-f", "-"], input);
    expect(await selector()).toEqual(before);
    const { stderr } = await k8s.kubectl([
      "-n",
      namespace,
      "patch",
      "service",
      "cache-master",
      "-p",
      '{"spec":{"selector":{"a":"b"}}}',
    ]);
    expect(stderr).toContain("spec.selector was not changed");
    expect(await selector()).toEqual(before);
  }

  const names = async (): Promise<string[]> => (await group.pods()).map(({ metadata }) => metadata?.name ?? "").toSorted();
  const pods = await names();
  const refused = `kubectl -n ${namespace} scale deployment cache --replicas=1`;
  expect(await undo()).toContain(refused);
  await scaleRedisHa(k8s, 0);
  try {
    expect(await undo()).toContain(refused);
  } finally {
    await scaleRedisHa(k8s, 2);
  }
  expect(await names()).toEqual(pods);

  await kubectl("scale", "deployment", "cache", "--replicas=1");
  await waitUntil("a group of one", WHOLE_MS, async () => await group.whole({ replicas: 0, sentinels: 1 }));
  expect(await undo()).toContain("rolled back");
  await waitUntil("one plain pod with the data", 90_000, async () => {
    const { items } = await k8s.kube.list<Pod>(PATH.pods(namespace), { query: { labelSelector: "app=cache" } });
    expect(items.map((pod) => [isReady(pod), pod.metadata?.labels?.[LABEL.instance]])).toEqual([[true, undefined]]);
    expect(await space.client.command(await group.throughService(), "GET", "old")).toBe("data");
  });
});
