/** Takes the steps in the first lines of manifests/examples/production.yaml. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { issueLeaf, makeAuthority } from "../../../certs/authority.ts";
import { PATH } from "../../../kube/paths.ts";
import { masterServiceName, POD_SECURITY, tlsHostNames } from "../../../model/names.ts";
import { EXAMPLES, type K8s } from "../../../scripts/driver/k8s.ts";
import { giveStoreLogin, STORE_SECRET, storeUrl } from "../../../scripts/driver/store.ts";

/** doctor warns of a certificate that expires soon. */
const CERTIFICATE_MS = 90 * 86_400_000;

export const renamed = (manifest: string, group: string): string => manifest.replaceAll(/\bstore\b/g, group);

/** Returns the manifest for a group of this name. The store of scripts/driver/store.ts must run. */
export async function prepareProduction(k8s: K8s, namespace: string, group: string): Promise<string> {
  await k8s.kubectl(["label", "--overwrite", "namespace", namespace, `${POD_SECURITY.label}=restricted`]);
  const authority = await makeAuthority(CERTIFICATE_MS, Date.now());
  const leaf = await issueLeaf(authority, [...tlsHostNames(namespace, masterServiceName(group))], CERTIFICATE_MS, Date.now());
  const stringData = { "tls.crt": leaf.cert, "tls.key": leaf.key, "ca.crt": authority.cert };
  await k8s.kube.create(PATH.secrets(namespace), { metadata: { name: `${group}-tls` }, stringData });
  await giveStoreLogin(k8s, namespace);
  const manifest = readFileSync(join(EXAMPLES, "production.yaml"), "utf8")
    .replace("s3://my-bucket/store", storeUrl(namespace))
    .replace("archive-secret: store-archive", `archive-secret: ${STORE_SECRET}`);
  return renamed(manifest, group);
}
