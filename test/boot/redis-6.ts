/** Redis 6.2 for the boot tests. Debian does not have it, so it comes from conda-forge. */
import { join } from "node:path";
import { condaObstacle, condaPrefix } from "../../scripts/cluster/build/conda.ts";
import { packagesOf, STAND_INS } from "../../scripts/cluster/images/stand-ins.ts";
import type { ServerBinary } from "../servers/install.ts";

const REDIS_6 = STAND_INS["docker.io/library/redis:6.2"];

export const LACKS_REDIS_6: boolean = condaObstacle(packagesOf(REDIS_6)) !== undefined;

export async function redis6Binary(): Promise<ServerBinary> {
  const bin = join(await condaPrefix(packagesOf(REDIS_6)), "bin");
  return { name: "redis", version: REDIS_6.version, server: join(bin, "redis-server"), cli: join(bin, "redis-cli"), bin };
}
