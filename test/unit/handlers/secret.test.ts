/** Tests which password a group uses when its Secret is created, changed or deleted. */
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { GroupNotifier } from "../../../handlers/act/notifier.ts";
import type { GroupOptions } from "../../../handlers/observe/source.ts";
import { GroupPasswords } from "../../../handlers/secrets/passwords.ts";
import { GroupSecret } from "../../../handlers/secrets/secret.ts";
import { PATH } from "../../../kube/paths.ts";
import type { Secret } from "../../../kube/types.ts";
import type { PodFact } from "../../../model/facts.ts";
import { REASON } from "../../../model/reasons.ts";
import { silentLog } from "../../../report/log.ts";
import type { Reporter } from "../../../report/report.ts";
import { expand } from "../../scenarios/expand.ts";
import { type FakeApi, startFakeApi } from "../kube/fake-api.ts";

const GROUP = { namespace: "shop", cluster: "cache" };
const PLACE = PATH.secrets("shop", "cache-redis-ha");
const { members, settings } = expand({ redis: { a: "master 1000" }, sentinels: { a: "a 7" } });
const RUNNING = members.map(({ pod }) => pod);
const NEW: PodFact[] = RUNNING.map((pod) => ({ ...pod, started: false }));

let api: FakeApi;
let reports: [string, string][];
let passwords: GroupPasswords;
beforeEach(async () => {
  api = await startFakeApi();
  reports = [];
});
afterEach(async () => {
  vi.useRealTimers();
  await api.close();
});

function secret(): GroupSecret {
  const source = {
    leading: () => true,
    involved: () => [],
    masterServiceName: () => "cache-master",
    service: () => ({}),
    masterService: () => undefined,
    settings: () => settings,
  };
  const reporter: Reporter = { report: ({ reason, message }) => void reports.push([reason, message]) };
  const options = { kube: api.kube, group: GROUP, log: silentLog(), source, reporter } as unknown as GroupOptions;
  const notifier = new GroupNotifier(options);
  passwords = new GroupPasswords(options, notifier);
  return new GroupSecret(options, notifier, passwords);
}

const put = (value: string): void =>
  void api.put(PLACE, {
    metadata: { name: "cache-redis-ha" },
    data: { password: Buffer.from(value).toString("base64") },
  } as Secret);
const stored = (): string | undefined => {
  const value = (api.objects.get(PLACE) as Secret | undefined)?.data?.password;
  return value === undefined ? undefined : Buffer.from(value, "base64").toString("utf8");
};

test("a new group gets its own password, once", async () => {
  const made = secret();
  expect(await made.ensure(NEW, settings, false)).toBe(true);
  expect(stored()).toMatch(/^[A-Za-z0-9]{32}$/);
  expect(reports.map(([reason]) => reason)).toEqual([REASON.SecretCreated]);
  expect(await made.ensure(NEW, settings, false)).toBe(true);
  expect(reports).toHaveLength(1);
});

test("a Secret that is deleted while the group runs is restored within 30 s", async () => {
  put("in-use");
  const kept = secret();
  vi.useFakeTimers({ toFake: ["Date", "performance"] });
  expect(await kept.ensure(RUNNING, settings, false)).toBe(true);
  api.drop(PLACE);
  vi.advanceTimersByTime(31_000);
  expect(await kept.ensure(RUNNING, settings, false), "the group goes on meanwhile").toBe(true);
  await vi.waitFor(() => expect(stored()).toBe("in-use"), { timeout: 10_000 });
  expect(kept.value).toBe("in-use");
  await vi.waitFor(() => expect(reports.map(([reason]) => reason)).toEqual([REASON.SecretRestored]));
});

test("with `auth: container` the copy follows its source, and stays if the source is lost", async () => {
  const own = { ...settings, container: "redis", auth: { kind: "container" } } as const;
  const pods = (given: readonly PodFact[]): PodFact[] => given.map((pod) => ({ ...pod, settings: own }));
  const [source, copy] = [PATH.secrets("shop", "env"), PATH.secrets("shop", "cache-redis-ha-copy")];
  const set = (word: string): unknown => api.put(source, { metadata: { name: "env" }, data: { PW: btoa(word) } } as Secret);
  const copied = (): string => atob((api.objects.get(copy) as Secret | undefined)?.data?.password ?? "");
  const containers = [{ name: "redis", args: ["--requirepass", "$(PW)"], envFrom: [{ secretRef: { name: "env" } }] }];
  const pod = { metadata: { name: NEW[0]?.name ?? "" }, spec: { containers } };
  api.put(PATH.pods("shop", pod.metadata.name), pod);
  const made = secret();
  vi.useFakeTimers({ toFake: ["Date", "performance"] });
  const until = (check: () => void): Promise<void> =>
    vi.waitFor(async () => {
      vi.advanceTimersByTime(31_000);
      expect(await made.ensure(pods(RUNNING), own, false)).toBe(true);
      check();
    });

  expect(await made.ensure(pods(NEW), own, false)).toBe(false);
  expect(made.halted?.message).toContain("Secret env, which the pods name, does not exist");
  set("hunter1");
  await until(() => expect([made.value, copied()]).toEqual(["hunter1", "hunter1"]));
  set("hunter2");
  await until(() => expect([made.value, copied()]).toEqual(["hunter2", "hunter2"]));
  api.drop(source);
  await until(() => expect(reports.at(-1)?.[0]).toBe(REASON.PasswordNotChanged));
  api.drop(copy);
  await until(() => expect(copied()).toBe("hunter2"));
  expect(reports.join()).not.toContain("hunter");
});

test("a running group with an unknown password gets no new password; the solution is reported once", async () => {
  const lost = secret();
  expect(await lost.ensure(RUNNING, settings, false)).toBe(false);
  expect(await lost.ensure(RUNNING, settings, false)).toBe(false);
  expect(api.objects.has(PLACE)).toBe(false);
  expect(reports).toHaveLength(1);
  expect(reports[0]?.[0]).toBe(REASON.HaltedSecretMissing);
  expect(lost.halted?.reason).toBe(REASON.HaltedSecretMissing);
  expect(reports[0]?.[1]).toContain("kubectl -n shop exec a -- printenv REDIS_HA_PASSWORD");
  expect(Buffer.byteLength(reports[0]?.[1] ?? "")).toBeLessThan(1024);
  put("back");
  expect(await lost.ensure(RUNNING, settings, false)).toBe(true);
  expect(lost.value).toBe("back");
  expect(lost.halted).toBeUndefined();
});

test("a changed password in the Secret is read within 30 s", async () => {
  put("in-use");
  const kept = secret();
  vi.useFakeTimers({ toFake: ["Date", "performance"] });
  await kept.ensure(RUNNING, settings, false);
  put("changed");
  vi.advanceTimersByTime(31_000);
  expect(await kept.ensure(RUNNING, settings, false)).toBe(true);
  await vi.waitFor(() => expect(kept.value).toBe("changed"), { timeout: 10_000 });
});

test.each([
  ["an empty password", ""],
  ["a password with a line break", "changed\n"],
])("%s in the Secret is refused, and an Event reports it", async (_, value) => {
  put("in-use");
  const kept = secret();
  vi.useFakeTimers({ toFake: ["Date", "performance"] });
  await kept.ensure(RUNNING, settings, false);
  put(value);
  vi.advanceTimersByTime(31_000);
  await kept.ensure(RUNNING, settings, false);
  await vi.waitFor(() => expect(passwords.problem).toContain("The former password stays in use"), { timeout: 10_000 });
  expect(kept.value).toBe("in-use");
  put("good");
  vi.advanceTimersByTime(31_000);
  await kept.ensure(RUNNING, settings, false);
  await vi.waitFor(() => expect(kept.value).toBe("good"), { timeout: 10_000 });
  expect(passwords.problem).toBeUndefined();
});

const OWN = { ...settings, auth: { kind: "secret", name: "mine", key: "pw" } } as const;
const RUNNING_OWN: PodFact[] = RUNNING.map((pod) => ({ ...pod, settings: { ...pod.settings, auth: OWN.auth } }));
const OWN_PLACE = PATH.secrets("shop", "mine");
const putOwn = (data: Record<string, string>): void => void api.put(OWN_PLACE, { metadata: { name: "mine" }, data } as Secret);

test("a missing Secret of the user halts the group, with the command that creates it", async () => {
  const lost = secret();
  expect(await lost.ensure(NEW, OWN, false)).toBe(false);
  expect(reports[0]?.[0]).toBe(REASON.HaltedSecretMissing);
  expect(reports[0]?.[1]).toBe(
    `Secret mine, which redis-ha.io/auth names, does not exist, and no pod can start without it; put it back with: P='PASSWORD' && kubectl -n shop create secret generic mine --from-literal=pw="$P"`,
  );
  expect(await lost.ensure(RUNNING_OWN, OWN, false)).toBe(false);
  expect(lost.halted?.message).toContain('P="$(kubectl -n shop exec a -- printenv REDIS_HA_PASSWORD)" && kubectl -n shop create');
  putOwn({ other: "eA==" });
  expect(await lost.ensure(RUNNING_OWN, OWN, false)).toBe(false);
  expect(lost.halted?.message).toContain("has no key pw");
  expect(lost.halted?.message).toContain("kubectl -n shop patch secret mine -p ");
  putOwn({ pw: Buffer.from("own").toString("base64") });
  expect(await lost.ensure(RUNNING_OWN, OWN, false)).toBe(true);
  expect(lost.value).toBe("own");
  expect(lost.halted).toBeUndefined();
});

test("a user's Secret that was read and then deleted: the group continues with the last password", async () => {
  putOwn({ pw: Buffer.from("own").toString("base64") });
  const kept = secret();
  vi.useFakeTimers({ toFake: ["Date", "performance"] });
  await kept.ensure(RUNNING_OWN, OWN, false);
  api.drop(OWN_PLACE);
  vi.advanceTimersByTime(6000);
  await expect(kept.ensure(RUNNING_OWN, OWN, true)).rejects.toThrow("does not exist");
  expect(kept.value).toBe("own");
  expect(kept.halted).toBeUndefined();
  expect(reports).toEqual([]);
});

test("a roll-out to a missing Secret does not stop the running group", async () => {
  put("in-use");
  const kept = secret();
  vi.useFakeTimers({ toFake: ["Date", "performance"] });
  expect(await kept.ensure(RUNNING, settings, false)).toBe(true);
  const surge: PodFact[] = NEW.map((pod) => ({ ...pod, name: "b", settings: { ...pod.settings, auth: OWN.auth } }));
  await expect(kept.ensure([...RUNNING, ...surge], OWN, false)).rejects.toThrow("Running pods keep their password");
  const asked = api.seen.length;
  expect(await kept.ensure([...RUNNING, ...surge], OWN, false), "and does not ask in every round").toBe(true);
  expect(api.seen.length).toBe(asked);
  expect(kept.halted).toBeUndefined();
  expect(kept.value).toBe("in-use");
  putOwn({ pw: Buffer.from("own").toString("base64") });
  vi.advanceTimersByTime(6000);
  expect(await kept.ensure([...RUNNING, ...surge], OWN, false)).toBe(true);
  expect(kept.value).toBe("own");
});

test.each([
  [{ kind: "none" }, undefined],
  [{ kind: "generated" }, "in-use"],
] as const)("nor does it stop one with %j if the handlers start during that roll-out", async (auth, password) => {
  put("in-use");
  const wanted = { ...settings, auth: { kind: "secret", name: "missing", key: "password" } } as const;
  const old = RUNNING.map((pod) => ({ ...pod, settings: { ...settings, auth } }));
  const pods = [...old, ...NEW.map((pod) => ({ ...pod, settings: wanted }))];
  const restarted = secret();
  await expect(restarted.ensure(pods, wanted, false)).rejects.toThrow("Running pods keep their password");
  expect([restarted.known, restarted.value, restarted.halted]).toEqual([true, password, undefined]);
});

test("scaled to 0, the user's Secret deleted, scaled up: halted, because no pod can start", async () => {
  putOwn({ pw: Buffer.from("own").toString("base64") });
  const kept = secret();
  await kept.ensure(RUNNING_OWN, OWN, false);
  kept.onEmpty();
  api.drop(OWN_PLACE);
  expect(await kept.ensure(NEW, OWN, false)).toBe(false);
  expect(kept.halted?.reason).toBe(REASON.HaltedSecretMissing);
});

test("if the former password cannot be stored, the password is not changed, and the reason is reported", async () => {
  put("in-use");
  const kept = secret();
  await kept.ensure(RUNNING, settings, false);
  await passwords.take("new");
  api.fault = (request, response) => {
    if (request.method !== "POST") return false;
    response.writeHead(403).end(JSON.stringify({ kind: "Status", message: "exceeded quota: secrets" }));
    return true;
  };
  expect(passwords.store(false)).toBe(false);
  await vi.waitFor(() => expect(passwords.problem).toContain("exceeded quota"), { timeout: 10_000 });
  expect(passwords.inUse).toBe("in-use");
});

test("the Secret is not read again while an earlier read waits", async () => {
  put("in-use");
  const kept = secret();
  vi.useFakeTimers({ toFake: ["Date", "performance"] });
  await kept.ensure(RUNNING, settings, false);
  const get = vi.spyOn(api.kube, "get").mockReturnValue(new Promise(() => undefined));
  for (let round = 0; round < 3; round += 1) {
    vi.advanceTimersByTime(31_000);
    await kept.ensure(RUNNING, settings, false);
  }
  expect(get).toHaveBeenCalledOnce();
});
