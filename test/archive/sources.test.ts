/** The archiver's process plays a file, and another Redis. */
import { mkdir, readdir, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { describe, test } from "vitest";
import { ARCHIVER_PORT } from "../../model/archive/archiver.ts";
import { ARCHIVER_ENV } from "../../model/settings/archive-settings.ts";
import { RULES } from "../../model/users/separate-users.ts";
import { freePort } from "../unit/handlers/server.ts";
import { createAuthority, writePair } from "../unit/webhook/certificate.ts";
import { eventually, type Pod, Pods, rdbOf } from "./lib/pods.ts";
import type { Server } from "./lib/redis.ts";

describe.concurrent("a file", () => {
  test("is played once, also across a restart of the archiver, and then removed", async ({ expect }) => {
    await using pods = new Pods("valkey 9.1");
    const [source, pod] = [await pods.start(), await pods.pod({ flags: ["--once"] })];
    await source.call("DEBUG", "POPULATE", 100_000);
    expect((await pod.receive(await rdbOf(source))).code).toBe(0);
    await pod.play("file");
    const { id } = await pod.reach("ready");
    await pod.restart();
    await pod.server.call("REPLICAOF", pod.server.host, ARCHIVER_PORT);
    await pod.order({ kind: "play", id, source: "file", owner: "any" });
    const done = await pod.reach("done");

    await pod.order({ kind: "play", id, source: "file", owner: "any" });
    await pod.server.call("CLIENT", "KILL", "TYPE", "master");
    await eventually("the link", async () => (await pod.server.info("master_link_status")) === "up");
    expect(await pod.promote()).toEqual(done);
    expect(await pod.server.digest()).toBe(await source.digest());
    expect([await pod.exited(), await readdir(pod.folder)]).toEqual([0, []]);
  });

  test("is refused if it is missing, changed, cut or too new, and the data stays", async ({ expect }) => {
    await using pods = new Pods("redis 7.4");
    await using newer = new Pods("redis 8.8");
    const pod = await pods.pod();
    await pod.server.call("SET", "a", "value");
    const file = await rdbOf(pod.server);
    await pod.server.call("REPLICAOF", pod.server.host, ARCHIVER_PORT);
    const refusal = async (bytes?: Buffer): Promise<string | undefined> => {
      if (bytes) await pod.receive(bytes);
      await pod.play("file");
      return (await pod.reach("refused")).error;
    };
    expect(await pod.receive(file, "00")).toMatchObject({ code: 3, said: { error: expect.stringContaining("SHA-256") } });
    expect((await pod.receive(Buffer.from("some text file"))).said.error).toContain("not an RDB file");
    expect(await refusal()).toContain("received no file");
    expect(await refusal(file.subarray(0, -10))).toMatch(/cut off|checksum/);
    expect(await refusal(Buffer.from(file.with(file.indexOf("value"), 0)))).toContain("checksum is wrong");
    expect(await refusal(await rdbOf(await newer.start()))).toMatch(/REDIS0014, which Redis 7\.4\.\d+ cannot load/);
    await pod.server.call("REPLICAOF", "NO", "ONE");
    expect(await pod.server.call("GET", "a")).toBe("value");
  });

  test("is refused when the server fails to load it again and again", async ({ expect }) => {
    await using pods = new Pods("redis 7.4");
    const pod = await pods.pod({ args: ["--rdbchecksum", "no"] });
    await pod.server.call("SET", "a", 1);
    await pod.receive(await rdbOf(pod.server));
    // The server cannot give the snapshot its name.
    const [, folder] = (await pod.server.call("CONFIG", "GET", "dir")) as [string, string];
    await mkdir(join(folder, "dump.rdb"));
    await pod.load("file");
    expect((await pod.reach("refused")).error).toContain("failed 3 times to load the file");
  });
});

async function importer(pods: Pods, url: string, secret?: string, args: string[] = []): Promise<Pod> {
  return pods.pod({ args, env: { [ARCHIVER_ENV.from]: url, [ARCHIVER_ENV.fromSecretFolder]: secret ?? "" } });
}

const arrives = (pod: Pod, value: string): Promise<boolean> =>
  eventually(value, async () => (await pod.server.call("GET", "a").catch(() => "")) === value);

const burst = (source: Server): Promise<unknown> =>
  source.call("EVAL", "for i = 1, 50000 do redis.call('RPUSH', 'list', i) end", 0);

describe.concurrent("another Redis", () => {
  test("is followed across a broken link and a new base, up to its last write", async ({ expect }) => {
    await using old = new Pods("redis 6.2");
    await using pods = new Pods("valkey 9.1");
    const source = await old.start();
    await source.call("SET", "a", "base");
    const pod = await importer(pods, `redis://${source.host}`);
    await pod.load("from");
    const { replid } = await pod.reach("following");
    await source.call("CLIENT", "KILL", "TYPE", "replica");
    await source.call("SET", "a", "continued");
    await arrives(pod, "continued");
    expect([await source.info("sync_full"), await source.call("WAIT", 1, 200)]).toEqual(["1", 0]);

    await source.call("DEBUG", "CHANGE-REPL-ID");
    await source.call("CLIENT", "KILL", "TYPE", "replica");
    await source.call("SET", "a", "anew");
    await arrives(pod, "anew");
    expect((await pod.reach("following")).replid).not.toBe(replid);
    await burst(source);
    expect((await pod.promote()).warning).toBeUndefined();
    expect(await pod.server.digest()).toBe(await source.digest());
  });

  test.for([
    { title: "is followed up to the last write of its master", pauseMs: 3000, value: "last", warning: /^$/ },
    { title: "is given up with a warning if it stands still", pauseMs: 60_000, value: "base", warning: /has not sent/ },
    { title: "gets a warning if its master is gone", pauseMs: 60_000, kills: true, warning: /did not confirm/ },
  ])("that is a lagging replica $title", async ({ pauseMs, kills, value, warning }, { expect }) => {
    await using pods = new Pods("redis 7.4");
    const [master, replica] = [await pods.start(), await pods.start()];
    await master.call("SET", "a", "base");
    await replica.call("REPLICAOF", master.host, 6379);
    await eventually("the link", async () => (await replica.info("master_link_status")) === "up");
    const pod = await importer(pods, `redis://${replica.host}`);
    await pod.load("from");
    await pod.reach("following");
    await replica.call("CLIENT", "PAUSE", pauseMs, "WRITE");
    await master.call("SET", "a", "last");
    if (kills) await master.kill();
    expect((await pod.promote()).warning ?? "").toMatch(warning);
    expect(await pod.server.call("GET", "a")).toBe(value ?? "base");
  });

  test("gets clear messages for a wrong login and a forbidden PSYNC, and needs no other right", async ({ expect }) => {
    await using pods = new Pods("redis 8.8");
    const [source, secret] = [await pods.start(), await pods.folder()];
    await source.call("ACL", "SETUSER", "copy", "on", ">right-secret");
    await writeFile(join(secret, "username"), "copy");
    await writeFile(join(secret, "password"), "wrong-secret");
    const pod = await importer(pods, `redis://${source.host}`, secret);
    await pod.play("from");
    expect((await pod.reach("unreachable")).error).toMatch(/refuses the login.*from-secret/);
    await writeFile(join(secret, "password"), "right-secret\n");
    expect((await pod.reach("refused")).error).toMatch(/does not allow PSYNC.*--file/);

    await source.call("ACL", "SETUSER", "copy", ...RULES.replica.split(" "));
    await pod.load("from");
    await pod.reach("following");
    await burst(source);
    await pod.promote();
    expect(await pod.server.digest()).toBe(await source.digest());
    expect(pod.log).not.toMatch(/(right|wrong)-secret/);
  });

  test("is reached with TLS and its own CA, and its copy is promoted after its end", async ({ expect }) => {
    await using pods = new Pods("valkey 9.1");
    const [source, folder, secret] = [await pods.start(), await pods.folder(), await pods.folder()];
    const authority = await createAuthority();
    writePair(folder, await authority.issue());
    const [port, plain] = [await freePort(), await freePort()];
    const files = ["tls-cert-file", join(folder, "tls.crt"), "tls-key-file", join(folder, "tls.key")];
    await source.call("CONFIG", "SET", ...files, "tls-auth-clients", "no", "tls-port", port, "port", plain);
    await source.call("CONFIG", "SET", "bind", "127.0.0.1");
    await source.call("HSETEX", "hash", "EX", 5000, "FIELDS", 1, "field", 1);
    const pod = await importer(pods, `rediss://localhost:${port}`, secret);
    await pod.play("from");
    expect((await pod.reach("unreachable")).error).toContain("certificate");
    await writeFile(join(secret, "ca.crt"), authority.ca);
    await pod.load("from");
    await pod.reach("following");

    await source.kill();
    await pod.until("the error", ({ replay }) => replay?.stage === "following" && replay.error);
    expect((await pod.promote()).warning).toContain("last writes of the source may be missing");
    expect(await pod.server.call("HGET", "hash", "field")).toBe("1");
  });

  test("is refused if the server cannot run its commands", async ({ expect }) => {
    await using pods = new Pods("redis 7.4");
    const source = await pods.start();
    const pod = await importer(pods, `redis://${source.host}`, undefined, ["--databases", "2"]);
    await pod.play("from");
    await pod.reach("ready");
    await source.client.select(9);
    await source.call("SET", "a", 1);
    await pod.server.call("REPLICAOF", pod.server.host, ARCHIVER_PORT);
    expect((await pod.reach("refused")).error).toContain("could not run some of the commands");
  });
});
