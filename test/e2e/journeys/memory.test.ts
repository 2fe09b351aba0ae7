/** A full cache has its data only in memory (test/life/README.md). */
import { CACHE } from "../../life/applications.ts";
import { STEPS } from "../../life/journeys.ts";
import { live } from "../../life/live.ts";
import { ownCluster } from "../lib/clusters.ts";

live([CACHE], STEPS.memory, ownCluster);
