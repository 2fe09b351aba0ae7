/** The commands that build the two images, and bring them to the nodes. */
import { join } from "node:path";
import type { Node } from "../../kube/types.ts";
import { Problem } from "../exit.ts";
import { VERSION } from "../version.ts";

export interface ImageFlags {
  registry?: string;
  tool: string;
  platform?: string;
  nodeAgent?: boolean;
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
/** The registry in the manifests. Images with its name can only be loaded into the nodes. */
const NO_REGISTRY = "registry.invalid";
const ARM_NOTE =
  "This machine builds arm64 images, which x86 nodes cannot run. For those, add --platform linux/amd64 to redis-ha images.";

/**
 * Returns the commands that lead from the files in `context` to an installation.
 * @param architecture that of the machine that builds
 */
export function planImages(
  context: string,
  { registry, tool, platform, nodeAgent }: ImageFlags,
  architecture: NodeJS.Architecture,
): ImagePlan {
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
    ],
    notes: mayNotFitNodes ? [ARM_NOTE] : [],
  };
}

/** Unlike model/text/shell.ts, this quotes every word: the folder is the user's own, and may contain spaces. */
export const lineOf = (words: readonly string[]): string =>
  words.map((word) => (/^[\w./:@=-]+$/.test(word) ? word : `'${word.replaceAll("'", "'\\''")}'`)).join(" ");

export function imageScript({ images, build, push, install, notes }: ImagePlan): string[] {
  const both = `${images.server} ${images.boot}`;
  const load = [
    "# Load both images into the nodes, or run redis-ha images --registry HOST/PATH to push them:",
    `#   kind load docker-image ${both}`,
    `#   minikube image load ${both}`,
  ];
  return [
    ...notes.map((note) => `# ${note}`),
    ...build.map(lineOf),
    ...(push.length === 0 ? load : push.map(lineOf)),
    lineOf(install),
  ];
}

/** The command that loads an image archive into the nodes. Unlike the name of a context, the nodes say who made them. */
export function loaderOf([node]: readonly Node[]): string[] {
  const kind = /^kind:\/\/[^/]+\/([^/]+)\//.exec(node?.spec?.providerID ?? "")?.[1];
  if (kind !== undefined) return ["kind", "load", "image-archive", `--name=${kind}`];
  const minikube = node?.metadata?.labels?.["minikube.k8s.io/name"];
  if (minikube !== undefined) return ["minikube", "image", "load", `--profile=${minikube}`];
  throw new Problem("this cluster is neither kind nor minikube, so its nodes must pull the images: add --registry HOST/PATH");
}

/** Goes through a file, because kind and minikube do not look into the storage of every tool. */
export function loadCommands(tool: string, loader: readonly string[], image: string, file: string): string[][] {
  const save = tool === "buildah" ? ["push", image, `docker-archive:${file}:${image}`] : ["save", "--output", file, image];
  return [
    [tool, ...save],
    [...loader, file],
  ];
}

/** @throws Problem unless one build fits all Linux nodes */
export function platformOf(nodes: readonly Node[]): string {
  const all = nodes.map(({ status }) => `${status?.nodeInfo?.operatingSystem}/${status?.nodeInfo?.architecture}`);
  const found = PLATFORMS.filter((platform) => all.includes(platform));
  const [only] = found;
  if (only !== undefined && found.length === 1) return only;
  throw new Problem(
    `the cluster has nodes of ${only === undefined ? "none" : "both"} of ${PLATFORMS.join(" and ")}: choose one with --platform, or push a release, which has both (docs/release.md)`,
  );
}
