/** The PSYNC link against real servers. */
import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { buffer } from "node:stream/consumers";
import { describe, test } from "vitest";
import { type Batch, Link } from "../../archive/stream/link.ts";
import { issueLeaf, makeAuthority } from "../../certs/authority.ts";
import { RULES, USER } from "../../model/users/separate-users.ts";
import { until } from "../boot/wait.ts";
import { ALL_VERSIONS, type Server, Servers } from "./lib/redis.ts";

/** Reads until the stream contains `text`, and returns the commands in lower case, with single spaces between their words. */
async function readUntil(commands: AsyncGenerator<Batch, never>, text: string): Promise<{ words: string; offset: number }> {
  let read = "";
  for (;;) {
    const { segments, offset } = (await commands.next()).value;
    read += segments.map(({ data }) => data.toString().toLowerCase()).join("");
    if (read.includes(text)) return { words: read.replace(/[*$]\d+\r\n/g, "").replaceAll("\r\n", " "), offset };
  }
}

async function load(servers: Servers, snapshot: Buffer): Promise<Server> {
  const rdb = join(await servers.folder(), "dump.rdb");
  await writeFile(rdb, snapshot);
  return servers.start({ rdb });
}

describe.concurrent.each(ALL_VERSIONS)("a link to a replica of %s", (version) => {
  test.for(["yes", "no"])("gets snapshot and stream, and continues, with repl-diskless-sync %s", async (diskless, { expect }) => {
    await using servers = new Servers(version);
    const { master, replica } = await servers.pair({ args: ["--repl-diskless-sync", diskless] });
    await master.client.pipeline(Array.from({ length: 3000 }, (_, i) => ["set", `key${i}`, `${Math.random()}`.repeat(5)])).exec();
    await master.call("HSET", "hash", "field", "value");
    // Valkey cannot send this in the format of older versions.
    if (version !== "redis 6.2") await master.call("HEXPIRE", "hash", 3600, "FIELDS", 1, "field");
    await replica.catchUp(master);
    const options = { version: await replica.info("valkey_version") };

    const link = await Link.open(replica, options);
    expect(link).toMatchObject({ full: true, replid: await master.info("master_replid") });
    const snapshot = await buffer(link.snapshot());
    expect(await (await load(servers, snapshot)).digest()).toBe(await master.digest());
    await master.call("PUBLISH", "__sentinel__:hello", "an address");
    await master.client.multi().incr("a").publish("news", "text").incr("b").exec();
    const first = await readUntil(link.commands(), "exec");
    expect(first.words).toBe("multi incr a incr b exec ");
    expect(await replica.info("slave0")).toContain("port=-1");
    link.close();

    await master.call("SET", "c", "later");
    const again = await Link.open(replica, { ...options, from: { replid: link.replid, offset: first.offset } });
    expect(again.full).toBe(false);
    const second = await readUntil(again.commands(), "later");
    expect(second.words).toBe("set c later ");
    await until("the ACK", async () => Number(/offset=(\d+)/.exec((await replica.info("slave0")) ?? "")?.[1]) >= second.offset);
    again.close();

    const only = await Link.open(replica, { ...options, snapshotOnly: true });
    expect(await (await load(servers, await buffer(only.snapshot()))).digest()).toBe(await master.digest());
    await until("no link is left", async () => (await replica.info("connected_slaves")) === "0");
  });
});

describe.concurrent("a link", () => {
  test("logs in with the second password, or as a user, and says why it cannot", async ({ expect }) => {
    await using servers = new Servers("redis 8.8");
    const server = await servers.start({ args: ["--requirepass", "new-secret"], client: { password: "new-secret" } });
    await server.call("ACL", "SETUSER", USER.replica, "on", ">user-secret", ...RULES.replica.split(" "));
    await server.call("ACL", "SETUSER", "app", "on", ">app-secret", "+@all", "-psync", "-replconf");
    const open = (login: { username?: string; passwords?: string[] }): Promise<Link> =>
      Link.open({ host: server.host, port: server.port, ...login });

    (await open({ passwords: ["old-secret", "new-secret"] })).close();
    (await open({ username: USER.replica, passwords: ["user-secret"] })).close();
    await expect(open({})).rejects.toMatchObject({ problem: "login" });
    const withoutSecret = expect.not.stringContaining("secret");
    await expect(open({ passwords: ["old-secret"] })).rejects.toMatchObject({ problem: "login", message: withoutSecret });
    await expect(open({ username: "app", passwords: ["app-secret"] })).rejects.toMatchObject({
      problem: "forbidden",
      message: expect.stringContaining("does not allow PSYNC: NOPERM"),
    });
  });

  test("tells a removed PSYNC from a server that is not ready, and from none", async ({ expect }) => {
    await using servers = new Servers("redis 7.4");
    const [hosted, parked] = [await servers.start({ args: ["--rename-command", "PSYNC", ""] }), await servers.start()];
    await expect(Link.open(hosted)).rejects.toMatchObject({ problem: "forbidden" });
    await hosted.kill();
    await expect(Link.open(hosted)).rejects.toMatchObject({ problem: "unreachable" });
    await parked.call("REPLICAOF", hosted.host, hosted.port);
    // This server needs no password, and the link accepts that.
    await expect(Link.open({ ...parked, passwords: ["unused"] })).rejects.toMatchObject({ problem: "not-ready" });
  });

  test("uses TLS, and checks the certificate", async ({ expect }) => {
    await using servers = new Servers("valkey 9.1");
    const [authority, other] = [await makeAuthority(3_600_000, Date.now()), await makeAuthority(3_600_000, Date.now())];
    const leaf = await issueLeaf(authority, ["cache.test"], 3_600_000, Date.now());
    const folder = await servers.folder();
    await Promise.all([writeFile(join(folder, "crt"), leaf.cert), writeFile(join(folder, "key"), leaf.key)]);
    const files = ["--tls-cert-file", join(folder, "crt"), "--tls-key-file", join(folder, "key")];
    const server = await servers.start({ args: ["--tls-port", "6380", "--tls-auth-clients", "no", ...files] });
    await server.call("DEBUG", "POPULATE", 20_000);
    const endpoint = { host: server.host, port: 6380, tls: { ca: authority.cert, servername: "cache.test" } };

    const link = await Link.open(endpoint);
    expect(await (await load(servers, await buffer(link.snapshot()))).digest()).toBe(await server.digest());
    await server.call("SET", "a", "secured");
    expect((await readUntil(link.commands(), "secured")).words).toContain("set a secured");
    link.close();
    await expect(Link.open({ ...endpoint, tls: { ...endpoint.tls, ca: other.cert } })).rejects.toThrow(/certificate/);
  });

  test("with neverConfirm does not count for WAIT on a master, and ends with its signal", async ({ expect }) => {
    await using servers = new Servers("redis 8.8");
    const master = await servers.start();
    const end = new AbortController();
    const link = await Link.open(master, { neverConfirm: true, signal: end.signal });
    await buffer(link.snapshot());
    const commands = link.commands();
    await master.call("SET", "a", "written");
    await readUntil(commands, "written");
    expect(await master.call("WAIT", 1, 500)).toBe(0);
    end.abort();
    await expect(readUntil(commands, "never")).rejects.toMatchObject({ problem: "unreachable" });
  });
});
