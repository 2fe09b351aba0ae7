/**
 * Tests IP address reuse: a new pod of group B gets the address of a deleted pod of group A. With plain Sentinel, group
 * A would make that pod its replica within 12 s, and the pod would lose its data. The two groups either share a
 * namespace, or have the same name in different namespaces.
 */
import { join } from "node:path";
import { expect } from "vitest";
import { PATH } from "../../kube/paths.ts";
import type { Pod } from "../../kube/types.ts";
import { Group, WHOLE_MS } from "../../scripts/driver/group.ts";
import { EXAMPLES, type K8s } from "../../scripts/driver/k8s.ts";
import { say, waitUntil } from "../../scripts/driver/wait.ts";
import { countOf, seed } from "./lib/data.ts";
import { allowResets, passOnAddress, podsThatList } from "./lib/freed-address.ts";
import { inOtherNamespace } from "./lib/namespace.ts";
import { type Space, test } from "./lib/scenario.ts";

const EXPECTED = { replicas: 2, sentinels: 3 };
const ALONE = { replicas: 0, sentinels: 1 };
const KEYS = 1000;
/**
 * How long the test watches both groups, in ms. If a master appears at the address of a known replica, Sentinel turns
 * that master into a replica after about 12 s.
 */
const WATCHED_MS = 20_000;

/** The manifest of a group with one pod, which must run on this node. */
function onePodGroup(node: string, name: string): string {
  return `
apiVersion: apps/v1
kind: Deployment
metadata: { name: ${name} }
spec:
  replicas: 1
  selector: { matchLabels: { app: newcomer } }
  template:
    metadata:
      labels: { app: newcomer }
      annotations: { redis-ha.io/cluster: ${name} }
    spec:
      nodeName: ${node}
      containers:
        - name: redis
          image: docker.io/library/redis:7
          imagePullPolicy: IfNotPresent
          ports: [{ containerPort: 6379 }]
`;
}

/** A group of the same name in another namespace, reached through the first group's client. */
class OtherNamespaceGroup extends Group {
  override async throughService() {
    return { ...(await super.throughService()), host: `${(await this.service()).metadata?.name}.${this.namespace}` };
  }
}

/**
 * Deletes a group's master, and gives its IP address to the pod of a second group. Checks that both keep their data.
 * @param start creates the second group on the given node
 */
async function checkAddressReuse(k8s: K8s, space: Space, start: (node: string) => Promise<Group>): Promise<void> {
  const first = space.group();
  await space.apply({ file: join(EXAMPLES, "quickstart.yaml") });
  const { master } = await waitUntil("a whole group", WHOLE_MS, async () => await first.whole(EXPECTED));
  await seed(first, "first", KEYS, "1", EXPECTED.replicas);
  const pod = await k8s.kube.get<Pod>(PATH.pods(space.namespace, master));
  // One sentinel must keep the old address, which the handlers would remove with SENTINEL RESET.
  const stubborn = (await first.pods()).find(({ metadata }) => metadata?.name !== master) ?? {};
  await allowResets(first, stubborn, false);
  const { address, node } = await passOnAddress(k8s, first, pod);
  const second = await start(node);
  await waitUntil("the new pod", 30_000, async () => await second.whole(ALONE));
  expect((await second.master()).ip, "the address was reused").toBe(address);
  await seed(second, "second", KEYS, "2", 0);
  const listing = await podsThatList(first, address);
  say(
    `${address} went to ${second.namespace}/${second.cluster}; of the first group it is still remembered by ${listing.join(", ")}`,
  );
  expect(listing, "sentinels of the first group that remember the address").not.toEqual([]);

  // Watch the new pod for WATCHED_MS. The callback throws until that time is over, so that `waitUntil` keeps polling.
  // Failed requests are retried too.
  const until = performance.now() + WATCHED_MS;
  const disturbed = new Set<string>();
  await waitUntil("both groups to be watched", 2 * WATCHED_MS, async () => {
    const [seen] = await second.redises();
    if (seen === undefined || seen.problem !== undefined) throw new Error(`the new pod: ${seen?.problem ?? "no pod"}`);
    if (seen.role !== "master") disturbed.add(`${seen.pod} was a ${seen.role} of ${seen.master}`);
    if (seen.replicas.length > 0) disturbed.add(`${seen.pod} had the replicas ${seen.replicas.join(", ")}`);
    if (performance.now() < until) throw new Error("watching");
  });
  expect([...disturbed], "the new pod stays a master without replicas").toEqual([]);
  expect(await podsThatList(first, address), "it was remembered all the time").toContain(stubborn.metadata?.name);
  await allowResets(first, stubborn, true);
  await waitUntil("the first group to be whole", WHOLE_MS, async () => await first.whole(EXPECTED));
  await second.whole(ALONE);
  for (const [group, own, foreign] of [
    [first, "first", "second"],
    [second, "second", "first"],
  ] as const) {
    const value = own === "first" ? "1" : "2";
    expect(await countOf(group, own, KEYS, value), `keys of the ${own} group`).toBe(KEYS);
    expect(
      await group.client.command(await group.throughService(), "EXISTS", `${foreign}:1`),
      `a key of the ${foreign} group`,
    ).toBe(0);
  }
}

test("a new group at an address that another group of its name remembers keeps its data, and so does the other group", async ({
  k8s,
  space,
}) => {
  await inOtherNamespace(k8s, async (namespace) => {
    await checkAddressReuse(k8s, space, async (node) => {
      await k8s.kubectl(["-n", namespace, "apply", "-f", "-"], { input: onePodGroup(node, "cache") });
      return new OtherNamespaceGroup(k8s, space.client, namespace);
    });
  });
});

test("two groups in one namespace keep their data as well", async ({ k8s, space }) => {
  await checkAddressReuse(k8s, space, async (node) => {
    await space.apply({ yaml: onePodGroup(node, "other") });
    return space.group("other");
  });
});
