/**
 * Tests separate ACL users (`redis-ha.io/users`): the rights of applications, and changing the setting in a live group.
 */
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { ENV, REDIS_PORT, SENTINEL_PORT } from "../../model/names.ts";
import { replicaPassword } from "../../model/users/replica-password.ts";
import { USER } from "../../model/users/separate-users.ts";
import { SUPPORTED, serverBinary } from "../servers/supported.ts";
import { ask } from "./ask.ts";
import { Handlers } from "./handlers.ts";
import { GROUP, type Pod } from "./pod.ts";
import { Running, type Variables } from "./running.ts";
import { PASSWORD, Sandbox } from "./sandbox.ts";
import { until } from "./wait.ts";
import { Writer } from "./writer.ts";

const SYSTEM_PASSWORD = "system-password";
const REFUSED = /NOPERM/;

const as = (pod: Pod, port: number, username: string, password: string, ...words: string[]): Promise<string[]> =>
  ask(pod.ip, port, { username, password, tls: undefined }, words).catch((error: unknown) => [String(error)]);

/** Commands that an application may still use with separate users, each with the expected reply. */
const SERVED: readonly (readonly [string[], RegExp])[] = [
  [["set", "k", "v"], /^OK$/],
  [["info", "replication"], /role:master/],
  [["keys", "*"], /^k$/],
  [["config", "set", "notify-keyspace-events", "KEA"], /^OK$/],
  [["config", "get", "notify-keyspace-events"], /notify-keyspace-events/],
  [["publish", "news", "x"], /^0$/],
  [["publish", "__keyspace@0__:k", "x"], /^0$/],
  [["eval", "return redis.call('publish', 'news', 'x')", "0"], /^0$/],
  [["client", "list"], /user=default/],
  [["slowlog", "get"], /^/],
  [["role"], /^master/],
  [["flushdb"], /^OK$/],
  [["flushall"], /^OK$/],
];

const DENIED = [
  ["replicaof", "10.9.9.9", "6379"],
  ["slaveof", "no", "one"],
  ["failover"],
  ["replconf", "listening-port", "1"],
  ["psync", "?", "-1"],
  ["sync"],
  ["shutdown", "nosave"],
  ["acl", "setuser", "default", "+@all"],
  ["module", "list"],
  ["debug", "sleep", "0"],
  ["publish", "__sentinel__:hello", "x"],
  ["eval", "return redis.call('publish', '__sentinel__:hello', 'x')", "0"],
];

describe("what an application may do", () => {
  test.concurrent.each(SUPPORTED)(
    "%s",
    async (version) => {
      const sandbox = await Sandbox.make(await serverBinary(version), version === "valkey 8.1" ? "ash" : "dash");
      try {
        const pod = await sandbox.pod("0");
        const env = { [ENV.systemPassword]: SYSTEM_PASSWORD };
        pod.startSentinel(env);
        pod.startRedis(["--enable-debug-command", "yes", "--user", "reader", "on", ">r", "~*", "+get"], { env });
        await pod.up();
        const system = (...words: string[]) => as(pod, REDIS_PORT, USER.system, SYSTEM_PASSWORD, ...words);
        expect(await system("replicaof", "no", "one")).toEqual(["OK"]);
        for (const [words, reply] of SERVED) expect((await pod.call(...words)).join("\n"), words.join(" ")).toMatch(reply);
        expect(await as(pod, REDIS_PORT, "reader", "r", "get", "k"), "a user of redis.conf").toEqual([""]);
        for (const words of DENIED)
          expect((await pod.call(...words)).join("\n"), words.join(" ")).toMatch(/NOPERM|ACL failure|can't publish/);

        // Check that the replication user can do nothing but replicate. An application can read this user's
        // credentials, because ACL rules cannot hide the settings masteruser and masterauth.
        const { masteruser = "", masterauth = "" } = await pod.config("masteruser", "masterauth");
        expect([masteruser, masterauth]).toEqual([USER.replica, replicaPassword(SYSTEM_PASSWORD)]);
        for (const words of [
          ["replicaof", "no", "one"],
          ["get", "k"],
          ["acl", "list"],
        ])
          expect((await as(pod, REDIS_PORT, masteruser, masterauth, ...words)).join(), words.join(" ")).toMatch(REFUSED);

        await until("the sentinel", async () => (await pod.callSentinel("ping"))[0] === "PONG");
        expect((await as(pod, SENTINEL_PORT, masteruser, masterauth, "sentinel", "masters")).join()).toMatch(/WRONGPASS|closed/);
        const monitor = ["sentinel", "monitor", "other", pod.ip, String(REDIS_PORT), "1"];
        for (const words of [monitor, ["shutdown"], ["acl", "list"], ["publish", "__sentinel__:hello", "x"]])
          expect((await pod.callSentinel(...words)).join(), words.join(" ")).toMatch(REFUSED);
        expect(await as(pod, SENTINEL_PORT, USER.system, SYSTEM_PASSWORD, ...monitor)).toEqual(["OK"]);
        expect(await pod.callSentinel("sentinel", "get-master-addr-by-name", "other")).toEqual([pod.ip, String(REDIS_PORT)]);
      } finally {
        await sandbox.close();
      }
    },
    60_000,
  );

  test.concurrent("a configuration with its own rules for the user default is refused", async () => {
    const sandbox = await Sandbox.make(await serverBinary("redis 7.0"));
    try {
      const pod = await sandbox.pod();
      pod.startRedis(["--user", "default on nopass ~* &* +@all"], { env: { [ENV.systemPassword]: SYSTEM_PASSWORD } });
      expect(await pod.redis.ended).toBe(1);
      expect(await pod.terminationMessage()).toContain("redis-ha.io/users: separate sets these rules too; remove one of the two");
    } finally {
      await sandbox.close();
    }
  });
});

/** Waits until the Service leads to a master, and all other pods follow it. */
async function whole(handlers: Handlers): Promise<Pod> {
  return await until(
    "one master that all others follow",
    async () => {
      const { master, state, pods } = handlers;
      if (master === undefined || state !== "ok") return undefined;
      const roles = await Promise.all(pods.map((pod) => pod.role()));
      const following = roles.filter((role) => role === `slave ${master.ip} ${REDIS_PORT} connected`);
      return following.length === pods.length - 1 ? master : undefined;
    },
    60_000,
  );
}

/** Stops the handlers, kills the master's pod, and waits until Sentinel has promoted one of the other pods, which it returns. */
async function failOverWithoutHandlers(handlers: Handlers, master: Pod): Promise<Pod[]> {
  const rest = handlers.pods.filter((pod) => pod !== master);
  await Promise.all(rest.map((pod) => pod.seesElectable()));
  handlers.stop();
  // Two sentinels that stand at the same moment split the vote, and try again after twice this time.
  for (const pod of rest) await pod.callSentinel("sentinel", "set", GROUP, "failover-timeout", "3000");
  master.kill();
  // The limit outlasts TILT mode, which a sentinel enters for 30 s if it gets no CPU time.
  await until("an election", async () => (await Promise.all(rest.map((pod) => pod.role()))).includes("master"), 90_000);
  return rest;
}

/** Replaces each pod by a new one, as a roll-out does. */
async function rollOut(sandbox: Sandbox, handlers: Handlers, separate: boolean): Promise<void> {
  for (const old of handlers.pods) {
    const pod = await sandbox.pod(String(old.slot + 3));
    handlers.register(pod);
    if (separate) handlers.separate.add(pod);
    handlers.pods = [...handlers.pods, pod];
    await sandbox.publish(handlers.pods);
    await start(handlers, pod);
    await whole(handlers);
    handlers.terminating.add(old);
    await old.preStop();
    old.kill();
    handlers.pods = handlers.pods.filter((one) => one !== old);
    await sandbox.publish(handlers.pods);
    await whole(handlers);
  }
}

async function environmentOf(handlers: Handlers, pod: Pod): Promise<Variables> {
  const password = handlers.separate.has(pod)
    ? await until("the Secret of redis-ha's user", async () => handlers.systemPassword)
    : undefined;
  return password === undefined ? {} : { [ENV.systemPassword]: password };
}

async function start(handlers: Handlers, pod: Pod, more: Variables = {}): Promise<void> {
  const env = { ...more, ...(await environmentOf(handlers, pod)) };
  pod.startSentinel(env);
  pod.startRedis([], { env });
}

/**
 * Returns, for each server and sentinel, whether the application has all rights. The check sends ACL WHOAMI, which is
 * denied with separate users.
 */
const rights = async ({ pods }: Handlers): Promise<boolean[]> =>
  (await Promise.all(pods.flatMap((pod) => [pod.call("acl", "whoami"), pod.callSentinel("acl", "whoami")]))).map(
    ([reply]) => reply === "default",
  );

test.concurrent.for(["redis 7.0", "valkey 9.1"])(
  "a running group of %s gets separate users and loses them again, without a lost write",
  { timeout: 300_000 },
  async (version) => {
    const sandbox = await Sandbox.make(await serverBinary(version));
    const pods = [await sandbox.pod("0"), await sandbox.pod("1"), await sandbox.pod("2")];
    await sandbox.publish(pods);
    const handlers = await Handlers.make(pods, PASSWORD);
    const writer = new Writer(() => handlers.master?.ip, PASSWORD);
    try {
      for (const pod of pods) await start(handlers, pod);
      await whole(handlers);
      expect(await rights(handlers)).not.toContain(false);

      await rollOut(sandbox, handlers, true);
      await handlers.untilNotice("UsersChanged");
      expect(await rights(handlers)).not.toContain(true);

      // Wait until redis-ha has made the sentinels forget the replaced pods. Dead peers still count as voters, so they
      // could prevent a majority for the failover below.
      const listsTwoPeers = async (one: Pod): Promise<boolean> => (await one.monitored())["num-other-sentinels"] === "2";
      await until("two peers each", async () => (await Promise.all(handlers.pods.map(listsTwoPeers))).every(Boolean), 90_000);

      // The master dies: the replicas, the sentinels and redis-ha must be able to log in as the new users.
      const master = await whole(handlers);
      master.redis.kill();
      await until("another master", async () => handlers.master !== undefined && handlers.master !== master, 30_000);
      master.startRedis([], { env: await environmentOf(handlers, master) });
      const newMaster = await whole(handlers);
      // If the application changes min-replicas-to-write, redis-ha must set it back to 1. Test this on a replica,
      // because redis-ha waits a minute before it lowers the value on the master (docs/design/failover.md).
      const pod = handlers.pods.find((one) => one !== newMaster);
      await pod?.call("config", "set", "min-replicas-to-write", "7");
      await until(
        "the setting is restored",
        async () => (await pod?.config("min-replicas-to-write"))?.["min-replicas-to-write"] === "1",
      );

      await rollOut(sandbox, handlers, false);
      await until("all rights", async () => !(await rights(handlers)).includes(false));
      const last = await whole(handlers);
      await writer.stop();
      expect(writer.confirmed.length).toBeGreaterThan(0);
      const [found] = await last.call("exists", ...writer.confirmed);
      expect(writer.confirmed.length - Number(found), "lost writes").toBe(0);
      await until("only the user default", async () => (await last.call("acl", "users")).join() === "default");
    } finally {
      await writer.stop();
      await handlers.close();
      await sandbox.close();
    }
  },
);

test.concurrent("pods with shared and with separate users fail over without redis-ha, with either kind as master", async () => {
  const sandbox = await Sandbox.make(await serverBinary("redis 8.0"));
  const pods = [await sandbox.pod("0"), await sandbox.pod("1"), await sandbox.pod("2")];
  await sandbox.publish(pods);
  const handlers = await Handlers.make(pods, PASSWORD, pods.slice(1));
  try {
    for (const pod of pods) await start(handlers, pod);
    const kinds = new Set<boolean>();
    while (kinds.size < 2) {
      const master = await whole(handlers);
      kinds.add(handlers.separate.has(master));
      await failOverWithoutHandlers(handlers, master);
      await start(handlers, master);
      handlers.start();
    }
    await whole(handlers);
  } finally {
    await handlers.close();
    await sandbox.close();
  }
}, 300_000);

test.concurrent("sentinels log in again when a pod with shared users gets their user late", async () => {
  const sandbox = await Sandbox.make(await serverBinary("redis 8.0"));
  const shared = await sandbox.pod("0");
  const pods = [shared, await sandbox.pod("1"), await sandbox.pod("2")];
  await sandbox.publish(pods);
  const handlers = await Handlers.make(pods, PASSWORD, pods.slice(1));
  const loggedIn = async () => {
    const clients = (await shared.call("client", "list")).join("\n").split("\n");
    return clients.filter((line) => /name=sentinel-\w+-cmd /.test(line) && line.includes(` user=${USER.system} `)).length === 2;
  };
  try {
    for (const pod of pods) await start(handlers, pod);
    await until("both logins", loggedIn, 60_000);
    handlers.stop();
    await shared.call("acl", "log", "reset");
    await shared.call("acl", "deluser", USER.system);
    await until("a refused login", async () => (await shared.call("acl", "log")).includes(USER.system), 60_000);
    handlers.start();
    await until("both logins again", loggedIn, 60_000);
    await whole(handlers);
  } finally {
    await handlers.close();
    await sandbox.close();
  }
});

test.concurrent("a plain Redis with data becomes a group with separate users, and the group a plain Redis again", async () => {
  const binary = await serverBinary("redis 7.0");
  const sandbox = await Sandbox.make(binary);
  const old = await sandbox.pod();
  const login = ["--requirepass", PASSWORD, "--masterauth", PASSWORD];
  const plain = new Running(binary.server, ["--bind", old.ip, ...login], old.data, {}, join(old.home, "plain.log"));
  const pods = [await sandbox.pod("1"), await sandbox.pod("2"), await sandbox.pod("3")];
  await sandbox.publish(pods);
  const handlers = await Handlers.make([], PASSWORD);
  let after: Running | undefined;
  try {
    await until("the plain Redis", async () => (await old.call("set", "old", "data"))[0] === "OK");
    const address = { ip: old.ip, port: REDIS_PORT };
    const first = { pod: "plain", uid: "plain", address, createdAt: 0, terminating: false };
    handlers.outsiders = [first];
    for (const pod of pods) {
      handlers.separate.add(pod);
      handlers.register(pod);
    }
    handlers.pods = pods;
    for (const pod of pods) await start(handlers, pod);
    const master = await whole(handlers);
    expect(await master.call("get", "old")).toEqual(["data"]);
    plain.kill();
    handlers.outsiders = [];
    await until("limited rights", async () => !(await rights(handlers)).includes(true));
    const replicates = async (): Promise<boolean> => (await master.config("masteruser")).masteruser === USER.replica;
    await until("the replicas' user in masteruser again, after the copy from the plain Redis", replicates);

    // Simulate turning redis-ha off for the workload. The last pod terminates, and a plain Redis takes its data.
    for (const pod of pods) if (pod !== master) pod.kill();
    handlers.pods = [master];
    await sandbox.publish(handlers.pods);
    await whole(handlers);
    const next = await sandbox.pod();
    after = new Running(binary.server, ["--bind", next.ip, ...login], next.data, {}, join(next.home, "plain.log"));
    // preStop waits only 5 s for a replica. A roll-out, too, deletes the last pod only when the new one is ready.
    await until("the next plain Redis", async () => (await next.role()) === "master");
    handlers.outsiders = [
      { ...first, pod: "next", uid: "next", address: { ip: next.ip, port: REDIS_PORT }, createdAt: Date.now() },
    ];
    handlers.terminating.add(master);
    await master.preStop();
    expect([await next.call("get", "old"), await next.role()]).toEqual([["data"], "master"]);
  } finally {
    plain.kill();
    after?.kill();
    await handlers.close();
    await sandbox.close();
  }
}, 300_000);

test.concurrent("with separate users a new password in the Secret changes only the login of the applications", async () => {
  const sandbox = await Sandbox.make(await serverBinary("valkey 8.1"));
  const pods = [await sandbox.pod("0"), await sandbox.pod("1"), await sandbox.pod("2")];
  await sandbox.publish(pods);
  const handlers = await Handlers.make(pods, PASSWORD, pods);
  const accept = async (password: string): Promise<boolean[]> =>
    (
      await Promise.all(
        pods.flatMap((pod) => [REDIS_PORT, SENTINEL_PORT].map((port) => as(pod, port, "default", password, "ping"))),
      )
    ).map(([reply]) => reply === "PONG");
  try {
    for (const pod of pods) await start(handlers, pod);
    const first = await whole(handlers);
    await until("the password is kept", async () => handlers.keptPasswords);
    handlers.setPassword("changed");
    handlers.stop();
    handlers.start();
    await handlers.untilNotice("PasswordChanging");
    expect([...(await accept(PASSWORD)), ...(await accept("changed"))]).not.toContain(false);
    // Servers and sentinels log in with their own passwords, so a failover must still work while the handlers are down.
    const own = await first.config("masteruser", "masterauth");
    expect(own).toEqual({ masteruser: USER.replica, masterauth: replicaPassword(handlers.systemPassword ?? "") });
    const rest = await failOverWithoutHandlers(handlers, first);
    await start(handlers, first, { [ENV.password]: "changed" });
    handlers.start();
    const master = await whole(handlers);
    for (const pod of rest) {
      pod.kill();
      await start(handlers, pod, { [ENV.password]: "changed" });
      await until("its sentinel and its server", async () => (await accept("changed")).every((one) => one));
    }
    await handlers.untilNotice("PasswordChanged");
    expect(await accept(PASSWORD)).not.toContain(true);
    expect(await as(master, REDIS_PORT, "default", "changed", "acl", "list")).toEqual([expect.stringMatching(REFUSED)]);
  } finally {
    await handlers.close();
    await sandbox.close();
  }
}, 300_000);
