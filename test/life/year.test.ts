/** `npm run suite -- life`: three ordinary applications live through a year (README.md). */
import { afterAll, beforeAll } from "vitest";
import { installFromSources } from "../../scripts/driver/k8s.ts";
import { build } from "../clients/programs.ts";
import { downloadArgoCd } from "../e2e/lib/argo-cd.ts";
import { emptyCluster, type OwnCluster } from "../install/lib/own-cluster.ts";
import { CACHE, QUEUE, SESSIONS } from "./applications.ts";
import { installDnsCache } from "./dns-cache.ts";
import { live } from "./live.ts";
import { NODES } from "./nodes.ts";
import { YEAR } from "./steps.ts";

const APPLICATIONS = [CACHE, QUEUE, SESSIONS];

await Promise.all([downloadArgoCd(), installDnsCache(), build("node-redis")]);

let cluster: OwnCluster;

beforeAll(async () => {
  cluster = await emptyCluster("life", { nodes: NODES.length, images: APPLICATIONS.flatMap(({ images }) => images) });
  await installFromSources(cluster.k8s, cluster.name);
});

afterAll(async () => await cluster?.remove());

live(APPLICATIONS, YEAR, () => cluster.name);
