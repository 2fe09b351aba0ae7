/** Installs pinned packages of conda-forge into the cache, with the machine's own micromamba, mamba or conda. */
import { existsSync } from "node:fs";
import { delimiter, join } from "node:path";
import { arch, env, platform } from "node:process";
import { CACHE } from "../paths.ts";
import { run } from "../process.ts";
import { cached } from "./artifact.ts";

/** The quickest first. No script downloads one of them. */
const TOOLS = ["micromamba", "mamba", "conda"];
/** conda-forge lacks some of the packages for other platforms. */
const HAS_PACKAGES = platform === "linux" && arch === "x64";

/** The name of each package, and its exact version. */
export type CondaPackages = Readonly<Record<string, string>>;

const specsOf = (packages: CondaPackages): string[] => Object.entries(packages).map(([name, version]) => `${name}==${version}`);
const pathOf = (packages: CondaPackages): string => `conda/${Object.entries(packages).flat().join("-")}`;

function installedTool(): string | undefined {
  const folders = (env.PATH ?? "").split(delimiter);
  return TOOLS.find((tool) => folders.some((folder) => existsSync(join(folder, tool))));
}

/** Says why this machine cannot get the packages. Returns undefined if it can, or if the cache has them. */
export function condaObstacle(packages: CondaPackages): string | undefined {
  if (existsSync(join(CACHE, pathOf(packages)))) return undefined;
  if (!HAS_PACKAGES) return "the packages of conda-forge need Linux on x86-64";
  return installedTool() === undefined ? `none of ${TOOLS.join(", ")} is on PATH` : undefined;
}

/** Returns a folder with the packages and their libraries. Their programs are in its subfolder `bin`. */
export async function condaPrefix(packages: CondaPackages): Promise<string> {
  const specs = specsOf(packages);
  const obstacle = condaObstacle(packages);
  if (obstacle !== undefined) throw new Error(`cannot install ${specs.join(", ")}: ${obstacle}`);
  return await cached({
    path: pathOf(packages),
    what: `download ${specs.join(", ")} from conda-forge`,
    make: async (target, log) => {
      // Downloads stay beside the target, so that they are removed with it and no other installation shares them.
      const own = { ...env, CONDA_PKGS_DIRS: `${target}-download`, CONDA_REGISTER_ENVS: "false" };
      const create = ["create", "--yes", "--quiet", "--prefix", target, "--override-channels", "--channel", "conda-forge"];
      await run(installedTool() ?? "", [...create, ...specs], { log, env: own });
    },
  });
}
