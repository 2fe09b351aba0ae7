/** crun replaces runc in the cluster tests, because it needs a third of the CPU time (docs/design/kubernetes.md). */
import { machine } from "node:os";
import { basename, join } from "node:path";
import { CACHE } from "../paths.ts";
import { run } from "../process.ts";
import { CRUN_SUITE } from "../versions.ts";
import { cached } from "./artifact.ts";
import { downloadFromSuite, extractPackages, installPackage } from "./debian.ts";

const PACKAGES = ["crun", "libc6", "libcap2", "libseccomp2", "libsystemd0", "libyajl2"];
const FOLDER = `bin/crun-${CRUN_SUITE}`;
const PROGRAM = "usr/bin/crun";

/** Downloads crun and its libraries from Debian into the cache, and returns the path of the program. */
export async function downloadCrun(): Promise<string> {
  const root = await cached({
    path: FOLDER,
    what: "download crun from Debian",
    make: async (target, log) => {
      await installPackage("patchelf", "/usr/bin/patchelf");
      await extractPackages(target, log, async (download) => await downloadFromSuite(CRUN_SUITE, PACKAGES, download, log));
      // Make crun load the downloaded libraries, because the host's C library may be too old.
      const program = join(target, PROGRAM);
      const libraries = join(CACHE, FOLDER, "usr/lib", `${machine()}-linux-gnu`);
      const loader = basename((await run("patchelf", ["--print-interpreter", program])).stdout.trim());
      await run("patchelf", ["--set-interpreter", join(libraries, loader), "--force-rpath", "--set-rpath", libraries, program]);
    },
  });
  return join(root, PROGRAM);
}
