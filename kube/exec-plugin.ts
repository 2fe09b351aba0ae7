/**
 * Gets credentials from an exec plugin (client.authentication.k8s.io). The plugin is a program that the kubeconfig
 * names, such as the login tool of a cloud provider. The runner of @kubernetes/client-node is not used: it hides the
 * plugin's prompt, gives it no terminal and no KUBERNETES_EXEC_INFO, and keeps a token that was refused.
 */

import { spawn } from "node:child_process";
import { once } from "node:events";
import { resolve } from "node:path";
import { text } from "node:stream/consumers";
import { isatty } from "node:tty";

export interface ExecConfig {
  apiVersion?: string;
  command: string;
  args?: string[] | null;
  env?: { name: string; value: string }[] | null;
  provideClusterInfo?: boolean;
  installHint?: string;
  /** whether the plugin gets standard input; default: IfAvailable, which means if it is a terminal */
  interactiveMode?: "Never" | "IfAvailable" | "Always";
}

/** What a plugin with `provideClusterInfo` learns about the cluster, with the names of a kubeconfig. */
export type ExecCluster = Readonly<Record<string, unknown>>;

export interface ExecCredential {
  token?: string;
  cert?: string;
  key?: string;
}

interface Status {
  token?: string;
  clientCertificateData?: string;
  clientKeyData?: string;
  expirationTimestamp?: string;
}

/** Credentials are replaced this long before they expire, but not in the first half of their life. */
const EARLY_MS = 60_000;

const cache = new WeakMap<ExecConfig, { credential: ExecCredential; until: number }>();

/**
 * Runs the plugin, or returns the cached credentials while they are valid.
 * @param directory the folder of the kubeconfig. A relative command path is resolved against this folder
 * @param refused whether the API server refused the cached credentials. If so, the plugin runs again, as with kubectl
 */
export async function execCredential(
  config: ExecConfig,
  directory: string,
  cluster: ExecCluster,
  refused: boolean,
): Promise<ExecCredential> {
  const cached = cache.get(config);
  if (cached && !refused && cached.until > Date.now()) return cached.credential;
  const status = await run(config, directory, cluster).catch((error: NodeJS.ErrnoException) => {
    const hint = config.installHint && error.code === "ENOENT" ? `\n${config.installHint}` : "";
    throw new Error(`the kubeconfig's login program ${config.command} failed: ${error.message}${hint}`);
  });
  const credential: ExecCredential = {};
  if (status.token) credential.token = status.token;
  if (status.clientCertificateData) credential.cert = status.clientCertificateData;
  if (status.clientKeyData) credential.key = status.clientKeyData;
  const ends = status.expirationTimestamp ? Date.parse(status.expirationTimestamp) : Number.POSITIVE_INFINITY;
  cache.set(config, { credential, until: ends - Math.min(EARLY_MS, (ends - Date.now()) / 2) });
  return credential;
}

/** The plugin has no time limit, because a person may have to log in on another device. */
async function run(config: ExecConfig, directory: string, cluster: ExecCluster): Promise<Status> {
  const interactive = config.interactiveMode !== "Never" && isatty(0);
  if (config.interactiveMode === "Always" && !interactive) throw new Error("it needs a terminal (interactiveMode: Always)");
  const info = {
    apiVersion: config.apiVersion ?? "client.authentication.k8s.io/v1",
    kind: "ExecCredential",
    spec: { interactive, ...(config.provideClusterInfo ? { cluster } : {}) },
  };
  const env: NodeJS.ProcessEnv = { ...process.env, KUBERNETES_EXEC_INFO: JSON.stringify(info) };
  for (const { name, value } of config.env ?? []) env[name] = value;
  const command = config.command.includes("/") ? resolve(directory, config.command) : config.command;
  const child = spawn(command, config.args ?? [], { env, stdio: [interactive ? "inherit" : "ignore", "pipe", "inherit"] });
  const [[code, signal], output] = await Promise.all([once(child, "close"), text(child.stdout)]);
  if (code !== 0) throw new Error(`it ended with ${signal ?? `exit code ${code}`}`);
  const status = statusIn(output);
  if (!status?.token && !status?.clientCertificateData)
    throw new Error("it printed no ExecCredential with a token or a certificate");
  return status;
}

function statusIn(output: string): Status | undefined {
  try {
    return (JSON.parse(output) as { status?: Status }).status;
  } catch {
    // The parser's message would quote the output, which can have a token.
    return undefined;
  }
}
