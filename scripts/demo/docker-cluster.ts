/** Gets the demo's cluster from kind or minikube, which run it in Docker. */
import { mkdirSync } from "node:fs";
import { join } from "node:path";
import { env } from "node:process";
import { release } from "../bundle/for-image.ts";
import { dockerAnswers, projectImageName } from "../cluster/images/project.ts";
import { CACHE, PROJECT } from "../cluster/paths.ts";
import { run, succeeds } from "../cluster/process.ts";
import { step } from "../cluster/progress.ts";
import { connectK8s, install } from "../driver/k8s.ts";
import type { DemoCluster, Way } from "./ways.ts";

type Tool = "kind" | "minikube";

/**
 * Returns the kubeconfig context, and the arguments with which the tool starts the cluster, loads an image and removes
 * the cluster. The `start` arguments also work if the cluster already exists.
 */
async function commandsOf(
  tool: Tool,
  name: string,
): Promise<{ context: string } & Record<"start" | "load" | "remove", string[]>> {
  if (tool === "minikube") {
    const profile = `--profile=${name}`;
    const start = ["start", "--driver=docker", profile];
    return { context: name, start, load: ["image", "load", profile], remove: ["delete", profile] };
  }
  const named = `--name=${name}`;
  const exists = (await run(tool, ["get", "clusters"])).stdout.split("\n").includes(name);
  const start = exists ? ["export", "kubeconfig", named] : ["create", "cluster", "--wait=120s", named];
  return { context: `kind-${name}`, start, load: ["load", "docker-image", named], remove: ["delete", "cluster", named] };
}

/**
 * Returns the `Way` (ways.ts) that gets a cluster from `tool`. The cluster's name gets the prefix "redis-ha-", so that
 * the demo does not remove a cluster of the user.
 */
export function dockerCluster(tool: Tool, name: string): Way {
  return {
    name: tool,
    check: async () => {
      if (!(await succeeds(tool, ["version"]))) return { why: "it is not installed" };
      if (!(await dockerAnswers())) return { why: "no Docker engine answers" };
      if (!(await succeeds("kubectl", ["version", "--client"]))) return { why: "kubectl is not installed" };
      if (tool === "minikube" && process.getuid?.() === 0) return { why: "it refuses to use Docker as root" };
      return { why: "it is installed, and a Docker engine answers", start: () => start(tool, `redis-ha-${name}`) };
    },
  };
}

async function start(tool: Tool, name: string): Promise<DemoCluster> {
  // Use a separate kubeconfig. kind and minikube would otherwise change the user's current context.
  const kubeconfig = join(CACHE, `${tool}-${name}.kubeconfig`);
  mkdirSync(CACHE, { recursive: true });
  env.KUBECONFIG = kubeconfig;
  const commands = await commandsOf(tool, name);
  const call = async (args: readonly string[]): Promise<void> => {
    await step([tool, ...args].join(" "), () => run(tool, args));
  };
  await call(commands.start);
  const k8s = connectK8s({ context: commands.context });
  return {
    k8s,
    kubeconfig,
    install: async () => {
      await release();
      for (const target of ["redis-ha", "redis-ha-boot"]) {
        const image = projectImageName(target);
        const build = ["build", "--file=docker/Dockerfile", `--target=${target}`, `--tag=${image}`, "."];
        await step(`build the image ${image}`, () => run("docker", build, { cwd: PROJECT }));
        await call([...commands.load, image]);
      }
      await install(k8s);
    },
    remove: () => call(commands.remove),
    removeText: [tool, ...commands.remove].join(" "),
  };
}
