/**
 * Tests ACL rules for the user `default`, in the configuration or in an aclfile. The server starts only if this user
 * has the group's password and the rights that redis-ha needs. With `auth: none`, the user must have no password.
 */
import { createHash } from "node:crypto";
import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { parseBootReport } from "../../model/servers/boot-report.ts";
import { SUPPORTED, serverBinary } from "../servers/supported.ts";
import { ask } from "./ask.ts";
import type { Pod } from "./pod.ts";
import { PASSWORD, Sandbox } from "./sandbox.ts";

const HASH = `#${createHash("sha256").update(PASSWORD).digest("hex")}`;
const ADD_THE_LINE =
  /auth to none.*locks out such clients. Add or change this line: user default on #SHA256 ~\* &\* \+@all .*sha256sum/;
const CHANGE_THE_LINE =
  /auth to secret:NAME.*locks out its clients. Change the line to: user default on #SHA256 ~\* &\* \+@all .*sha256sum/;

interface Case {
  readonly title: string;
  /** lines of the aclfile */
  readonly file?: string;
  /** lines of the configuration */
  readonly conf?: string;
  /** the expected refusal; absent: the server starts */
  readonly refused?: RegExp;
  /** set to "" for a group with `auth: none`; by default the group uses PASSWORD */
  readonly password?: "";
  /** the group has the annotation `auth-optional` */
  readonly isOptional?: true;
  /** If true, the case runs on every supported server version. Otherwise it runs only on the first version. */
  readonly everywhere?: true;
}

const CASES: readonly Case[] = [
  {
    everywhere: true,
    title: "an aclfile without the user default",
    file: "user app on >app-pw ~* &* +@all",
    refused: ADD_THE_LINE,
  },
  { title: "an empty aclfile", file: "", refused: ADD_THE_LINE },
  { title: "a quoted name is another user", file: `user "default" on ${HASH} ~* &* +@all`, refused: ADD_THE_LINE },
  { title: "default without a password", file: "user default on nopass ~* &* +@all", refused: ADD_THE_LINE },
  { title: "nopass after the password", file: `user default on ${HASH} nopass ~* &* +@all`, refused: ADD_THE_LINE },
  { title: "another password", file: "user default on >other ~* &* +@all", refused: CHANGE_THE_LINE },
  { title: "resetpass at the end", file: `user default on ${HASH} ~* &* +@all resetpass`, refused: CHANGE_THE_LINE },
  { title: "off", file: `user default off ${HASH} ~* &* +@all`, refused: /turns the user 'default' off/ },
  {
    title: "off, in a group without a password",
    file: "user default off",
    password: "",
    refused: /turns the user 'default' off/,
  },
  {
    everywhere: true,
    title: "no dangerous commands",
    file: `user default on ${HASH} ~* &* +@all -@dangerous`,
    refused: /\+config\|get .*\+psync/,
  },
  { title: "no channels", file: `user default on ${HASH} ~* resetchannels +@all`, refused: /&__sentinel__:hello/ },
  {
    title: "a rule that does not exist",
    file: `user default on ${HASH} +@every`,
    refused: /does not accept the users of the aclfile/,
  },
  { title: "a configuration line without a password", conf: "user default on ~* &* +@all", refused: CHANGE_THE_LINE },
  {
    everywhere: true,
    title: "a file and lines at once",
    file: `user default on ${HASH} ~* &* +@all`,
    conf: "user app on",
    refused: /not both/,
  },
  {
    title: "a password in a group without one",
    file: "user default on >x ~* &* +@all",
    password: "",
    refused: /knows no password of this group/,
  },
  {
    everywhere: true,
    title: "the group's password, and windows line ends",
    file: `user default on ${HASH} ~* &* +@all\r\nuser app on >x ~* +@all\r`,
  },
  { everywhere: true, title: "a configuration line with the hash", conf: `user default on ${HASH} ~* &* +@all` },
  { everywhere: true, title: "an optional password", isOptional: true },
  {
    title: "an optional password, and an aclfile that leaves the server open",
    file: "user app on >x ~* +@all",
    isOptional: true,
  },
  {
    title: "an optional password, and a rule that demands it",
    conf: `user default on ${HASH} ~* &* +@all`,
    isOptional: true,
    refused: /cannot open this server. Replace the passwords in that rule by the word nopass/,
  },
  { title: "other users only", conf: "user app on >app-pw ~* &* +@all" },
  { title: "no password in a group without one", file: "user app on >x ~* &* +@all", password: "" },
];

async function start(pod: Pod, { file, conf = "", isOptional }: Case): Promise<void> {
  const lines = [conf];
  if (file !== undefined) {
    await writeFile(join(pod.data, "users.acl"), `${file}\n`);
    lines.push("aclfile users.acl");
  }
  await writeFile(join(pod.data, "user.conf"), `${lines.join("\n")}\n`);
  pod.startRedis(["user.conf"], { env: isOptional ? { REDIS_HA_PASSWORD_OPTIONAL: "yes" } : {} });
}

async function check(pod: Pod, one: Case): Promise<void> {
  await start(pod, one);
  if (one.refused !== undefined) {
    expect(await pod.redis.ended, one.title).toBe(1);
    const message = await pod.terminationMessage();
    expect(message, one.title).toMatch(one.refused);
    expect(message, one.title).toMatch(/^redis-ha: refused: /);
    expect(`${message}${await pod.redis.log()}`, one.title).not.toContain(HASH.slice(1));
    return;
  }
  await pod.up();
  const report = parseBootReport((await pod.config("syslog-ident"))["syslog-ident"] ?? "");
  const decides = one.file !== undefined ? "aclfile" : one.conf?.includes("default") ? "config" : "requirepass";
  expect(report?.defaultUser, one.title).toBe(decides);
  if (one.password === "") return;
  const stranger = await ask(pod.ip, 6379, { password: "", tls: undefined }, ["ping"]);
  expect(stranger[0]?.startsWith("NOAUTH"), one.title).toBe(one.isOptional !== true);
  if (one.isOptional) return;
  const refusedLogins = async (): Promise<string | undefined> => (await pod.info("errorstats")).errorstat_NOAUTH;
  const before = await refusedLogins();
  expect(before).toMatch(/^count=[1-9]/);
  expect(await pod.probe("false"), one.title).toBe(0);
  expect(await refusedLogins(), "the probe is no refused login").toBe(before);
}

describe("who may log in as the user default", () => {
  test.each([...SUPPORTED.map((name, at) => [name, at % 2 === 0 ? "dash" : "ash"] as const)])(
    "%s, %s",
    async (name, shell) => {
      const binary = await serverBinary(name);
      const [closed, open] = [await Sandbox.make(binary, shell), await Sandbox.make(binary, shell, "")];
      try {
        for (const one of CASES.filter(({ everywhere }) => everywhere === true || name === SUPPORTED[0])) {
          const pod = await (one.password === "" ? open : closed).pod();
          await check(pod, one);
          pod.kill();
        }
      } finally {
        await Promise.all([closed.close(), open.close()]);
      }
    },
    180_000,
  );
});
