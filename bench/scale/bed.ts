/** Sets up the test bed: an API server with the objects of groups that redis-ha has already set up. */
import { cpSync, existsSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { PATH } from "../../kube/paths.ts";
import type { Service } from "../../kube/types.ts";
import { budgetName, MARK, masterServiceName } from "../../model/names.ts";
import type { Api } from "../../scripts/cluster/api.ts";
import { waitFor } from "../../scripts/cluster/cluster.ts";
import { daemonPid } from "../../scripts/cluster/daemons.ts";
import type { Layout } from "../../scripts/cluster/layout.ts";
import { step } from "../../scripts/cluster/progress.ts";
import { etcdFolder, startApi, startEndpointSlices } from "./api-server.ts";
import { copyGroup } from "./copies.ts";
import { measureProgramCpu } from "./cpu.ts";
import { HandlersProcess } from "./handlers.ts";
import type { GroupPlan } from "./model-group.ts";
import { ModelServers } from "./model-servers.ts";
import { createGroups, createHandlerPods, NAMESPACE } from "./objects.ts";
import { type RealReplies, realReplies } from "./real-replies.ts";

export interface Bed {
  readonly layout: Layout;
  readonly servers: ModelServers;
}

/**
 * Starts the API server and the simulated servers of these groups. The caller must start redis-ha.
 * @param store a folder that keeps the objects for later runs with the same number of groups
 * @param hasFaults false: does without the EndpointSlice controller, which needs a quarter of an hour for 5,000 groups
 */
export async function startBed(
  cluster: string,
  names: readonly string[],
  store: string | undefined,
  hasFaults = true,
): Promise<Bed> {
  const real = await realReplies();
  const folder = store === undefined ? undefined : join(store, String(names.length));
  const stored = folder !== undefined && existsSync(plansFile(folder)) ? folder : undefined;
  const { layout, api } = await step("start an API server", () => startApi(cluster, stored));
  // The first group needs its EndpointSlices in any case, because the other groups get copies of them.
  if (hasFaults || stored === undefined) await startEndpointSlices(layout);
  const plans =
    stored === undefined
      ? await step(`create ${names.length} groups`, () => settledGroups(layout, api, names, real, hasFaults))
      : (JSON.parse(readFileSync(plansFile(stored), "utf8")) as GroupPlan[]);
  api.close();
  const servers = await step("start their servers", () => ModelServers.start(layout, plans, real));
  await step("wait until the control plane is idle", () => untilIdle(layout));
  if (folder !== undefined && stored === undefined) {
    cpSync(etcdFolder(layout), folder, { recursive: true });
    writeFileSync(plansFile(folder), JSON.stringify(plans));
  }
  return { layout, servers };
}

/** Waits until the control plane is idle. The EndpointSlice controller needs a while for thousands of Services. */
async function untilIdle({ controlPlane }: Layout): Promise<void> {
  await waitFor({ what: "an idle control plane", timeoutMs: 1_800_000 }, async () => {
    const used = measureProgramCpu(controlPlane);
    await sleep(1000);
    return Object.values(used()).every((ms) => ms < 100) || undefined;
  });
}

function endController({ controlPlane }: Layout): void {
  const pid = daemonPid(controlPlane, "kube-controller-manager");
  if (pid !== undefined) process.kill(pid);
}

const plansFile = (folder: string): string => `${folder}.json`;

/** Creates the objects of all groups: lets redis-ha set up the first group, then copies that group for the others. */
async function settledGroups(
  layout: Layout,
  api: Api,
  names: readonly string[],
  real: RealReplies,
  hasFaults: boolean,
): Promise<GroupPlan[]> {
  const [name = ""] = names;
  const [plan] = await createGroups(api, [name]);
  if (plan === undefined) throw new Error("the first group was not created");
  await createHandlerPods(api);
  const servers = await ModelServers.start(layout, [plan], real);
  const handlers = await HandlersProcess.start(layout, 0, {});
  await waitFor({ what: "the objects of the first group", timeoutMs: 60_000 }, async () => {
    const service = await api.get<Service>(PATH.services(NAMESPACE, masterServiceName(name)));
    const budget = await api.get<object>(PATH.podDisruptionBudgets(NAMESPACE, budgetName(name)));
    return budget && service?.metadata?.annotations?.[MARK.passwords];
  });
  await handlers.stop();
  await servers.stop();
  if (!hasFaults) endController(layout);
  return [plan, ...(await copyGroup(layout, api, plan, names))];
}
