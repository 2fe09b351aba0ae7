/** Backups with the tools of any Redis and with redis-ha's, and starts from the volumes (test/life/README.md). */
import { STEPS } from "../../life/journeys.ts";
import { live } from "../../life/live.ts";
import { SHOPS } from "../../life/shops.ts";
import { ownCluster } from "../lib/clusters.ts";

live(SHOPS.files, STEPS.files, ownCluster);
