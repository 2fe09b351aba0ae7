/**
 * Starts the processes that simulate the Redis servers and sentinels of all groups (servers.ts), in the network of the
 * control plane, and sends them commands.
 */
import { type ChildProcess, spawn } from "node:child_process";
import { openSync } from "node:fs";
import { join } from "node:path";
import { insideMachine } from "../../test/cluster/daemons.ts";
import type { Layout } from "../../test/cluster/layout.ts";
import type { GroupPlan } from "./model-group.ts";
import type { RealReplies } from "./real-replies.ts";
import type { Done, Order } from "./servers.ts";

/** A group needs 24 sockets with two replicas of redis-ha, and many systems limit a process to 20,000. */
const GROUPS_PER_PROCESS = 500;

type Ask = (order: Order) => Promise<Done>;

export class ModelServers {
  readonly #processes = new Map<string, Ask>();

  /** Resolves when all servers listen. */
  static async start(layout: Layout, plans: readonly GroupPlan[], real: RealReplies): Promise<ModelServers> {
    const servers = new ModelServers();
    const command = insideMachine(layout.controlPlane, [process.execPath, join(import.meta.dirname, "servers.ts")]);
    const [program = "", ...args] = command;
    const log = openSync(join(layout.logs, "servers.log"), "a");
    for (let from = 0; from < plans.length; from += GROUPS_PER_PROCESS) {
      const groups = plans.slice(from, from + GROUPS_PER_PROCESS);
      const ask = connectTo(spawn(program, args, { stdio: ["ignore", log, log, "ipc"] }));
      for (const { name } of groups) servers.#processes.set(name, ask);
      await ask({ kind: "start", groups, real });
    }
    return servers;
  }

  /** Kills the process of a group's master. */
  killMaster(group: string): Promise<Done> {
    return this.#ask({ kind: "kill master", group });
  }

  /** Starts a killed server again. */
  async restart(group: string, ip: string): Promise<void> {
    await this.#ask({ kind: "restart", group, ip });
  }

  #ask(order: Exclude<Order, { kind: "start" }>): Promise<Done> {
    const ask = this.#processes.get(order.group);
    if (ask === undefined) throw new Error(`there is no group ${order.group}`);
    return ask(order);
  }
}

/** Returns a function that sends an order to this process. The answers come in the order of the requests. */
function connectTo(child: ChildProcess): Ask {
  const waiting: PromiseWithResolvers<Done>[] = [];
  child.on("message", (done) => waiting.shift()?.resolve(done as Done));
  child.on("exit", () => {
    for (const { reject } of waiting.splice(0)) reject(new Error("the model servers ended; see servers.log"));
  });
  return (order) => {
    const answer = Promise.withResolvers<Done>();
    waiting.push(answer);
    child.send(order);
    return answer.promise;
  };
}
