/** Tests ACL users that come from a Secret (`redis-ha.io/users-from`). The Secret changes while the server runs. */
import { mkdir, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { test } from "vitest";
import { ENV, REDIS_PORT, USERS_FILE } from "../../model/names.ts";
import { SUPPORTED, serverBinary } from "../servers/supported.ts";
import { ask } from "./ask.ts";
import { Sandbox } from "./sandbox.ts";
import { until } from "./wait.ts";

const FIRST = String.raw`
# a comment
user app on >pa"ss\w%s ~app:* +@read +set (~shared:* +get)
user reader on >r ~* +get
user broken on >x +no-such-command
user default on nopass ~* &* +@all
something else
`;
/** ioredis closes the connection when the server refuses the login. */
const NO_LOGIN = /WRONGPASS|closed/;
const SECOND = "user app on >changed ~app:* +get\r\n";

test.concurrent.for(SUPPORTED)("%s", async (version, { expect }) => {
  const sandbox = await Sandbox.make(await serverBinary(version), version === "valkey 8.1" ? "ash" : "dash");
  try {
    const pod = await sandbox.pod();
    const folder = join(pod.home, "users");
    await mkdir(folder);
    await writeFile(join(folder, USERS_FILE), FIRST);
    const as = (username: string, password: string, ...words: string[]): Promise<string> =>
      ask(pod.ip, REDIS_PORT, { username, password, tls: undefined }, words).then(
        (lines) => lines.join(),
        (error: unknown) => String(error),
      );
    pod.startRedis([], { env: { [ENV.usersFolder]: folder } });
    await until("the users", async () => (await pod.call("acl", "users")).includes("reader"));
    await pod.call("replicaof", "no", "one");

    const password = String.raw`pa"ss\w%s`;
    expect(await as("app", password, "set", "app:1", "x")).toBe("OK");
    expect(await as("app", password, "get", "shared:1")).toBe("");
    expect(await as("app", password, "set", "shared:1", "x")).toMatch(/NOPERM/);
    expect(await as("reader", "r", "get", "app:1")).toBe("x");
    expect(await as("default", "any", "ping")).toMatch(NO_LOGIN);
    // Poll the log, because the boot script may not have processed the later lines of the users file yet.
    const log = () => expect.poll(() => pod.redis.log(), { timeout: 30_000 });
    await log().toMatch(/error: the server refuses the rules of the user 'broken' .*no-such-command/);
    await log().toContain("has rules for the user 'default' of redis-ha, which are ignored; use another name");
    await log().toContain("does not have the form 'user NAME RULES', and is ignored");
    expect((await pod.call("acl", "users")).toSorted()).toEqual(["app", "default", "reader"]);

    await writeFile(join(folder, USERS_FILE), SECOND);
    await until("the changed users", async () => (await as("app", "changed", "get", "app:1")) === "x");
    expect(await as("app", password, "get", "app:1")).toMatch(NO_LOGIN);
    expect(await as("app", "changed", "set", "app:1", "y")).toMatch(/NOPERM/);
    await until("the end of the user reader", async () => NO_LOGIN.test(await as("reader", "r", "get", "app:1")));

    // The boot script must retry if it cannot delete a user. Deny the ACL command for a while to cause this failure.
    await pod.call("acl", "setuser", "admin", "on", ">a", "+@all");
    await as("admin", "a", "acl", "setuser", "default", "-acl");
    await writeFile(join(folder, USERS_FILE), "# no users\n");
    await log().toMatch(/cannot set the users .* NOPERM/);
    await as("admin", "a", "acl", "setuser", "default", "+@all");
    await until("the end of the user app", async () => NO_LOGIN.test(await as("app", "changed", "get", "app:1")));
  } finally {
    await sandbox.close();
  }
});
