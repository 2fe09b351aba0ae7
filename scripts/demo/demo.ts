/** `npm run demo` gets a real Kubernetes cluster, installs redis-ha from its manifests, and runs the steps of story.ts there. */
import { writeFileSync } from "node:fs";
import { argv, exit, stderr } from "node:process";
import { Command, Option } from "commander";
import { isNotFound } from "../../kube/error.ts";
import { messageOf } from "../../model/text/error.ts";
import { step } from "../cluster/progress.ts";
import { type K8s, SYSTEM } from "../driver/k8s.ts";
import { removeNamespace } from "../driver/lost-namespace.ts";
import { waitUntil } from "../driver/wait.ts";
import { dockerCluster } from "./docker-cluster.ts";
import { fromCache, fromDownload, fromPackages, fromSource } from "./local-cluster.ts";
import { namedCluster } from "./named-cluster.ts";
import { command, green, headline, line } from "./output.ts";
import { servePage } from "./page.ts";
import { tellStory } from "./story.ts";
import { type DemoCluster, startFirst, type Way } from "./ways.ts";

interface Options {
  json?: string;
  context?: string;
  way?: string;
  name: string;
  all: boolean;
  down: boolean;
}

const NAMESPACE = "redis-ha-demo";
const WAYS = waysFor({ name: "" })
  .map(({ name }) => name)
  .filter((name) => name !== "context");

new Command("npm run demo --")
  .description("Shows on a real Kubernetes cluster what redis-ha does")
  .option("--all", "also show a backup, the archive, and the loss of a node", false)
  .option("--json <file>", "write the numbers to this file")
  .option("--context <name>", "use your own cluster: a context of your kubeconfig (default: a new cluster on this machine)")
  .addOption(new Option("--way <way>", "how to start the cluster (default: the quickest way)").choices(WAYS).conflicts("context"))
  .option("--name <name>", "the name of the new cluster on this machine", "demo")
  .option("--down", "remove everything at the end", false)
  .action(demo)
  .parseAsync(argv)
  .catch((error: unknown) => {
    stderr.write(`demo: ${messageOf(error)}\n`);
    exit(1);
  });

/** The ways to get a cluster, the quickest first. */
function waysFor({ context, name }: Pick<Options, "context" | "name">): Way[] {
  return [
    namedCluster(context, NAMESPACE),
    fromCache(name),
    fromPackages(name),
    dockerCluster("kind", name),
    dockerCluster("minikube", name),
    fromDownload(name),
    fromSource(name),
  ];
}

async function demo(options: Options): Promise<void> {
  headline("1. A cluster, in the quickest way that this machine offers");
  const ways = waysFor(options).filter(({ name }) => name === (options.way ?? name));
  const cluster = await startFirst(ways, line);
  const { k8s } = cluster;
  try {
    headline("2. redis-ha, once for each cluster");
    command("kubectl apply -k manifests/overlays/default");
    const hadNamespace = await removeLastDemo(k8s);
    await step("install redis-ha", () => cluster.install());
    if (hadNamespace) await step("remove the last demo's Redis", () => untilRemoved(k8s));
    await createNamespace(k8s);
    const result = await tellStory(k8s, NAMESPACE, options.all);
    if (options.json !== undefined) writeFileSync(options.json, `${JSON.stringify(result, null, 2)}\n`);
    if (options.down) await cluster.remove();
    else printNextSteps(cluster);
    headline("The status page");
    if (options.down) line("run the demo without --down to open the page");
    else line(`${green(`${await servePage(k8s.where, NAMESPACE)}#/${NAMESPACE}/cache`)}  (served until you remove the demo)`);
  } finally {
    k8s.close();
  }
}

/** Begins to remove the namespace of an earlier run, and returns whether there was one. */
async function removeLastDemo(k8s: K8s): Promise<boolean> {
  try {
    await k8s.kube.get(`/api/v1/namespaces/${NAMESPACE}`);
    await removeNamespace(k8s, NAMESPACE);
    return true;
  } catch (error) {
    if (isNotFound(error)) return false;
    throw error;
  }
}

async function untilRemoved(k8s: K8s): Promise<void> {
  await k8s.kubectl(["delete", "namespace", NAMESPACE, "--ignore-not-found", "--timeout=100s"]);
}

async function createNamespace(k8s: K8s): Promise<void> {
  await k8s.kube.create("/api/v1/namespaces", { metadata: { name: NAMESPACE } });
  await waitUntil("the namespace's service account", 10_000, async () => {
    await k8s.kube.get(`/api/v1/namespaces/${NAMESPACE}/serviceaccounts/default`);
  });
}

function printNextSteps({ k8s, kubeconfig, removeText }: DemoCluster): void {
  const kubectl = k8s.kubectlText;
  headline("Look around (the cluster keeps running)");
  if (kubeconfig !== undefined) line(`export KUBECONFIG=${kubeconfig}`);
  line(`${kubectl} -n ${NAMESPACE} get pods -L redis-ha.io/role`);
  line(`${kubectl} -n ${NAMESPACE} describe service cache   # the Events`);
  line(`${kubectl} -n ${NAMESPACE} annotate service cache redis-ha.io/handover=any`);
  line(`${kubectl} -n ${SYSTEM} logs -l app.kubernetes.io/name=redis-ha`);
  line(`${removeText}   # removes everything`);
}
