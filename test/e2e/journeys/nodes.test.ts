/** What happens to the cluster itself. To survive the loss of a node, a group needs three (test/life/README.md). */
import { STEPS } from "../../life/journeys.ts";
import { liveOnThreeNodes } from "../../life/live.ts";
import { SHOPS } from "../../life/shops.ts";

liveOnThreeNodes(SHOPS.nodes, STEPS.nodes);
