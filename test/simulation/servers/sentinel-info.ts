/** Simulates how a sentinel reads a server's INFO, and how it reconfigures a replica with a wrong role or master. */
import { PERIOD } from "./sentinel-constants.ts";
import type { SentinelContext } from "./sentinel-context.ts";
import { sendSlaveOf, type WatchedMaster } from "./sentinel-failover.ts";
import type { Instance } from "./sentinel-instance.ts";

/** Updates the state of the server `one` from its INFO reply (sentinel.c: sentinelRefreshInstanceInfo). */
export function refresh(sentinel: SentinelContext, one: Instance, master: WatchedMaster, info: string): void {
  const { now } = sentinel;
  const fields = new Map(info.split("\r\n").map((line) => [line.slice(0, line.indexOf(":")), line.slice(line.indexOf(":") + 1)]));
  const runId = fields.get("run_id") ?? "";
  if (one.runId !== "" && one.runId !== runId) sentinel.event("+reboot", sentinel.describe(one));
  one.runId = runId;
  const role = fields.get("role") === "master" ? "master" : "slave";
  if (one === master) {
    for (const [key, value] of fields) {
      if (!/^slave\d/.test(key)) continue;
      const [, ip = "", port = "0"] = /ip=([^,]*),port=(\d+)/.exec(value) ?? [];
      if (!master.slaves.some((slave) => slave.ip === ip && slave.port === Number(port)))
        sentinel.addSlave(master, ip, Number(port));
    }
  }
  one.masterLinkDownTime = Number(fields.get("master_link_down_since_seconds") ?? "0") * 1000;
  if (role === "slave") {
    const host = fields.get("master_host");
    const port = Number(fields.get("master_port"));
    if (host !== one.slaveMasterHost || port !== one.slaveMasterPort) one.slaveConfChangeTime = now;
    one.slaveMasterHost = host;
    one.slaveMasterPort = port;
    one.slaveMasterLinkUp = fields.get("master_link_status") === "up";
    one.slavePriority = Number(fields.get("slave_priority") ?? "100");
    one.slaveOffset = Number(fields.get("slave_repl_offset"));
  }
  one.infoRefresh = now;
  if (role !== one.roleReported) {
    one.roleReportedTime = now;
    one.roleReported = role;
    if (role === "slave") one.slaveConfChangeTime = now;
    sentinel.event(one.kind === role ? "+role-change" : "-role-change", `${sentinel.describe(one)} new reported role is ${role}`);
  }
  if (sentinel.tilt || one.kind !== "slave") return;
  if (role === "master") slaveSaysMaster(sentinel, one, master);
  else slaveSaysSlave(sentinel, one, master);
}

function slaveSaysMaster(sentinel: SentinelContext, one: Instance, master: WatchedMaster): void {
  const { now } = sentinel;
  const { failover } = master;
  if (one.promoted && failover.inProgress && failover.state === "wait-promotion") {
    failover.confirmPromotion(one);
    return;
  }
  const wait = PERIOD.publish * 4;
  if (!one.promoted && looksSane(sentinel, master) && noDownFor(one, wait, now) && now - one.roleReportedTime > wait) {
    sendSlaveOf(one, master);
    sentinel.event("+convert-to-slave", sentinel.describe(one));
  }
}

function slaveSaysSlave(sentinel: SentinelContext, one: Instance, master: WatchedMaster): void {
  const { now } = sentinel;
  const wait = master.settings.failoverTimeout;
  const elsewhere = one.slaveMasterHost !== master.ip || one.slaveMasterPort !== master.port;
  if (elsewhere && looksSane(sentinel, master) && noDownFor(one, wait, now) && now - one.slaveConfChangeTime > wait) {
    sendSlaveOf(one, master);
    sentinel.event("+fix-slave-config", sentinel.describe(one));
  }
  const target = master.failover.promotedSlave;
  if (one.reconf === "sent" && target !== undefined && one.slaveMasterHost === target.ip && one.slaveMasterPort === target.port) {
    one.reconf = "inprog";
    sentinel.event("+slave-reconf-inprog", sentinel.describe(one));
  }
  if (one.reconf === "inprog" && one.slaveMasterLinkUp) {
    one.reconf = "done";
    sentinel.event("+slave-reconf-done", sentinel.describe(one));
  }
}

/** Whether the master is up and has recently reported the role master (sentinelMasterLooksSane). */
function looksSane(sentinel: SentinelContext, master: WatchedMaster): boolean {
  const fresh = sentinel.now - master.infoRefresh < sentinel.infoPeriod * 2;
  return master.roleReported === "master" && !master.sDown && !master.oDown && fresh;
}

/** Whether the instance was last marked down more than `ms` ago, or never (sentinelRedisInstanceNoDownFor). */
function noDownFor(one: Instance, ms: number, now: number): boolean {
  const latest = Math.max(one.sDownSince, one.oDownSince);
  return latest === 0 || now - latest > ms;
}
