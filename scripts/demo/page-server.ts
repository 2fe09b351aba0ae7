/**
 * The process that page.ts starts. It works like `redis-ha dashboard`, but exits when the demo's namespace is deleted
 * or cannot be read.
 */
import { setTimeout as sleep } from "node:timers/promises";
import { createPodProxy } from "../../cli/dashboard/dashboard-proxy.ts";
import { startDashboard } from "../../cli/dashboard/dashboard-server.ts";
import { type ClusterRef, connectK8s, SYSTEM } from "../driver/k8s.ts";

const CHECK_MS = 5000;

const [where = "", namespace] = process.argv.slice(2);
const { kube } = connectK8s(JSON.parse(where) as ClusterRef);
const uid = async (): Promise<string> =>
  (await kube.get<{ metadata: { uid: string } }>(`/api/v1/namespaces/${namespace}`)).metadata.uid;

const first = await uid();
const { port } = await startDashboard(createPodProxy({ kube, system: SYSTEM }), 0);
process.send?.(port);
while ((await uid().catch(() => undefined)) === first) await sleep(CHECK_MS);
process.exit();
