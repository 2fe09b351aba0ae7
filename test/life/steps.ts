/** What happens to an application. Each step begins and ends with a healthy Redis. */
import { join } from "node:path";
import { expect } from "vitest";
import { installCommit } from "../../bench/failover/versions.ts";
import { ADVICE } from "../../model/advice/catalogue.ts";
import { DEPLOYMENT } from "../../model/names.ts";
import { REASON } from "../../model/reasons.ts";
import { EXPORTER } from "../../model/settings/exporter.ts";
import { isReady } from "../../scripts/driver/group.ts";
import { installFromSources, SYSTEM, signal } from "../../scripts/driver/k8s.ts";
import { say } from "../../scripts/driver/wait.ts";
import { follow } from "../advice/follow.ts";
import { untilPrinted } from "../advice/printed.ts";
import { diagnose } from "../e2e/lib/diagnose.ts";
import { untilWell } from "../e2e/lib/handlers.ts";
import { LAST_RELEASE } from "../install/lib/last-release.ts";
import { eventsOf } from "./answers.ts";
import { MAINTENANCE_FILE, SESSIONS } from "./applications.ts";
import { problemsOf } from "./checks.ts";
import type { Period } from "./client/ledger.ts";
import { copyNamespace } from "./copy-namespace.ts";
import { GROUP_SIZE, withCommits, withInject, withKubectl } from "./deploy-tools.ts";
import { Life, STEP_MS } from "./life.ts";
import { deleteVolumes, drain, failPower, NODES, reboot, replace } from "./nodes.ts";
import { makeRoomIfAsked } from "./person.ts";
import type { World } from "./world.ts";

export interface Step {
  readonly title: string;
  /** It happens once, to all applications. This and `take` return the period whose writes may be gone, if there is one. */
  inCluster?(world: World): Promise<Period | undefined>;
  take?(life: Life): Promise<Period | undefined>;
  /** the step that it takes back or continues, which therefore comes first if this one starts alone */
  readonly after?: Step;
  /** the reasons of the Warnings for which it gives cause */
  readonly warnings?: readonly string[];
  /** true: another release runs the group, so only the client and the data are checked */
  readonly isOtherRelease?: true;
  /** true: the applications take turns, because two cores are too few for all at once */
  readonly isInTurns?: true;
}

/** Replication is asynchronous. A crash may lose the writes of this time, and a backup from a replica may lack them. */
const LAG_MS = 1000;
/** If the promotion is slow, Sentinel elects a master too, and one of the two is demoted. */
const OF_A_FAILOVER = [REASON.MasterDead, REASON.WritesLost, REASON.StaleMasterFenced];
/** When all pods end at once, the master can end before a replica, and return after it. */
const OF_A_STOP = [REASON.MasterDead, REASON.WaitingForLastMaster];
/** While a node is away, two pods share another one, and no server can use a PVC that is tied to it. */
const OF_A_DRAIN = [REASON.AtRisk, REASON.ClaimOutdated];
const MARK = "mark";
const ADD_PAGES =
  "for i = 1, 200 do redis.call('set', 'page:' .. redis.call('incr', 'pages'), string.rep('x', 4000), 'ex', 86400) end";

/** Does in seconds what the cache's own traffic would do in minutes. */
async function warmUp(life: Life): Promise<void> {
  await life.untilRolledOut();
  await life.client.call("untilWorking");
  if (life.application.maxmemory === undefined) return;
  const evicted = await life.info("evicted_keys");
  while ((await life.info("evicted_keys")) === evicted) {
    await life.send("EVAL", ADD_PAGES, "0");
    await life.send("WAIT", String(life.replicas - 1), "5000");
  }
}

export async function expectSuccess(command): Promise<void> {
  const { code, stdout, stderr } = await command;
  expect(code, stdout + stderr).toBe(0);
}

export const PLAIN: Step = {
  title: "a plain Redis",
  take: async (life) => {
    const { world, namespace, application } = life;
    const tools = {
      kubectl: () => withKubectl(world.k8s, namespace, application),
      inject: () => withInject(life),
      "Argo CD": async () => await withCommits(await world.argoCd(), namespace, application),
    };
    life.tool = await tools[application.deployedBy]();
    await world.provide(life.release.image);
    if (application.hasExporter) await world.provide(EXPORTER.image);
    await life.tool.deploy(life.release);
    await life.untilRolledOut();
    life.startClient();
    await warmUp(life);
    await life.client.call("takeNoticed");
  },
};

export const ADOPTION: Step = {
  title: "adoption",
  after: PLAIN,
  take: async (life) => {
    const plainPod = await life.servingPod();
    if (life.application.isWatched) life.page = await life.openPage();
    await life.tool.adopt();
    Object.assign(life, { isGroup: true, replicas: GROUP_SIZE });
    if (life.application.maxmemory !== undefined) await makeRoomIfAsked(life, plainPod);
    await warmUp(life);
  },
};

export const SAME_FILE: Step = {
  title: "the unchanged file again",
  take: async (life) => {
    const uids = async () => (await life.pods()).map(({ metadata }) => metadata.uid);
    const before = await uids();
    await life.tool.deploy(life.release);
    await life.untilRolledOut();
    expect(await uids()).toEqual(before);
  },
};

export const RESTART: Step = { title: "a restart", take: (life) => life.tool.restart() };

export const BAD_RELEASE: Step = {
  title: "a bad release, and its rollback",
  warnings: [REASON.StartRefused, REASON.Stalled],
  take: async (life) => {
    const { name, kind } = life.application;
    const events = async () => (await eventsOf(life)).map(({ reason, message }) => `${reason}: ${message}`).join("\n");
    await life.tool.deploy({ ...life.release, isBad: true });
    await untilPrinted(events, /StartRefused: .*memory value/);
    const badPods = (await life.pods()).filter(({ spec }) => JSON.stringify(spec).includes("plenty"));
    expect(badPods.length, "the pods of the bad release").toBe(1);
    await life.client.call("untilWorking");
    await life.tool.deploy(life.release);
    const { cluster } = life.world;
    if (kind === "StatefulSet") await follow(ADVICE.replaceWaitingPod(life.namespace, `${name}-2`), events, { cluster });
  },
};

export const NEW_IMAGE: Step = {
  title: "a new image",
  take: async (life) => {
    life.release = { ...life.release, image: life.application.images[1] };
    await life.world.provide(life.release.image);
    await life.tool.deploy(life.release);
  },
};

const IMAGE_ROLLBACK: Step = {
  title: "rollback of the image",
  after: NEW_IMAGE,
  take: async (life) => {
    life.release = { ...life.release, image: life.application.images[0] };
    await life.tool.rollBack();
  },
};

/** The client gets the password in the same release as its Redis. In the end the former one must be refused. */
async function changePassword(life: Life, password: string, release: () => Promise<void>): Promise<undefined> {
  const former = life.login;
  life.release = { ...life.release, password };
  life.hasSentWrongPassword = true;
  await release();
  await life.client.call("redeploy", life.login);
  await life.untilRolledOut();
  await life.client.call("untilWorking");
  await life.until("the end of the former password", async () => {
    await expect(life.client.call("logIn", former)).rejects.toThrow("WRONGPASS");
  });
}

export const NEW_PASSWORD: Step = {
  title: "a new password",
  take: (life) => changePassword(life, "second", () => life.tool.deploy(life.release)),
};

export const PASSWORD_ROLLBACK: Step = {
  title: "rollback of the password",
  after: NEW_PASSWORD,
  take: (life) => changePassword(life, "first", () => life.tool.rollBack()),
};

export const SWITCHOVER: Step = {
  title: "a switchover",
  take: async (life) => {
    const former = await life.servingPod();
    // The command refuses while the machine's load makes the sentinels answer late.
    await life.until("the switchover", () => expectSuccess(life.redisHa("switchover", "--yes")));
    await life.until("another master", async () => expect(await life.servingPod()).not.toBe(former));
  },
};

export const MASTER_DELETED: Step = {
  title: "deletion of the master's pod",
  take: async (life) => void (await life.kubectl(["delete", "pod", await life.servingPod()], { timeoutMs: STEP_MS })),
};

/** With volumes, a plain Redis loses nothing when its pod is deleted. */
export const ALL_DELETED: Step = {
  title: "deletion of all pods",
  warnings: OF_A_STOP,
  take: async (life) =>
    void (await life.kubectl(["delete", "pods", "-l", `app=${life.application.name}`], { timeoutMs: STEP_MS })),
};

export const HANDLERS_RESTART: Step = {
  title: "a restart of the handlers",
  inCluster: async ({ k8s }) => {
    await k8s.kubectl(["-n", SYSTEM, "rollout", "restart", `deployment/${DEPLOYMENT.handlers}`]);
    await untilWell(k8s);
  },
  take: async (life) => {
    const master = await life.servingPod();
    const current = ((await life.page?.takeHistory()) ?? []).filter(({ isCurrent }) => isCurrent);
    const untrue = current.filter((shown) => shown.state !== "unknown" && (shown.state !== "ok" || shown.master !== master));
    expect(untrue, "what the page has shown of a healthy group").toEqual([]);
  },
};

export const drainOf = (node: string): Step => ({
  title: `drain of ${node}`,
  warnings: OF_A_DRAIN,
  inCluster: (world) => drain(world, node),
});

const rebootOf = (node: string): Step => ({
  title: `reboot of ${node}`,
  warnings: OF_A_DRAIN,
  inCluster: (world) => drain(world, node, () => reboot(world, node)),
});

const replacementOf = (node: string): Step => ({
  title: `replacement of ${node}`,
  warnings: OF_A_DRAIN,
  inCluster: (world) => drain(world, node, () => replace(world, node)),
  take: (life) => deleteVolumes(life, node),
});

export const POWER_FAILURE: Step = {
  title: "a power failure",
  warnings: [...OF_A_FAILOVER, REASON.AtRisk],
  inCluster: async (world) => {
    const failedAt = await failPower(world);
    return [failedAt - LAG_MS, failedAt + LAG_MS];
  },
  take: async (life) => {
    life.hasCrashed = true;
    // Nothing closes the connections to a node without power, and these clients have no timeout (docs/clients.md).
    await life.client.call("redeploy", life.login);
  },
};

export const CRASH: Step = {
  title: "a crash of the master",
  warnings: OF_A_FAILOVER,
  take: async (life) => {
    const master = await life.servingPod();
    const restarts = async () => {
      const pod = (await life.pods()).find(({ metadata }) => metadata?.name === master);
      return pod?.status?.containerStatuses?.find(({ name }) => name === "redis")?.restartCount;
    };
    const before = await restarts();
    await signal(life.world.k8s, life.namespace, master, "redis", "SIGKILL");
    const killedAt = Date.now();
    life.hasCrashed = true;
    await life.until("the restart", async () => expect(await restarts()).not.toBe(before));
    return [killedAt - LAG_MS, killedAt + LAG_MS / 10];
  },
};

export const RESTORE: Step = {
  title: "a backup and a restore",
  warnings: [REASON.ReplacingData],
  take: async (life) => {
    const file = join(life.folder, "backup.rdb");
    await life.send("SET", MARK, "before the backup");
    await life.send("WAIT", String(life.replicas - 1), "0");
    const backupAt = Date.now();
    await expectSuccess(life.redisHa("backup", file));
    await life.send("SET", MARK, "after the backup");
    await expectSuccess(life.redisHa("restore", file, "--yes"));
    const restoredAt = Date.now();
    await life.client.call("untilWorking");
    expect(await life.send("GETDEL", MARK)).toBe("before the backup");
    return [backupAt - LAG_MS, restoredAt];
  },
};

const COPY: Step = {
  title: "a copy into another namespace",
  isInTurns: true,
  take: async (life) => {
    const { world, application, release, replicas } = life;
    await life.send("SET", MARK, "original");
    await saveAsBackupHook(life);
    const copy = Object.assign(await Life.inNewNamespace(world, application), { release, replicas, isGroup: true });
    // For the copy, all pods have crashed at once. It cannot know what the original wrote after the snapshot.
    copy.hasCrashed = true;
    copy.hasStartedEmpty = !application.hasVolumes;
    try {
      copy.startClient();
      await copyNamespace(world.k8s, life.namespace, copy.namespace);
      await warmUp(copy);
      expect(await copy.send("SET", MARK, "copy", "GET")).toBe(application.hasVolumes ? "original" : null);
      // A write that went to the original is missing here.
      expect((await copy.client.call("compare")).lost).toEqual([]);
      expect(await problemsOf(copy, [...OF_A_STOP, REASON.WritesLost])).toEqual([]);
    } catch (error) {
      say(await diagnose(world.k8s, copy.namespace, []));
      throw error;
    } finally {
      await copy.end();
    }
    expect(await life.send("GETDEL", MARK)).toBe("original");
  },
};

/** Without an append-only file, the volume of a plain Redis too has only what was last saved. */
async function saveAsBackupHook(life: Life): Promise<void> {
  if (life.application.hasVolumes && (await life.info("aof_enabled")) === 0) await expectSuccess(life.redisHa("cli", "save"));
}

export const SCALE_TO_ONE: Step = {
  title: "scaling to 1",
  take: async (life) => {
    if (life.application === SESSIONS) await putMasterBehindUnreadyPod(life);
    await life.scale(1);
  },
};

/** An OrderedReady StatefulSet must delete its last pod first, whichever other pod is not ready. */
async function putMasterBehindUnreadyPod(life: Life): Promise<void> {
  const [middle, last] = [1, 2].map((ordinal) => `${life.application.name}-${ordinal}`);
  // The other applications' pods end meanwhile. The command refuses while that load makes the sentinels answer late.
  await life.until(`the master ${last}`, async () => {
    if ((await life.servingPod()) !== last) await expectSuccess(life.redisHa("switchover", "--to", last, "--yes"));
  });
  await life.world.k8s.kubectl(["-n", life.namespace, "exec", middle, "-c", "redis", "--", "touch", MAINTENANCE_FILE]);
  await life.until("one unready pod", async () => expect((await life.pods()).map(isReady)).toEqual([true, false, true]));
}

export const SCALE_TO_ZERO: Step = { title: "scaling to 0", warnings: OF_A_STOP, take: (life) => life.scale(0) };

export const SCALE_BACK: Step = {
  title: "scaling back to 3",
  after: SCALE_TO_ZERO,
  warnings: [REASON.WaitingForLastMaster],
  take: async (life) => {
    const startedAt = Date.now();
    life.hasStartedEmpty = !life.application.hasVolumes;
    await life.scale(GROUP_SIZE);
    await warmUp(life);
    if (life.application.kind === "StatefulSet") await expectAllPodsBeforeMaster(life);
    return life.application.hasVolumes ? undefined : [0, startedAt];
  },
};

/** Any volume may have a restored backup. A readiness probe that needs a master must not keep the later pods away. */
async function expectAllPodsBeforeMaster(life: Life): Promise<void> {
  const [{ masterSince }] = JSON.parse((await life.redisHa("status", "--json")).stdout);
  for (const { metadata } of await life.pods())
    expect(Date.parse(metadata.creationTimestamp), `the creation of ${metadata.name}`).toBeLessThan(Date.parse(masterSince));
}

/** The other steps test this checkout. So the cluster first goes back to the release from which users upgrade. */
const DOWNGRADE: Step = {
  title: "redis-ha's last release",
  isOtherRelease: true,
  inCluster: async ({ k8s, cluster }) => void (await installCommit(k8s, cluster, LAST_RELEASE)),
};

const UPGRADE: Step = {
  title: "upgrade of redis-ha, and a restart",
  after: DOWNGRADE,
  // The last release has given the sentinel Service of this checkout its own selector, which is now changed back.
  warnings: [REASON.ServiceRepaired],
  inCluster: ({ k8s, cluster }) => installFromSources(k8s, cluster),
  take: (life) => life.tool.restart(),
};

export const LEAVING: Step = {
  title: "leaving the group",
  warnings: [REASON.ScaledDown],
  take: async (life) => {
    await life.scale(1);
    await life.untilRolledOut();
    await life.tool.leave();
    life.isGroup = false;
  },
};

export const YEAR: readonly Step[] = [
  PLAIN,
  ADOPTION,
  NEW_IMAGE,
  IMAGE_ROLLBACK,
  NEW_PASSWORD,
  PASSWORD_ROLLBACK,
  ...NODES.map(drainOf),
  CRASH,
  RESTORE,
  COPY,
  SCALE_TO_ONE,
  SCALE_TO_ZERO,
  SCALE_BACK,
  DOWNGRADE,
  UPGRADE,
  rebootOf("node-2"),
  POWER_FAILURE,
  replacementOf("node-3"),
  LEAVING,
];
