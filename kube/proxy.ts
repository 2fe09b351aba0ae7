/** Chooses the proxy for an API server by the rules of kubectl. Pure. */
import { BlockList, isIP } from "node:net";

const SCHEMES = ["http:", "https:", "socks5:", "socks5h:"];
/** A proxy of the environment is never used for these hosts. */
const LOOPBACK = ["127.0.0.0/8", "::1"];

/**
 * Returns the URL of the proxy, or undefined for a direct connection.
 * @param configured `proxy-url` of the kubeconfig. It wins over the environment, also over NO_PROXY
 * @throws an error with a message for the user, if the proxy's URL is invalid
 */
export function proxyFor(server: URL, configured: string | undefined, env: NodeJS.ProcessEnv): string | undefined {
  if (configured) return checked(configured, "proxy-url of the kubeconfig");
  const variable = (name: string): string => env[name] || env[name.toLowerCase()] || "";
  const name = server.protocol === "https:" ? "HTTPS_PROXY" : "HTTP_PROXY";
  const proxy = variable(name);
  const exempt = [...LOOPBACK, ...variable("NO_PROXY").toLowerCase().split(",")];
  if (proxy === "" || server.hostname === "localhost" || exempt.some((entry) => matches(server, entry.trim()))) return undefined;
  return checked(proxy.includes("://") ? proxy : `http://${proxy}`, name);
}

function checked(proxy: string, source: string): string {
  const url = URL.parse(proxy);
  // The message leaves the URL out, because it can have a password.
  if (url === null || !SCHEMES.includes(url.protocol)) throw new Error(`${source} must be a URL with http, https or socks5`);
  // With "socks5h" the proxy resolves the server's name, as it always does for kubectl.
  return url.href.replace(/^socks5:/, "socks5h:");
}

/** Whether an entry of NO_PROXY covers the server: `*`, a network, or an address or a domain with an optional port. */
function matches(server: URL, entry: string): boolean {
  if (entry === "*") return true;
  const host = server.hostname.replace(/^\[|\]$/g, "");
  const [, network = "", bits] = /^(.+)\/(\d+)$/.exec(entry) ?? [];
  if (bits !== undefined) return isIn(host, network, Number(bits));
  const [, name = entry, port] = /^\[(.+)\](?::(\d+))?$/.exec(entry) ?? /^([^:]+):(\d+)$/.exec(entry) ?? [];
  if (port !== undefined && port !== (server.port || (server.protocol === "https:" ? "443" : "80"))) return false;
  if (isIP(name) !== 0 || isIP(host) !== 0) return isIn(host, name);
  // "example.org" covers the domain and its subdomains. ".example.org" and "*.example.org" cover only the subdomains.
  return name !== "" && (host === name || host.endsWith(`.${name.replace(/^\*?\./, "")}`));
}

function isIn(address: string, network: string, bits?: number): boolean {
  const [family, size] = isIP(network) === 4 ? (["ipv4", 32] as const) : (["ipv6", 128] as const);
  if (isIP(network) === 0 || isIP(network) !== isIP(address) || (bits ?? size) > size) return false;
  const list = new BlockList();
  list.addSubnet(network, bits ?? size, family);
  return list.check(address, family);
}
