/** The data folder as today's images leave it: read-only, or owned by root. test/e2e/stand-ins.test.ts has whole pods. */
import { mkdir, readdir, stat, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { test as base, describe, expect } from "vitest";
import { serverBinary } from "../servers/supported.ts";
import type { Pod } from "./pod.ts";
import { Running } from "./running.ts";
import { Sandbox } from "./sandbox.ts";
import { untilKey } from "./wait.ts";

const binary = await serverBinary("redis 8.0");
const { name } = binary;

const test = base.extend<{ sandbox: Sandbox }>({
  // biome-ignore lint/correctness/noEmptyPattern: Vitest requires this form
  sandbox: async ({}, use) => {
    const sandbox = await Sandbox.make(binary);
    await use(sandbox);
    await sandbox.close();
  },
});

/** Starts the server in a mount namespace in which `folder` is read-only, and the pod's own folder is not. */
function startWithReadOnly(pod: Pod, folder: string, options: string): void {
  const mounts = [pod.home, folder].filter((path) => path !== "/").map((path) => `mount --bind ${path} ${path}`);
  const script = [...mounts, `mount -o remount,bind,ro ${folder}`, 'cd "$PWD"', `exec ${name}-server ${options}`].join(" && ");
  pod.startRedis(["/usr/bin/unshare", "--mount", "sh", "-c", script], { command: true });
}

async function masterWithKey(pod: Pod): Promise<Pod> {
  pod.startRedis([]);
  await pod.up();
  await pod.call("replicaof", "no", "one");
  expect(await pod.call("set", "a", "1")).toEqual(["OK"]);
  return pod;
}

describe.concurrent("a data folder that the server cannot write", () => {
  test.for([
    ["in a read-only root", () => "/", "--dir /usr", ["dump.rdb"]],
    // A server that never saves removes the file of a copy once it has loaded it.
    ["on a volume, if the server saves nothing", (pod: Pod) => pod.data, "--save ''", []],
  ] as const)("%s: the server copies the data of a master", async ([, folder, options, files], { sandbox, expect }) => {
    const master = await masterWithKey(await sandbox.pod());
    const pod = await sandbox.pod();
    startWithReadOnly(pod, folder(pod), options);
    await pod.up();
    await pod.call("replicaof", master.ip, "6379");
    await untilKey([pod], "a");
    const spare = join(pod.home, "redis/data");
    expect(await pod.config("dir")).toEqual({ dir: spare });
    await expect.poll(() => readdir(spare), { timeout: 30_000 }).toEqual(files);
    expect(await pod.redis.log()).toContain("whose files end with this pod");
  });

  test("its snapshot is loaded, and a restart keeps newer data", async ({ sandbox }) => {
    const pod = await masterWithKey(await sandbox.pod());
    for (const value of ["1", "2"]) {
      await pod.call("set", "a", value);
      expect(await pod.call("save")).toEqual(["OK"]);
      pod.redis.kill();
      await pod.redis.ended;
      startWithReadOnly(pod, pod.data, "--save ''");
      await pod.up();
      await pod.call("replicaof", "no", "one");
      expect(await pod.call("get", "a")).toEqual([value]);
    }
  });

  test.for(["", "--save '' --appendonly yes"])(
    "on a volume, a server that saves is refused: %j",
    async (options, { sandbox }) => {
      const pod = await sandbox.pod();
      startWithReadOnly(pod, pod.data, options);
      expect(await pod.redis.ended).toBe(1);
      expect(await pod.terminationMessage()).toContain("cannot write to the data folder");
    },
  );
});

const UID = 999;

/** The entrypoint changes no owner, like that of Redis 8 in these folders. */
async function asRedis8(sandbox: Sandbox): Promise<void> {
  await sandbox.fake("docker-entrypoint.sh", "exit 0");
}

/** Returns a command through which a container sees an /etc/passwd with the image's user. */
async function withImageUser({ home }: Pod): Promise<string[]> {
  const passwd = join(home, "passwd");
  await writeFile(passwd, `${name}:x:${UID}:${UID}::/data:/bin/sh\n`);
  return ["/usr/bin/unshare", "--mount", "/bin/sh", "-c", 'mount --bind "$0" /etc/passwd && exec "$@"', passwd];
}

describe.concurrent("a pod that starts as root", () => {
  test.for([
    ["a new disk gets the image's user", ["dump.rdb"], {}, UID],
    ["a disk with other files keeps its owner", ["notes.txt"], {}, 0],
    ["SKIP_FIX_PERMS keeps the owner", ["dump.rdb"], { SKIP_FIX_PERMS: "1" }, 0],
  ] as const)("%s", async ([, [file], env, owner], { sandbox }) => {
    const pod = await sandbox.pod();
    await asRedis8(sandbox);
    await mkdir(join(pod.data, "lost+found"));
    await writeFile(join(pod.data, file), "");
    expect(await pod.startRedis([], { env, through: await withImageUser(pod) }).ended).toBe(0);
    const owners = await Promise.all([".", file, "lost+found"].map(async (name) => (await stat(join(pod.data, name))).uid));
    expect(owners).toEqual([owner, owner, 0]);
  });

  test("a sentinel's configuration gets the image's user, also beside other files", async ({ sandbox }) => {
    const pod = await sandbox.pod("0");
    await asRedis8(sandbox);
    await writeFile(join(pod.home, "sentinel/ca.crt"), "");
    expect(await pod.startSentinel({}, await withImageUser(pod)).ended).toBe(0);
    expect((await stat(join(pod.home, "sentinel/sentinel.conf"))).uid).toBe(UID);
  });

  test("the image's tini stays the first process", async ({ sandbox }) => {
    const pod = await sandbox.pod();
    await asRedis8(sandbox);
    await sandbox.fake("tini", 'echo "$$ $*"');
    const words = ["--pid", "--fork", join(pod.home, "bin/redis"), "--hz", "20"];
    const running = new Running("/usr/bin/unshare", words, pod.data, pod.environment(), join(pod.home, "log"));
    expect(await running.ended).toBe(0);
    expect(await running.log()).toBe(`1 -- docker-entrypoint.sh ${name}-server --hz 20\n`);
  });
});
