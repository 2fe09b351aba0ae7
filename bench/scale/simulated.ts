/**
 * Runs many groups in simulated time, for growth.ts. Import this module only after the simulator has replaced the
 * runtime.
 */
import { groupSummary } from "../../handlers/status/group-summary.ts";
import { LABEL, masterName, masterServiceName } from "../../model/names.ts";
import { ROUTINE } from "../../model/timing.ts";
import type { Api } from "../../scripts/cluster/api.ts";
import { ApiServer } from "../../test/simulation/cluster/api.ts";
import { EndpointController } from "../../test/simulation/cluster/controllers.ts";
import { selectorOf } from "../../test/simulation/group.ts";
import { HandlerReplica } from "../../test/simulation/handlers.ts";
import { connectThrough } from "../../test/simulation/servers/ioredis.ts";
import { Network } from "../../test/simulation/world/network.ts";
import { setWorld } from "../../test/simulation/world/runtime.ts";
import { World } from "../../test/simulation/world/world.ts";
import { quantile } from "../quantile.ts";
import { ModelGroup } from "./model-group.ts";
import { createGroups, NAMESPACE } from "./objects.ts";

const WHOLE_MS = 60_000;
/** How long to wait before measuring, because the first rounds still write Services and PodDisruptionBudgets. */
const SETTLE_MS = ROUTINE.calmAfterMs + 6000;
const MEASURED_MS = 5000;
const FAILOVERS = 5;

/** The number of function calls in redis-ha, and the number of reconcile rounds of all groups. */
export interface Work {
  readonly calls: number;
  readonly rounds: number;
}

export interface Growth {
  readonly groups: number;
  /** the sum over all groups, measured while they are idle */
  readonly roundsPerSecond: number;
  readonly callsPerRound: number;
  /** the median time from the failure of a master until its Service selects another pod, in simulated ms */
  readonly failoverMs: { readonly killed: number; readonly stopped: number };
}

/**
 * Measures `count` groups. `count` must be at least 10, because each of the 10 failovers needs its own group.
 * @param takeWork returns the work since its last call
 */
export async function measureGrowth(count: number, takeWork: () => Promise<Work>): Promise<Growth> {
  const world = new World(1);
  const network = new Network(world);
  const host = { name: "control-plane", clockOffset: 0 };
  const server = new ApiServer(world, host);
  setWorld(world);
  connectThrough(network);
  new EndpointController(server);
  const names = Array.from({ length: count }, (_, at) => `cache-${at + 1}`);
  const plans = await createGroups(apiOf(server), names);
  const groups = new Map(plans.map((plan) => [plan.name, new ModelGroup(network, plan)]));
  const replica = new HandlerReplica(world, network, server, host, "redis-ha");
  const isWhole = (): boolean =>
    replica.handlers?.groups().filter((group) => groupSummary(group).state === "ok").length === count;
  while (!isWhole()) {
    if (world.now > WHOLE_MS) throw new Error(`not all of ${count} groups are ok: ${replica.bugs.join("; ")}`);
    await world.run(world.now + 1000);
  }
  await world.run(world.now + SETTLE_MS);
  await takeWork();
  await world.run(world.now + MEASURED_MS);
  const { calls, rounds } = await takeWork();

  /** Applies the fault to FAILOVERS groups that have had no fault yet. Returns the median failover time in ms. */
  const failover = async (fault: (group: ModelGroup) => void): Promise<number> => {
    const from = world.now;
    const tookMs = new Map<string, number>();
    for (const name of names.splice(0, FAILOVERS)) {
      const service = masterServiceName(name);
      const before = selectorOf(server.get("services", NAMESPACE, service))[LABEL.instance];
      server.watch({
        plural: "services",
        matches: (one) => one.metadata.name === service && selectorOf(one)[LABEL.instance] !== before,
        onEvent: () => tookMs.set(name, tookMs.get(name) ?? world.now - from),
        broken: () => undefined,
      });
      const group = groups.get(masterName(NAMESPACE, name));
      if (group !== undefined) fault(group);
    }
    await world.run(from + WHOLE_MS, () => tookMs.size === FAILOVERS);
    if (tookMs.size < FAILOVERS) throw new Error(`only ${tookMs.size} of ${FAILOVERS} groups got a new master`);
    return Math.round(quantile([...tookMs.values()], 0.5));
  };
  const failoverMs = { killed: await failover((one) => one.killMaster()), stopped: await failover((one) => one.stopMaster()) };
  return { groups: count, roundsPerSecond: (1000 * rounds) / MEASURED_MS, callsPerRound: Math.round(calls / rounds), failoverMs };
}

/** The client interface that `createGroups` needs, for the simulated API server. */
function apiOf(server: ApiServer): Pick<Api, "call" | "create"> {
  const call: Api["call"] = (method, path, body) => {
    const contentType = method === "PATCH" ? "application/merge-patch+json" : "application/json";
    const answer = server.handle({ method, path, query: new URLSearchParams(), body, contentType });
    return Promise.resolve({ status: method === "POST" ? 201 : 200, body: JSON.stringify(answer) });
  };
  return { call, create: async (path, object) => void (await call("POST", path, object)) };
}
