/** The boot scripts bring their own shell and tools, and the user's command still gets those of the user's image. */
import { execFileSync } from "node:child_process";
import { mkdir, readdir, readFile, stat, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, type TestContext, test } from "vitest";
import { INJECTED } from "../../model/names.ts";
import { serverBinary } from "../servers/supported.ts";
import { guardBinary } from "./guard-binary.ts";
import { startPair } from "./pair.ts";
import { Sandbox, type Shell } from "./sandbox.ts";
import { until } from "./wait.ts";

const BOOT = join(import.meta.dirname, "../../docker/boot");

async function sandboxWith(shell: Shell, { onTestFinished }: TestContext): Promise<Sandbox> {
  const sandbox = await Sandbox.make(await serverBinary("redis 7.0"), shell);
  onTestFinished(() => sandbox.close());
  return sandbox;
}

test("no script names a shell of the user's image", async () => {
  const entries = await readdir(BOOT, { recursive: true, withFileTypes: true });
  const files = entries.filter((entry) => entry.isFile()).map(({ parentPath, name }) => join(parentPath, name));
  const texts = await Promise.all(files.map((file) => readFile(file, "utf8")));
  const interpreters = texts.flatMap((text) => /^#!.*/.exec(text) ?? []);
  expect(new Set(interpreters)).toEqual(new Set([`#!${INJECTED.busybox} sh`]));
});

test.concurrent("with only a server and a client, a replica becomes electable and the master hands over", async (context) => {
  const [master, replica] = await startPair(await sandboxWith("none", context));
  for (const pod of [master, replica]) await pod.seesElectable();
  await master.call("set", "greeting", "hello");
  const { log } = await master.preStop({ REDIS_HA_PRESTOP_HANDLERS_S: "0" });
  expect(log).toContain(`${replica.ip}:6379 is the master`);
  expect(await replica.role()).toBe("master");
  expect(await replica.call("get", "greeting")).toEqual(["hello"]);
  for (const text of [log, await replica.redis.log(), await replica.sentinel.log()]) expect(text).not.toContain("not found");
});

test.concurrent("the user's command and probe get the image's programs, also if BusyBox has one of that name", async (context) => {
  const sandbox = await sandboxWith("dash", context);
  const pod = await sandbox.pod();
  await sandbox.fake("env", 'echo "the image\'s env: $PATH"; exit 7');
  const running = pod.startRedis(["env"], { command: true });
  expect(await running.ended).toBe(7);
  expect(await running.log()).toBe(`the image's env: ${join(pod.home, "bin/shim")}:${sandbox.path}\n`);
  expect(await pod.probe("env")).toBe(7);
});

test.concurrent("a command that the image lacks is named", async (context) => {
  const pod = await (await sandboxWith("none", context)).pod();
  expect(await pod.startRedis(["sh", "-c", "redis-server"], { command: true }).ended).toBe(1);
  expect(await pod.terminationMessage()).toContain("the image has no program 'sh' in PATH");
});

test.concurrent.for([[], ["--maxmemory", "1gb"]])(
  "a Docker Hardened Image reads its configuration file: %j",
  async (args, context) => {
    const pod = await (await sandboxWith("none", context)).pod();
    const root = join(pod.home, "image");
    await mkdir(join(root, "etc/redis"), { recursive: true });
    await writeFile(join(root, "etc/os-release"), 'NAME="Docker Hardened Images (Debian)"\n');
    await writeFile(join(root, "etc/redis/redis.conf"), "hz 41\n");
    pod.startRedis(args, { env: { REDIS_HA_IMAGE_ROOT: root } });
    await until("the server", async () => (await pod.role()) !== "");
    expect(await pod.config("hz")).toEqual({ hz: "41" });
  },
);

test("`guard created` prints the creation time of a file", async () => {
  const printed = execFileSync(await guardBinary(), ["created", import.meta.filename], { encoding: "utf8" });
  const { birthtimeMs } = await stat(import.meta.filename, { bigint: true });
  expect(printed).toBe(`${birthtimeMs}\n`);
});
