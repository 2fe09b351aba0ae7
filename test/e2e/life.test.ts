/** The short form of test/life: a full cache under steady writes, in the steps that need no cluster of their own. */
import { CACHE } from "../life/applications.ts";
import { live } from "../life/live.ts";
import { ADOPTION, CRASH, LEAVING, NEW_IMAGE, PLAIN, RESTORE } from "../life/steps.ts";
import { ownCluster } from "./lib/clusters.ts";

live([CACHE], [PLAIN, ADOPTION, NEW_IMAGE, CRASH, RESTORE, LEAVING], ownCluster);
