/** Tests which reading of a manifest becomes the group's password. ask-plain-server.test.ts asks real servers. */
import { expect, test } from "vitest";
import type { ReadKey } from "../../../handlers/secrets/container-password.ts";
import { choosePassword, type FoundPassword } from "../../../handlers/secrets/password-readings.ts";
import type { JsonObject } from "../../../webhook/json.ts";

const KEYS: Readonly<Record<string, string>> = {
  "login/empty": "",
  "login/word": "of-secret",
  "files/locked.conf": "requirepass of-file\n",
  "files/acl.conf": "aclfile /conf/locked.acl\nrequirepass other\n",
  "files/open.conf": "maxmemory 1gb\n",
  "files/locked.acl": "user app on >of-app +get\nuser default on >of-file ~* &* +@all\n",
  "files/open.acl": "user default on nopass ~* &* +@all\nuser app on >of-app +get\n",
};
const variable = (name: string, key: string): JsonObject => ({ name, valueFrom: { secretKeyRef: { name: "login", key } } });
const script = (text: string): JsonObject => ({ command: ["sh", "-c", text] });
const LOOKS_LIKE = { env: [variable("REDIS_PASSWORD", "word")] };

/** @param running the password of the plain Redis; undefined: none answers */
function choose(fields: JsonObject, running: string | undefined, earlier?: FoundPassword, keys = KEYS): Promise<FoundPassword> {
  const container = { name: "redis", image: "redis:7", volumeMounts: [{ name: "conf", mountPath: "/conf" }], ...fields };
  const pod = { spec: { containers: [container], volumes: [{ name: "conf", configMap: { name: "files" } }] } };
  const read: ReadKey = ({ name, key }) => Promise.resolve(keys[`${name}/${key}`]);
  const accepts = (password: string): Promise<boolean> => Promise.resolve(password === running);
  return choosePassword({ pod, container }, read, running === undefined ? undefined : accepts, earlier);
}

test.for<[string, JsonObject, string]>([
  ["an empty Secret", { args: ["--requirepass", "$(WORD)"], env: [variable("WORD", "empty")] }, ""],
  ["a file that overrides the variable", { args: ["/conf/locked.conf"], ...LOOKS_LIKE }, "of-file"],
  ["an ACL file that overrides the option", { args: ["--requirepass", "given", "--aclfile", "/conf/locked.acl"] }, "of-file"],
  ["an ACL file that the configuration names", { args: ["/conf/acl.conf", "--requirepass", "given"] }, "of-file"],
  ["a rule that overrides the option", { args: ["--requirepass", "given", "--user", "default", "on", ">of-rule"] }, "of-rule"],
  ["a file that ignores the variable", { args: ["/conf/open.conf"], ...LOOKS_LIKE }, ""],
  ["a start script that ignores the variable", { command: ["/start"], ...LOOKS_LIKE }, ""],
  ["an entrypoint that overrides the file", { args: ["/conf/locked.conf"], ...LOOKS_LIKE }, "of-secret"],
  ["a start script that reads another variable", { command: ["/start"], env: [variable("CACHE_AUTH", "word")] }, "of-secret"],
  [
    "a default in a script",
    { ...script(`redis-server --requirepass "\${WORD:-}"`), env: [variable("WORD", "word")] },
    "of-secret",
  ],
])("with %s, the group gets the running server's password, and keeps it without that server", async ([, fields, running]) => {
  const chosen = await choose(fields, running);
  expect(chosen.password).toBe(running);
  expect(await choose(fields, undefined, chosen)).toEqual(chosen);
  expect(`${chosen.where} ${chosen.refusedGuess}`).not.toMatch(/of-secret|of-file/);
});

const WORD = { env: [variable("WORD", "word")] };

test.for<[string, JsonObject, string]>([
  ["an ACL file", { args: ["--aclfile", "/conf/locked.acl"] }, "of-file"],
  ["an ACL file in a script", script('exec redis-server /conf/open.conf --aclfile "/conf/locked.acl"'), "of-file"],
  ["an ACL file that locks only another user", { args: ["--aclfile", "/conf/open.acl"] }, ""],
  ["an ACL file beside --requirepass", { args: ["--requirepass", "given", "--aclfile", "/conf/locked.acl"] }, "given"],
  ["an included file", { args: ["--include", "/conf/locked.conf"] }, "of-file"],
  ["a rule for default", { args: ["--user", "default", "on", ">$(WORD)", "~*", "+@all"], ...WORD }, "of-secret"],
  ["a rule for default in a script", { ...script('redis-server --user default on ">$WORD" +@all'), ...WORD }, "of-secret"],
  ["a rule for another user", { args: ["--user", "default", "on", "nopass", "--user", "app", "on", ">of-app"] }, ""],
])("the options give a new group its password: %s", async ([, fields, password]) => {
  expect((await choose(fields, undefined)).password).toBe(password);
});

test("the chosen place is followed, until the manifest names another one", async () => {
  const fields = { args: ["/conf/locked.conf"], ...LOOKS_LIKE };
  const chosen = await choose(fields, "of-secret");
  expect((await choose(fields, undefined, chosen, { ...KEYS, "login/word": "renewed" })).password).toBe("renewed");
  expect((await choose({ ...fields, args: ["--requirepass", "given"] }, undefined, chosen)).password).toBe("given");
});

test.for([undefined, "set at run time"])("if the server accepts no reading (%s), the likeliest one stays", async (running) => {
  expect(await choose({ args: ["/conf/locked.conf"], ...LOOKS_LIKE }, running)).toEqual({
    password: "of-file",
    where: "ConfigMap files, key locked.conf",
  });
});

test("a password that cannot be found never makes the group open, unless the server is", async () => {
  const fields = { args: ["--requirepass", "$(WORD)"], env: [variable("WORD", "missing")] };
  for (const running of [undefined, "unknown"])
    await expect(choose(fields, running)).rejects.toMatchObject({ name: "UnknownPassword" });
  expect((await choose(fields, "")).password).toBe("");
});

test("no password is asked for if the user default is off", async () => {
  const keys = { "files/users.acl": "user default off -@all\nuser shop on >of-shop +@all\n" };
  await expect(choose({ args: ["--aclfile", "/conf/users.acl"] }, "no login works", undefined, keys)).rejects.toMatchObject({
    message: expect.stringContaining("key users.acl, the user default is off"),
    help: expect.stringContaining("user default on"),
  });
});
