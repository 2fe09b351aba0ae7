/** `redis-ha images`: prints the commands that build the two images from the files of this installation. */
import { existsSync, realpathSync } from "node:fs";
import { dirname, join } from "node:path";
import { arch } from "node:process";
import { Command, InvalidArgumentError, Option } from "commander";
import { EXIT, Problem, runCommand } from "../exit.ts";
import { print } from "../terminal.ts";
import { VERSION } from "../version.ts";

interface Flags {
  registry?: string;
  tool: string;
  platform?: string;
  nodeAgent?: boolean;
  json?: boolean;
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

const DOCKERFILE = join("docker", "Dockerfile");
/** The platforms for which the Dockerfile pins Node. */
const PLATFORMS = ["linux/amd64", "linux/arm64"];
/** The registry in the manifests. Images with its name can only be loaded into the nodes. */
const NO_REGISTRY = "registry.invalid";
const ARM_NOTE =
  "This machine builds arm64 images, which x86 nodes cannot run. For those, add --platform linux/amd64 to redis-ha images.";

export function imagesCommand(): Command {
  return new Command("images")
    .description("print the commands that build the two images of redis-ha and install them")
    .option("--registry <host/path>", "push the images there (default: you load them into the nodes)", registryOf)
    .addOption(new Option("--tool <tool>", "the program that builds").choices(["docker", "podman", "buildah"]).default("docker"))
    .addOption(new Option("--platform <platform>", "the nodes' platform, if it is not this machine's").choices(PLATFORMS))
    .option("--node-agent", "also install the node agent, which runs in the image redis-ha")
    .option("--json", "print JSON")
    .action((flags: Flags) =>
      runCommand(async () => {
        const plan = planImages(findContext(), flags, arch);
        print(flags.json === true ? JSON.stringify(plan, null, 2) : imageScript(plan));
        return EXIT.ok;
      }),
    );
}

function registryOf(text: string): string {
  const registry = text.toLowerCase().replace(/\/$/, "");
  if (/^[a-z\d][a-z\d.-]*(:\d+)?(\/[a-z\d][\w.-]*)*$/.test(registry)) return registry;
  throw new InvalidArgumentError("use HOST[:PORT][/PATH], for example registry.example.org/team.");
}

/** The bundle is in dist/ of a package or a checkout. This source file is one folder deeper. */
function findContext(): string {
  const above = dirname(dirname(realpathSync(import.meta.filename)));
  const context = [above, dirname(above)].find((folder) => existsSync(join(folder, DOCKERFILE)));
  if (context !== undefined) return context;
  throw new Problem(
    "this program has no Dockerfile beside it. The executable of a release knows its images: run redis-ha install. To build your own images, install the npm package, or run the program in a checkout",
  );
}

/**
 * Returns the commands that lead from the files in `context` to an installation.
 * @param architecture that of the machine that builds
 */
export function planImages(
  context: string,
  { registry, tool, platform, nodeAgent }: Omit<Flags, "json">,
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
const lineOf = (words: readonly string[]): string =>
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
