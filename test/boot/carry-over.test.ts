/** Tests the comparison before an adoption and on the way back, with real servers and the real handlers. */
import { mkdir, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, test } from "vitest";
import { runTimeChanges } from "../../cli/doctor/run-time-check.ts";
import { groupStatus } from "../../handlers/status/group-status.ts";
import { PATH } from "../../kube/paths.ts";
import { ADVICE } from "../../model/advice/catalogue.ts";
import { serverOf } from "../../model/advice/servers.ts";
import { followByHand } from "../advice/follow.ts";
import type { Pod } from "./pod.ts";
import { until } from "./wait.ts";
import { canLogIn, GROUP_PASSWORD, Workload } from "./workload.ts";

/** The plain server starts its copy at once. */
const QUICK = ["--repl-diskless-sync-delay", "0"];

const eventsOf = ({ handlers }: Workload, reason: RegExp): string[] => handlers.notices.filter((text) => reason.test(text));

/** A path in a folder that lasts as long as the workload. */
const scratch = async ({ sandbox }: Workload, name: string): Promise<string> => join((await sandbox.pod()).home, name);

const configure = async (pod: Pod, ...words: string[]): Promise<void> => expect(await pod.call(...words)).toEqual(["OK"]);

test.concurrent("settings and users of the running server go there and back, unless the update changes them", async () => {
  await Workload.run("redis 7.0", async (workload) => {
    const declared = ["--user", "former", "on", ">former-secret", ...QUICK];
    const plain = await workload.startPlain({ args: ["--timeout", "100", "--lua-time-limit", "4000", ...declared] });
    await configure(plain, "config", "set", "maxmemory", "100mb", "timeout", "200", "loglevel", "warning");
    await configure(plain, "acl", "setuser", "shop", "on", ">shop-secret", "~*", "+@all");
    await configure(plain, "acl", "setuser", "default", "-flushall");
    await plain.call("acl", "deluser", "former");
    const args = ["--timeout", "300", "--lua-time-limit", "3000", ...declared];
    const master = await workload.adopt(plain, { args });
    const expected = { maxmemory: "104857600", timeout: "300", "busy-reply-threshold": "3000" };
    expect(await master.config(...Object.keys(expected))).toEqual(expected);
    expect(await master.call("acl", "users")).toEqual(["default", "shop"]);
    expect((await master.call("flushall"))[0]).toMatch(/^NOPERM/);
    expect(eventsOf(workload, /^NotCarriedOver/)).toEqual([expect.stringContaining("without: loglevel warning.")]);

    workload.handlers.stop();
    workload.handlers.start();
    const runTime = await until("the status of new handlers", async () => {
      const view = workload.handlers.view();
      const status = view && groupStatus(view).runTime;
      return status?.settings.length === 1 && status;
    });
    const findings = runTimeChanges({ groups: [{ namespace: "default", cluster: "cache", runTime }] } as never);
    expect(findings.map(({ message, mend }) => `${message} ${mend}`)).toEqual([
      expect.stringContaining('"--maxmemory", "104857600"'),
      expect.stringContaining("ACL SETUSER: shop."),
    ]);

    await configure(master, "config", "set", "notify-keyspace-events", "Ex");
    const after = await workload.release(master, { args });
    expect(await after.config("maxmemory", "notify-keyspace-events", "min-replicas-max-lag")).toEqual({
      maxmemory: "104857600",
      "notify-keyspace-events": "xE",
      "min-replicas-max-lag": "10",
    });
    expect([await canLogIn(after, "shop", "shop-secret"), await canLogIn(after, "former", "former-secret")]).toEqual([
      true,
      false,
    ]);
    expect(JSON.stringify([workload.handlers.notices, runTime])).not.toMatch(/-secret|[0-9a-f]{64}/);
  });
});

test.concurrent("what only the image's command has set blocks the adoption, until the printed arguments are added", async () => {
  await Workload.run("valkey 8.1", async (workload) => {
    const volume = await scratch(workload, "store");
    await mkdir(volume);
    const plain = await workload.startPlain({ volume }, { imageArgs: ["--dir", volume, "--databases", "32", ...QUICK] });
    const first = await workload.startMember({ volume });
    const message = await workload.handlers.untilNotice("AdoptionBlocked");
    expect(message).toContain(`and not to the volume at ${volume}`);
    expect(message).toContain("it has databases 16 instead of 32");
    await configure(plain, "set", "still", "serving");
    expect(workload.handlers.master).toBeUndefined();

    const [, patch = ""] = /kubectl -n default patch deployment cache -p '(.*)'$/.exec(message) ?? [];
    const [{ args }] = JSON.parse(patch).spec.template.spec.containers;
    await workload.remove(first);
    const master = await workload.adopt(plain, { volume, args });
    expect(await master.config("dir", "databases")).toEqual({ dir: volume, databases: "32" });
    expect(await master.call("get", "still")).toEqual(["serving"]);
  });
});

test.concurrent("an edited configuration file wins", async () => {
  await Workload.run("redis 8.0", async (workload) => {
    const file = await scratch(workload, "redis.conf");
    await writeFile(file, "maxmemory 100mb\ntimeout 50\ndatabases 8\nuser shop on >old\nuser former on >former\n");
    const manifest = { args: [file, ...QUICK] };
    const plain = await workload.startPlain(manifest);
    await writeFile(file, "maxmemory 200mb\nuser shop on >new\n");
    const master = await workload.adopt(plain, manifest);
    expect(await master.config("maxmemory", "timeout")).toEqual({ maxmemory: "209715200", timeout: "0" });
    expect([await canLogIn(master, "shop", "new"), await canLogIn(master, "former", "former")]).toEqual([true, false]);
    expect(eventsOf(workload, /CarriedOver|Blocked/)).toEqual([]);
  });
});

/** Starts a plain Redis with an ACL file from a Secret, and gives it the user `late` at run time. */
async function withAclFile(workload: Workload) {
  const file = await scratch(workload, "users.acl");
  const write = async (users: string) => {
    await writeFile(file, `user default on >${GROUP_PASSWORD} ~* &* +@all\n${users}`);
    const managedFields = [{ time: new Date().toISOString() }];
    workload.handlers.api.put(PATH.secrets("default", "users"), { metadata: { name: "users", managedFields } });
  };
  await write("user shop on >old\nuser former on >former\n");
  const manifest = { args: ["--aclfile", file, ...QUICK], secret: "users" };
  const plain = await workload.startPlain(manifest);
  await configure(plain, "acl", "setuser", "late", "on", ">late");
  return { plain, manifest, write };
}

test.concurrent("no user that an edit of the ACL file has revoked is carried over", async () => {
  await Workload.run("redis 7.0", async (workload) => {
    const { plain, manifest, write } = await withAclFile(workload);
    await write("user shop on >new\n");
    const first = await workload.startMember(manifest);
    const message = await workload.handlers.untilNotice("AdoptionBlocked");
    for (const user of ["former", "late", "shop"]) expect(message).toContain(`it differs in the user ${user}`);
    expect([await canLogIn(first, "shop", "old"), await canLogIn(first, "former", "former")]).toEqual([false, false]);

    // Each of the three ways that the message offers.
    const old = serverOf(workload.handlers.view().facts, plain.uid);
    await followByHand(ADVICE.settleUser(old, "former", first.uid), message, async () => {
      await plain.call("acl", "deluser", "former");
      await configure(plain, "acl", "setuser", "shop", "resetpass", ">new");
      await write("user shop on >new\nuser late on >late\n");
      await workload.remove(first);
    });
    const master = await workload.adopt(plain, manifest);
    expect(await master.call("acl", "users")).toEqual(["default", "late", "shop"]);
    expect([await canLogIn(master, "shop", "old"), await canLogIn(master, "shop", "new")]).toEqual([false, true]);
  });
});

test.concurrent("beside an ACL file that nobody has edited, a user of the running server is carried over", async () => {
  await Workload.run("redis 7.0", async (workload) => {
    const { plain, manifest } = await withAclFile(workload);
    expect(await canLogIn(await workload.adopt(plain, manifest), "late", "late")).toBe(true);
  });
});

test.concurrent("a newer server keeps its new defaults, and gets what was set at run time", async () => {
  await Workload.run("valkey 9.1", async (workload) => {
    const plain = await workload.startPlain({ args: QUICK }, { version: "redis 7.0" });
    await configure(plain, "config", "set", "maxmemory-policy", "allkeys-lru");
    await configure(plain, "acl", "setuser", "shop", "on", ">secret", "~*", "+@read", "(~own:* +set)");
    await workload.adopt(plain, { args: QUICK });
    expect(eventsOf(workload, /CarriedOver|Blocked/)).toEqual([
      expect.stringContaining("lacks: maxmemory-policy allkeys-lru, user shop. "),
    ]);
  });
});

test.concurrent("a server without CONFIG, ACL and MODULE is adopted, and an Event says what was not compared", async () => {
  await Workload.run("redis 7.0", async (workload) => {
    const renamed = ["CONFIG", "ACL", "MODULE"].flatMap((command) => ["--rename-command", command, ""]);
    const plain = await workload.startPlain({ args: [...renamed, ...QUICK] });
    await configure(plain, "set", "old", "data");
    const master = await workload.adopt(plain, { args: QUICK });
    expect(await master.call("get", "old")).toEqual(["data"]);
    expect(eventsOf(workload, /^NotCarriedOver/)).toEqual([expect.stringContaining("what CONFIG GET would show")]);
  });
});

test.concurrent("the status has the server's own word on its password and on the maxmemory of its start", async () => {
  await Workload.run("redis 7.0", async (workload) => {
    const args = ["--maxmemory", "64mb", ...QUICK];
    const master = await workload.adopt(await workload.startPlain({ args }), { args });
    const untilStatus = async (hasPassword: boolean): Promise<unknown> =>
      await until(`hasPassword to be ${hasPassword}`, async () => {
        const view = workload.handlers.view();
        const redis = view && groupStatus(view).members[0]?.redis;
        return redis?.state === "up" && redis.hasPassword === hasPassword && redis;
      });
    await untilStatus(true);
    await configure(master, "config", "set", "maxmemory", "100mb", "requirepass", "");
    expect(await untilStatus(false)).toMatchObject({ configuredMaxmemoryBytes: 64 * 2 ** 20 });
  });
});
