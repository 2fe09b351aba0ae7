/**
 * Prints what a release stores outside its simulator. record.ts runs this in the release's folder. The modules of that
 * release are found by name, because they have moved between releases.
 */
import { copyFileSync, globSync } from "node:fs";
import { join, resolve } from "node:path";
import { claims, KEY, PASSWORD, POOL_RECORD, USERS } from "./stored-state.ts";

/** Returns undefined if the release has no such file. */
async function ofRelease(pattern: string) {
  const [file] = globSync(pattern);
  return file === undefined ? undefined : await import(resolve(file));
}

async function bootReport(): Promise<string> {
  const { Bed, Sandbox = Bed } = await ofRelease("test/boot/{bed,sandbox}.ts");
  const [binary] = await (await ofRelease("test/servers/install.ts")).serverBinaries();
  const sandbox = await Sandbox.make(binary);
  try {
    const [first, second] = [await sandbox.pod("0"), await sandbox.pod("1")];
    first.startRedis([]);
    await first.up();
    for (const command of ["REPLICAOF NO ONE", "CONFIG SET min-replicas-to-write 0", "SET key value", "SAVE"])
      await first.call(...command.split(" "));
    copyFileSync(join(first.data, "dump.rdb"), join(second.data, "dump.rdb"));
    second.startRedis(["--replica-priority", "7", "--maxmemory", "64mb"]);
    await second.up();
    return (await second.config("syslog-ident"))["syslog-ident"];
  } finally {
    await sandbox.close();
  }
}

async function passwordCopy(): Promise<unknown> {
  const { PasswordCopy } = (await ofRelease("handlers/**/password-copy.ts")) ?? {};
  if (PasswordCopy === undefined) return undefined;
  const { KubeError } = await ofRelease("kube/error.ts");
  let created: unknown;
  const containers = [{ name: "redis", args: ["--requirepass", PASSWORD] }];
  const kube = {
    get: () => Promise.reject(new KubeError({ status: 404, reason: "NotFound", message: "" })),
    list: async () => ({ items: [{ spec: { containers } }] }),
    create: async (_: string, secret: unknown) => {
      created = secret;
    },
  };
  const copy = new PasswordCopy({ kube, group: { namespace: "default", cluster: "cache" } }, { clear() {}, report() {} });
  await copy.update([{ name: "cache-0", hasRedis: true, settings: { auth: { kind: "container" }, container: "redis" } }]);
  return created;
}

const users = await ofRelease("handlers/**/user-record-text.ts");
const pool = await ofRelease("model/**/pool.ts");
console.log(
  JSON.stringify({
    bootReport: await bootReport(),
    userRecord: users?.storedText(users.plainText(USERS), KEY),
    poolRecord: pool?.poolRecordText(pool.poolOf("data", claims()), POOL_RECORD),
    passwordCopy: await passwordCopy(),
  }),
);
