import { env } from "node:process";

/** The commit from which the tests upgrade. REDIS_HA_UPGRADE_FROM names another release. */
export const LAST_RELEASE = env.REDIS_HA_UPGRADE_FROM ?? "75f4494b";

/** For tests that tell old pods from new ones by their version. Between releases, a checkout has that of the last one. */
export const RELEASE_OF_OTHER_VERSION = "75f4494b";
