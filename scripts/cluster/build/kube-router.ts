import { join } from "node:path";
import { KUBE_ROUTER } from "../versions.ts";
import { cached } from "./artifact.ts";
import { installPackage } from "./debian.ts";
import { goInstall, UNOPTIMIZED } from "./go.ts";

/** Builds kube-router, whose controller also enforces the NetworkPolicies of k3s. Returns the path of the program. */
export async function buildKubeRouter(): Promise<string> {
  await installPackage("ipset", "/sbin/ipset");
  const folder = await cached({
    path: `bin/kube-router-${KUBE_ROUTER}`,
    what: `build kube-router ${KUBE_ROUTER} (the first time: a few minutes on 2 cores)`,
    make: async (target, log) =>
      await goInstall(["github.com/cloudnativelabs/kube-router/v2/cmd/kube-router"], KUBE_ROUTER, target, {
        log,
        buildFlags: UNOPTIMIZED,
      }),
  });
  return join(folder, "kube-router");
}
