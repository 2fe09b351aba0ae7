import { env } from "node:process";

/** The commit from which the tests upgrade. REDIS_HA_UPGRADE_FROM names another release. */
export const LAST_RELEASE = env.REDIS_HA_UPGRADE_FROM ?? "73302dc1";
