/** The hello messages, with which sentinels find each other and learn the address of a new master (sentinel.c). */
import type { SentinelContext } from "./sentinel-context.ts";
import type { WatchedMaster } from "./sentinel-failover.ts";
import { Instance, type MasterInstance } from "./sentinel-instance.ts";

/** Builds a hello message, as sentinelSendHello in sentinel.c does. */
export function helloText(sentinel: SentinelContext, master: WatchedMaster): string {
  const { ip, port } = master.failover.currentAddress;
  return [sentinel.site.ip, 26379, sentinel.myId, sentinel.currentEpoch, sentinel.group, ip, port, master.configEpoch].join(",");
}

/** Handles a received hello message, as sentinelProcessHelloMessage in sentinel.c does. */
export function processHello(sentinel: SentinelContext, text: string): void {
  const token = text.split(",");
  const { master } = sentinel;
  const [ip = "", port = "", runId = "", epoch = "", group = "", masterIp = "", masterPort = "", configEpoch = ""] = token;
  if (token.length !== 8 || master === undefined || group !== sentinel.group || runId === sentinel.myId) return;
  let peer = master.sentinels.find((one) => one.ip === ip && one.port === Number(port) && one.runId === runId);
  if (peer === undefined) {
    const moved = master.sentinels.find((one) => one.runId === runId);
    const other = master.sentinels.find((one) => one.ip === ip && one.port === Number(port));
    if (moved !== undefined) {
      removeSentinel(master, moved);
      sentinel.event("+sentinel-address-switch", `${sentinel.describe(master)} ip ${ip} port ${port} for ${runId}`);
    } else if (other !== undefined) {
      sentinel.event("+sentinel-invalid-addr", sentinel.describe(other));
      removeSentinel(master, other);
    }
    peer = addSentinel(sentinel, master, ip, Number(port), runId);
    if (moved === undefined) sentinel.event("+sentinel", sentinel.describe(peer));
  }
  if (Number(epoch) > sentinel.currentEpoch) {
    sentinel.currentEpoch = Number(epoch);
    sentinel.event("+new-epoch", String(sentinel.currentEpoch));
  }
  if (master.configEpoch >= Number(configEpoch)) return;
  master.configEpoch = Number(configEpoch);
  if (master.ip === masterIp && master.port === Number(masterPort)) return;
  sentinel.event("+config-update-from", sentinel.describe(peer));
  sentinel.event("+switch-master", `${sentinel.group} ${master.ip} ${master.port} ${masterIp} ${masterPort}`);
  sentinel.resetAndChangeAddress(masterIp, Number(masterPort));
}

/** Adds another sentinel to the known sentinels of the master. */
export function addSentinel(
  sentinel: SentinelContext,
  master: MasterInstance,
  ip: string,
  port: number,
  runId: string,
): Instance {
  const peer = new Instance("sentinel", ip, port, sentinel.now);
  peer.runId = runId;
  master.sentinels.push(peer);
  return peer;
}

function removeSentinel(master: MasterInstance, peer: Instance): void {
  peer.drop();
  master.sentinels = master.sentinels.filter((one) => one !== peer);
}
