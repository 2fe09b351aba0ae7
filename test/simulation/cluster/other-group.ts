/** Simulates an unrelated Redis group that reuses the IPs of ended pods. It has its own password and master name. */
import { REDIS_PORT } from "../../../model/names.ts";
import { EMPTY } from "../servers/data.ts";
import { RedisServer } from "../servers/redis.ts";
import { SentinelServer } from "../servers/sentinel-commands.ts";
import type { Network, Site } from "../world/network.ts";
import { type Host, Proc, type World } from "../world/world.ts";

const PASSWORD = "the-password-of-another-group";

/** Starts a master and its sentinel at `ip`, soon after an ended pod has released that address. */
export function startOtherGroup(world: World, network: Network, ip: string): void {
  world.schedule(100 + world.random.next() * 3000, () => {
    if (network.sites.has(ip)) return;
    const host: Host = { name: `other-node-${ip}`, clockOffset: 0 };
    const site: Site = { ip, host, listeners: new Map() };
    network.sites.set(ip, site);
    const name = `stranger-${ip}`;
    const common = { network, site, password: PASSWORD };
    new RedisServer({
      ...common,
      name,
      proc: new Proc(world, name, host),
      port: REDIS_PORT,
      disk: { kind: "none", head: EMPTY, replid: "", modifiedAt: 0 },
      diskMs: 0,
      parameters: {},
      replicaof: undefined,
    });
    const master = { ip, port: REDIS_PORT, configEpoch: 1000, leaderEpoch: 1000, replicas: [], sentinels: [] };
    const settings = { quorum: 1, downAfter: 5000, failoverTimeout: 10_000, parallelSyncs: 1 };
    new SentinelServer({
      ...common,
      name: `${name}/sentinel`,
      group: "default.other",
      proc: new Proc(world, `${name}/sentinel`, host),
      file: { myId: world.random.hex(40), currentEpoch: 1000, master: { ...master, ...settings } },
    });
  });
}
