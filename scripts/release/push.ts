/** Pushes the images and the chart of a release to a registry, with skopeo. */
import { hash } from "node:crypto";
import { join } from "node:path";
import { env } from "node:process";
import { installPackage } from "../cluster/build/debian.ts";
import { run } from "../cluster/process.ts";
import { step } from "../cluster/progress.ts";
import { inTemporaryFolder } from "./archive.ts";
import { layoutOf, NO_REGISTRY, PARTS, REPOSITORY, type Release } from "./names.ts";
import { readRelease } from "./read.ts";

export interface PushOptions {
  /** default: the registry for which the release was built */
  readonly to?: string;
  /** allows HTTP, and certificates that cannot be verified */
  readonly insecure?: boolean;
}

/** Installs skopeo, and the certificates that it needs for HTTPS. */
async function installSkopeo(): Promise<void> {
  await installPackage("skopeo", "/usr/bin/skopeo");
  await installPackage("ca-certificates", "/etc/ssl/certs/ca-certificates.crt");
}

/** Pushes the images and the chart, and checks their digests. Returns the release with the target as its `registry`. */
export async function pushRelease(folder: string, { to, insecure = false }: PushOptions): Promise<Release> {
  const release = readRelease(folder);
  const { version, digests } = release;
  const registry = to ?? release.registry;
  if (release.registry === NO_REGISTRY)
    throw new Error(`the manifests of this release name ${NO_REGISTRY}: build it again with --registry ${to ?? "HOST/PATH"}`);
  await installSkopeo();
  const verify = `tls-verify=${!insecure}`;
  await inTemporaryFolder(async (temporary) => {
    const login = await logIn(registry, `--${verify}`, join(temporary, "auth.json"));
    for (const part of PARTS) {
      const name = `${registry}/${REPOSITORY[part]}:${version}`;
      await step(`push ${name}`, async () => {
        const flags = ["--all", "--preserve-digests", "--retry-times=3", `--dest-${verify}`, ...login];
        await run("skopeo", ["copy", ...flags, `oci:${layoutOf(".", part)}:${version}`, `docker://${name}`], { cwd: folder });
        const { stdout } = await run("skopeo", ["inspect", "--raw", `--${verify}`, ...login, `docker://${name}`]);
        const found = `sha256:${hash("sha256", stdout)}`;
        if (found !== digests[part]) throw new Error(`${name} has the digest ${found}, but the release names ${digests[part]}`);
      });
    }
  });
  return { ...release, registry };
}

/**
 * Logs in to the registry if credentials are set, and returns the flags that make skopeo use this login. The password
 * goes through stdin, because error messages print the arguments.
 */
async function logIn(registry: string, verify: string, file: string): Promise<string[]> {
  const { REGISTRY_USER: user, REGISTRY_PASSWORD: password } = env;
  if (!user && !password) return [];
  if (!user || !password) throw new Error("set both REGISTRY_USER and REGISTRY_PASSWORD, or neither");
  const flags = ["--authfile", file];
  await run("skopeo", ["login", verify, ...flags, "--username", user, "--password-stdin", registry], { input: password });
  return flags;
}
