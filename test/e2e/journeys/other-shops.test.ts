/** Three journeys again, with other shapes of Redis (test/life/README.md). */
import { describe } from "vitest";
import { STEPS } from "../../life/journeys.ts";
import { live, liveOnThreeNodes } from "../../life/live.ts";
import { SHOPS } from "../../life/shops.ts";
import { ownCluster } from "../lib/clusters.ts";

describe("releases", () => live(SHOPS.otherReleases, STEPS.releases, ownCluster));
describe("memory", () => live(SHOPS.memory, STEPS.memory, ownCluster));
describe("nodes", () => liveOnThreeNodes(SHOPS.otherNodes, STEPS.nodes));
