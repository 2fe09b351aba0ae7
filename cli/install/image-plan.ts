/** The commands that build the two images, and bring them to the nodes. */
import { join } from "node:path";
import type { Node } from "../../kube/types.ts";
import { lineOf } from "../../model/text/shell.ts";
import { Problem } from "../exit.ts";
import { VERSION } from "../version.ts";
import { NO_REGISTRY } from "./kept-images.ts";
import { type SharedFlags, sharedWords } from "./shared-options.ts";

export interface ImageFlags extends SharedFlags {
  registry?: string;
  tool: string;
  platform?: string;
  nodeAgent?: boolean;
  /** false: the nodes use the images of this machine */
  load?: boolean;
}

export interface ImagePlan {
  /** the folder from which the images are built */
  readonly context: string;
  readonly images: { readonly server: string; readonly boot: string };
  /** the words of each command, in order */
  readonly build: readonly (readonly string[])[];
  readonly push: readonly (readonly string[])[];
  readonly install: readonly string[];
  /** what to know before running the commands */
  readonly notes: readonly string[];
}

export const DOCKERFILE = join("docker", "Dockerfile");
/** The platforms for which the Dockerfile pins Node. */
export const PLATFORMS = ["linux/amd64", "linux/arm64"];
const ARM_NOTE =
  "This machine builds arm64 images, which x86 nodes cannot run. For those, add --platform linux/amd64 to redis-ha images.";

/**
 * Returns the commands that lead from the files in `context` to an installation.
 * @param architecture that of the machine that builds
 */
export function planImages(context: string, flags: ImageFlags, architecture: NodeJS.Architecture): ImagePlan {
  const { registry, tool, platform, nodeAgent } = flags;
  const nameOf = (target: string): string => `${registry ?? NO_REGISTRY}/${target}:${VERSION}`;
  const images = { server: nameOf("redis-ha"), boot: nameOf("redis-ha-boot") };
  const dockerfile = join(context, DOCKERFILE);
  // Without a registry the cluster is local, and has this machine's architecture.
  const mayNotFitNodes = architecture === "arm64" && registry !== undefined && platform === undefined;
  return {
    context,
    images,
    build: ["redis-ha", "redis-ha-boot"].map((target) => [
      tool,
      "build",
      ...(platform === undefined ? [] : ["--platform", platform]),
      "--file",
      dockerfile,
      "--target",
      target,
      "--tag",
      nameOf(target),
      context,
    ]),
    push: registry === undefined ? [] : Object.values(images).map((image) => [tool, "push", image]),
    install: [
      "redis-ha",
      "install",
      "--image",
      images.server,
      "--boot-image",
      images.boot,
      ...(nodeAgent ? ["--node-agent"] : []),
      ...sharedWords(flags),
    ],
    notes: mayNotFitNodes ? [ARM_NOTE] : [],
  };
}

export function imageScript({ images, build, push, install, notes }: ImagePlan): string[] {
  const both = `${images.server} ${images.boot}`;
  const load = [
    "# Load both images into the nodes, or run redis-ha images --registry HOST/PATH to push them:",
    `#   kind load docker-image ${both}`,
    `#   minikube image load ${both}`,
    `#   k3d image import ${both}`,
  ];
  return [
    ...notes.map((note) => `# ${note}`),
    ...build.map(lineOf),
    ...(push.length === 0 ? load : push.map(lineOf)),
    lineOf(install),
  ];
}

/** Kubernetes sets taints of this prefix for a node's condition, such as a cordon. They pass. */
const OF_CONDITION = "node.kubernetes.io/";

const takesAnyPod = ({ spec }: Node): boolean =>
  (spec?.taints ?? []).every(({ key, effect }) => effect === "PreferNoSchedule" || key.startsWith(OF_CONDITION));

const platformsOf = (nodes: readonly Node[]): string[] =>
  PLATFORMS.filter((platform) =>
    nodes.some(({ status }) => platform === `${status?.nodeInfo?.operatingSystem}/${status?.nodeInfo?.architecture}`),
  );

/** @throws Problem unless one build fits all Linux nodes on which the pods of redis-ha can run */
export function platformOf(nodes: readonly Node[]): string {
  const usable = nodes.filter(takesAnyPod);
  if (usable.length === 0)
    throw new Problem(
      "no node is without a taint, so the platform of the nodes that will run redis-ha is not known: add --platform",
    );
  const found = platformsOf(usable);
  const [only] = found;
  if (only !== undefined && found.length === 1) return only;
  throw new Problem(
    `the cluster has nodes of ${only === undefined ? "none" : "both"} of ${PLATFORMS.join(" and ")}: choose one with --platform, or push a release, which has both (docs/install.md#build-a-release)`,
  );
}

/** A group or the node agent can tolerate a taint, and so reach a node that did not count for the platform. */
export const unfitNodeNotes = (nodes: readonly Node[], platform: string): string[] =>
  platformsOf(nodes)
    .filter((other) => other !== platform)
    .map(
      (other) =>
        `the images are for ${platform}, so no group and no node agent can run on the nodes of ${other} (docs/install.md has both)`,
    );
