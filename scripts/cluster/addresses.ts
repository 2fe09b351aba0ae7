/**
 * Controls which IP address a node's next pod gets, through the state files of the CNI plugin host-local. The plugin
 * keeps one file for each address in use. It assigns the first free address after the address in `last_reserved_ip.0`.
 */
import { existsSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { nodeOf } from "./layout.ts";
import { DEFAULT_NAME } from "./lifecycle.ts";
import { CNI_NETWORK } from "./node-config.ts";
import { runningLayout } from "./state.ts";

interface Place {
  name?: string;
  node: string;
}

const folderOf = ({ name, node }: Place): string =>
  join(nodeOf(runningLayout(name ?? DEFAULT_NAME), node).dir, "ipam", CNI_NETWORK);

export function addressInUse(address: string, place: Place): boolean {
  return existsSync(join(folderOf(place), address));
}

/** Makes the next pod on the node get `address`. Throws if the address is in use. */
export function giveNext(address: string, place: Place): void {
  if (addressInUse(address, place)) throw new Error(`${address} is in use on ${place.node}`);
  const [, network = "", host = ""] = /^(.*\.)(\d+)$/.exec(address) ?? [];
  writeFileSync(join(folderOf(place), "last_reserved_ip.0"), `${network}${Number(host) - 1}`);
}
