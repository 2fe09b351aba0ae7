/** Four journeys again, with other shapes of Redis (test/life/README.md). */
import { describe } from "vitest";
import { STEPS } from "../../life/journeys.ts";
import { live, liveOnThreeNodes } from "../../life/live.ts";
import { SHOPS } from "../../life/shops.ts";
import { ownCluster } from "../lib/clusters.ts";

describe("releases", () => live(SHOPS.otherReleases, STEPS.otherReleases, ownCluster));
describe("files", () => live(SHOPS.otherFiles, STEPS.files, ownCluster));
describe("memory", () => live(SHOPS.memory, STEPS.memory, ownCluster));
describe("nodes", () => liveOnThreeNodes(SHOPS.otherNodes, STEPS.nodes));
