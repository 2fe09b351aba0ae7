/**
 * Promotes a plain Redis (a server without redis-ha) after an interrupted release. In a release, the plain Redis copies
 * the group's data and then becomes the master (the policy `release`). An interruption can leave it as a read-only
 * replica of a master that will not return.
 */
import type { Address } from "../../model/facts.ts";
import { CONNECTION } from "../../model/timing.ts";
import { parseAndChargeCpu } from "../limits/cpu-budget.ts";
import { redisFact } from "../observe/servers/replies.ts";
import { Link, type LinkOptions } from "../redis/link.ts";
import { Pause } from "./pause.ts";

/** The limits on the CPU time and the memory that replies from the servers of one namespace may use. */
export type Budgets = Pick<LinkOptions, "cpu" | "replies">;
type Limits = Budgets & Pick<LinkOptions, "owner">;

/**
 * Promotes the replica, unless it is connected to a master other than `lastMaster`. Returns true after a promotion.
 * @param lastMaster the IP address of the group's last master
 * @param passwords the passwords that the server may accept
 * @param leading whether this process holds the Lease; if not, nothing is changed
 */
export async function promotePlainReplica(
  { ip, port }: Address,
  lastMaster: string,
  passwords: readonly string[],
  leading: () => boolean,
  limits: Limits,
): Promise<boolean> {
  const link = await connected(ip, port, passwords, limits);
  try {
    const info = await link.call(["INFO"]).catch(() => undefined);
    const redis = parseAndChargeCpu(limits.cpu, () => redisFact(info, []));
    // An interrupted adoption may have left the server held, and no policy runs for a group without pods.
    if (redis?.role === "master") await new Pause({ leading }, link, { ip, port }).end();
    if (redis?.role !== "replica" || !leading()) return false;
    // Do not trust a link to `lastMaster`. After a node failure, Redis reports the link as up for another 60 s
    // (`repl-timeout`).
    if ((redis.linkUp || redis.syncing) && redis.master?.ip !== lastMaster) return false;
    await link.call(["REPLICAOF", "NO", "ONE"]);
    return true;
  } finally {
    link.close();
  }
}

/** Resolves when the connection is open, or after CONNECTION.plainReplicaMs. */
async function connected(
  host: string,
  port: number,
  passwords: readonly string[],
  { cpu, replies, owner }: Limits,
): Promise<Link> {
  return await new Promise((resolve) => {
    const link: Link = new Link({
      host,
      port,
      cpu,
      replies,
      owner,
      passwords: () => passwords,
      name: "redis-ha",
      onChange: () => {
        if (link.state === "up") finish();
      },
    });
    const timer = setTimeout(() => finish(), CONNECTION.plainReplicaMs);
    const finish = (): void => {
      clearTimeout(timer);
      resolve(link);
    };
  });
}
