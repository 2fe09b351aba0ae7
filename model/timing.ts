/**
 * Exports the time limits on which decisions depend, all in ms (docs/design/kubernetes.md). test/unit/model/timing.test.ts checks them
 * against each other and against the boot scripts. The defaults of the annotations are in annotation-table.ts.
 */

// The archivers, and the steps of a restore.
export { ARCHIVING } from "./timing/archive.ts";
// Connections to Redis and Sentinel, and how long the address of a pod stays trusted.
export { ADDRESS, CONNECTION } from "./timing/connections.ts";
// Writes to the API server that go on failing, and the rehearsal of a failover's patch.
export { FAILED_WRITES, REHEARSAL } from "./timing/failed-writes.ts";
// A group without a master: failover, recovery after a total outage, the first master, and what was lost.
export { BOOTSTRAP, FAILOVER, LOSSES, RECOVERY } from "./timing/failover.ts";
// A full copy: how far ahead its memory is estimated, and when it is tried again.
export { COPIES } from "./timing/full-syncs.ts";
// The guard, which tells a lost master from a busy master.
export { GUARD } from "./timing/guard.ts";
// How far a replica may be behind.
export { LAG } from "./timing/lag.ts";
// When the master counts as slow.
export { LATENCY } from "./timing/latency.ts";
// The slow reads of a group, and its writes to Deployments.
export { ARGO_CD_MS, LOOKUP_MS, WRITE_AGAIN_MS } from "./timing/lookups.ts";
// The names of headless Services, and writes that reach a replica.
export { NAMES, SERVICES } from "./timing/names.ts";
// When a silent pod is given up, and how the node agent ends the connections to it.
export { GIVE_UP, SWEEP } from "./timing/node-agent.ts";
// The claims of a pool, and a group's PodDisruptionBudgets and NetworkPolicies.
export { BUDGET_STEADY_MS, CLOSE_TRAFFIC_AFTER_MS, DETACH_MS, POD_OVERDUE_MS, ZONE_WAIT_MS } from "./timing/objects.ts";
// The Lease of the leader, and the rounds that run on a timer.
export { LEADERSHIP, LEAVING, ROUTINE } from "./timing/rounds.ts";
// The wait for kube-proxy, the patch of the master Service, and the disconnection of clients.
export { PROXIES, ROUTING } from "./timing/routing.ts";
// Reads of Secrets, changes of certificates, and refused logins.
export { CERTIFICATES, LOGINS, SECRETS } from "./timing/secrets.ts";
// When the status says that writes fail, and how long an adoption lasts in it.
export { STATUS } from "./timing/status.ts";
// A planned change of master: hand-over, adoption and release. Also the fence of a second master.
export { TRANSFER } from "./timing/transfer.ts";
// The upkeep of a group: its sentinels, the links of its replicas, the replacement of its pods, and its warnings.
export { CAUSES, REPLICATION, ROLL_OUT, SENTINELS, SPREAD } from "./timing/upkeep.ts";
