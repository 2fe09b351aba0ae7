/** What leads connections to the endpoints of a Service in this cluster, and doctor's check of it. */
import type { Kube } from "../../kube/client.ts";
import { shell } from "../../model/shell.ts";
import { type Check, type Finding, finding } from "./findings.ts";

interface ConfigMap {
  readonly data?: Readonly<Record<string, string>>;
}

const TESTED: readonly string[] = ["iptables", "nftables"];

/**
 * Returns `kube-proxy in mode MODE`, or the network plug-in that replaces kube-proxy. undefined: not known, for example
 * because the user may not read ConfigMaps in kube-system.
 */
export async function readProxy(kube: Kube): Promise<string | undefined> {
  const dataOf = async (name: string): Promise<ConfigMap["data"]> =>
    await kube.get<ConfigMap>(`/api/v1/namespaces/kube-system/configmaps/${name}`).then(
      ({ data }) => data ?? {},
      () => undefined,
    );
  const [cilium, kubeProxy, ofEks] = await Promise.all(["cilium-config", "kube-proxy", "kube-proxy-config"].map(dataOf));
  // Older versions of Cilium have the value `strict`.
  if (["true", "strict"].includes(cilium?.["kube-proxy-replacement"] ?? "")) return "Cilium";
  const text = kubeProxy?.["config.conf"] ?? ofEks?.config;
  if (text === undefined) return undefined;
  // The default mode on Linux is iptables (KubeProxyConfiguration in kubeproxy.config.k8s.io/v1alpha1).
  const mode = /^\s*mode:\s*"?(\w+)"?\s*$/m.exec(text)?.[1] ?? "iptables";
  return `kube-proxy in mode ${mode}`;
}

/** A hint if redis-ha was not tested with this result of `readProxy`. */
export function untestedProxy(proxy: string, mend: string): Finding[] {
  if (TESTED.some((mode) => proxy.endsWith(` ${mode}`))) return [];
  const message = `${proxy} leads connections to the master. redis-ha was not tested with it (docs/compatibility.md)`;
  return [finding("hint", "network", message, mend)];
}

export const proxies: Check = ({ proxy, groups: [group] }) =>
  proxy === undefined || group === undefined
    ? []
    : untestedProxy(
        proxy,
        shell`redis-ha switchover ${`${group.namespace}/${group.cluster}`}   (while a client writes, to see how long it waits)`,
      );
