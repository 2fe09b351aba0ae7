/**
 * Starts and controls the child processes (servers.ts) that simulate the Redis servers and sentinels of all groups. The
 * child processes run in the network namespace of the control plane.
 */
import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { openSync } from "node:fs";
import { join } from "node:path";
import { insideMachine } from "../../scripts/cluster/daemons.ts";
import type { Layout } from "../../scripts/cluster/layout.ts";
import type { GroupPlan } from "./model-group.ts";
import type { RealReplies } from "./real-replies.ts";
import type { Order } from "./servers.ts";

/**
 * Keeps each process below 20,000 sockets, a common system limit. A group needs 24 sockets when two redis-ha processes
 * watch it.
 */
const GROUPS_PER_PROCESS = 500;

type Ask = (order: Order) => Promise<void>;

export class ModelServers {
  readonly #processes = new Map<string, Ask>();
  readonly #children: ChildProcess[] = [];

  /** Resolves when all servers listen. */
  static async start(layout: Layout, plans: readonly GroupPlan[], real: RealReplies): Promise<ModelServers> {
    const servers = new ModelServers();
    const command = insideMachine(layout.controlPlane, [process.execPath, join(import.meta.dirname, "servers.ts")]);
    const [program = "", ...args] = command;
    const log = openSync(join(layout.logs, "servers.log"), "a");
    for (let from = 0; from < plans.length; from += GROUPS_PER_PROCESS) {
      const groups = plans.slice(from, from + GROUPS_PER_PROCESS);
      const child = spawn(program, args, { stdio: ["ignore", log, log, "ipc"] });
      servers.#children.push(child);
      const ask = connectTo(child);
      for (const { name } of groups) servers.#processes.set(name, ask);
      await ask({ kind: "start", groups, real });
    }
    return servers;
  }

  async stop(): Promise<void> {
    for (const child of this.#children) if (child.kill()) await once(child, "exit");
  }

  /** Applies a fault to the master of a group, or ends the fault. */
  ask(order: Exclude<Order, { kind: "start" }>): Promise<void> {
    const ask = this.#processes.get(order.group);
    if (ask === undefined) throw new Error(`there is no group ${order.group}`);
    return ask(order);
  }
}

/** Returns a function that sends an `Order` to the child process. Each answer resolves the oldest waiting call. */
function connectTo(child: ChildProcess): Ask {
  const waiting: PromiseWithResolvers<void>[] = [];
  child.on("message", () => waiting.shift()?.resolve());
  child.on("exit", () => {
    for (const { reject } of waiting.splice(0)) reject(new Error("the model servers ended; see servers.log"));
  });
  return (order) => {
    const answer = Promise.withResolvers<void>();
    waiting.push(answer);
    child.send(order);
    return answer.promise;
  };
}
