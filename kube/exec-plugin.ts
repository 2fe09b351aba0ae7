/**
 * Gets credentials from an exec plugin (client.authentication.k8s.io). The plugin is a program that the kubeconfig
 * names, such as the login tool of a cloud provider.
 */

import { execFile } from "node:child_process";
import { resolve } from "node:path";
import { promisify } from "node:util";

export interface ExecConfig {
  apiVersion?: string;
  command: string;
  args?: string[] | null;
  env?: { name: string; value: string }[] | null;
  provideClusterInfo?: boolean;
  installHint?: string;
}

export interface ExecCredential {
  token?: string;
  cert?: string;
  key?: string;
}

interface Answer {
  status?: { token?: string; clientCertificateData?: string; clientKeyData?: string; expirationTimestamp?: string };
}

const run = promisify(execFile);
/** The time limit for the plugin, in ms. It leaves time for a login in a browser. */
const EXEC_MS = 60_000;
/** Credentials are replaced this long before they expire. */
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
  cluster: { server: string; ca?: string | undefined },
  refused: boolean,
): Promise<ExecCredential> {
  const cached = cache.get(config);
  if (cached && !refused && cached.until > Date.now()) return cached.credential;
  const apiVersion = config.apiVersion ?? "client.authentication.k8s.io/v1";
  const info = {
    apiVersion,
    kind: "ExecCredential",
    spec: {
      interactive: false,
      ...(config.provideClusterInfo ? { cluster: { server: cluster.server, "certificate-authority-data": cluster.ca } } : {}),
    },
  };
  const env: NodeJS.ProcessEnv = { ...process.env, KUBERNETES_EXEC_INFO: JSON.stringify(info) };
  for (const { name, value } of config.env ?? []) env[name] = value;
  const command = config.command.includes("/") ? resolve(directory, config.command) : config.command;
  const { stdout } = await run(command, config.args ?? [], { env, timeout: EXEC_MS, maxBuffer: 1 << 20 }).catch(
    (error: Error) => {
      const hint = config.installHint ? `\n${config.installHint}` : "";
      throw new Error(`the kubeconfig's login program ${config.command} failed: ${error.message}${hint}`);
    },
  );
  const { status } = JSON.parse(stdout) as Answer;
  const credential: ExecCredential = {};
  if (status?.token) credential.token = status.token;
  if (status?.clientCertificateData) credential.cert = status.clientCertificateData;
  if (status?.clientKeyData) credential.key = status.clientKeyData;
  const ends = status?.expirationTimestamp ? Date.parse(status.expirationTimestamp) - EARLY_MS : Number.POSITIVE_INFINITY;
  cache.set(config, { credential, until: ends });
  return credential;
}
