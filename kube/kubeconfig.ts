/**
 * Loads a kubeconfig with @kubernetes/client-node, and adds what kubectl does and the library lacks: the first file wins,
 * `tokenFile`, the relatives of `as`, proxies of the environment, and logins that ask the user. The library is large, so
 * import this file only when there is a kubeconfig to read.
 */

import { readFileSync } from "node:fs";
import { readFile } from "node:fs/promises";
import type { Agent } from "node:http";
import type { RequestOptions } from "node:https";
import { dirname, resolve } from "node:path";
import { KubeConfig } from "@kubernetes/client-node/dist/config.js";
import type { Cluster, User } from "@kubernetes/client-node/dist/config_types.js";
import { parse } from "yaml";
import { type Access, type Credentials, NoContext } from "./access.ts";
import { type ExecCluster, execCredential } from "./exec-plugin.ts";
import { type Impersonation, impersonationHeaders } from "./impersonation.ts";
import { proxyFor } from "./proxy.ts";

export { kubeconfigFiles } from "./access.ts";

/** The fields of a file that the library drops. */
interface Dropped {
  clusters?: { name?: string; cluster?: { extensions?: { name?: string; extension?: unknown }[] } }[];
  users?: { name?: string; user?: Impersonation & { tokenFile?: string } }[];
}

interface Loaded {
  readonly config: KubeConfig;
  readonly dropped: Dropped;
  readonly directory: string;
}

/** The extension of a cluster that is passed to a login plugin. */
const EXEC_EXTENSION = "client.authentication.k8s.io/exec";
/** The time limit for an HTTP proxy to open a tunnel, in ms. */
const TUNNEL_MS = 15_000;

/**
 * Returns the API server, the namespace and the credentials of a context.
 * @throws an error with a message for the user, if a file is invalid, or the files lack the context, its cluster or its user
 */
export function kubeconfigAccess(files: readonly string[], contextName?: string, env: NodeJS.ProcessEnv = process.env): Access {
  if (files.length === 0) throw new NoContext(files);
  const all = files.map(loadFile);
  const wanted = contextName || all.map(({ config }) => config.currentContext).find(Boolean);
  if (!wanted) throw new NoContext(files);
  const context = find(all, "contexts", wanted).entry;
  const inCluster = find(all, "clusters", context.cluster);
  const inUser = context.user ? find(all, "users", context.user) : undefined;

  const { name, server: address, caData, caFile, proxyUrl } = inCluster.entry;
  const server = address.includes("://") ? address : `https://${address}`;
  if (!URL.canParse(server)) throw new Error(`the server of the cluster "${name}" is no URL: ${address}`);
  const proxy = proxyFor(new URL(server), proxyUrl, env);
  const cluster: Cluster = { ...inCluster.entry, server, caFile: caData ? "" : (caFile ?? ""), proxyUrl: proxy ?? "" };
  const { extensions } = inCluster.dropped.clusters?.find((one) => one.name === name)?.cluster ?? {};
  const extension = extensions?.find((one) => one.name === EXEC_EXTENSION)?.extension;
  const user = inUser?.entry ?? { name: "anonymous" };
  const { tokenFile, ...impersonation } = inUser?.dropped.users?.find((one) => one.name === user.name)?.user ?? {};
  const directory = inUser?.directory ?? ".";

  /** The user with the token or certificate of its token file or its login plugin. */
  async function loggedIn(refused: boolean): Promise<User> {
    const provider: string | undefined = user.authProvider?.name;
    if (provider !== undefined)
      throw new Error(`redis-ha does not support the auth-provider "${provider}" of the kubeconfig: use an exec plugin`);
    const token = (tokenFile && (await readFile(resolve(directory, tokenFile), "utf8")).trim()) || user.token || "";
    const hasOwn = token || user.username || user.certData || user.certFile;
    // As in kubectl, credentials in the file win over a plugin.
    const plugin = user.exec && !hasOwn ? await execCredential(user.exec, directory, forPlugin(cluster, extension), refused) : {};
    return {
      name: user.name,
      token: plugin.token ?? token,
      certData: plugin.cert === undefined ? (user.certData ?? "") : base64(plugin.cert),
      keyData: plugin.key === undefined ? (user.keyData ?? "") : base64(plugin.key),
      certFile: user.certData ? "" : (user.certFile ?? ""),
      keyFile: user.keyData ? "" : (user.keyFile ?? ""),
    };
  }

  return {
    server,
    context: wanted,
    ...(context.namespace === undefined ? {} : { namespace: context.namespace }),
    load: async (refused = false) => {
      const { headers, ...rest } = await credentials(cluster, await loggedIn(refused));
      const basic = user.username ? { authorization: `Basic ${base64(`${user.username}:${user.password ?? ""}`)}` } : {};
      return { ...rest, headers: { ...basic, ...headers, ...impersonationHeaders(impersonation) } };
    },
  };
}

const base64 = (text: string): string => Buffer.from(text).toString("base64");

function loadFile(file: string): Loaded {
  const [config, directory] = [new KubeConfig(), dirname(resolve(file))];
  try {
    // Read only once, because the file can be a pipe.
    const text = readFileSync(file, "utf8");
    const dropped: Dropped | null = parse(text, { logLevel: "error" });
    if (typeof dropped !== "object") throw new Error("it is no YAML map");
    // As in kubectl, an empty file is valid, and an incomplete entry matters only if it is used.
    if (dropped !== null) config.loadFromString(text, { onInvalidEntry: "filter" });
    config.makePathsAbsolute(directory);
    return { config, dropped: dropped ?? {}, directory };
  } catch (error) {
    // The further lines of a YAML error quote the file, which has secrets.
    throw new Error(`cannot read the kubeconfig ${file}: ${(error as Error).message.replace(/:?\n.*/s, "")}`);
  }
}

/** Finds an entry in the first file that has it. The library's own merge refuses a name that two files have. */
function find<Key extends "clusters" | "users" | "contexts">(
  all: readonly Loaded[],
  key: Key,
  name: string,
): Loaded & { readonly entry: KubeConfig[Key][number] } {
  for (const loaded of all) {
    const entry = loaded.config[key].find((one) => one.name === name);
    if (entry) return { ...loaded, entry };
    if (key === "clusters" && loaded.dropped.clusters?.some((one) => one.name === name))
      throw new Error(`the cluster "${name}" has no server`);
  }
  const known = all.flatMap(({ config }) => config[key].map((one) => one.name)).join(", ");
  throw new Error(`the kubeconfig has no entry "${name}" in ${key}; it has ${known === "" ? "none" : known}`);
}

function forPlugin({ server, caData, caFile, tlsServerName, skipTLSVerify, proxyUrl }: Cluster, config: unknown): ExecCluster {
  return {
    server,
    "certificate-authority-data": caFile ? readFileSync(caFile, "base64") : caData,
    "tls-server-name": tlsServerName,
    "insecure-skip-tls-verify": skipTLSVerify || undefined,
    "proxy-url": proxyUrl || undefined,
    config,
  };
}

/** Lets the library read the certificates, and make the agent that connects through a proxy. */
async function credentials(cluster: Cluster, user: User): Promise<Credentials> {
  const config = new KubeConfig();
  // The library allows plain HTTP, as of `kubectl proxy`, only with skipTLSVerify.
  config.loadFromClusterAndUser({ ...cluster, skipTLSVerify: cluster.skipTLSVerify || cluster.server.startsWith("http:") }, user);
  // The SOCKS agent has its own limit, and would apply this one to quiet streams too.
  const options: RequestOptions = cluster.proxyUrl?.startsWith("http") ? { timeout: TUNNEL_MS } : {};
  await config.applyToHTTPSOptions(options);
  const { agent, headers, timeout: _, ...tls } = options as RequestOptions & Credentials["tls"];
  const { Authorization: authorization } = headers as { Authorization?: string };
  return { tls, headers: authorization ? { authorization } : {}, ...(cluster.proxyUrl ? { proxy: agent as Agent } : {}) };
}
