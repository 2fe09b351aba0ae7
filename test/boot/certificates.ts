/** Gives the pods of a sandbox their TLS files. */
import { execFile } from "node:child_process";
import { mkdtemp, rename, symlink, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { promisify } from "node:util";
import { issueLeaf, makeAuthority, type PemPair } from "../../certs/authority.ts";
import { TLS_FILES } from "../../model/names.ts";
import type { Sandbox } from "./sandbox.ts";

export const NAME = "cache-master.default.svc";
const HOUR_MS = 3_600_000;

/** A certificate that is its own CA, and that a client can show too. */
export async function selfSigned(name = NAME): Promise<PemPair> {
  const request = "req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 2 -keyout - -subj /CN=cache -addext";
  const { stdout } = await promisify(execFile)("openssl", [...request.split(" "), `subjectAltName=DNS:${name}`]);
  const at = stdout.indexOf("-----BEGIN CERTIFICATE");
  return { key: stdout.slice(0, at), cert: stdout.slice(at) };
}

/**
 * Creates a new CA and certificate in a folder that all pods see. All files change at once through a symbolic link, as
 * the kubelet does it.
 */
export async function renew(sandbox: Sandbox, link: string, lifeMs = HOUR_MS, forClients = false): Promise<void> {
  const authority = await makeAuthority(HOUR_MS, Date.now());
  // The certificate allows only server authentication, like a certificate from a public CA. So the test also checks
  // that replicas and sentinels need no client certificate.
  const leaf = forClients ? await selfSigned() : await issueLeaf(authority, [NAME], lifeMs, Date.now());
  const trusted = forClients ? leaf.cert : authority.cert;
  const folder = await mkdtemp(`${link}-`);
  await writeFile(join(folder, TLS_FILES.certificate), leaf.cert);
  await writeFile(join(folder, TLS_FILES.key), leaf.key);
  await writeFile(join(folder, TLS_FILES.authority), trusted);
  await symlink(folder, `${link}.new`);
  await rename(`${link}.new`, link);
  sandbox.tls = { folder: link, name: NAME, authority: trusted };
}
