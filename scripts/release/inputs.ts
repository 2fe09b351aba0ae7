/** Downloads the packages that a release is made of, checks their checksums, and unpacks them into the cache. */
import { hash } from "node:crypto";
import { existsSync, mkdirSync, readFileSync } from "node:fs";
import { basename, join } from "node:path";
import lock from "../../package-lock.json" with { type: "json" };
import { cached } from "../cluster/build/artifact.ts";
import { debianMirror } from "../cluster/build/debian.ts";
import { PROJECT } from "../cluster/paths.ts";
import { run } from "../cluster/process.ts";
import pins from "./debian-packages.json" with { type: "json" };
import { type Architecture, PLATFORM } from "./names.ts";

export type DebianPackage = keyof (typeof pins)[Architecture];

/** Asking apt for it takes longer than most downloads. */
let mirror: Promise<string> | undefined;

/** Returns the folder of an unpacked Debian package. The folder also has the package's metadata, in DEBIAN/control. */
export async function debianPackage(name: DebianPackage, architecture: Architecture): Promise<string> {
  const { file, sha256 } = pins[architecture][name];
  return await cached({
    path: `release/${name}-${sha256.slice(0, 16)}`,
    what: `download ${basename(file)}`,
    make: async (target, log) => {
      mirror ??= debianMirror();
      const download = ["download-file", `${await mirror}/${file}`, `${target}.deb`, `SHA256:${sha256}`];
      // apt's helper checks the checksum, and uses the proxy of this machine's apt.
      await run("/usr/lib/apt/apt-helper", download, { log });
      await run("dpkg-deb", ["--raw-extract", `${target}.deb`, target], { log });
    },
  });
}

/** The text that names the licences of BusyBox, and says where its source is. */
export const BUSYBOX_SOURCE: string = join(PROJECT, "docker/busybox-source.txt");

/** Returns the path of the static BusyBox in which the boot scripts run. */
export async function busyboxProgram(architecture: Architecture): Promise<string> {
  return join(await debianPackage("busybox-static", architecture), "bin/busybox");
}

/** Returns the folder with the files of an npm package, also if the package is for another architecture. */
export async function npmPackage(name: string, { version, integrity }: { version: string; integrity: string }): Promise<string> {
  return await cached({
    path: `release/${name}-${hash("sha256", integrity).slice(0, 16)}`,
    what: `download ${name} ${version}`,
    make: async (target, log) => {
      const download = `${target}-download`;
      for (const folder of [target, download]) mkdirSync(folder);
      await run("npm", ["pack", "--loglevel=error", `${name}@${version}`], { cwd: download, log });
      const file = join(download, `${name}-${version}.tgz`);
      const found = `sha512-${hash("sha512", readFileSync(file), "base64")}`;
      if (found !== integrity) throw new Error(`${name} ${version} has the checksum ${found}, but ${integrity} is pinned`);
      await run("tar", ["--extract", "--strip-components=1", "--file", file], { cwd: target, log });
    },
  });
}

/** Returns the folder with bin/node and LICENSE for the Node version that package-lock.json pins. */
export async function nodePackage(architecture: Architecture): Promise<string> {
  const { node } = PLATFORM[architecture];
  // npm has installed the package for this machine, and has checked it against the same pin.
  const installed = join(PROJECT, "node_modules", node);
  if (existsSync(installed)) return installed;
  return await npmPackage(node, lock.packages[`node_modules/${node}`]);
}
