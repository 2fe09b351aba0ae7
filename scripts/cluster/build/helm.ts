import { mkdirSync, rmSync } from "node:fs";
import { join } from "node:path";
import { HELM } from "../versions.ts";
import { cached } from "./artifact.ts";
import { condaObstacle, condaPrefix } from "./conda.ts";
import { go, goBuild } from "./go.ts";

/** Returns the path of Helm: from conda-forge if this machine can get its packages, otherwise compiled. */
export async function buildHelm(major: keyof typeof HELM = 4): Promise<string> {
  const packages = { "kubernetes-helm": HELM[major] };
  if (condaObstacle(packages) === undefined) return join(await condaPrefix(packages), "bin", "helm");
  return await compileHelm(`helm.sh/helm/v${major}/cmd/helm`, HELM[major]);
}

/** `go install` cannot be used: it refuses modules with `replace` directives. */
async function compileHelm(goPackage: string, version: string): Promise<string> {
  return await cached({
    path: `bin/helm-${version}`,
    what: `build helm ${version} (the first time: about 2 minutes on 2 cores)`,
    make: async (target, log) => {
      const source = `${target}-source`;
      rmSync(source, { recursive: true, force: true });
      mkdirSync(source, { recursive: true });
      await go(["mod", "init", "redis-ha.test/helm"], { cwd: source, log });
      await go(["get", `${goPackage}@v${version}`], { cwd: source, log });
      await goBuild([goPackage], target, { cwd: source, log });
      rmSync(source, { recursive: true });
    },
  });
}
