/** The archiver's process, with real servers and MinIO. */
import { hash } from "node:crypto";
import { once } from "node:events";
import { mkdir, writeFile } from "node:fs/promises";
import { createServer } from "node:http";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { connect as connectTls } from "node:tls";
import { afterAll, beforeAll, describe, test } from "vitest";
import { Connection } from "../../archive/stream/connection.ts";
import { issueLeaf, makeAuthority } from "../../certs/authority.ts";
import type { TlsClient } from "../../handlers/redis/tls/namespace-tls.ts";
import { ARCHIVER_PORT, isReplayId } from "../../model/archive/archiver.ts";
import { ENV } from "../../model/names.ts";
import { ARCHIVER_ENV, SECRET_FILES } from "../../model/settings/archive-settings.ts";
import { replicaPassword } from "../../model/users/replica-password.ts";
import { RULES, USER } from "../../model/users/separate-users.ts";
import { selfSigned } from "../boot/certificates.ts";
import { namespaceTls } from "../unit/handlers/tls-process.ts";
import { eventually, OWNER, type Pod, Pods, storeEnv } from "./lib/pods.ts";
import { ALL_VERSIONS } from "./lib/redis.ts";
import { type StoreServer, startStore } from "./lib/stores.ts";

const handlersTls = await namespaceTls();

let store: StoreServer;
beforeAll(async () => {
  store = await startStore();
});
afterAll(() => store[Symbol.asyncDispose]());

/** Returns the first word of each answer of the archiver. */
async function ask(pod: Pod, ...commands: string[]): Promise<string[]> {
  const connection = await Connection.open({ host: pod.server.host, port: ARCHIVER_PORT });
  const answers: string[] = [];
  for (const command of commands) answers.push((await connection.ask(...command.split(" "))).replace(/ .*/, ""));
  connection.close();
  return answers;
}

describe.concurrent("the archiver", () => {
  test.for(ALL_VERSIONS)("restores databases, streams, functions and expiry on %s", async (version, { expect }) => {
    await using pods = new Pods(version);
    const isModern = version !== "redis 6.2";
    const master = await pods.start();
    const pod = await pods.pod({ env: storeEnv(store) }, master);
    await master.call("SET", "in base", 0);
    // The stream after the base then begins in database 3, without SELECT.
    await master.client.select(3);
    await master.call("XADD", "jobs", "*", "n", 1);
    await pod.server.catchUp(master);
    await pod.record();

    await master.call("XGROUP", "CREATE", "jobs", "workers", 0);
    await master.call("XREADGROUP", "GROUP", "workers", "one", "STREAMS", "jobs", ">");
    await master.call("PUBLISH", "__sentinel__:hello", "a dead master");
    const writes = [
      ["set", "extended", "1", "PX", "500"],
      ["expire", "extended", "5000"],
      ["set", "persisted", "1", "PX", "500"],
      ["persist", "persisted"],
      ["set", "gone", "1", "PX", "500"],
    ];
    for (const key of isModern ? ["small", "large".repeat(50)] : [])
      writes.push(
        ["hset", key, "persisted", key, "extended", "1", "plain", "1"],
        ["call", "HPEXPIRE", key, "500", "FIELDS", "2", "persisted", "extended"],
        ["call", "hPersist", key, "FIELDS", "3", "persisted", "plain", "absent"],
        ["call", "HEXPIRE", key, "5000", "FIELDS", "1", "extended"],
      );
    expect((await master.client.multi(writes).exec())?.filter(([error]) => error)).toEqual([]);
    if (isModern) await master.call("FUNCTION", "LOAD", "#!lua name=lib\nredis.register_function('f', function() return 7 end)");
    await eventually("the expiry", async () => (await master.call("GET", "gone")) === null);
    await pod.stored(master);
    await pod.order({ kind: "stop" });
    await pod.until("the stop", ({ recording }) => recording === undefined);
    await pod.server.call("REPLICAOF", "NO", "ONE");
    await pod.server.call("FLUSHALL");
    if (isModern) await pod.server.call("FUNCTION", "FLUSH");
    await pod.server.call("CONFIG", "RESETSTAT");

    const { replid, warning } = await pod.restore("archive");
    expect(await pod.server.digest()).toBe(await master.digest());
    expect([isReplayId(replid), await pod.server.info("master_replid2")]).toEqual([true, replid]);
    expect(await pod.server.client.info("commandstats")).not.toContain("publish");
    await pod.server.client.select(3);
    expect(await pod.server.call("XPENDING", "jobs", "workers")).toEqual(await master.call("XPENDING", "jobs", "workers"));
    expect(await pod.server.call("TTL", "extended")).toBeGreaterThan(4000);
    expect(warning).toEqual(isModern ? undefined : expect.stringContaining("time to live"));
    if (!isModern) return;
    expect(await pod.server.call("FCALL", "f", 0)).toBe(7);
    const fields = ["small", "FIELDS", 4, "persisted", "extended", "plain", "absent"];
    expect(await pod.server.call("HPEXPIRETIME", ...fields)).toEqual(await master.call("HPEXPIRETIME", ...fields));
  });

  test("never counts for WAIT or min-replicas-to-write, also after its Redis is promoted", async ({ expect }) => {
    await using pods = new Pods("redis 8.8");
    const master = await pods.start();
    const pod = await pods.pod({ env: storeEnv(store), args: ["--min-replicas-to-write", "1"] }, master);
    await pod.record();
    await master.call("SET", "a", 1);
    await pod.stored(master);
    expect([await master.call("WAIT", 1, 0), await master.call("WAIT", 2, 200)]).toEqual([1, 1]);

    await pod.server.call("REPLICAOF", "NO", "ONE");
    await pod.until("the lost link", ({ recording }) => recording?.stage === "waiting");
    for (let round = 0; round < 40; round++) {
      await expect(pod.server.call("SET", "a", 2)).rejects.toThrow("NOREPLICAS");
      expect(await pod.server.call("WAIT", 1, 50)).toBe(0);
    }
  });

  test("needs a login, follows a change of the password, and logs no credential", async ({ expect }) => {
    await using pods = new Pods("redis 6.2");
    const [first, second, wrongKey] = ["first-secret", "second-sëcret", "wrong-secret"];
    const passwords = [first];
    const options = { args: ["--requirepass", first, "--masterauth", first], client: { password: first } };
    const [master, secret] = [await pods.start(options), await pods.folder()];
    await writeFile(join(secret, SECRET_FILES.accessKeyId), store.credentials.accessKeyId);
    await writeFile(join(secret, SECRET_FILES.secretAccessKey), wrongKey);
    const env = { ...storeEnv(store), [ENV.password]: first, [ARCHIVER_ENV.archiveSecretFolder]: secret };
    const pod = await pods.pod({ ...options, env, link: { passwords: () => passwords } }, master);
    expect(await ask(pod, "INFO", "PSYNC ? -1", "AUTH no", "ARCHIVE STOP", `AUTH ${first}`, "ARCHIVE NAP")).toEqual(
      "-NOAUTH -NOAUTH -WRONGPASS -NOAUTH +OK -ERR".split(" "),
    );

    await pod.play("archive");
    await pod.order({ kind: "record", owner: OWNER });
    await pod.reach("unreachable");
    await pod.until("the store's refusal", ({ recording }) => recording?.error);
    await pod.order({ kind: "stop" });
    await pod.until("the stop", ({ recording }) => recording === undefined);
    await writeFile(join(secret, SECRET_FILES.secretAccessKey), store.credentials.secretAccessKey);
    await pod.reach("empty");

    passwords[0] = second;
    await pod.server.call("CONFIG", "SET", "requirepass", second);
    await pod.server.call("CONFIG", "SET", "masterauth", second);
    await pod.record();
    await eventually("the former password's end", async () => (await ask(pod, `AUTH ${first}`))[0] === "-WRONGPASS");
    await master.call("SET", "a", "private-value");
    await pod.stored(master);
    await pod.order({ kind: "stop" });
    await pod.restore("archive");
    expect(await pod.server.digest()).toBe(await master.digest());

    await pod.server.kill();
    expect(await ask(pod, "AUTH no", `AUTH ${second}`)).toEqual(["-WRONGPASS", "+OK"]);
    expect(pod.log).toContain("recording: ");
    for (const word of [first, second, wrongKey, "private-value", ...Object.values(store.credentials)])
      expect(pod.log).not.toContain(word);
  });

  test("with separate users takes orders only from the system user", async ({ expect }) => {
    await using pods = new Pods("redis 7.4");
    const [client, copy] = [{ username: USER.system, password: "system" }, replicaPassword("system")];
    const args = [
      `--user default on >app ${RULES.application} --user ${USER.system} on >system ${RULES.system}`,
      `--user ${USER.replica} on >${copy} ${RULES.replica} --masteruser ${USER.replica} --masterauth ${copy}`,
    ].flatMap((line) => line.split(" "));
    const master = await pods.start({ args, client });
    const env = { ...storeEnv(store), [ENV.password]: "app", [ENV.systemPassword]: "system" };
    const pod = await pods.pod({ args, client, env, link: { passwords: () => ["app", client] } }, master);
    expect(await ask(pod, "AUTH app", "ARCHIVE STOP")).toEqual(["-WRONGPASS", "-NOAUTH"]);
    expect(await ask(pod, `AUTH ${USER.replica} ${copy}`, "ARCHIVE STOP")).toEqual(["+OK", "-NOPERM"]);

    await pod.record();
    await master.call("SET", "a", 1);
    await pod.stored(master);
    await pod.order({ kind: "stop" });
    await pod.restore("archive");
    expect(await pod.server.digest()).toBe(await master.digest());
  });

  test("records and restores with TLS, and takes a renewed certificate", async ({ expect }) => {
    await using pods = new Pods("valkey 9.1");
    const folder = await pods.folder();
    const renew = async (): Promise<TlsClient> => {
      const authority = await makeAuthority(3_600_000, Date.now());
      const { cert, key } = await issueLeaf(authority, ["cache.test"], 3_600_000, Date.now());
      for (const [name, pem] of Object.entries({ "ca.crt": authority.cert, "tls.crt": cert, "tls.key": key }))
        await writeFile(join(folder, name), pem);
      return handlersTls.client({ material: { certificate: cert, key, authority: authority.cert }, names: ["cache.test"] });
    };
    let connector = await renew();
    const args =
      `--tls-port 6380 --tls-auth-clients no --tls-cert-file ${folder}/tls.crt --tls-key-file ${folder}/tls.key --tls-ca-cert-file ${folder}/ca.crt`.split(
        " ",
      );
    const master = await pods.start({ args });
    const env = { ...storeEnv(store), [ENV.port]: "6380", [ENV.tlsFolder]: folder };
    const pod = await pods.pod({ args, env, link: { tls: () => connector } }, master);
    await expect(ask(pod, "PING")).rejects.toThrow("connection");
    await pod.record();
    await master.call("SET", "a", "x".repeat(300_000));
    await pod.stored(master);
    await pod.order({ kind: "stop" });

    // The server now trusts only the new CA.
    connector = await renew();
    await pod.server.call("CONFIG", "SET", "tls-replication", "yes", "tls-ca-cert-file", `${folder}/ca.crt`);
    await pod.restore("archive");
    expect(await pod.server.digest()).toBe(await master.digest());
  });

  test("demands a client certificate if its Redis does", async ({ expect }) => {
    await using pods = new Pods("valkey 9.1");
    const home = await pods.folder();
    const [own, foreign] = [await selfSigned("cache.test"), await selfSigned("cache.test")];
    await mkdir(join(home, "redis"));
    const files = { "redis/ca.crt": own.cert, "tls.crt": own.cert, "tls.key": own.key, "redis/tls-auth-clients": "yes\n" };
    for (const [name, text] of Object.entries(files)) await writeFile(join(home, name), text);
    const material = { certificate: own.cert, key: own.key, authority: own.cert };
    const connector = handlersTls.client({ material, names: ["cache.test"] });
    const env = { [ENV.tlsFolder]: home, [ARCHIVER_ENV.workFolder]: join(home, "archiver") };
    const pod = await pods.pod({ env, link: { tls: () => connector } });
    const isAnswered = (certificate: object): Promise<boolean> =>
      new Promise((resolve) => {
        const socket = connectTls({ host: pod.server.host, port: ARCHIVER_PORT, ...certificate, rejectUnauthorized: false });
        socket.on("data", () => [resolve(true), socket.destroy()]).on("error", () => undefined);
        socket.on("close", () => resolve(false)).write("*1\r\n$4\r\nPING\r\n");
      });
    expect([await isAnswered({}), await isAnswered(foreign), await isAnswered(own)]).toEqual([false, false, true]);
    await writeFile(join(home, "redis/tls-auth-clients"), "no\n");
    expect(await isAnswered({})).toBe(true);
  });

  test("works after SIGTERM until its Redis has ended, and a standby gets the last write", async ({ expect }) => {
    await using pods = new Pods("valkey 9.1");
    const [master, env] = [await pods.start(), storeEnv(store)];
    const [pod, standby] = [await pods.pod({ env }, master), await pods.pod({ env })];
    await pod.record();
    await standby.load("from");
    await standby.reach("following");
    await expect(standby.server.call("SET", "a", 0)).rejects.toThrow("READONLY");

    pod.process.kill("SIGTERM");
    await eventually("the signal", async () => pod.log.includes("stopping"));
    await master.call("SET", "a", 1);
    await eventually("the write in the standby", async () => (await standby.server.call("GET", "a")) === "1");
    await master.call("SET", "a", 2);
    await pod.server.catchUp(master);
    pod.server.process.kill("SIGTERM");
    expect(await pod.exited()).toBe(0);
    await standby.promote();
    expect(await standby.server.call("INCR", "a")).toBe(3);
  });

  test("uses the pod's workload identity, with a stand-in for STS", async ({ expect }) => {
    const tokens: unknown[] = [];
    await using sts = createServer(async (asked, answer) => {
      tokens.push(new URLSearchParams(await text(asked)).get("WebIdentityToken"));
      answer.end(`<AssumeRoleWithWebIdentityResponse><AssumeRoleWithWebIdentityResult><Credentials>
        <AccessKeyId>${store.credentials.accessKeyId}</AccessKeyId><SecretAccessKey>${store.credentials.secretAccessKey}</SecretAccessKey>
        </Credentials></AssumeRoleWithWebIdentityResult></AssumeRoleWithWebIdentityResponse>`);
    });
    await once(sts.listen(9100, store.host), "listening");
    await using pods = new Pods("redis 7.4");
    const token = join(await pods.folder(), "token");
    await writeFile(token, "the-token");
    const env = {
      ...storeEnv(store),
      [ARCHIVER_ENV.archiveSecretFolder]: "",
      AWS_ENDPOINT_URL_STS: `http://${store.host}:9100`,
      AWS_ROLE_ARN: "arn:aws:iam::123456789012:role/archive",
      AWS_WEB_IDENTITY_TOKEN_FILE: token,
    };
    const pod = await pods.pod({ env });
    await pod.play("archive");
    await pod.reach("empty");
    expect(tokens).toContain("the-token");
  });

  test("reports the archive, and exports a past time as a file", async ({ expect }) => {
    await using pods = new Pods("redis 7.4");
    const [master, env] = [await pods.start(), storeEnv(store)];
    const [pod, scratch] = [await pods.pod({ env }, master), await pods.pod({ env })];
    await pod.record();
    await master.call("SET", "a", 1);
    const { time, digest } = await pod.copy(master);
    await master.call("FLUSHALL");
    await pod.stored(master);

    expect(JSON.parse(String((await pod.exec(["report", "--verify"])).stdout))).toMatchObject({ verified: true, problems: [] });
    expect(JSON.parse(String((await pod.exec(["plan", "--time", time])).stdout)).last.at).toBeLessThanOrEqual(time);
    expect(await pod.exec(["export"])).toMatchObject({ code: 3, said: { error: expect.stringContaining("an empty one") } });
    const { stdout, said } = await scratch.exec(["export", "--time", time]);
    expect(said).toMatchObject({ result: { bytes: stdout.length, sha256: hash("sha256", stdout) } });
    const rdb = join(await pods.folder(), "dump.rdb");
    await writeFile(rdb, stdout);
    expect(await (await pods.start({ rdb })).digest()).toBe(digest);
  });
});
