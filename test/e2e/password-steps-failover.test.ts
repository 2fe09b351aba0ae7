/** The master is killed while pods of two steps of docs/password.md run side by side. */
import { join } from "node:path";
import { expect } from "vitest";
import { ANNOTATION, LABEL } from "../../model/names.ts";
import { EXPORTER } from "../../model/settings/exporter.ts";
import { load } from "../../scripts/cluster/cluster.ts";
import { type Expected, type Group, isReady, WHOLE_MS } from "../../scripts/driver/group.ts";
import { EXAMPLES, signal } from "../../scripts/driver/k8s.ts";
import { archiveAt, untilArchived } from "../../scripts/driver/lost-namespace.ts";
import { giveStoreLogin, startStore } from "../../scripts/driver/store.ts";
import { say, waitUntil } from "../../scripts/driver/wait.ts";
import { Cache, IN_GROUP, nameOf, ON_CLAIMS } from "../advice/cache.ts";
import { STEP_MS } from "../advice/printed.ts";
import { commandLine } from "./lib/cli.ts";
import { ownCluster } from "./lib/clusters.ts";
import { CONFIRMED } from "./lib/fault.ts";
import { ANNOTATIONS_OF, Clients, type Stage, stageOf } from "./lib/password-steps.ts";
import { test } from "./lib/scenario.ts";

const EXPECTED = { replicas: 2, sentinels: 3 };
const LONG = { timeout: 5 * STEP_MS };
const OPEN = { ...IN_GROUP, [ANNOTATION.auth]: "none" };

const setStage = (cache: Cache, stage: Stage, spec: object = {}): Promise<string> =>
  cache.change(
    "patch",
    "-p",
    JSON.stringify({ spec: { ...spec, template: { metadata: { annotations: ANNOTATIONS_OF[stage] } } } }),
  );

async function killMaster(group: Group, expected: Expected): Promise<void> {
  const { master } = await waitUntil("a whole group", WHOLE_MS, async () => await group.whole(expected, { lists: false }));
  const stage = stageOf((await group.master()).pod);
  await signal(group.k8s, group.namespace, master, "redis", "SIGKILL");
  await waitUntil("a whole group with another master", WHOLE_MS, async () => {
    expect((await group.whole(expected, { lists: false })).master).not.toBe(master);
  });
  say(`failover from a master whose password is ${stage} to one whose password is ${stageOf((await group.master()).pod)}`);
}

/** Kills a master of the former stage, and then one of this stage. */
async function killBothKinds(group: Group, stage: Stage, expected: Expected): Promise<void> {
  for (const isNew of [false, true]) {
    await waitUntil("a whole group", WHOLE_MS, async () => await group.whole(expected, { lists: false }));
    const servers = (await group.pods()).filter(({ metadata }) => metadata?.labels?.[LABEL.redis] === "true");
    const wanted = servers.filter((pod) => (stageOf(pod) === stage) === isNew).map(nameOf);
    if (!wanted.includes((await group.master()).name)) {
      const switchover = ["switchover", `${group.namespace}/cache`, "--yes", "--to", wanted[0] ?? ""];
      const { code, stdout, stderr } = await commandLine(ownCluster()).run(...switchover);
      expect(code, stdout + stderr).toBe(0);
    }
    await killMaster(group, expected);
  }
}

async function walk(
  group: Group,
  expected: Expected,
  take: (stage: Stage) => Promise<void>,
  check = async () => {},
): Promise<void> {
  const clients = new Clients(group, CONFIRMED);
  const step = async (stage: Stage): Promise<void> => {
    await take(stage);
    expect((await clients.untilStage(stage, expected)).filter((error) => /AUTH|PASS/.test(error))).toEqual([]);
    await check();
  };
  await clients.untilStage("none", expected);
  await clients.start("old");
  await step("optional");
  await clients.start("new");
  await clients.stop("old");
  await step("required");
  await step("optional");
  await clients.start("old");
  await step("none");
  await clients.stop("old");
  await clients.stop("new");
}

const untilNewPod = (group: Group, stage: Stage): Promise<void> =>
  waitUntil("the first new pod", STEP_MS, async () => {
    expect((await group.pods()).filter((pod) => stageOf(pod) === stage && isReady(pod))).not.toEqual([]);
  });

/** Holds the rollout of a Deployment while its first new pod runs beside the three old ones. */
async function stepOfDeployment(cache: Cache, group: Group, stage: Stage): Promise<void> {
  await setStage(cache, stage, { minReadySeconds: 500 });
  await untilNewPod(group, stage);
  await killBothKinds(group, stage, { replicas: 3, sentinels: 4 });
  await cache.change("patch", "-p", JSON.stringify({ spec: { minReadySeconds: 0 } }));
}

test.concurrent("Redis 6.2", LONG, async ({ k8s, space }) => {
  const image = "docker.io/library/redis:6.2";
  await load([image], { name: ownCluster() });
  const cache = new Cache(k8s, space.namespace, "deployment");
  await cache.rollOut({ annotations: OPEN, server: { image } }, 3);
  await walk(space.group(), EXPECTED, (stage) => stepOfDeployment(cache, space.group(), stage));
});

test.concurrent("Valkey with the archive", LONG, async ({ k8s, space }) => {
  const image = "docker.io/valkey/valkey:9";
  await Promise.all([load([image], { name: ownCluster() }), startStore(ownCluster())]);
  await giveStoreLogin(k8s, space.namespace);
  const [cache, group] = [new Cache(k8s, space.namespace, "deployment"), space.group()];
  await cache.rollOut({ annotations: { ...OPEN, ...archiveAt(space.namespace) }, server: { image } }, 3);
  await walk(
    group,
    EXPECTED,
    (stage) => stepOfDeployment(cache, group, stage),
    () => untilArchived(group),
  );
});

test.concurrent("a StatefulSet of Redis 8 with the exporter", LONG, async ({ k8s, space }) => {
  const image = "docker.io/library/redis:8";
  await load([image, EXPORTER.image], { name: ownCluster() });
  const [cache, group] = [new Cache(k8s, space.namespace, "statefulset"), space.group()];
  const annotations = { ...OPEN, [ANNOTATION.exporter]: "true" };
  await cache.rollOut({ ...ON_CLAIMS, annotations, server: { ...ON_CLAIMS.server, image } }, 3);
  const keeping = (partition: number): object => ({ updateStrategy: { rollingUpdate: { partition } } });
  const take = async (stage: Stage): Promise<void> => {
    await setStage(cache, stage, keeping(2));
    await untilNewPod(group, stage);
    await killBothKinds(group, stage, EXPECTED);
    await cache.change("patch", "-p", JSON.stringify({ spec: keeping(0) }));
  };
  await walk(group, EXPECTED, take, async () => {
    for (const pod of await cache.pods()) {
      const path = `/api/v1/namespaces/${space.namespace}/pods/${nameOf(pod)}:${EXPORTER.port}/proxy/metrics`;
      await waitUntil("redis_up 1", 60_000, async () =>
        expect(await cache.kubectl("get", "--raw", path)).toMatch(/^redis_up 1$/m),
      );
    }
  });
});

test.concurrent("three Deployments", LONG, async ({ k8s, space }) => {
  const group = space.group();
  const [first, sentinel, replica] = ["first", "sentinel", "replica"].map(
    (part) => new Cache(k8s, space.namespace, "deployment", `cache-${part}`),
  );
  const patch = JSON.stringify({ spec: { template: { metadata: { annotations: OPEN } } } });
  const file = join(EXAMPLES, "three-deployments.yaml");
  await space.apply({ yaml: (await k8s.kubectl(["patch", "--local", "-f", file, "-o", "json", "-p", patch])).stdout });
  await walk(group, EXPECTED, async (stage) => {
    await setStage(sentinel, stage);
    await sentinel.untilRolledOut(3);
    await setStage(first, stage);
    await first.untilRolledOut(1);
    await killBothKinds(group, stage, EXPECTED);
    await setStage(replica, stage);
  });
});
