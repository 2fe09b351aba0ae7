/** Lets a program of this machine resolve names as a pod does. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { DNS_SERVICE_ADDRESS } from "../cluster/layout.ts";

/** Mounts another resolv.conf for this process only. */
const WITH_DNS = 'mount --bind "$1" /etc/resolv.conf && shift && exec "$@"';

/**
 * Returns the words to put in front of a command that runs in a node's network.
 * @param folder gets a file that must stay while the command runs
 */
export function withClusterDns(namespace: string, folder: string, server: string = DNS_SERVICE_ADDRESS): string[] {
  const resolv = join(folder, "resolv.conf");
  const search = [`${namespace}.svc.cluster.local`, "svc.cluster.local", "cluster.local"].join(" ");
  writeFileSync(resolv, `search ${search}\nnameserver ${server}\noptions ndots:5\n`);
  return ["unshare", "--mount", "--propagation", "private", "sh", "-c", WITH_DNS, "sh", resolv];
}
