/** `redis-ha images`: prints or runs the commands that build the two images from the files of this installation. */
import { existsSync, realpathSync } from "node:fs";
import { dirname, join } from "node:path";
import { arch } from "node:process";
import { Command, InvalidArgumentError, Option } from "commander";
import { Problem, runCommand } from "../exit.ts";
import { allNamespacesOption, namespaceOption } from "../global-flags.ts";
import { type TargetFlags, withCluster } from "../target.ts";
import { print } from "../terminal.ts";
import { buildAndInstall } from "./build-and-install.ts";
import { DOCKERFILE, type ImageFlags, imageScript, PLATFORMS, planImages } from "./image-plan.ts";
import { sharedOptions } from "./shared-options.ts";

type Flags = ImageFlags & TargetFlags & { run?: boolean; json?: boolean };

export function imagesCommand(): Command {
  // An alias such as `redis-ha -n shop` works for this command too.
  const command = new Command("images").addOption(namespaceOption().hideHelp()).addOption(allNamespacesOption().hideHelp());
  for (const option of sharedOptions()) command.addOption(option);
  return withCluster(command)
    .addOption(
      new Option("--run", "run the commands; without --registry, load the images into a local cluster").conflicts("json"),
    )
    .option("--registry <host/path>", "push the images there (default: they are loaded into the nodes)", registryOf)
    .addOption(new Option("--tool <tool>", "the program that builds").choices(["docker", "podman", "buildah"]).default("docker"))
    .addOption(new Option("--platform <platform>", "the nodes' platform, if it is not this machine's").choices(PLATFORMS))
    .addOption(new Option("--no-load", "skip loading, if the nodes share this machine's images").conflicts("registry"))
    .option("--node-agent", "also install the node agent")
    .option("--json", "print JSON")
    .action((flags: Flags) =>
      runCommand(async () => {
        if (flags.run === true) return await buildAndInstall(findContext(), flags);
        const plan = planImages(findContext(), flags, arch);
        print(flags.json === true ? JSON.stringify(plan, null, 2) : imageScript(plan));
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
