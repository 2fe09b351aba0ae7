/**
 * Starts a real Chromium: the file in REDIS_HA_CHROMIUM, or Debian's package, which is installed if it is missing. The
 * browser can connect only to this machine.
 */
import { existsSync } from "node:fs";
import { env } from "node:process";
import { type Browser, chromium } from "playwright-core";
import { installPackage } from "../../scripts/cluster/build/debian.ts";

/** The Debian package, and the path of its program. */
const DEBIAN = { name: "chromium", file: "/usr/bin/chromium" } as const;

/** Returns the path of Chromium. Throws if REDIS_HA_CHROMIUM names a missing file, or if the installation fails. */
export async function chromiumFile(): Promise<string> {
  const given = env.REDIS_HA_CHROMIUM;
  if (given !== undefined) {
    if (!existsSync(given)) throw new Error(`REDIS_HA_CHROMIUM names ${given}, which does not exist`);
    return given;
  }
  if (!existsSync(DEBIAN.file)) await installPackage(DEBIAN.name, DEBIAN.file);
  return DEBIAN.file;
}

export async function openBrowser(): Promise<Browser> {
  return await chromium.launch({
    executablePath: await chromiumFile(),
    // The tests run as root, for which Chromium needs --no-sandbox. They also run in containers, whose /dev/shm is too
    // small for Chromium.
    args: [
      "--no-sandbox",
      "--disable-dev-shm-usage",
      "--force-color-profile=srgb",
      "--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.1",
    ],
  });
}
