/** `redis-ha install`: applies the manifests of this version and waits until all replicas are ready. */

import { setTimeout as sleep } from "node:timers/promises";
import { Command, InvalidArgumentError, Option } from "commander";
import { isNotFound } from "../../kube/error.ts";
import { PATH } from "../../kube/paths.ts";
import type { Deployment, MutatingWebhookConfiguration } from "../../kube/types.ts";
import { DEPLOYMENT, SYSTEM_NAMESPACE, WEBHOOK_CONFIGURATION } from "../../model/names.ts";
import { EXIT, Problem, runCommand } from "../exit.ts";
import { onCluster, requireUsualPlace, type Target, type TargetFlags, withCluster } from "../target.ts";
import { colorsFor, print, progress } from "../terminal.ts";
import { VERSION } from "../version.ts";
import { wholeNumber } from "../whole-number.ts";
import { asYaml, CLUSTER_WIDE_BINDING, manifests, pathOf } from "./manifests.ts";
import { untilNotGoing } from "./namespace.ts";

interface Flags extends TargetFlags {
  image?: string;
  bootImage?: string;
  onlyNamespaces?: string[];
  allNamespaces?: boolean;
  dryRun?: boolean;
  timeout: number;
}

/** The field manager of server-side apply. */
const FIELD_MANAGER = "redis-ha-install";

export function installCommand(): Command {
  return withCluster(new Command("install"))
    .description("install redis-ha into the cluster, or bring it to this version")
    .option("--image <image>", "image of redis-ha in your registry")
    .option("--boot-image <image>", "image of the injected init container in your registry")
    .option(
      "--only-namespaces <names>",
      "allow groups only in these namespaces, such as a,b (default: as installed, else all)",
      namespaces,
    )
    .addOption(new Option("--all-namespaces", "allow groups in all namespaces again").conflicts("onlyNamespaces"))
    .option("--dry-run", "print the manifests: redis-ha install --dry-run | kubectl apply -f -")
    .option("--timeout <seconds>", "how long to wait until redis-ha is ready", wholeNumber, 120)
    .action((flags: Flags) =>
      runCommand(async () => {
        requireUsualPlace(flags);
        if (flags.dryRun === true) print(asYaml(manifests(flags)).trimEnd());
        else await onCluster(flags, async (target) => await install(target, flags));
        return EXIT.ok;
      }),
    );
}

function namespaces(text: string): string[] {
  const names = text.split(",");
  if (!names.every((name) => /^[a-z0-9-]{1,63}$/.test(name)))
    throw new InvalidArgumentError("give names of namespaces, separated by commas.");
  if (names.includes(SYSTEM_NAMESPACE)) throw new InvalidArgumentError(`groups cannot run in ${SYSTEM_NAMESPACE}.`);
  return names;
}

/** Whether redis-ha is installed without its cluster-wide binding. An upgrade must not widen its rights. */
async function isLimited({ kube }: Target): Promise<boolean> {
  const exists = (path: string): Promise<boolean> =>
    kube.get(path).then(
      () => true,
      (error: unknown) => (isNotFound(error) ? false : Promise.reject(error)),
    );
  return (
    (await exists(pathOf({ ...CLUSTER_WIDE_BINDING, kind: "ClusterRole" }))) && !(await exists(pathOf(CLUSTER_WIDE_BINDING)))
  );
}

async function install(target: Target, flags: Flags): Promise<void> {
  const timeoutS = flags.timeout;
  await untilNotGoing(target.kube, timeoutS * 1000);
  const onlyNamespaces = flags.onlyNamespaces ?? (flags.allNamespaces !== true && (await isLimited(target)) ? [] : undefined);
  for (const object of manifests({ ...flags, onlyNamespaces })) {
    await target.kube.request({
      method: "PATCH",
      path: pathOf(object),
      query: { fieldManager: FIELD_MANAGER, force: true },
      contentType: "application/apply-patch+yaml",
      body: object,
    });
    print(`  ${object.kind} ${object.metadata?.name}`);
  }
  if (onlyNamespaces === undefined)
    print("  redis-ha can read Secrets in each namespace that gets a group; --only-namespaces limits that");
  else if (onlyNamespaces.length === 0) print("  redis-ha stays limited to the chosen namespaces; --all-namespaces changes that");
  else
    await target.kube.remove(pathOf(CLUSTER_WIDE_BINDING)).catch((error: unknown) => {
      if (!isNotFound(error)) throw error;
    });
  await progress("waiting until redis-ha answers", untilReady(target, timeoutS * 1000));
  print([
    `${colorsFor().green("installed")}: redis-ha ${VERSION}; all replicas are ready`,
    "  next: kubectl annotate deployment NAME redis-ha.io/cluster=NAME, then redis-ha status",
  ]);
}

async function untilReady({ kube }: Target, withinMs: number): Promise<void> {
  const start = performance.now();
  for (;;) {
    const problem = await notReady(kube);
    if (problem === undefined) return;
    if (performance.now() - start > withinMs)
      throw new Problem(
        `the manifests are applied, but redis-ha is not ready after ${Math.round(withinMs / 1000)} s: ${problem}. See kubectl -n ${SYSTEM_NAMESPACE} get pods, and redis-ha doctor. If the nodes cannot pull the images, set yours with --image and --boot-image`,
      );
    await sleep(500);
  }
}

async function notReady(kube: Target["kube"]): Promise<string | undefined> {
  for (const name of Object.values(DEPLOYMENT)) {
    const problem = await notRolledOut(kube, name);
    if (problem !== undefined) return problem;
  }
  const { webhooks = [] } = await kube.get<MutatingWebhookConfiguration>(PATH.webhookConfigurations(WEBHOOK_CONFIGURATION));
  return webhooks.every(({ clientConfig }) => clientConfig.caBundle) ? undefined : "the webhook configuration has no CA yet";
}

async function notRolledOut(kube: Target["kube"], name: string): Promise<string | undefined> {
  const deployment = await kube.get<Deployment>(PATH.deployments(SYSTEM_NAMESPACE, name));
  const { observedGeneration, updatedReplicas = 0, readyReplicas = 0, replicas = 0 } = deployment.status ?? {};
  const wanted = deployment.spec?.replicas ?? 1;
  if (observedGeneration !== deployment.metadata?.generation) return `the rollout of ${name} has not begun`;
  return updatedReplicas < wanted || readyReplicas < wanted || replicas > wanted
    ? `the rollout of ${name} is not complete (${readyReplicas} of ${wanted} replicas are ready)`
    : undefined;
}
