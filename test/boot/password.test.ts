/**
 * The password in the group's Secret changes while the group runs and some of its containers restart. No write may be
 * lost, and all servers, sentinels and handlers must still be able to log in.
 */
import { once } from "node:events";
import { writeFile } from "node:fs/promises";
import { connect, type Socket } from "node:net";
import { join } from "node:path";
import { expect, test } from "vitest";
import { ENV, REDIS_PORT, SENTINEL_PORT } from "../../model/names.ts";
import { hashOf } from "../../model/users/password-hash.ts";
import { serverBinary } from "../servers/supported.ts";
import { ask } from "./ask.ts";
import { Handlers } from "./handlers.ts";
import { GROUP, type Pod } from "./pod.ts";
import { PASSWORD, Sandbox } from "./sandbox.ts";
import { until, untilKey } from "./wait.ts";
import { Writer } from "./writer.ts";

const SECOND = `2nd "one" \\ $x 'y`;
const THIRD = "third";

/** Restarts the pod's containers with this password. */
function restart(pod: Pod, password: string): void {
  pod.kill();
  start(pod, password);
}

function start(pod: Pod, password: string, words: readonly string[] = []): void {
  const env = { [ENV.password]: password };
  pod.startSentinel(env);
  pod.startRedis(words, { env });
}

async function accepts(pod: Pod, port: number, password: string): Promise<boolean> {
  const [reply] = await ask(pod.ip, port, { password, tls: undefined }, ["ping"]).catch(() => [""]);
  return reply === "PONG";
}

/** When a password ends, the handlers close the connections of `default`. A client then connects again, and so does this. */
const askServer = (pod: Pod, password: string, ...words: string[]): Promise<string[]> =>
  until(`an answer to ${words[0]}`, () => ask(pod.ip, REDIS_PORT, { password, tls: undefined }, words).catch(() => undefined));

/** For each server and sentinel: whether it accepts the password. */
const everywhere = async (pods: readonly Pod[], password: string): Promise<boolean[]> =>
  await Promise.all(pods.flatMap((pod) => [REDIS_PORT, SENTINEL_PORT].map((port) => accepts(pod, port, password))));

/** Waits for a master that the Service selects and two replicas that follow it. */
async function whole(pods: readonly Pod[], handlers: Handlers, password: string): Promise<Pod> {
  return await until(
    "one master and two replicas",
    async () => {
      const { master, state } = handlers;
      if (master === undefined || state !== "ok") return undefined;
      const roles = await Promise.all(
        pods.map((pod) => ask(pod.ip, REDIS_PORT, { password, tls: undefined }, ["role"]).catch(() => [])),
      );
      const follow = roles.filter(([role, ip, , link]) => role === "slave" && ip === master.ip && link === "connected");
      return follow.length === pods.length - 1 ? master : undefined;
    },
    60_000,
  );
}

interface TestGroup {
  readonly pods: readonly [Pod, Pod, Pod];
  readonly handlers: Handlers;
}

/**
 * Starts a group, calls `steps`, and stops the group. Before the call, waits until the group is healthy and the
 * handlers have saved its password on the master Service.
 */
async function withGroup(
  version: string,
  words: (pod: Pod) => Promise<readonly string[]>,
  steps: (group: TestGroup) => Promise<void>,
) {
  const sandbox = await Sandbox.make(await serverBinary(version));
  const pods = [await sandbox.pod("0"), await sandbox.pod("1"), await sandbox.pod("2")] as const;
  await sandbox.publish(pods);
  const handlers = await Handlers.make(pods, PASSWORD);
  try {
    for (const pod of pods) start(pod, PASSWORD, await words(pod));
    await whole(pods, handlers, PASSWORD);
    await until("the password is kept", async () => handlers.keptPasswords);
    await steps({ pods, handlers });
  } finally {
    await handlers.close();
    await sandbox.close();
  }
}

test.concurrent.each(["redis 7.0", "valkey 9.1"])(
  "a running group of %s takes over a changed password, also if parts of the group restart",
  async (version) => {
    await withGroup(
      version,
      async () => [],
      async ({ pods, handlers }) => {
        const writer = new Writer(() => handlers.master?.ip, PASSWORD);
        try {
          await changeAndRestart(pods, handlers);
        } finally {
          await writer.stop();
        }
        const master = await whole(pods, handlers, THIRD);
        expect(writer.confirmed.length).toBeGreaterThan(0);
        const [found] = await askServer(master, THIRD, "exists", ...writer.confirmed);
        expect(writer.confirmed.length - Number(found), "lost writes").toBe(0);
      },
    );
  },
  300_000,
);

/** Polls SENTINEL SENTINELS on this pod until `matches` accepts the value of `field` for both peers. */
async function untilOtherSentinels(
  what: string,
  pod: Pod,
  password: string,
  field: string,
  matches: (value: string) => boolean,
): Promise<void> {
  const both = async (): Promise<boolean> => {
    const login = { password, tls: undefined };
    const lines = await ask(pod.ip, SENTINEL_PORT, login, ["sentinel", "sentinels", GROUP]).catch((): string[] => []);
    return lines.filter((value, at) => lines[at - 1] === field && matches(value)).length === 2;
  };
  await until(what, both, 60_000);
}

/** Returns an open connection. undefined: the server has refused or closed it, as it closes all after a change of its role. */
async function logIn(pod: Pod, password: string): Promise<Socket | undefined> {
  const socket = connect({ host: pod.ip, port: REDIS_PORT }).on("error", () => undefined);
  socket.write(`*2\r\n$4\r\nAUTH\r\n$${password.length}\r\n${password}\r\n`);
  const reply = await Promise.race([once(socket, "data"), once(socket, "close")]).catch(String);
  if (String(reply) === "+OK\r\n") return socket;
  socket.destroy();
  return undefined;
}

async function changeAndRestart(pods: readonly Pod[], handlers: Handlers): Promise<void> {
  const all = async (password: string, accepted: boolean): Promise<boolean> =>
    await until(
      `${password} is ${accepted ? "accepted" : "refused"} everywhere`,
      async () => (await everywhere(pods, password)).every((one) => one === accepted),
      60_000,
    );
  const first = handlers.master;
  const [replica, other] = pods.filter((pod) => pod !== first);
  if (first === undefined || replica === undefined || other === undefined) throw new Error("the group is not whole");

  // All replicas of redis-ha are down while the Secret changes, and a pod restarts before they are back.
  await untilOtherSentinels("the other sentinels", replica, PASSWORD, "last-ping-sent", (ms) => ms === "0");
  handlers.stop();
  handlers.setPassword(SECOND);
  restart(replica, SECOND);
  const connected = (flags: string): boolean => !flags.includes("disconnected");
  await untilOtherSentinels("refused logins", replica, SECOND, "flags", connected);
  handlers.start();
  await whole(pods, handlers, SECOND);
  // Check that the handlers have made the restarted sentinel log in to its peers again. Sentinel itself does not retry
  // a refused login. `last-ping-sent` is 0 only after a valid answer to PING.
  await untilOtherSentinels("the new sentinel to log in to the others", replica, SECOND, "last-ping-sent", (ms) => ms === "0");
  await all(PASSWORD, true);

  // redis-ha restarts in the middle of the change, and the master dies.
  handlers.stop();
  handlers.start();
  restart(first, SECOND);
  await until("another master", async () => handlers.master !== undefined && handlers.master !== first, 60_000);
  await whole(pods, handlers, SECOND);
  await all(PASSWORD, true);

  // The Secret changes again while a container with the first password still runs.
  handlers.setPassword(THIRD);
  restart(other, THIRD);
  handlers.stop();
  handlers.start();
  await whole(pods, handlers, THIRD);
  await all(SECOND, true);
  const stays = await until("a connection with the second password", () => logIn(other, SECOND));
  for (const pod of [first, replica]) {
    restart(pod, THIRD);
    await whole(pods, handlers, THIRD);
  }
  await all(PASSWORD, false);
  await all(SECOND, false);
  await all(THIRD, true);
  await handlers.untilNotice("PasswordChanged");
  await until("the end of a connection with a former password", async () => stays.readableEnded || stays.destroyed);

  await whole(pods, handlers, THIRD);
  const refusal = await until("a warning", async () => {
    await accepts(other, REDIS_PORT, SECOND);
    return handlers.notices.find((text) => text.startsWith("LoginsRefused"));
  });
  expect(refusal).toMatch(/: \d+ refused logins, the last at 20\S+Z, lately from 127\./);
}

test.concurrent("another replica of redis-ha becomes the leader in the middle of a change: the password in use stays valid", async () => {
  await withGroup(
    "redis 7.0",
    async () => [],
    async ({ pods, handlers }) => {
      handlers.start("b");
      // Let the handlers replica "b" read the Secret before the password changes. "b" keeps the old password until it
      // becomes the leader.
      await until("the second replica sees the group", async () => handlers.stateOf("b") === "ok");
      handlers.setPassword(SECOND);
      await handlers.untilNotice("PasswordChanging");
      expect(await everywhere(pods, SECOND)).not.toContain(false);

      handlers.setPassword(THIRD);
      handlers.leader = "b";
      const usesSecond = async (): Promise<boolean> =>
        (await Promise.all(pods.map((pod) => pod.config("masterauth")))).some(({ masterauth }) => masterauth === SECOND);
      const refused = await until(
        "the new leader carries out the next change",
        async () => {
          // Refusing the second password is an error only while a server still uses that password.
          if ((await everywhere(pods, SECOND)).includes(false) && (await usesSecond())) return "refused";
          return (await everywhere(pods, THIRD)).includes(false) ? undefined : "never";
        },
        60_000,
      );
      expect(refused).toBe("never");
    },
  );
}, 300_000);

test.concurrent("with an aclfile the former password stays in use until the file accepts the new one", async () => {
  const rules = (...passwords: string[]): string =>
    `user default on ${passwords.map((one) => `#${hashOf(one)}`).join(" ")} ~* &* +@all\n`;
  const file = (pod: Pod): string => join(pod.home, "users.acl");
  await withGroup(
    "redis 8.0",
    async (pod) => {
      await writeFile(file(pod), rules(PASSWORD));
      return ["--aclfile", file(pod)];
    },
    async ({ pods, handlers }) => {
      handlers.setPassword(SECOND);
      handlers.stop();
      handlers.start();
      expect(await handlers.untilNotice("PasswordNotChanged")).toContain("define the user default");
      await whole(pods, handlers, PASSWORD);
      expect(await pods[0].config("masterauth")).toEqual({ masterauth: PASSWORD });
      for (const pod of pods) {
        await writeFile(file(pod), rules(PASSWORD, SECOND));
        expect(await pod.call("acl", "load")).toEqual(["OK"]);
      }
      await handlers.untilNotice("PasswordChanging");
      await until("the new password in masterauth", async () => (await pods[0].config("masterauth")).masterauth === SECOND);
    },
  );
}, 300_000);

test.concurrent("a Secret with an empty password: neither server nor sentinel starts, because every client could log in", async () => {
  const sandbox = await Sandbox.make(await serverBinary("redis 7.0"));
  try {
    const pod = await sandbox.pod("0");
    start(pod, "");
    expect([await pod.redis.ended, await pod.sentinel.ended]).toEqual([1, 1]);
    expect(await pod.redis.log()).toContain("the password in the group's Secret is empty");
  } finally {
    await sandbox.close();
  }
});

test.concurrent.each(["redis 7.0", "valkey 9.1"])(
  "%s: a password from CONFIG SET on a replica holds for the group, also after a restart and a failover",
  async (version) => {
    await withGroup(
      version,
      async () => [],
      async ({ pods, handlers }) => {
        const only = (password: string, former: string): Promise<boolean> =>
          until(`only ${password}`, async () => {
            const [present, before] = [await everywhere(pods, password), await everywhere(pods, former)];
            return !present.includes(false) && !before.includes(true);
          });
        const first = await whole(pods, handlers, PASSWORD);
        for (const pod of pods)
          await until("an electable server", async () => (await pod.config("replica-priority"))["replica-priority"] === "100");
        // Without a write the replicas have nothing that the restarted master lacks, and it may keep its role.
        await first.call("set", "key", "kept");
        await untilKey(pods, "key");
        await pods.find((pod) => pod !== first)?.call("config", "set", "requirepass", SECOND);
        await only(SECOND, PASSWORD);
        await handlers.untilNotice("PasswordSetAtRunTime");
        expect(JSON.stringify([handlers.notices, handlers.view()?.facts])).not.toContain("2nd");

        restart(first, PASSWORD);
        await until("another master", async () => handlers.master !== undefined && handlers.master !== first, 60_000);
        const master = await whole(pods, handlers, SECOND);
        await only(SECOND, PASSWORD);
        expect(await askServer(master, SECOND, "get", "key")).toEqual(["kept"]);

        // The password of the manifest ends this state.
        await askServer(master, SECOND, "config", "set", "requirepass", PASSWORD);
        await only(PASSWORD, SECOND);
        await until("the end of the warning", async () => handlers.view()?.facts?.runTimePassword === undefined);

        // ACL shows only a hash, so the replicas can log in again when the Secret has the password.
        await askServer(master, PASSWORD, "acl", "setuser", "default", "resetpass", `>${THIRD}`);
        await only(THIRD, PASSWORD);
        handlers.setPassword(THIRD);
        await until(
          "the replicas' password",
          async () => (await askServer(first, THIRD, "config", "get", "masterauth"))[1] === THIRD,
          60_000,
        );
        await only(THIRD, PASSWORD);

        // Yet another password in the Secret is an orderly change.
        handlers.setPassword(SECOND);
        await until("both passwords", async () => !(await everywhere(pods, SECOND)).includes(false), 60_000);
        await only(THIRD, PASSWORD);
        for (const pod of pods) restart(pod, SECOND);
        await whole(pods, handlers, SECOND);
        await only(SECOND, THIRD);
      },
    );
  },
  300_000,
);

test.concurrent("a second password of default survives a failover and a restart, until a client removes it", async () => {
  await withGroup(
    "redis 7.0",
    async () => [],
    async ({ pods, handlers }) => {
      const onAllServers = (isValid: boolean): Promise<boolean> =>
        until(
          `the second password to be ${isValid ? "valid" : "refused"}`,
          async () => !(await Promise.all(pods.map((pod) => accepts(pod, REDIS_PORT, THIRD)))).includes(!isValid),
          60_000,
        );
      const first = await whole(pods, handlers, PASSWORD);
      await first.call("acl", "setuser", "default", `>${THIRD}`);
      await onAllServers(true);
      first.kill();
      await until("another master", async () => handlers.master !== undefined && handlers.master !== first, 60_000);
      start(first, PASSWORD);
      const master = await whole(pods, handlers, PASSWORD);
      await onAllServers(true);
      await master.call("acl", "setuser", "default", `<${THIRD}`);
      await onAllServers(false);
      expect(await everywhere(pods, PASSWORD)).not.toContain(false);
    },
  );
}, 300_000);
