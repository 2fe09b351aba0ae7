import { existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { env } from "node:process";
import { withLock } from "../lock.ts";
import { BUILD_LOGS, CACHE } from "../paths.ts";
import { run } from "../process.ts";
import { step } from "../progress.ts";
import { BASIC_PACKAGES, DEBIAN_PACKAGES } from "../versions.ts";

export const DEBIAN_KEYRING = BASIC_PACKAGES["debian-archive-keyring"];

/** The name of each package, and a file that it contains. */
type Packages = Readonly<Record<string, string>>;

export const hasApt = (): boolean => existsSync("/usr/bin/apt-get");
export const canInstallPackages = (): boolean => hasApt() && process.getuid?.() === 0;
export const missingPackages = (packages: Packages): string[] =>
  Object.keys(packages).filter((name) => !existsSync(packages[name] ?? ""));

/** Installs a Debian package if it is missing. The package counts as installed if the path `file` exists. */
export async function installPackage(name: string, file: string): Promise<void> {
  await installPackages({ [name]: file });
}

/** Installs the Debian packages that are missing on the host. */
export async function installPackages(packages: Packages = DEBIAN_PACKAGES): Promise<void> {
  const missing = (): string[] => missingPackages(packages);
  if (missing().length === 0) return;
  if (!hasApt()) {
    throw new Error(`this machine has no apt-get; install these by hand (names of Debian): ${missing().join(", ")}`);
  }
  if (!canInstallPackages()) throw new Error(`packages are missing; run: sudo apt-get install ${missing().join(" ")}`);
  await withLock(join(CACHE, "locks", "apt"), "the installation of Debian packages", async () => {
    const names = missing();
    if (names.length === 0) return;
    mkdirSync(BUILD_LOGS, { recursive: true });
    const log = join(BUILD_LOGS, "apt.log");
    const quiet = { log, env: { ...env, DEBIAN_FRONTEND: "noninteractive" } };
    const command = ["install", "-y", "--no-install-recommends", "-o", "DPkg::Lock::Timeout=300", ...names];
    await step(`install the Debian packages ${names.join(", ")}`, async () => {
      // The installation fails if the package list is old and names versions that the mirror no longer has. In that
      // case, update the list and try again.
      const first = hasLists() ? await run("apt-get", command, { ...quiet, allowFailure: true }) : undefined;
      if (first?.code === 0) return;
      await run("apt-get", ["update", "-o", "DPkg::Lock::Timeout=300"], quiet);
      await run("apt-get", command, quiet);
    });
  });
}

function hasLists(): boolean {
  return existsSync("/var/lib/apt/lists") && readdirSync("/var/lib/apt/lists").some((name) => name.endsWith("_Packages"));
}

/** Extracts into `target` all packages that `download` puts into the folder that it is given. */
export async function extractPackages(target: string, log: string, download: (folder: string) => Promise<void>): Promise<void> {
  const folder = `${target}-download`;
  mkdirSync(folder);
  await download(folder);
  for (const name of readdirSync(folder).filter((file) => file.endsWith(".deb")))
    await run("dpkg-deb", ["--extract", join(folder, name), target], { log });
}

/** Downloads the file of a package into a folder, without installing it. */
export async function downloadPackage(name: string, folder: string, log: string): Promise<void> {
  const download = ["download", "-o", "APT::Sandbox::User=root", name];
  const first = await run("apt-get", download, { cwd: folder, log, allowFailure: true });
  if (first.code === 0) return;
  await run("apt-get", ["update", "-o", "DPkg::Lock::Timeout=300"], { log });
  await run("apt-get", download, { cwd: folder, log });
}

/**
 * Downloads the current packages of a Debian suite into `folder`. apt checks Debian's signature. apt keeps the package
 * lists in `folder` too, so the host's lists do not change.
 */
export async function downloadFromSuite(suite: string, names: readonly string[], folder: string, log: string): Promise<void> {
  const [sources, lists] = [join(folder, "sources.list"), join(folder, "lists")];
  writeFileSync(sources, `deb [signed-by=${DEBIAN_KEYRING} target=Packages] ${await debianMirror()} ${suite} main\n`);
  mkdirSync(join(lists, "partial"), { recursive: true });
  const settings = [
    `Dir::Etc::SourceList=${sources}`,
    "Dir::Etc::SourceParts=/dev/null",
    `Dir::State::Lists=${lists}`,
    "Dir::State::Status=/dev/null",
    `Dir::Cache=${folder}`,
    "APT::Sandbox::User=root",
  ].flatMap((setting) => ["-o", setting]);
  await run("apt-get", [...settings, "update"], { log });
  await run("apt-get", [...settings, "download", ...names], { cwd: folder, log });
}

/** Returns the environment variable DEBIAN_MIRROR if it is set. Otherwise Debian uses its own mirror, and other systems the default. */
export async function debianMirror(
  osRelease: string = readFileSync("/etc/os-release", "utf8"),
  apt: Apt = HOST_APT,
  fallback: () => Promise<string> = defaultMirror,
): Promise<string> {
  if (env.DEBIAN_MIRROR !== undefined) return env.DEBIAN_MIRROR;
  if (!/^ID="?debian"?$/m.test(osRelease)) return await fallback();
  const site = await mirrorOf(/^VERSION_CODENAME=(\S+)/m.exec(osRelease)?.[1] ?? "", apt);
  // Debian's cloud images name a file with mirrors, which the images that are built here would lack.
  const list = /^mirror\+file:(.+)/.exec(site)?.[1];
  return list === undefined ? site : (/^http\S+/m.exec(readFileSync(list, "utf8"))?.[0] ?? (await fallback()));
}

/** The mirror that mmdebstrap, which makes the images, uses if it is given none. Its built-in manual names it. */
async function defaultMirror(): Promise<string> {
  const program = "/usr/bin/mmdebstrap";
  await installPackage("mmdebstrap", program);
  const mirror = /If no I<MIRROR> option is provided,\s+L<(\S+)>/.exec(readFileSync(program, "utf8"))?.[1];
  if (mirror === undefined)
    throw new Error("no mirror of Debian is known on this system; set DEBIAN_MIRROR to the address of one");
  return mirror;
}

export interface Apt {
  /** one line for each package list that apt has downloaded: site, codename and component */
  readonly lists: () => Promise<string>;
  readonly update: () => Promise<unknown>;
}

const HOST_APT: Apt = {
  lists: async () =>
    (
      await run("apt-get", [
        "indextargets",
        "--format",
        "$(SITE) $(CODENAME) $(COMPONENT)",
        "Created-By: Packages",
        "Origin: Debian",
      ])
    ).stdout,
  update: () =>
    withLock(join(CACHE, "locks", "apt"), "the update of apt's package lists", () =>
      run("apt-get", ["update", "-o", "DPkg::Lock::Timeout=300"]),
    ),
};

/** apt names only the mirrors whose lists it has downloaded, and a container image usually comes without any. */
export async function mirrorOf(codename: string, apt: Apt): Promise<string> {
  const find = async (): Promise<string | undefined> =>
    (await apt.lists())
      .split("\n")
      .map((line) => line.split(" "))
      .find(([site = "", suite, component]) => suite === codename && component === "main" && !site.startsWith("cdrom:"))?.[0];
  const known = await find();
  if (known !== undefined) return known;
  await apt.update();
  const site = await find();
  if (site === undefined)
    throw new Error("apt knows no Debian mirror, even after `apt-get update`: set DEBIAN_MIRROR to the address of one");
  return site;
}
