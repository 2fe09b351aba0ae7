/** Runs the simulator's model of a pod against the stand-ins of stand-in-group.ts. The test must mock `ask`. */
import { setImmediate as nextTurn } from "node:timers/promises";
import { vi } from "vitest";
import { GUARD_REPORT_PARAMETER, parseGuardReport } from "../../../model/servers/guard.ts";
import type { Pod } from "../../simulation/cluster/boot.ts";
import { peers } from "../../simulation/cluster/guard-task.ts";
import { Standing } from "../../simulation/cluster/standing.ts";
import type { RedisServer } from "../../simulation/servers/redis.ts";
import type { SentinelServer } from "../../simulation/servers/sentinel-commands.ts";
import { ask } from "../../simulation/servers/server.ts";
import { GROUP } from "../pod.ts";
import { addressesOf, execute, masterOf, OWN_IP, quorumOf, replicaLines, type Situation } from "./stand-in-group.ts";

const PROCESS = { alive: true, frozen: false, after: (_ms: number, run: () => void): void => run() } as const;

export function modelPod(situation: Situation, more: Partial<Pod> = {}): Pod {
  vi.mocked(ask).mockImplementation((_network, _proc, { ip, port }, commands) => {
    const replies = commands.map((words) => execute(situation, words.join(" "), ip, port));
    return Promise.resolve(replies.includes(undefined) ? undefined : replies);
  });
  return { ip: OWN_IP, group: GROUP, proc: PROCESS, isStopping: () => false, log: () => undefined, ...more } as unknown as Pod;
}

/** The model of the guard reads and changes its own server without commands. */
function serverOf(situation: Situation): RedisServer {
  const set = (name: string, value: string): void => {
    if (name === GUARD_REPORT_PARAMETER) situation.standing = parseGuardReport(value)?.standing ?? "";
    else execute(situation, `config set ${name} ${value}`);
  };
  return {
    proc: PROCESS,
    parameters: { get: (name: string) => execute(situation, `config get ${name}`)?.[1], set },
    followers: { infoLines: () => replicaLines(situation) },
    replicaOf: (_by: string, host: string, port: string) => execute(situation, `replicaof ${host} ${port}`),
    get isMaster(): boolean {
      return situation.follows === "nobody";
    },
    get following(): object {
      return { master: masterOf(situation), up: masterOf(situation)?.link === "connected" };
    },
  } as unknown as RedisServer;
}

/** Starts the guard of pod a. Returns a function that runs one tick. */
export function modelGuard(situation: Situation): () => Promise<void> {
  const standing = new Standing(modelPod(situation), serverOf(situation));
  return async () => {
    standing.keepStanding({ isApart: situation.isApart, needed: situation.needed, connected: 0, state: "armed" });
    await nextTurn();
  };
}

/** How many pods the guard must reach, by the model of the task `peers`. */
export function modelNeeded(situation: Situation, pod: Pod): number | undefined {
  const [, ...others] = addressesOf(situation);
  const master = { sentinels: others.map((ip) => ({ ip })), settings: { quorum: quorumOf(situation) } };
  return peers(pod, serverOf(situation), { proc: PROCESS, master } as unknown as SentinelServer)?.needed;
}
