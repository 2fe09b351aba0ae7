/** Tests `users: separate`: the ACL users of each server, and the Secret with the password of redis-ha's own user. */
import { afterEach, beforeEach, describe, expect, test, vi } from "vitest";
import { GroupNotifier } from "../../../handlers/act/notifier.ts";
import { aclCommands } from "../../../handlers/act/set-users.ts";
import { usersOf } from "../../../handlers/decide/users/needed-users.ts";
import type { GroupOptions } from "../../../handlers/observe/source.ts";
import { SystemSecret } from "../../../handlers/secrets/system-secret.ts";
import { PATH } from "../../../kube/paths.ts";
import type { Secret } from "../../../kube/types.ts";
import type { PodFact } from "../../../model/facts.ts";
import { REASON } from "../../../model/reasons.ts";
import { silentLog } from "../../../report/log.ts";
import { expand } from "../../scenarios/expand.ts";
import { type FakeApi, startFakeApi } from "../kube/fake-api.ts";

const GROUP = { namespace: "shop", cluster: "cache" };
const PLACE = PATH.secrets("shop", "cache-redis-ha-system");
const shared = expand({ redis: { a: "master 1000" }, sentinels: { a: "a 7" } }).members.map(({ pod }) => pod);
const running: PodFact[] = shared.map((pod) => ({ ...pod, settings: { ...pod.settings, users: "separate" } }));
const fresh = running.map((pod) => ({ ...pod, started: false }));

describe("the users that all servers of a group need", () => {
  test.each([
    ["only pods with shared users", shared, false, "shared"],
    ["only pods with separate users", running, false, "separate"],
    ["pods of both kinds", [...shared, ...running], false, "both"],
    ["pods with separate users, and a plain server that copies from them", running, true, "both"],
    ["no pods", [], false, "shared"],
  ] as const)("%s", (_, pods, outsiders, expected) => {
    expect(usersOf({ pods, outsiders })).toBe(expected);
  });

  const step = { part: "redis", passwords: ["x"], setsMasterUser: true } as const;
  const words = (commands: string[][]): string[] => commands.map((command) => command.slice(0, 4).join(" "));

  test("a server that started with shared users gets the separate ones, and loses them when all pods have shared users again", () => {
    expect(words(aclCommands({ ...step, startedSeparate: false, users: "both" }))).toEqual([
      "ACL SETUSER redis-ha on",
      "ACL SETUSER redis-ha-replica on",
    ]);
    expect(aclCommands({ ...step, startedSeparate: false, users: "shared" })).toEqual([
      ["ACL", "DELUSER", "redis-ha", "redis-ha-replica"],
    ]);
  });

  test("a server that copies from a plain Redis does not get its own login for replication yet", () => {
    const login = (setsMasterUser: boolean): boolean =>
      words(aclCommands({ ...step, startedSeparate: true, users: "both", setsMasterUser })).includes(
        "CONFIG SET masteruser redis-ha-replica",
      );
    expect([login(true), login(false)]).toEqual([true, false]);
  });
});

describe("the Secret of redis-ha's own user", () => {
  let api: FakeApi;
  let reports: string[];
  beforeEach(async () => {
    api = await startFakeApi();
    reports = [];
  });
  afterEach(async () => {
    vi.useRealTimers();
    await api.close();
  });

  function secret(): SystemSecret {
    const source = { leading: () => true, involved: () => [] };
    const reporter = {
      report: ({ reason, message }: { reason: string; message: string }) => void reports.push(`${reason} ${message}`),
    };
    const options = { kube: api.kube, group: GROUP, log: silentLog(), source, reporter } as unknown as GroupOptions;
    return new SystemSecret(options, new GroupNotifier(options));
  }
  const stored = (): Secret | undefined => api.objects.get(PLACE) as Secret | undefined;

  test("is made for pods with separate users only, and cannot be changed", async () => {
    const made = secret();
    expect(await made.ensure(shared, false)).toBe(true);
    expect(stored()).toBeUndefined();
    expect(await made.ensure(fresh, false)).toBe(true);
    expect(stored()?.immutable).toBe(true);
    expect(made.logins).toEqual([
      { username: "redis-ha", password: Buffer.from(stored()?.data?.password ?? "", "base64").toString() },
    ]);
  });

  test("is restored with the same password if it is deleted", async () => {
    const made = secret();
    await made.ensure(fresh, false);
    const before = stored()?.data;
    vi.useFakeTimers({ toFake: ["Date", "performance"] });
    api.drop(PLACE);
    vi.advanceTimersByTime(31_000);
    expect(await made.ensure(running, false)).toBe(true);
    await vi.waitFor(() => expect(stored()?.data).toEqual(before), { timeout: 10_000 });
  });

  test("is not read again while an earlier read waits", async () => {
    const made = secret();
    await made.ensure(fresh, false);
    vi.useFakeTimers({ toFake: ["Date", "performance"] });
    const get = vi.spyOn(api.kube, "get").mockReturnValue(new Promise(() => undefined));
    for (let round = 0; round < 3; round += 1) {
      vi.advanceTimersByTime(31_000);
      await made.ensure(running, false);
    }
    expect(get).toHaveBeenCalledOnce();
  });

  test("gives at most 16 logins, however often it is replaced", async () => {
    const made = secret();
    vi.useFakeTimers({ toFake: ["Date", "performance"] });
    const get = vi.spyOn(api.kube, "get");
    for (let at = 0; at < 20; at += 1) {
      get.mockResolvedValue({ data: { password: btoa(`p${at}`) } });
      vi.advanceTimersByTime(31_000);
      await made.ensure(running, false);
      await new Promise(setImmediate);
    }
    expect([made.logins.length, made.logins[0]?.password]).toEqual([16, "p19"]);
  });

  test("the command that restores the Secret names the Redis container of a pod with several containers", async () => {
    const named = running.map((pod) => ({ ...pod, settings: { ...pod.settings, container: "server" } }));
    await secret().ensure(named, false);
    expect(reports.join()).toContain("exec a -c server -- printenv");
  });

  test("is not made anew while pods run with an unknown password: the message has the command that restores it", async () => {
    const made = secret();
    expect(await made.ensure(running, false)).toBe(false);
    expect(stored()).toBeUndefined();
    expect(made.halted?.reason).toBe(REASON.HaltedSecretMissing);
    expect(reports.join()).toContain("kubectl -n shop exec a -- printenv REDIS_HA_SYSTEM_PASSWORD");
    api.put(PLACE, { metadata: { name: "x" }, data: { password: Buffer.from("back").toString("base64") } } as Secret);
    expect(await made.ensure(running, false)).toBe(true);
    expect(made.halted).toBeUndefined();
  });
});
