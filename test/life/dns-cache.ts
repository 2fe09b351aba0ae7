/** dnsmasq between an application and the cluster's DNS, as a node's DNS cache is. It keeps an answer for its TTL of 30 s. */
import { spawn } from "node:child_process";
import { installPackage } from "../../scripts/cluster/build/debian.ts";
import { nodeCommand } from "../../scripts/cluster/cluster.ts";
import { DNS_SERVICE_ADDRESS } from "../../scripts/cluster/layout.ts";

const DNSMASQ = "/usr/sbin/dnsmasq";
let started = 0;

export const installDnsCache = (): Promise<void> => installPackage("dnsmasq-base", DNSMASQ);

/** Starts it on a loopback address of its own in the node's network. */
export function startDnsCache(cluster: string, node: string): { readonly address: string; stop(): void } {
  started += 1;
  const address = `127.0.53.${started}`;
  const alone = ["--no-daemon", "--conf-file=/dev/null", "--no-resolv", "--no-hosts", "--bind-interfaces"];
  const command = [DNSMASQ, ...alone, `--listen-address=${address}`, `--server=${DNS_SERVICE_ADDRESS}`];
  const [program = "", ...words] = nodeCommand(node, command, { name: cluster });
  const child = spawn(program, words, { stdio: ["ignore", "inherit", "inherit"] });
  return { address, stop: () => void child.kill() };
}
