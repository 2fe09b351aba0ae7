/** Tests a password change in the Secret while a server does not answer, or while the group has no master. */
import { expect } from "vitest";
import { PATH } from "../../../kube/paths.ts";
import { ANNOTATION, MARK, secretName } from "../../../model/names.ts";
import type { Group } from "../../../scripts/driver/group.ts";
import { waitUntil } from "../../../scripts/driver/wait.ts";
import { withoutHandlers } from "../lib/handlers.ts";
import { type Space, test } from "../lib/scenario.ts";
import { info, monitored, parameter, SENTINEL, SENTINEL_FILE } from "./lib/ask.ts";
import { crash, drop, handlerAddresses, letStart, restart, shell, signalAll } from "./lib/faults.ts";
import { expectKept, untilWaiting, write } from "./lib/recovery.ts";
import { A, B, C, request, type Store, startStore, untilWhole } from "./lib/store.ts";

const NEW = "another-one-123";
/** Time limit in ms for the handlers to apply a changed Secret. They read the Secret every 30 s. */
const READ_MS = 60_000;
/**
 * Timeout in ms for a reaction that must be immediate. It is half the interval of the periodic password check (LOOK_MS
 * in handlers/secrets/passwords.ts).
 */
const AT_ONCE_MS = 5000;

async function startWithPassword(space: Space, store: Store): Promise<Group> {
  const group = await startStore(space, store);
  await write(group, "old");
  await waitUntil("the password to be stored", 15_000, async () => {
    expect((await group.service()).metadata?.annotations).toHaveProperty([MARK.passwords]);
  });
  return group;
}

/** Changes the password in the Secret. Returns a new `Group` object that logs in with the new password. */
async function changePassword({ k8s }: Group, space: Space): Promise<Group> {
  await k8s.kube.mergePatch(PATH.secrets(space.namespace, secretName("store")), { stringData: { password: NEW } });
  return space.group("store", { anew: true });
}

/** Returns the password with which the sentinel logs in to Redis. Reads sentinel.conf, because no command shows it. */
async function authPass(group: Group, pod: string): Promise<string | undefined> {
  return /^sentinel auth-pass \S+ "?([^"\n]+)/m.exec(await shell(group, pod, SENTINEL, `cat ${SENTINEL_FILE}`))?.[1];
}

async function startedWith(group: Group, pod: string, container: string): Promise<string> {
  return (await shell(group, pod, container, "printenv REDIS_HA_PASSWORD")).trim();
}

test("all sentinels use the former password while the handlers cannot reach the master", async ({ k8s, space }) => {
  // Raise down-after, so that the sentinel restarted below does not mark the master as down. That sentinel cannot log
  // in until the handlers give it the former password, which can be slow on a busy machine.
  const former = await startWithPassword(space, { annotations: { [ANNOTATION.downAfter]: "20s" } });
  const [password, history] = [await former.password(), await former.history()];
  await drop(former, A, [`ip saddr { ${await handlerAddresses(k8s)} } tcp dport 6379`]);
  const group = await changePassword(former, space);
  await waitUntil("the replicas to accept the new password", READ_MS, async () => {
    for (const pod of [B, C]) await parameter(group, pod, "masterauth");
  });
  await expect(parameter(group, A, "masterauth")).rejects.toThrow(/WRONGPASS/);

  await restart(group, [C], [SENTINEL]);
  expect(await startedWith(group, C, SENTINEL)).toBe(NEW);
  await waitUntil("all sentinels to reach the master with the former password", 20_000, async () => {
    for (const pod of [C, B, A]) {
      expect(await authPass(group, pod), `the password of ${pod}`).toBe(password);
      expect(await monitored(group, pod, "flags")).toBe("master");
      expect(Number(await monitored(group, pod, "last-ok-ping-reply"))).toBeLessThan(1500);
    }
  });

  await drop(group, A, []);
  await waitUntil("all sentinels to use the new password", READ_MS, async () => {
    for (const pod of [A, B, C]) expect(await authPass(group, pod)).toBe(NEW);
  });
  expect(await untilWhole(group)).toBe(A);
  expect(await group.history()).toEqual(history);
});

test("restarted pods keep the new password if only a silent pod accepts the former one", async ({ k8s, space }) => {
  const former = await startWithPassword(space, { files: "aof" });
  // Stop the handlers. Otherwise they would make the first restarted container accept the former password too.
  const group = await withoutHandlers(k8s, async () => {
    const changed = await changePassword(former, space);
    await signalAll(changed, [C], ["redis", SENTINEL], "SIGSTOP");
    await crash(changed, [B, A], ["redis", SENTINEL]);
    await letStart(changed, [A, B]);
    for (const pod of [A, B]) {
      expect(await info(changed, pod, "role")).toBe("slave");
      expect(await startedWith(changed, pod, SENTINEL)).toBe(NEW);
      await expect(parameter(former, pod, "masterauth")).rejects.toThrow(/WRONGPASS/);
    }
    return changed;
  });

  await write(group, "late", 1);
  await waitUntil("both sentinels to reach the master while the third pod is silent", READ_MS, async () => {
    for (const pod of [A, B]) {
      expect([await authPass(group, pod), await parameter(group, pod, "masterauth")]).toEqual([NEW, NEW]);
      expect(await monitored(group, pod, "flags")).toBe("master");
    }
  });
  await signalAll(group, [C], ["redis", SENTINEL], "SIGCONT");
  await untilWhole(group);
  await expectKept(group, "old");
});

test("a password that changed during an outage is used as soon as the group has a master", async ({ space }) => {
  const former = await startWithPassword(space, { files: "aof", annotations: { [ANNOTATION.recovery]: "manual" } });
  await crash(former, [B, C, A]);
  await letStart(former, [A, B, C]);
  for (const pod of [A, B, C]) expect(await info(former, pod, "role")).toBe("slave");
  await untilWaiting(former, "recovery is manual");
  const group = await changePassword(former, space);
  await waitUntil("all servers to accept the new password, and to use the former one", READ_MS, async () => {
    for (const pod of [A, B, C]) expect(await parameter(group, pod, "masterauth")).toBe(await former.password());
  });

  await request(group, "promote", A);
  await waitUntil("the promotion", 15_000, async () => expect(await info(group, A, "role")).toBe("master"));
  await waitUntil("all servers to use the new password", AT_ONCE_MS, async () => {
    for (const pod of [A, B, C]) expect(await parameter(group, pod, "masterauth")).toBe(NEW);
  });
  await untilWhole(group);
  await expectKept(group, "old");
});
