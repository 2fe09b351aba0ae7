/**
 * Creates a group's TLS Secret in the format of cert-manager. The certificate covers the DNS names of the master
 * Service. Like certificates from public CAs, it cannot be used as a client certificate.
 */
import { issueLeaf, makeAuthority, type PemPair } from "../../../certs/authority.ts";
import { PATH } from "../../../kube/paths.ts";
import { masterServiceName, TLS_FILES, tlsHostNames } from "../../../model/names.ts";
import type { K8s } from "../../../scripts/driver/k8s.ts";

const DAY_MS = 86_400_000;
/** The name of the TLS Secret in manifests/examples/tls.yaml. */
export const TLS_SECRET = "cache-tls";
/** The name that clients use for the group `cache`. */
export const TLS_SERVICE = masterServiceName("cache");

/** A CA that is valid for one day. */
export const makeDayAuthority = async (): Promise<PemPair> => await makeAuthority(DAY_MS, Date.now());

async function filesOf(namespace: string, authority: PemPair): Promise<Record<string, string>> {
  const leaf = await issueLeaf(authority, [TLS_SERVICE, ...tlsHostNames(namespace, TLS_SERVICE)], DAY_MS, Date.now());
  return { [TLS_FILES.certificate]: leaf.cert, [TLS_FILES.key]: leaf.key, [TLS_FILES.authority]: authority.cert };
}

export async function makeTlsSecret(k8s: K8s, namespace: string, authority: PemPair): Promise<void> {
  await k8s.kube.create(PATH.secrets(namespace), {
    metadata: { name: TLS_SECRET },
    type: "kubernetes.io/tls",
    stringData: await filesOf(namespace, authority),
  });
}

/** Writes a new certificate and key into the Secret. `authority` signs the certificate and becomes the Secret's CA. */
export async function renewTlsSecret(k8s: K8s, namespace: string, authority: PemPair): Promise<void> {
  await k8s.kube.mergePatch(PATH.secrets(namespace, TLS_SECRET), { stringData: await filesOf(namespace, authority) });
}
