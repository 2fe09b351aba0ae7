/** The stages of `npm test` in their order, and what each runs at each size. */
import { globSync } from "node:fs";
import { join } from "node:path";
import { BEFORE_RELEASE } from "../../test/e2e/before-release.ts";
import { HOST_OF_CLUSTER, type Need } from "../cluster/prerequisites.ts";
import { both, program, ROOT, type Run, vitest } from "./stage-runners.ts";

/** `npm run check`, `npm test` and `npm test -- --all`. Each size contains the one before it. */
export const SIZES = ["quick", "core", "all"] as const;
export type Size = (typeof SIZES)[number];

export interface Stage {
  readonly what: string;
  readonly limitMinutes: number;
  /** what the stage needs besides Node */
  readonly needs?: readonly Need[];
  /** The name of a later stage, or "the end". If set, this stage runs in the background, and the named stage waits for it. */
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
/** Every file of test/e2e that does not wait for a release. */
const ALL_ON_CLUSTER = globSync("**/*.test.ts", { cwd: join(ROOT, "test/e2e") })
  .map((file) => file.slice(0, -".test.ts".length))
  .filter((name) => !BEFORE_RELEASE.includes(name));

/** The nodes start with only this server image. Each other one takes most of a minute to make, so a test loads it itself. */
const ONE_IMAGE = "docker.io/library/redis:7";
const WITH_ONE_IMAGE = { REDIS_HA_E2E_IMAGES: ONE_IMAGE };
/** The core uses the images that the demo has packed. The first build of the Dockerfile takes minutes. */
const WITH_PACKED_IMAGES = { REDIS_HA_E2E_PROJECT_IMAGES: "packed" };
/** A seed takes about half a second of CPU time. */
const SEEDS = { quick: "25", core: "100" } as const;
/** Node keeps compiled code here. Otherwise each thread of the simulator strips the types of hundreds of files anew. */
const WITH_COMPILE_CACHE = { NODE_COMPILE_CACHE: join(ROOT, "node_modules/.cache/node") };
const TSC = "node_modules/typescript/bin/tsc";

const FOR_CLUSTER: readonly Need[] = [...HOST_OF_CLUSTER, "kubernetes"];

const buildParts = (...flags: string[]): Run =>
  program(["scripts/cluster/main.ts", "build", "--project", ...flags, "--image", ONE_IMAGE], true);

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
    from: { all: program(["scripts/testing/shellcheck.ts"]) },
  },
  types: {
    what: "the TypeScript compiler, for the program and for the page",
    limitMinutes: 5,
    from: { quick: both(program([TSC, "--noEmit"]), program([TSC, "--noEmit", "-p", "handlers/page/browser"])) },
  },
  unit: {
    what: "unit tests, scenarios",
    limitMinutes: 25,
    from: {
      quick: vitest("unit*", "default", [], WITH_COMPILE_CACHE),
      all: vitest("*unit*", "default", [], WITH_COMPILE_CACHE),
    },
  },
  // The simulator has its own clock, so load does not change its results. It gets the CPU time that real servers leave,
  // much of it during the journeys, which wait for rollouts.
  simulation: {
    what: "simulated groups with faults",
    limitMinutes: 80,
    inBackgroundUntil: "the end",
    lowestPriority: true,
    from: {
      quick: program(["test/simulation/main.ts", "--seeds", SEEDS.quick]),
      core: program(["test/simulation/main.ts", "--seeds", SEEDS.core]),
      all: vitest("simulation", "default", [], WITH_COMPILE_CACHE),
    },
  },
  // The next four stages mostly wait, so the first two run beside the others.
  conformance: {
    what: "the simulator's models compared with real servers",
    limitMinutes: 10,
    needs: ["debian", "conda"],
    inBackgroundUntil: "boot",
    from: { all: vitest("conformance", "verbose") },
  },
  protocol: {
    what: "the protocol of the sentinels, with every supported version",
    limitMinutes: 10,
    needs: ["debian"],
    inBackgroundUntil: "boot",
    from: { all: vitest("protocol", "verbose") },
  },
  process: {
    what: "the guard and the server as processes",
    limitMinutes: 10,
    needs: ["debian"],
    from: { all: vitest("process", "verbose") },
  },
  linux: {
    what: "unit tests that need Linux, a real server or a compiler",
    limitMinutes: 15,
    needs: ["debian"],
    from: { core: vitest("linux", "default") },
  },
  boot: {
    what: "the boot scripts with real servers",
    limitMinutes: 40,
    needs: ["debian"],
    from: { core: vitest("boot", "verbose", ["test/boot/group.test.ts"]), all: vitest("boot", "verbose") },
  },
  page: {
    what: "the page in a real Chromium",
    limitMinutes: 10,
    needs: ["debian"],
    from: { all: vitest("page", "verbose") },
  },
  archive: {
    what: "the archiver with real servers and real stores",
    limitMinutes: 30,
    needs: ["debian", "conda"],
    from: { all: vitest("archive", "verbose") },
  },
  parts: {
    what: "the cluster's programs and images, downloaded or built once for each machine",
    limitMinutes: 40,
    needs: FOR_CLUSTER,
    from: { core: buildParts("--packed"), all: buildParts() },
  },
  // Its one cluster mostly waits for roll-outs, so the stages up to `cluster` run beside it. They do not mind late answers.
  install: {
    what: "the upgrade from the last release",
    limitMinutes: 30,
    needs: FOR_CLUSTER,
    inBackgroundUntil: "cluster",
    from: { all: vitest("install", "verbose", ["test/install/upgrade.test.ts"], WITH_ONE_IMAGE) },
  },
  monitoring: {
    what: "the alert rules, with promtool",
    limitMinutes: 10,
    needs: ["debian"],
    from: { all: program(["test/monitoring/main.ts"]) },
  },
  kubectl: {
    what: "manifests, as the real kubectl reads them",
    limitMinutes: 20,
    needs: ["debian", "kubernetes"],
    from: { all: vitest("kubectl", "default") },
  },
  cluster: {
    what: "groups on a real Kubernetes cluster",
    limitMinutes: 75,
    needs: FOR_CLUSTER,
    from: { core: onCluster(CORE_ON_CLUSTER, WITH_PACKED_IMAGES), all: onCluster(ALL_ON_CLUSTER) },
  },
};
