/** Gives the pods of a sandbox their TLS files. */
import { mkdtemp, rename, symlink, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { issueLeaf, makeAuthority } from "../../certs/authority.ts";
import { TLS_FILES } from "../../model/names.ts";
import type { Sandbox } from "./sandbox.ts";

export const NAME = "cache-master.default.svc";
const HOUR_MS = 3_600_000;

/**
 * Creates a new CA and certificate in a folder that all pods see. All files change at once through a symbolic link, as
 * the kubelet does it.
 */
export async function renew(sandbox: Sandbox, link: string, lifeMs = HOUR_MS): Promise<void> {
  const authority = await makeAuthority(HOUR_MS, Date.now());
  // The certificate allows only server authentication, like a certificate from a public CA. So the test also checks
  // that replicas and sentinels need no client certificate.
  const leaf = await issueLeaf(authority, [NAME], lifeMs, Date.now());
  const folder = await mkdtemp(`${link}-`);
  await writeFile(join(folder, TLS_FILES.certificate), leaf.cert);
  await writeFile(join(folder, TLS_FILES.key), leaf.key);
  await writeFile(join(folder, TLS_FILES.authority), authority.cert);
  await symlink(folder, `${link}.new`);
  await rename(`${link}.new`, link);
  sandbox.tls = { folder: link, name: NAME, authority: authority.cert };
}
