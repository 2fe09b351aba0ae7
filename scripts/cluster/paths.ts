import { homedir } from "node:os";
import { dirname, join } from "node:path";
import { env } from "node:process";
import { fileURLToPath } from "node:url";

/** The folder that caches build results by version. All test clusters share it. */
export const CACHE: string = join(env.XDG_CACHE_HOME ?? join(homedir(), ".cache"), "redis-ha");

/** This folder has one subfolder for each running cluster. The command `down` removes the subfolder. */
export const STATE = "/var/lib/redis-ha-cluster";

/** The checkout that contains this file. */
export const PROJECT: string = dirname(dirname(dirname(fileURLToPath(import.meta.url))));

/** The source folder of the tool that runs the test clusters. */
export const SOURCES: string = join(PROJECT, "scripts", "cluster");

/** The folder of build logs. They stay after a failure. */
export const BUILD_LOGS: string = join(CACHE, "logs");
