/**
 * A seeded property test with real servers and the real handlers: whatever happens to a group, no revoked password works
 * again, and no untouched user differs.
 */

import fc from "fast-check";
import { expect, test, vi } from "vitest";
import { readKey } from "../../handlers/secrets/kept-passwords.ts";
import { recordIn } from "../../handlers/secrets/user-record-text.ts";
import { recomputesCommands } from "../../model/users/acl-rules.ts";
import { rulesInForce } from "../../model/users/user-record.ts";
import { SEED } from "../seed.ts";
import type { ServerBinary } from "../servers/install.ts";
import { serverBinary } from "../servers/supported.ts";
import type { Pod } from "./pod.ts";
import { LACKS_REDIS_6, redis6Binary } from "./redis-6.ts";
import { hashOf, UsersGroup, usersOn } from "./users-group.ts";
import { pause } from "./wait.ts";
import { Workload } from "./workload.ts";

const PATIENCE = { timeout: 30_000, interval: 100 };

/** Redis 6.2 and 7.0 print both in other words, which mean something else in later versions. */
const PERMISSIONS = {
  wide: "~* resetchannels +@all -@dangerous +client|setname",
  narrow: "~app:* resetchannels -@all +@read +@write -@dangerous",
} as const;
const UNTOUCHED = new Map([
  ["wide", PERMISSIONS.wide],
  ["narrow", PERMISSIONS.narrow],
]);
const DECLARED = ["shop", "mail"];
const ANY = [...DECLARED, "job"];

/** What the test has done, and so what must hold. */
class Run {
  readonly group: UsersGroup;
  readonly workload: Workload;
  readonly log: string[] = [];
  /** the one valid password of each user */
  readonly #valid = new Map<string, string>();
  /** the users that were made at run time. Their permissions are those that their first server printed */
  readonly #made = new Set<string>();
  readonly #issued: string[] = [];
  /** the hashes of the passwords whose revocation has been copied */
  #revoked: readonly string[] = [];

  constructor(workload: Workload, hasVolumes: boolean) {
    this.workload = workload;
    this.group = new UsersGroup(workload, hasVolumes);
    for (const name of [...UNTOUCHED.keys(), ...DECLARED]) this.declare(name);
  }

  declare(name: string): void {
    this.#made.delete(name);
    this.group.declared.set(name, `on >${this.#issue(name)} ${UNTOUCHED.get(name) ?? PERMISSIONS.narrow}`);
  }

  undeclare(name: string): void {
    if (this.group.declared.delete(name)) this.#valid.delete(name);
  }

  async setPassword(name: string, master?: Pod): Promise<void> {
    const isNew = !this.#valid.has(name);
    if (isNew) this.#made.add(name);
    const permissions = isNew ? PERMISSIONS.narrow.split(" ") : [];
    await this.acl(["setuser", name, "on", "resetpass", `>${this.#issue(name)}`, ...permissions], master);
  }

  async delete(name: string): Promise<void> {
    this.#valid.delete(name);
    await this.acl(["deluser", name]);
  }

  async acl(words: readonly string[], master?: Pod): Promise<void> {
    expect((await (master ?? (await this.group.master())).call("acl", ...words)).join()).toMatch(/^(OK|0|1)$/);
  }

  async replica(pick: number): Promise<Pod> {
    const master = await this.group.master();
    return one(
      this.group.pods.filter((pod) => pod !== master),
      pick,
    );
  }

  /** Waits until every server has exactly the valid passwords, and checks the permissions. */
  async settle(): Promise<void> {
    await this.group.master();
    const wanted = Object.fromEntries([...this.#valid].map(([name, password]) => [name, hashOf(password)]));
    const check = async (pod: Pod): Promise<void> => {
      const [users, { redis_version: version = "" }] = [await usersOn(pod), await pod.info("server")];
      expect(passwordsIn(users), pod.uid).toEqual(wanted);
      if (!recomputesCommands(`redis ${version}`)) this.#checkPermissions(pod, users);
    };
    for (const pod of this.group.pods) await vi.waitFor(() => check(pod), PATIENCE);
    this.#revoked = this.#issued.map(hashOf).filter((hash) => !Object.values(wanted).includes(hash));
  }

  /** Waits until the master Service has the present passwords, which takes about a second. */
  async stored(): Promise<void> {
    const { handlers } = this.workload;
    const wanted = Object.fromEntries([...this.#valid].map(([name, password]) => [name, hashOf(password)]));
    const read = async (): Promise<object> => {
      const key = await readKey(handlers.api.kube, { namespace: "default", cluster: "cache" });
      const users = (key && recordIn(handlers.keptUsers ?? "", key))?.users ?? [];
      return passwordsIn(
        new Map(
          [...users].flatMap(([name, entry]) =>
            rulesInForce(entry).rules === undefined ? [] : [[name, rulesInForce(entry).rules ?? ""]],
          ),
        ),
      );
    };
    await vi.waitFor(async () => expect(await read()).toEqual(wanted), PATIENCE);
  }

  /** The users that have a revoked password on the server that clients reach, while it is the master. */
  async revivedUsers(): Promise<string[]> {
    const [master, revoked] = [this.workload.handlers.master, this.#revoked];
    if (master === undefined) return [];
    const before = await master.info("default");
    const users = await usersOn(master);
    const isSameMaster = before.role === "master" && before.run_id === (await master.info("server")).run_id;
    return [...users].filter(([, rules]) => isSameMaster && revoked.some((hash) => rules.includes(hash))).map(([name]) => name);
  }

  #checkPermissions(pod: Pod, users: ReadonlyMap<string, string>): void {
    for (const name of [...this.#valid.keys()].filter((one) => !this.#made.has(one)))
      expect(users.get(name)?.replace(/^.*#\w+ /, ""), `${name} on ${pod.uid}`).toBe(UNTOUCHED.get(name) ?? PERMISSIONS.narrow);
  }

  #issue(name: string): string {
    const password = `${name}-secret-${this.#issued.length}`;
    this.#issued.push(password);
    this.#valid.set(name, password);
    return password;
  }
}

function passwordsIn(users: ReadonlyMap<string, string>): Record<string, string> {
  const others = [...users].filter(([name]) => name !== "default");
  return Object.fromEntries(others.map(([name, rules]) => [name, rules.match(/#\w+/g)?.join(" ") ?? ""]));
}

function one<T>(list: readonly T[], pick: number): T {
  const chosen = list[pick % list.length];
  if (chosen === undefined) throw new Error("nothing to choose from");
  return chosen;
}

type Step = (run: Run, pick: number) => Promise<void>;

const AT_RUN_TIME: Readonly<Record<string, Step>> = {
  "a new password": (run, pick) => run.setPassword(one(ANY, pick)),
  "a new password for a declared user": (run, pick) => run.setPassword(one(DECLARED, pick)),
  "a deletion": (run, pick) => run.delete(one(ANY, pick)),
  "ACL SAVE": (run) => run.acl(["save"]),
  "ACL SAVE between two passwords": async (run, pick) => {
    await run.setPassword(one(ANY, pick));
    await run.acl(["save"]);
    await run.setPassword(one(ANY, pick));
  },
  "a new password while the handlers are down": async (run, pick) => {
    const { handlers } = run.workload;
    const master = await run.group.master();
    await run.stored();
    handlers.stop();
    await run.setPassword(one(ANY, pick), master);
    handlers.start();
  },
};

const DECLARATIONS: Readonly<Record<string, Step>> = {
  "a changed line in one new pod": async (run, pick) => {
    run.declare(one(DECLARED, pick));
    await run.group.replace(await run.replica(pick));
  },
  "a roll-out that removes a line": async (run, pick) => {
    run.undeclare(one(DECLARED, pick));
    await run.group.rollOut();
  },
};

const FAULTS: Readonly<Record<string, Step>> = {
  "a restart of a replica": async (run, pick) => await run.group.restart([await run.replica(pick)]),
  "a failover": async ({ group }) => await group.restart([await group.master()]),
  "a hand-over": async ({ group }) => await group.replace(await group.master()),
  "a restart of all servers and of the handlers": async (run) => {
    await run.stored();
    run.workload.handlers.stop();
    await run.group.restart(run.group.pods);
    run.workload.handlers.start();
  },
};

/** Each step comes once, in a random order. */
function stepsFor(steps: Readonly<Record<string, Step>>, seed: number): [string, Step, number][] {
  const deck = Object.entries(steps);
  const [order = []] = fc.sample(fc.shuffledSubarray(deck, { minLength: deck.length }), { seed, numRuns: 1, unbiased: true });
  const picks = fc.sample(fc.nat(1000), { seed, numRuns: deck.length, unbiased: true });
  return order.map(([name, step], at) => [name, step, picks[at] ?? 0]);
}

interface Plan {
  readonly version: string;
  readonly hasVolumes?: boolean;
  /** the server of the first pods. An upgrade comes after half of the steps */
  readonly from?: () => Promise<ServerBinary>;
}

async function check({ version, hasVolumes = false, from }: Plan, seed: number): Promise<void> {
  const steps = stepsFor({ ...AT_RUN_TIME, ...FAULTS, ...(hasVolumes ? {} : DECLARATIONS) }, seed);
  const upgrade: Step = async ({ group }) => {
    group.image = undefined;
    await group.rollOut();
  };
  if (from !== undefined) steps.splice(steps.length / 2, 0, ["the upgrade", upgrade, 0]);
  await Workload.run(version, async (workload) => {
    const run = new Run(workload, hasVolumes);
    const revived: string[] = [];
    let isOver = false;
    const watching = (async (): Promise<void> => {
      for (; !isOver; await pause(50)) revived.push(...(await run.revivedUsers()));
    })();
    try {
      run.group.image = await from?.();
      await run.group.start();
      await run.settle();
      for (const [name, step, pick] of steps) {
        run.log.push(`${name} (${pick})`);
        await step(run, pick);
        await run.settle();
        expect(revived).toEqual([]);
      }
    } catch (error) {
      throw new Error(`seed ${seed}, after: ${run.log.join("; ")}\n${String(error)}`, { cause: error });
    } finally {
      isOver = true;
      await watching;
    }
    const copies = workload.handlers.notices.filter((text) => text.startsWith("UsersCopied"));
    expect(copies.filter((text) => /\b(wide|narrow)\b/.test(text))).toEqual([]);
    expect(JSON.stringify([workload.handlers.notices, workload.handlers.keptUsers])).not.toMatch(/-secret-|[0-9a-f]{64}/);
  });
}

const LONG_MS = 900_000;

test.concurrent.for<[string, Plan]>([
  ["with ACL files on volumes", { version: "valkey 9.1", hasVolumes: true }],
  ["through an upgrade from Redis 7.0", { version: "redis 8.0", from: () => serverBinary("redis 7.0") }],
  ["through an upgrade from Redis 6.2", { version: "redis 8.0", from: redis6Binary }],
])("no revoked password works again, and no untouched user differs, %s", { timeout: LONG_MS }, async ([name, plan], { skip }) => {
  skip(plan.from === redis6Binary && LACKS_REDIS_6);
  await check(plan, SEED + name.length);
});
