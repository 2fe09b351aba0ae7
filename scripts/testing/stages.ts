/** The stages of `npm test` in their order, and what each runs at each size. */
import { join } from "node:path";
import { FULL_RUN } from "../../test/full-run.ts";
import { IMAGES } from "../cluster/images/preloaded.ts";
import { HOST_OF_CLUSTER, type Need } from "../cluster/prerequisites.ts";
import { both, program, ROOT, type Run, vitest } from "./stage-runners.ts";

/** Each size contains the one before it. */
export const SIZES = ["quick", "core", "ci", "all"] as const;
export type Size = (typeof SIZES)[number];

export interface Stage {
  readonly what: string;
  readonly limitMinutes: number;
  /** what the stage needs besides Node */
  readonly needs?: readonly Need[];
  /** The name of a later stage. If set, this stage runs in the background, and the named stage waits for it. */
  readonly inBackgroundUntil?: string;
  /** true: in the background, the stage gets only the CPU time that the other stages do not use */
  readonly lowestPriority?: boolean;
  /** What runs from each size on. */
  readonly from: Readonly<Partial<Record<Size, Run>>>;
}

export const runAt = (size: Size, { from }: Stage): Run | undefined =>
  SIZES.slice(0, SIZES.indexOf(size) + 1)
    .map((one) => from[one])
    .findLast((run) => run !== undefined);

/** The files of test/e2e in the core: install, failover and hand-over, adoption, outage. */
const CORE_ON_CLUSTER = ["quickstart", "cli", "failover", "adoption", "total-outage"];
/**
 * CI adds those that guard data or a promise of compatibility, within its time limit: the long replays of the simulator's
 * findings, and `guard-pause`, which runs alone, need `--all`. results/test.json has the duration of each.
 */
const CI_ON_CLUSTER = [
  ...CORE_ON_CLUSTER,
  "admission",
  "adoption-memory",
  "archive",
  "bystanders",
  "crash",
  "crash-way-back",
  "elections",
  "findings/ending-pods",
  "full-cache",
  "handover",
  "life",
  "minority",
  "planned-changes",
  "pool",
  "refused-writes",
  "restart-empty",
  "rights",
  "slow-copies",
];

/** The smaller sizes need only this server image. Each other image would take most of a minute to make. */
const ONE_IMAGE = "docker.io/library/redis:7";
const WITH_ONE_IMAGE = { REDIS_HA_E2E_IMAGES: ONE_IMAGE };
/** The core uses the images that the demo has packed. The first build of the Dockerfile takes minutes. */
const WITH_PACKED_IMAGES = { REDIS_HA_E2E_PROJECT_IMAGES: "packed" };
/** A seed takes about half a second of CPU time. The plans that once broke an invariant are unit tests. */
const SEEDS = { quick: "25", core: "150" } as const;
/** Node keeps compiled code here. Otherwise each thread of the simulator strips the types of hundreds of files anew. */
const WITH_COMPILE_CACHE = { NODE_COMPILE_CACHE: join(ROOT, "node_modules/.cache/node") };
const TSC = "node_modules/typescript/bin/tsc";

const FOR_CLUSTER: readonly Need[] = [...HOST_OF_CLUSTER, "kubernetes"];

const buildParts = (images: readonly string[], ...flags: string[]): Run =>
  program(["scripts/cluster/main.ts", "build", "--project", ...flags, ...images.flatMap((image) => ["--image", image])], true);

const inFull = (project: string): Run => vitest(project, "verbose", [], FULL_RUN);

function onCluster(names: readonly string[], variables: Readonly<Record<string, string>> = {}): Run {
  const paths = names.map((name) => `test/e2e/${name}.test.ts`);
  return vitest("cluster", "verbose", paths, { ...WITH_ONE_IMAGE, ...variables });
}

export const STAGES: Readonly<Record<string, Stage>> = {
  lint: {
    what: "Biome on all files",
    limitMinutes: 5,
    from: { quick: program(["node_modules/@biomejs/biome/bin/biome", "check", "."]) },
  },
  shell: {
    what: "ShellCheck on new shell files",
    limitMinutes: 5,
    needs: ["debian"],
    from: { ci: program(["scripts/testing/shellcheck.ts"]) },
  },
  types: {
    what: "the TypeScript compiler, for the program and for the page",
    limitMinutes: 5,
    from: { quick: both(program([TSC, "--noEmit"]), program([TSC, "--noEmit", "-p", "handlers/page/browser"])) },
  },
  hostile: { what: "servers that misbehave on purpose", limitMinutes: 10, needs: ["debian"], from: { all: inFull("hostile") } },
  // This stage can run beside the others: the simulator has its own clock, so load does not change its results.
  simulation: {
    what: "simulated groups with faults",
    limitMinutes: 40,
    inBackgroundUntil: "parts",
    lowestPriority: true,
    from: {
      quick: program(["test/simulation/main.ts", "--seeds", SEEDS.quick]),
      core: program(["test/simulation/main.ts", "--seeds", SEEDS.core]),
      ci: vitest("simulation", "verbose", ["test/simulation/seeds.test.ts"], { REDIS_HA_SEEDS: SEEDS.core }),
      all: inFull("simulation"),
    },
  },
  unit: {
    what: "unit tests, scenarios",
    limitMinutes: 25,
    from: {
      quick: vitest("unit*", "default", [], { ...WITH_COMPILE_CACHE, REDIS_HA_PLANS: "20" }),
      core: vitest("unit*", "default", [], WITH_COMPILE_CACHE),
      all: vitest("unit*", "default", [], { ...WITH_COMPILE_CACHE, ...FULL_RUN }),
    },
  },
  linux: {
    what: "unit tests that need Linux, a real server or a compiler",
    limitMinutes: 15,
    needs: ["debian"],
    from: { core: vitest("linux", "default"), all: vitest("linux", "default", [], FULL_RUN) },
  },
  // Not in the background: it keeps the disk and a core busy, and real servers beside it would answer late.
  npm: {
    what: "a new clone with npm 9 and npm 10",
    limitMinutes: 15,
    needs: ["debian"],
    from: { all: inFull("npm") },
  },
  monitoring: {
    what: "the alert rules, with promtool",
    limitMinutes: 10,
    needs: ["debian"],
    from: { ci: program(["test/monitoring/main.ts"]) },
  },
  // The next four stages use little CPU, so they run side by side (docs/design/kubernetes.md).
  conformance: {
    what: "the simulator's models compared with real servers",
    limitMinutes: 10,
    needs: ["debian", "conda"],
    inBackgroundUntil: "boot",
    from: { ci: vitest("conformance", "verbose"), all: inFull("conformance") },
  },
  page: {
    what: "the page in a real Chromium",
    limitMinutes: 10,
    needs: ["debian"],
    from: { all: inFull("page") },
  },
  protocol: {
    what: "the protocol of the sentinels, with every supported version",
    limitMinutes: 10,
    needs: ["debian"],
    inBackgroundUntil: "boot",
    from: { ci: vitest("protocol", "verbose"), all: inFull("protocol") },
  },
  process: {
    what: "the guard and the server as processes",
    limitMinutes: 10,
    needs: ["debian"],
    from: { ci: vitest("process", "verbose", ["guard-process"]), all: inFull("process") },
  },
  boot: {
    what: "the boot scripts with real servers",
    limitMinutes: 60,
    needs: ["debian"],
    from: {
      core: vitest("boot", "verbose", ["test/boot/group.test.ts"]),
      ci: vitest("boot", "verbose"),
      all: inFull("boot"),
    },
  },
  archive: {
    what: "the archiver with real servers and real stores",
    limitMinutes: 60,
    needs: ["debian", "conda"],
    from: { ci: vitest("archive", "verbose"), all: inFull("archive") },
  },
  parts: {
    what: "the cluster's programs and images, downloaded or built once for each machine",
    limitMinutes: 40,
    needs: FOR_CLUSTER,
    from: { core: buildParts([ONE_IMAGE], "--packed"), ci: buildParts([ONE_IMAGE]), all: buildParts(IMAGES) },
  },
  kubectl: {
    what: "manifests, as the real kubectl reads them",
    limitMinutes: 20,
    needs: ["debian", "kubernetes"],
    from: { ci: vitest("kubectl", "default"), all: inFull("kubectl") },
  },
  install: {
    what: "the upgrade from earlier releases, and the npm package",
    limitMinutes: 30,
    needs: FOR_CLUSTER,
    from: {
      ci: vitest("install", "verbose", ["test/install/upgrade.test.ts"], WITH_ONE_IMAGE),
      all: inFull("install"),
    },
  },
  life: { what: "three applications live through a year", limitMinutes: 120, needs: FOR_CLUSTER, from: { all: inFull("life") } },
  cluster: {
    what: "groups on a real Kubernetes cluster",
    limitMinutes: 480,
    needs: FOR_CLUSTER,
    from: { core: onCluster(CORE_ON_CLUSTER, WITH_PACKED_IMAGES), ci: onCluster(CI_ON_CLUSTER), all: inFull("cluster") },
  },
};
