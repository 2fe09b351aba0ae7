/** Asks the cluster's DNS for the addresses of a Service, as a client would. */
import { Resolver } from "node:dns/promises";
import { readFile } from "node:fs/promises";
import { isIPv6 } from "node:net";

/** Whether the name of the Service resolves to this address, among others. Rejects if DNS has no answer. */
export type ResolvesTo = (namespace: string, service: string, address: string) => Promise<boolean>;

const TIMEOUT_MS = 2000;

/** Not `dns.lookup`, which would block one of Node's four threads for as long as DNS is silent. */
export const resolvesInCluster: ResolvesTo = async (namespace, service, address) => {
  const domain = /^search\b.*?\s(svc\.(?!svc\.)\S+)/m.exec(await readFile("/etc/resolv.conf", "utf8"))?.[1];
  if (domain === undefined) return false;
  const resolver = new Resolver({ timeout: TIMEOUT_MS, tries: 1 });
  const name = `${service}.${namespace}.${domain}`;
  return (await (isIPv6(address) ? resolver.resolve6(name) : resolver.resolve4(name))).includes(address);
};
