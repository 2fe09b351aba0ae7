import { mkdirSync } from "node:fs";
import { BUILDKIT } from "../versions.ts";
import { cached } from "./artifact.ts";
import { go, goBuild, UNOPTIMIZED } from "./go.ts";

/** Builds BuildKit, the builder behind `docker build`. Returns the folder with buildkitd and buildctl. */
export async function buildBuildKit(): Promise<string> {
  return await cached({
    path: `bin/buildkit-${BUILDKIT}`,
    what: `build BuildKit ${BUILDKIT} (the first time: a few minutes on 2 cores)`,
    make: async (target, log) => {
      mkdirSync(target);
      // Build inside the module, because `go install` refuses a module whose go.mod excludes versions.
      const { stdout } = await go(["mod", "download", "-json", `github.com/moby/buildkit@v${BUILDKIT}`], { log });
      const { Dir: cwd } = JSON.parse(stdout) as { Dir: string };
      await goBuild(["./cmd/buildkitd", "./cmd/buildctl"], target, { cwd, log, buildFlags: UNOPTIMIZED });
    },
  });
}
