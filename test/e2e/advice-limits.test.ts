/** Follows the advice about memory, connections, disks and volumes (test/advice/README.md). */
import { expect } from "vitest";
import { ADVICE } from "../../model/advice/catalogue.ts";
import { ANNOTATION } from "../../model/names.ts";
import { MIB } from "../../model/text/amounts.ts";
import { archiveAt } from "../../scripts/driver/lost-namespace.ts";
import { giveStoreLogin, KEY_ID, SECRET_KEY, STORE_SECRET, startStore } from "../../scripts/driver/store.ts";
import { type Cache, IN_GROUP, type Manifest, nameOf, ON_CLAIMS, onVolume } from "../advice/cache.ts";
import { follow, followByHand } from "../advice/follow.ts";
import { untilAdvised, untilPassed, untilPrinted } from "../advice/printed.ts";
import { sideBySide } from "../advice/rows.ts";
import { ownCluster } from "./lib/clusters.ts";

const sized = (maxmemory: string, limits: object): Manifest => ({
  server: { args: ["--maxmemory", maxmemory], resources: { limits } },
});
const PUSH = "return redis.call('rpush', 'jobs', string.rep('x', 100000))";

async function moveToStatefulSet(cache: Cache, annotations: Manifest["annotations"]): Promise<void> {
  await cache.other("statefulset", "store").rollOut({ ...ON_CLAIMS, annotations });
  await cache.change("delete");
  await cache.untilPods(0);
}

sideBySide("limits", 4, {
  async "no archive, no Secret for it, and no volumes"(cache) {
    await Promise.all([cache.start(), startStore(ownCluster())]);
    const annotations = { ...IN_GROUP, ...archiveAt(cache.namespace) };
    await followByHand(ADVICE.addArchive(), cache.doctor, () => cache.apply({ annotations }));
    await follow(ADVICE.createArchiveSecret(cache.namespace, STORE_SECRET), cache.doctor, { words: { KEY_ID, SECRET_KEY } });
    await cache.untilRolledOut(1);
    await untilPassed(cache.namespace, "archive");
    await followByHand(ADVICE.addVolumes(), cache.doctor, () => moveToStatefulSet(cache, annotations));
    await cache.other("statefulset", "store").expectMended();
    expect(await cache.doctor()).not.toContain("no volumes");
  },

  async "a plain Redis with other data than its archive"(cache) {
    await Promise.all([startStore(ownCluster()), giveStoreLogin(cache.k8s, cache.namespace)]);
    const annotations = { ...IN_GROUP, ...archiveAt(cache.namespace) };
    await cache.start({ annotations });
    await untilPassed(cache.namespace, "archive");
    await cache.change("delete", "--cascade=foreground");
    await cache.kubectl("delete", "services", "--all");
    await cache.rollOut({ annotations: {} });
    await cache.untilReply("127.0.0.1", "OK", "set", "other", "data");
    await cache.apply({ annotations });
    await follow(ADVICE.requestRestore(cache.namespace, "cache-master", "latest"), cache.events);
    await cache.untilRolledOut(1);
    await cache.expectMended();
  },

  async "a full disk"(cache) {
    const small = onVolume({ emptyDir: { medium: "Memory", sizeLimit: "8Mi" } });
    const master = nameOf(
      (await cache.start({ ...small, server: { ...small.server, args: ["--repl-diskless-sync", "no"] } }))[0],
    );
    const inMaster = (script: string): Promise<string> => cache.kubectl("exec", master, "-c", "redis", "--", "sh", "-c", script);
    const fillDisk = "head -c 9000000 /dev/zero > /data/old; redis-cli bgsave";
    await inMaster(fillDisk);
    const printed = await untilPrinted(cache.status, "MISCONF");
    await inMaster("rm /data/old");
    await follow(ADVICE.makeRoomForSave({ group: cache.group, pod: master }), printed);
    await cache.expectMended();

    await inMaster(fillDisk);
    await cache.change("scale", "--replicas=2");
    await followByHand(ADVICE.allowSnapshot(master), cache.events, () => inMaster("rm /data/old"));
    await cache.untilPods(2);
    await cache.expectMended();
  },

  async "maxmemory and maxclients"(cache) {
    await cache.start({ server: { args: ["--maxmemory", "8mb"] } });
    expect(await cache.exec("redis-cli", "-r", "100", "eval", PUSH, "0")).toContain("OOM");
    await followByHand(ADVICE.makeRoomInMemory(), cache.events, () => cache.exec("redis-cli", "unlink", "jobs"));

    await cache.exec("sh", "-c", "for i in $(seq 50); do redis-cli blpop none 0 >/dev/null 2>&1 & done");
    const info = await untilPrinted(() => cache.exec("redis-cli", "info", "clients"), "blocked_clients:50");
    const allow = (clients: number): Promise<void> =>
      cache.untilReply(cache.service, "OK", "config", "set", "maxclients", String(clients));
    await allow(Number(/connected_clients:(\d+)/.exec(info)?.[1]) + 3);
    await followByHand(ADVICE.allowMoreClients(), cache.events, () => allow(200));
    await cache.expectMended(ADVICE.makeRoomInMemory(), ADVICE.allowMoreClients());
  },

  async "a server near its memory limit"(cache) {
    // The data alone must pass the warning's 80 %, because the server's overhead varies.
    await cache.start(sized("104mb", { memory: "128Mi" }));
    await cache.exec("redis-cli", "-r", "1100", "eval", PUSH, "0");
    await followByHand(ADVICE.raiseMemoryOrLimitData(128 * MIB, 64), cache.events, () =>
      cache.rollOut(sized("150mb", { memory: "300Mi" })),
    );
    await cache.expectMended(ADVICE.raiseMemoryOrLimitData(128 * MIB, 64));
  },

  async "a hurried manifest"(cache) {
    const limits = { memory: "128Mi" };
    const sound = sized("64mb", limits);
    await cache.start({ server: { resources: { limits: { cpu: "1" }, requests: { cpu: "10m" } } } });
    const printed = await untilAdvised(cache.namespace, "chooseMaxmemory", "removeCpuLimit");
    const warningsFor = (manifest: Manifest): Promise<string> => cache.apply(manifest, "--dry-run=server");
    const expectNoWarning = async (): Promise<void> => expect(await warningsFor(sound)).not.toContain("maxmemory");
    await followByHand(ADVICE.useRedisUnits(), await warningsFor(sized("64Mi", limits)), expectNoWarning);
    await followByHand(ADVICE.fitMaxmemory(128 * MIB), await warningsFor(sized("3gb", limits)), expectNoWarning);

    // No node has this tag, so the pod with the data stays until the image is pinned.
    const server = { ...sound.server, image: "docker.io/library/redis:latest", imagePullPolicy: "Never" };
    const withLimits = (all: object): Manifest => ({
      server: { ...server, resources: { limits: all, requests: { cpu: "10m" } } },
    });
    await followByHand(ADVICE.chooseMaxmemory(), printed, () => cache.apply(withLimits({ ...limits, cpu: "1" })));
    await followByHand(ADVICE.removeCpuLimit(), printed, () => cache.apply(withLimits(limits)));
    await follow(ADVICE.pinServerImage(cache.workload, "redis", "docker.io/library/redis"), cache.doctor, {
      words: { VERSION: "7" },
    });
    await cache.untilRolledOut(1);
    await untilPassed(cache.namespace, "memory", "cpu", "image");
    await cache.expectKeys();
  },

  async "an adopted Redis with its data only in memory"(cache) {
    await cache.startPlain();
    await cache.adopt();
    await cache.untilRolledOut(1);
    const settings = { ...IN_GROUP, [ANNOTATION.auth]: "none" };
    await followByHand(ADVICE.useVolumesUnlessCache(), cache.doctor, () => moveToStatefulSet(cache, settings));
    await untilPassed(cache.namespace, "storage");
    const store = cache.other("statefulset", "store");
    store.service = cache.service;
    await store.expectKeys();
    await store.scale(0);
    await store.scale(1);
    await store.expectKeys();
  },
});
