/** Detects what routes Service traffic (kube-proxy or a replacement), and whether redis-ha was tested with it. */

import type { Kube } from "../../kube/client.ts";
import { isNotFound } from "../../kube/error.ts";
import type { Pod } from "../../kube/types.ts";
import type { Advice } from "../../model/advice/advice.ts";
import { ADVICE } from "../../model/advice/catalogue.ts";
import { meshOf } from "../../model/workloads/mesh.ts";
import { type Check, type Finding, finding } from "./findings.ts";
import { groupsOf } from "./group-pods.ts";

interface ConfigMap {
  readonly data?: Readonly<Record<string, string>>;
}

const TESTED: readonly string[] = ["iptables", "nftables"];

/**
 * Returns `kube-proxy in mode MODE`, or the network plug-in that replaces kube-proxy. Returns undefined if no ConfigMap
 * in kube-system identifies the proxy.
 * @throws the error of a failed read, such as a 403, if the readable ConfigMaps do not identify the proxy
 */
export async function readProxy(kube: Kube): Promise<string | undefined> {
  const failures: unknown[] = [];
  // Use `kube.request`, because the regex below needs line breaks. `kube.get` replaces them when it sanitizes text for
  // the terminal (target.ts). The raw text is safe here, because only one word of it, the mode, is printed.
  const dataOf = async (name: string): Promise<ConfigMap["data"]> =>
    await kube.request<ConfigMap>({ method: "GET", path: `/api/v1/namespaces/kube-system/configmaps/${name}` }).then(
      ({ data }) => data ?? {},
      (error: unknown): undefined => {
        if (!isNotFound(error)) failures.push(error);
      },
    );
  const [cilium, kubeProxy, ofEks] = await Promise.all(["cilium-config", "kube-proxy", "kube-proxy-config"].map(dataOf));
  // Cilium translates the ClusterIPs for pods itself, also beside kube-proxy.
  if (cilium !== undefined) return "Cilium";
  const text = kubeProxy?.["config.conf"] ?? ofEks?.config;
  if (text === undefined && failures.length > 0) throw failures[0];
  if (text === undefined) return undefined;
  // The default mode on Linux is iptables (KubeProxyConfiguration in kubeproxy.config.k8s.io/v1alpha1).
  const mode = /^\s*mode:\s*"?(\w+)"?\s*$/m.exec(text)?.[1] ?? "iptables";
  return `kube-proxy in mode ${mode}`;
}

/** Returns a finding if redis-ha was not tested with `proxy`, a result of `readProxy` or `untestedNetworks`. */
export function untestedProxy(proxy: string, mend: Advice): Finding[] {
  if (TESTED.some((mode) => proxy.endsWith(` ${mode}`))) return [];
  const message = `${proxy} leads connections to the master. redis-ha was not tested with it (docs/compatibility.md)`;
  return [finding("hint", "network", message, mend)];
}

/** The service mesh and the IP families of a pod, if redis-ha was not tested with them. */
function untestedNetworks(pod: Pod): string[] {
  const { status } = pod;
  const meshes = [meshOf(pod) ?? []].flat();
  const hasIpv6First = (status?.podIPs ?? []).length > 1 && status?.podIP?.includes(":") === true;
  return hasIpv6First ? [...meshes, "a dual-stack network with IPv6 first"] : meshes;
}

export const proxies: Check = (facts) => {
  const [group] = facts.groups;
  if (group === undefined) return [];
  const ofPods = groupsOf(facts).flatMap(({ redis }) => redis.flatMap(({ pod }) => untestedNetworks(pod)));
  const mend = ADVICE.rehearseHandover(`${group.namespace}/${group.cluster}`);
  return [...new Set([facts.proxy ?? [], ofPods].flat())].flatMap((network) => untestedProxy(network, mend));
};
