/**
 * A stand-in for a network plug-in: turns NetworkPolicies into nftables rules for the TCP ports of groups. It also cuts
 * open connections. It does not filter DNS.
 */
import { setTimeout as sleep } from "node:timers/promises";
import { blocking, blockingEgress, type NetworkPolicy } from "../../../cli/doctor/network.ts";
import { PATH } from "../../../kube/paths.ts";
import type { Node, Pod } from "../../../kube/types.ts";
import { ARCHIVER_PORT } from "../../../model/archive/archiver.ts";
import { GUARD_PORT, REDIS_PORT, SENTINEL_PORT } from "../../../model/names.ts";
import { POD_NETWORK } from "../../../scripts/cluster/layout.ts";
import type { K8s } from "../../../scripts/driver/k8s.ts";
import { filter, unfilter } from "./firewall.ts";

const PORTS = [REDIS_PORT, GUARD_PORT, SENTINEL_PORT, ARCHIVER_PORT];
const PERIOD_MS = 500;

async function rulesFor({ kube }: K8s, namespace: string): Promise<string[]> {
  const { items: policies } = await kube.list<NetworkPolicy>(PATH.networkPolicies());
  const ends = (await kube.list<Pod>(PATH.pods())).items.flatMap(({ metadata: { namespace = "", labels = {} } = {}, status }) =>
    status?.podIP === undefined
      ? []
      : [{ ip: status.podIP, namespace, labels, namespaceLabels: { "kubernetes.io/metadata.name": namespace } }],
  );
  return ends
    .filter((to) => to.namespace === namespace)
    .flatMap((to) => [
      ...ends.flatMap((from) => {
        const open = PORTS.filter((port) =>
          [blocking, blockingEgress].every((check) => check(policies, from, to, port).length === 0),
        );
        return open.length === 0 ? [] : [`ip saddr ${from.ip} ip daddr ${to.ip} tcp dport { ${open.join()} } accept`];
      }),
      `ip saddr ${POD_NETWORK} ip daddr ${to.ip} tcp dport { ${PORTS.join()} } drop`,
    ]);
}

/** Filters the traffic to the pods of one namespace. Returns the function that ends this, and that throws any error. */
export async function enforcePolicies(k8s: K8s, namespace: string): Promise<() => Promise<void>> {
  const nodes = (await k8s.kube.list<Node>(PATH.nodes())).items.map(({ metadata }) => metadata?.name ?? "");
  const stop = new AbortController();
  const follow = async (): Promise<void> => {
    for (let installed = ""; !stop.signal.aborted; await sleep(PERIOD_MS)) {
      const rules = await rulesFor(k8s, namespace);
      if (rules.join() !== installed) await Promise.all(nodes.map((node) => filter(k8s, node, rules)));
      installed = rules.join();
    }
  };
  const ended = Promise.allSettled([follow()]);
  return async () => {
    stop.abort();
    const [result] = await ended;
    for (const node of nodes) await unfilter(k8s, node);
    if (result.status === "rejected") throw result.reason;
  };
}
