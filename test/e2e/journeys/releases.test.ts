/** What a team rolls out (test/life/README.md). */
import { STEPS } from "../../life/journeys.ts";
import { live } from "../../life/live.ts";
import { SHOPS } from "../../life/shops.ts";
import { ownCluster } from "../lib/clusters.ts";

live(SHOPS.releases, STEPS.releases, ownCluster);
