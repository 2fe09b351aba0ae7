/** The handlers, the real preStop hook and the simulator's model of it pass the same cases. The servers are stand-ins. */

import { execFile } from "node:child_process";
import { once } from "node:events";
import { readFile } from "node:fs/promises";
import { type AddressInfo, createServer } from "node:net";
import { join } from "node:path";
import { promisify } from "node:util";
import { describe, expect, test, vi } from "vitest";
import type { ActContext } from "../../handlers/act/context.ts";
import { handover } from "../../handlers/act/handover.ts";
import { decide } from "../../handlers/decide/decide.ts";
import { STOP_MARK, STOP_PARAMETER } from "../../handlers/decide/rules/stopping.ts";
import { infoFields, redisFact } from "../../handlers/observe/servers/replies.ts";
import { LinkError } from "../../handlers/redis/calls.ts";
import type { Address } from "../../model/facts.ts";
import { freshMemory } from "../../model/memory.ts";
import { ENV, REDIS_PORT, SENTINEL_PORT } from "../../model/names.ts";
import { listedHasCopy } from "../../model/servers/data-state.ts";
import { TRANSFER } from "../../model/timing.ts";
import { UNREACHABLE_PORT } from "../../model/workloads/other-controllers.ts";
import { HANDOVER_CASES, STEPS_TO_REQUEST } from "../handover-cases.ts";
import { LISTED_REPLICA_CASES } from "../listed-replica-cases.ts";
import { expand } from "../scenarios/expand.ts";
import { busyboxBinary } from "../servers/install.ts";
import type { Pod } from "../simulation/cluster/boot.ts";
import { parseListed } from "../simulation/cluster/final-save.ts";
import { handOver } from "../simulation/cluster/prestop.ts";
import { IPS, StandInGroup } from "./handover-stand-in.ts";

const BOOT = join(import.meta.dirname, "../../docker/boot");

// The model gets the stand-in in place of the simulated network.
vi.mock("../simulation/servers/server.ts", () => ({
  ask: async (group: StandInGroup, _: unknown, { ip, port }: Address, [command = []]: string[][]) => {
    const reply = group.answer(ip, port, command);
    return reply === undefined ? undefined : [reply];
  },
}));

/** Runs a script after the functions of the hook. */
async function sh(script: string): Promise<string> {
  const hook = await readFile(join(BOOT, "prestop"), "utf8");
  const [functions = "", main] = hook.split('\n[ -n "$HA_CLI" ] || exit 0\n');
  expect(main).toBeDefined();
  const text = `${functions.replace(/^\. ".*\/(.*)"$/gm, `. "${BOOT}/$1"`)}\n${script}\ntrue`;
  const env = { PATH: "/usr/bin:/bin", [ENV.podIp]: IPS[0], REDIS_HA_LOCAL: IPS[0], [ENV.graceS]: "600" };
  return (await promisify(execFile)(await busyboxBinary(), ["sh", "-c", text], { env })).stdout.trim();
}

async function byHook(group: StandInGroup): Promise<void> {
  const server = createServer((socket) => {
    socket.once("data", (request) => {
      const [, ip = "", port, ...command] = request.toString().trim().split(" ");
      const reply = group.answer(ip, Number(port), command);
      socket.end(reply === undefined ? "" : `${[reply].flat(2).join("\n")}\n`);
    });
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  const { port } = server.address() as AddressInfo;
  // Only a nap moves the hook's clock.
  await sh(`
    cli() { bash -c 'exec 3<>/dev/tcp/127.0.0.1/${port}; echo "$0" >&3; exec cat <&3' "$*" </dev/null; }
    sentinel_addresses() { printf '%s\\n' ${IPS[1]} ${IPS[2]}; }
    clock=$started; now() { echo $clock; }; nap() { clock=$((clock + 5)); }
    hand_over`).finally(() => server.close());
}

async function byModel(group: StandInGroup): Promise<void> {
  const pod = { network: group, ip: IPS[0], maxLagS: 10, sentinels: () => [...IPS], log: () => undefined };
  await handOver(pod as unknown as Pod, () => true, { keptAt: undefined, replicas: [], unfinishedSince: undefined });
}

async function byHandlers(group: StandInGroup): Promise<void> {
  const facts = expand({
    redis: { a: "master 500 stopping", b: "replica a 500", c: "replica a 500" },
    sentinels: { a: "a 7", b: "a 7", c: "a 7" },
    service: { selects: "a", record: "a epoch 7" },
  });
  const linkTo = (ip: string, port: number): object => {
    const answer = (command: string[]): unknown => group.answer(ip, port, command) ?? new LinkError("no answer");
    const call = async (command: string[]): Promise<unknown> => {
      const reply = answer(command);
      if (reply instanceof Error) throw reply;
      return reply;
    };
    return { state: "up", call, all: async (commands: string[][]) => commands.map(answer) };
  };
  const linksTo = (port: number): ((uid: string) => object | undefined) => {
    const links = new Map(facts.members.map(({ pod }) => [pod.uid, linkTo(pod.ip ?? "", port)]));
    return (uid) => links.get(uid);
  };
  const ignore = (): undefined => undefined;
  const context = {
    facts,
    group: facts.group,
    kube: { mergePatch: async () => ({}) },
    links: { masterName: "cache", redisLink: linksTo(REDIS_PORT), sentinelLink: linksTo(SENTINEL_PORT), redisLinkAt: ignore },
    endpoints: { addresses: ignore, pods: () => [], until: async () => true },
    leading: () => true,
    log: ignore,
    say: ignore,
    recordTimeline: ignore,
    learnService: ignore,
    background: ignore,
  };
  const action = decide(facts, freshMemory(facts.at)).actions.find((one) => one.kind === "handover");
  if (action === undefined) throw new Error("no hand-over was planned");
  await handover(context as unknown as ActContext, { ...action, by: "sentinel" });
}

describe.concurrent("a hand-over through Sentinel", () => {
  test.for(HANDOVER_CASES)("$title: the old master $oldMaster", async (one) => {
    const check = async (run: (group: StandInGroup) => Promise<void>): Promise<void> => {
      const group = new StandInGroup(one);
      await run(group);
      const toRequest = group.steps.slice(0, group.steps.indexOf("request") + 1);
      // The handlers repeat the hold once the offsets are equal, because a new leader may have lifted it.
      const steps = run === byHandlers ? STEPS_TO_REQUEST.toSpliced(-1, 0, "marker", "long pause") : STEPS_TO_REQUEST;
      expect(toRequest, run.name).toEqual(one.reply === undefined ? [] : steps);
      expect(group.oldMaster, run.name).toBe(one.oldMaster);
      const needsPause = run !== byHandlers && one.oldMaster !== "takes writes";
      expect(group.settings.get(STOP_PARAMETER) === STOP_MARK.handingOver, run.name).toBe(needsPause);
    };
    await Promise.all([byHandlers, byHook, byModel].map(check));
  });

  test("handlers that give up leave the pause to a hook that hands over", async () => {
    const group = new StandInGroup({ title: "", reply: "NOGOODSLAVE", oldMaster: "stays held" });
    group.settings.set(STOP_PARAMETER, STOP_MARK.handingOver);
    await byHandlers(group);
    expect(group.oldMaster).toBe("stays held");
  });
});

test("the hook has the marks and the limits of the handlers", async () => {
  expect(await sh("echo $ENDING_MARK $MARK_ENDING $MARK_SAVE_NOW $MARK_HANDING_OVER $pause_ms")).toBe(
    [STOP_PARAMETER, STOP_MARK.ending, STOP_MARK.saveNow, STOP_MARK.handingOver, TRANSFER.pauseMs].join(" "),
  );
});

test.for(LISTED_REPLICA_CASES)("the listed replica $line", async ({ line, hasCopy, isLostForHook }) => {
  const info = `role:master\r\nslave0:${line}\r\n`;
  const [listed] = redisFact(info, [])?.replicas ?? [];
  expect(listed && listedHasCopy(listed)).toBe(hasCopy);
  const forHook = isLostForHook ? false : hasCopy;
  expect(parseListed(infoFields(info))[0]?.hasCopy).toBe(forHook);
  const printed = await sh(`own() { printf '%s' '${info}'; }; listed_replicas`);
  expect(printed === "" ? undefined : printed.endsWith(" yes")).toBe(forHook);
});

test("the hook does not wait for a replica outside the group", async () => {
  const info = `role:master\r\nslave0:ip=10.0.0.9,port=${UNREACHABLE_PORT},state=online,offset=500,lag=0\r\n`;
  expect(await sh(`own() { printf '%s' '${info}'; }; listed_replicas`)).toBe("");
});
