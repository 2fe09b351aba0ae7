/** Tests what the sentinels of a group without a password do to servers outside the group. */
import { expect } from "vitest";
import { ADVICE } from "../../model/advice/catalogue.ts";
import { INJECTED, masterName, REDIS_PORT, SENTINEL_PORT } from "../../model/names.ts";
import { REASON } from "../../model/reasons.ts";
import { type Group, WHOLE_MS } from "../../scripts/driver/group.ts";
import { type K8s, signal } from "../../scripts/driver/k8s.ts";
import { waitUntil } from "../../scripts/driver/wait.ts";
import { follow, followByHand } from "../advice/follow.ts";
import { outputOf, STEP_MS } from "../advice/printed.ts";
import { waitForEvent } from "./lib/events.ts";
import { CONFIRMED, underFault, verdict } from "./lib/fault.ts";
import { allowResets, passOnAddress, podsThatList } from "./lib/freed-address.ts";
import { type Space, test } from "./lib/scenario.ts";

const EXPECTED = { replicas: 2, sentinels: 3 };
const LIMIT = { timeout: 2 * STEP_MS };
const REDIS = { name: "redis", image: "docker.io/library/redis:7", imagePullPolicy: "IfNotPresent" };

async function openGroup(space: Space, replicas = 3): Promise<Group> {
  const annotations = { "redis-ha.io/cluster": "cache", "redis-ha.io/auth": "none" };
  const labels = { app: "cache" };
  const template = { metadata: { labels, annotations }, spec: { containers: [REDIS] } };
  const spec = { replicas, selector: { matchLabels: labels }, template };
  await space.apply({ yaml: JSON.stringify({ apiVersion: "apps/v1", kind: "Deployment", metadata: { name: "cache" }, spec }) });
  const group = space.group();
  group.own = { service: "cache-master", password: undefined };
  await waitUntil("a whole group", WHOLE_MS, async () => await group.whole({ replicas: replicas - 1, sentinels: replicas }));
  return group;
}

/** Starts a plain Redis, and returns a function that sends it a command. */
async function plainRedis(k8s: K8s, space: Space, name: string, { node, args = [] }: { node?: string; args?: string[] }) {
  const spec = { nodeName: node, terminationGracePeriodSeconds: 1, containers: [{ ...REDIS, args }] };
  await space.apply({ yaml: JSON.stringify({ apiVersion: "v1", kind: "Pod", metadata: { name }, spec }) });
  const kubectl = async (...words: string[]): Promise<string> => (await k8s.kubectl(["-n", space.namespace, ...words])).stdout;
  await kubectl("wait", "--for=condition=Ready", `pod/${name}`, "--timeout=120s");
  const host = await kubectl("get", "pod", name, "-o", "jsonpath={.status.podIP}");
  const send = async (...words: string[]): Promise<unknown> => await space.client.command({ host, port: REDIS_PORT }, ...words);
  await waitUntil(`an answer of ${name}`, STEP_MS, async () => await send("PING"));
  return { host, send };
}

const untilForgotten = async (group: Group, address: string): Promise<void> =>
  await waitUntil(`no sentinel to list ${address}`, STEP_MS, async () => expect(await podsThatList(group, address)).toEqual([]));

test("a plain Redis at the former master's address keeps its data, although a sentinel hangs", LIMIT, async ({ k8s, space }) => {
  const group = await openGroup(space);
  const { pod } = await group.master();
  const hanging = (await group.pods()).find(({ metadata }) => metadata?.name !== pod.metadata?.name)?.metadata?.name ?? "";
  await signal(k8s, space.namespace, hanging, INJECTED.sentinelContainer, "SIGSTOP");
  const { address, node } = await passOnAddress(k8s, group, pod);
  const stranger = await plainRedis(k8s, space, "stranger", { node });
  expect(stranger.host).toBe(address);
  await stranger.send("SET", "own", "1");
  await untilForgotten(group, address);

  await signal(k8s, space.namespace, hanging, INJECTED.sentinelContainer, "SIGCONT");
  await waitUntil("a whole group", STEP_MS, async () => await group.whole(EXPECTED));
  await untilForgotten(group, address);
  expect(await stranger.send("ROLE")).toContain("master");
  expect(await stranger.send("GET", "own")).toBe("1");
});

test("a master that is killed during the resets is replaced", LIMIT, async ({ k8s, space }) => {
  // With three pods, the new master would also have to wait for a replica.
  const group = await openGroup(space, 4);
  await space.client.startWriters(await group.throughService(), CONFIRMED);
  await underFault(group, "kill -9 during the resets", { replicas: 3, sentinels: 4 }, async (master) => {
    const pods = await group.pods();
    const [leaving, staying, stubborn = {}] = pods.filter(({ metadata }) => metadata?.name !== master);
    // One sentinel cannot forget, so the resets last until the master is killed.
    await allowResets(group, stubborn, false);
    const sentinel = await group.at(staying?.status?.podIP ?? "", SENTINEL_PORT);
    await k8s.kubectl(["-n", space.namespace, "delete", "pod", leaving?.metadata?.name ?? "", "--wait=false"]);
    await waitUntil("a reset", STEP_MS, async () => {
      const replicas = await space.client.command(sentinel, "SENTINEL", "REPLICAS", masterName(space.namespace, "cache"));
      expect(JSON.stringify(replicas)).not.toContain(`"${leaving?.status?.podIP}"`);
    });
    await signal(k8s, space.namespace, master, "redis", "SIGKILL");
    await allowResets(group, stubborn, true);
  });
  expect((await verdict(group)).missing).toBe(0);
});

test("if a sentinel has made a stranger a replica, an Event says so, and its command frees it", LIMIT, async ({ k8s, space }) => {
  const group = await openGroup(space);
  const master = await group.master();
  const [leaving = {}, stubborn = {}] = (await group.pods()).filter(({ metadata }) => metadata?.name !== master.name);
  await allowResets(group, stubborn, false);
  const { address, node } = await passOnAddress(k8s, group, leaving);
  const stranger = await plainRedis(k8s, space, "stranger", { node });
  const { message } = await waitForEvent(k8s, space.namespace, "group", "cache", REASON.ForeignServerConverted, {
    withinMs: STEP_MS,
    containing: "has made pod stranger a replica",
  });

  await allowResets(group, stubborn, true);
  const client = { pod: master.name, container: "redis", isValkey: false };
  await follow(ADVICE.freeConvertedServer(space.namespace, client, { ip: address, port: REDIS_PORT }), message);
  await untilForgotten(group, address);
  expect(await stranger.send("SET", "own", "1")).toBe("OK");
});

test("a replica outside the group that starts as advised follows each master", LIMIT, async ({ k8s, space }) => {
  const group = await openGroup(space);
  await plainRedis(k8s, space, "careless", { args: ["--replicaof", "cache-master", "6379"] });
  await followByHand(
    ADVICE.followFromOutside("cache-master", REDIS_PORT),
    outputOf("status", `${space.namespace}/cache`),
    async () => {
      await k8s.kubectl(["-n", space.namespace, "delete", "pod", "careless"]);
    },
  );
  const advice = ADVICE.followFromOutside("cache-master", REDIS_PORT);
  const outside = await plainRedis(k8s, space, "outside", { args: advice.text.slice(advice.text.indexOf("--")).split(" ") });
  await waitUntil("all sentinels to list it", STEP_MS, async () =>
    expect(await podsThatList(group, outside.host)).toHaveLength(3),
  );

  const { name } = await group.master();
  await k8s.kubectl(["-n", space.namespace, "delete", "pod", name]);
  await waitUntil("a write", STEP_MS, async () => await space.client.command(await group.throughService(), "SET", "later", "1"));
  await waitUntil("that write outside", STEP_MS, async () => expect(await outside.send("GET", "later")).toBe("1"));
  expect(await outside.send("ROLE")).toContain("cache-master");
});
