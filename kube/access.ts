/** Finds the API server's address and the credentials: those of the pod, or the files that kubeconfig.ts reads. */

import { existsSync } from "node:fs";
import { readFile } from "node:fs/promises";
import type { Agent } from "node:http";
import { homedir } from "node:os";
import { delimiter, join } from "node:path";
import type { SecureContextOptions } from "node:tls";

export interface Credentials {
  tls: Pick<SecureContextOptions, "ca" | "cert" | "key" | "passphrase"> & { rejectUnauthorized?: boolean; servername?: string };
  headers: Readonly<Record<string, string | string[]>>;
  /** connects through a proxy; absent for a direct connection */
  proxy?: Agent;
}

export interface Access {
  /** Base address, for example https://10.96.0.1:443; a path prefix is kept. */
  readonly server: string;
  /** the name of the kubeconfig's context */
  readonly context?: string;
  /** the namespace of the kubeconfig's context, if it has one */
  readonly namespace?: string;
  /**
   * Reads the credentials. The caller must reload them regularly: tokens of service accounts and exec plugins expire.
   * @param refused true if the API server has refused the last credentials. An exec plugin must then run again
   */
  load(refused?: boolean): Promise<Credentials>;
}

export const SERVICE_ACCOUNT = "/var/run/secrets/kubernetes.io/serviceaccount";

/** The access of a pod's service account; undefined outside a pod. */
export function inClusterAccess(env: NodeJS.ProcessEnv = process.env, root = SERVICE_ACCOUNT): Access | undefined {
  const host = env.KUBERNETES_SERVICE_HOST;
  const port = env.KUBERNETES_SERVICE_PORT;
  if (!host || !port) return undefined;
  return {
    server: `https://${host.includes(":") ? `[${host}]` : host}:${port}`,
    load: async () => {
      const [ca, token] = await Promise.all([readFile(`${root}/ca.crt`), readFile(`${root}/token`, "utf8")]);
      return { tls: { ca }, headers: { authorization: `Bearer ${token.trim()}` } };
    },
  };
}

/**
 * The files to read if the user names none: those in KUBECONFIG, or ~/.kube/config. Files that do not exist are left
 * out.
 */
export function kubeconfigFiles(env: NodeJS.ProcessEnv = process.env): string[] {
  const named = (env.KUBECONFIG ?? "").split(delimiter).filter((file) => file !== "");
  return (named.length > 0 ? named : [join(env.HOME || homedir(), ".kube", "config")]).filter((file) => existsSync(file));
}

/** The kubeconfig files name no context to use. In a pod, kubectl then uses the pod's service account. */
export class NoContext extends Error {
  constructor(files: readonly string[]) {
    super(
      files.length === 0
        ? "there is no kubeconfig: set KUBECONFIG or use --kubeconfig"
        : `no current-context in ${files.join(", ")}: use --context`,
    );
  }
}
