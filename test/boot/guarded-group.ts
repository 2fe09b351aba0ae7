/** Starts three pods with real servers, sentinels and guards, and without handlers. */
import { join } from "node:path";
import type { TestContext } from "vitest";
import { ENV, GUARD_PORT, REDIS_PORT, SENTINEL_PORT } from "../../model/names.ts";
import { GUARD_REPORT_PARAMETER, type GuardReport, parseGuardReport } from "../../model/servers/guard.ts";
import { USER } from "../../model/users/separate-users.ts";
import { serverBinary } from "../servers/supported.ts";
import { ask, type Login } from "./ask.ts";
import { renew } from "./certificates.ts";
import { GROUP, type Pod } from "./pod.ts";
import { redis6Binary } from "./redis-6.ts";
import { PASSWORD, Sandbox, type Shell } from "./sandbox.ts";
import { until } from "./wait.ts";

const SYSTEM_PASSWORD = "system-password";
export const OWN_TITLE = `{title} "it's" \\ {listen-addr}`;

export interface Kind {
  readonly version: string;
  readonly shell?: Shell;
  readonly tls?: boolean;
  readonly separate?: boolean;
  readonly quorum?: number;
  /** true: the replicas can be elected, and no annotation fixes min-replicas-to-write */
  readonly withDefaults?: boolean;
  /** a command that runs the start command of each container */
  readonly through?: readonly string[];
  /** the folder that the guards take for their cgroup */
  readonly cgroup?: string;
}

export interface Group {
  readonly master: Pod;
  readonly replica: Pod;
  readonly otherReplica: Pod;
  /** Sends a command with all rights. */
  call(pod: Pod, ...words: string[]): Promise<string[]>;
  /** Sends a subcommand of SENTINEL with all rights. */
  callSentinel(pod: Pod, ...words: string[]): Promise<string[]>;
  untilReport(pod: Pod, wanted: Partial<GuardReport>): Promise<unknown>;
}

export async function startGroup(
  { expect, onTestFinished }: TestContext,
  { version, shell, tls, separate, quorum = 2, withDefaults = false, through = [], cgroup }: Kind,
): Promise<Group> {
  const sandbox = await Sandbox.make(await (version === "redis 6.2" ? redis6Binary() : serverBinary(version)), shell);
  onTestFinished(() => sandbox.close());
  const pods = [await sandbox.pod("0"), await sandbox.pod("1"), await sandbox.pod("2")] as const;
  const [master, replica, otherReplica] = pods;
  if (tls) await renew(sandbox, join(master.home, "certificates"));
  const login: Login = {
    ...(separate ? { username: USER.system, password: SYSTEM_PASSWORD } : { password: PASSWORD }),
    tls: sandbox.tls,
  };
  const send = (pod: Pod, port: number, words: string[]): Promise<string[]> => ask(pod.ip, port, login, words).catch(() => []);
  const call = (pod: Pod, ...words: string[]): Promise<string[]> => send(pod, REDIS_PORT, words);
  const callSentinel = (pod: Pod, ...words: string[]): Promise<string[]> => send(pod, SENTINEL_PORT, ["sentinel", ...words]);
  const env = {
    [ENV.guardPort]: String(GUARD_PORT),
    ...(withDefaults ? {} : { [ENV.minReplicasToWrite]: "1" }),
    ...(cgroup === undefined ? {} : { REDIS_HA_CGROUP: cgroup }),
    [ENV.downAfterMs]: "600000",
    ...(separate ? { [ENV.systemPassword]: SYSTEM_PASSWORD } : {}),
  };
  for (const pod of pods) {
    pod.startSentinel(env, through);
    pod.startRedis(["--proc-title-template", OWN_TITLE], { env, through });
  }
  for (const pod of pods) {
    await pod.up();
    await call(pod, "replicaof", ...(pod === master ? ["no", "one"] : [master.ip, String(REDIS_PORT)]));
    const sentinel = (...words: string[]): Promise<string[]> => callSentinel(pod, ...words);
    await until("the sentinel", async () => (await sentinel("monitor", GROUP, master.ip, "6379", String(quorum)))[0] === "OK");
    if (separate) await sentinel("set", GROUP, "auth-user", USER.system);
    await sentinel("set", GROUP, "auth-pass", login.password, "down-after-milliseconds", "600000");
    // Sentinel 6.2 keeps a connection that it opened before it had the password.
    await sentinel("reset", GROUP);
  }
  for (const pod of pods) {
    await until("a settled server", async () => (await call(pod, "config", "get", "replica-priority"))[1] === "100", 60_000);
    // No replica may be elected, so that the stopped master stays the master.
    if (!withDefaults) await call(pod, "config", "set", "replica-priority", "0");
  }
  const untilReport = (pod: Pod, wanted: Partial<GuardReport>): Promise<unknown> =>
    expect
      .poll(async () => parseGuardReport((await call(pod, "config", "get", GUARD_REPORT_PARAMETER))[1] ?? ""), {
        timeout: 60_000,
        interval: 250,
      })
      .toMatchObject(wanted);
  return { master, replica, otherReplica, call, callSentinel, untilReport };
}
