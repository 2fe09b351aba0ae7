/** `redis-ha install`: applies the manifests of this version and waits until all pods of redis-ha are ready. */

import { setTimeout as sleep } from "node:timers/promises";
import { Command, InvalidArgumentError, Option } from "commander";
import { undefinedIfNotFound } from "../../kube/error.ts";
import { PATH } from "../../kube/paths.ts";
import type { DaemonSet, Deployment, KubeObject, MutatingWebhookConfiguration } from "../../kube/types.ts";
import { SYSTEM_NAMESPACE, WEBHOOK_CONFIGURATION } from "../../model/names.ts";
import { EXPORTER } from "../../model/settings/exporter.ts";
import { variablesOf } from "../archive/group.ts";
import { Problem, runCommand } from "../exit.ts";
import { askVersion } from "../handlers.ts";
import { onCluster, requireDefaultNamespace, type Target, type TargetFlags, withCluster } from "../target.ts";
import { colorsFor, print, progress } from "../terminal.ts";
import { VERSION, versionOfImage } from "../version.ts";
import { wholeNumber } from "../whole-number.ts";
import { chooseImages, type Images, imagesOf, isPlaceholder } from "./kept-images.ts";
import { withKeptSettings } from "./kept-settings.ts";
import { asYaml, CLUSTER_WIDE_BINDING, type InstallOptions, manifests, objectsOf, pathOf, SCALE_BINDING } from "./manifests.ts";
import { hasOnlyNamedSecrets } from "./named-secrets.ts";
import { CHOSEN_RULE, type NamespaceRule, POD_SECURITY_RULE } from "./namespace-rules.ts";
import { AGENT_DAEMON_SET, nodeAgentObjects } from "./node-agent.ts";
import { pullSecretsFor, requirePullSecret } from "./pull-secrets.ts";
import { rebalances } from "./rebalance.ts";
import { listChosenNamespaces, listSeparateHandlers, objectsOfSeparate } from "./separate-handlers.ts";
import { type SharedFlags, sharedOptions } from "./shared-options.ts";
import { untilNotTerminating } from "./terminating-namespace.ts";
import { callWebhook, helpFor, type WebhookCall } from "./webhook-call.ts";
import { DEFAULT_NETWORK, isWebhook, networkChange, networkOf, networkProblem, type WebhookNetwork } from "./webhook-network.ts";

interface Flags extends TargetFlags, SharedFlags {
  image?: string;
  bootImage?: string;
  exporterImage?: string;
  onlyNamespaces?: string[];
  allNamespaces?: boolean;
  requirePodSecurity?: boolean;
  onlyNamedSecrets?: boolean;
  separateHandlers?: boolean;
  rebalance?: boolean;
  nodeAgent?: boolean;
  dryRun?: boolean;
  timeout: number;
}

export const INSTALL_TIMEOUT_S = 120;
/** The field manager of server-side apply. */
const FIELD_MANAGER = "redis-ha-install";
/**
 * How long a dry run is repeated after the pods are ready, by its result. The API server learns of a new webhook within
 * moments. The route to a new pod can take longer.
 */
const RETRY_MS: Readonly<Record<WebhookCall["result"], number>> = { reached: 0, untried: 3000, failed: 30_000 };

export function installCommand(): Command {
  const command = withCluster(new Command("install"))
    .option("--image <image>", "image of redis-ha in your registry (default: as installed)")
    .option("--boot-image <image>", "image of the injected init container in your registry (default: as installed)")
    .option("--exporter-image <image>", "image of redis_exporter in your registry; '' for the public one (default: as installed)")
    .option(
      "--only-namespaces <names>",
      "allow groups only in these namespaces, such as a,b (default: as installed, else all)",
      namespaces,
    )
    .addOption(new Option("--all-namespaces", "allow groups in all namespaces again").conflicts("onlyNamespaces"))
    .option("--require-pod-security", "allow groups only under Pod Security baseline or restricted (default: as installed)")
    .option("--no-require-pod-security", "allow groups in namespaces without Pod Security again")
    .option("--only-named-secrets", "let redis-ha read only the Secrets that you grant by name (default: as installed)")
    .option("--no-only-named-secrets", "allow all Secrets in the groups' namespaces again")
    .option("--separate-handlers", "give each chosen namespace its own handlers (default: as installed)")
    .option("--no-separate-handlers", "let all namespaces share the handlers again");
  for (const option of sharedOptions()) command.addOption(option);
  return command
    .option("--rebalance", "evict a replica from a crowded node or zone (default: as installed, else on)")
    .option("--no-rebalance", "never evict a pod; only warn")
    .option("--node-agent", "run a privileged agent on each node, so that clients leave a dead node (default: as installed)")
    .option("--no-node-agent", "remove the node agent")
    .option("--dry-run", "print the manifests: redis-ha install --dry-run | kubectl apply -f -")
    .option("--timeout <seconds>", "how long to wait until redis-ha is ready", wholeNumber, INSTALL_TIMEOUT_S)
    .action((flags: Flags) =>
      runCommand(async () => {
        requireDefaultNamespace(flags);
        if (flags.dryRun === true) printManifests(flags);
        else await onCluster(flags, async (target) => await install(target, flags));
      }),
    );
}

/** This asks no cluster, so it keeps nothing of an installation. */
function printManifests(flags: Flags): void {
  const network = networkFor(flags, DEFAULT_NETWORK);
  print(asYaml(manifests(checked({ ...flags, network, pullSecrets: pullSecretsFor(flags.pullSecret, undefined) }))).trimEnd());
}

function namespaces(text: string): string[] {
  const names = text.split(",");
  if (!names.every((name) => /^[a-z0-9-]{1,63}$/.test(name)))
    throw new InvalidArgumentError("give names of namespaces, separated by commas.");
  if (names.includes(SYSTEM_NAMESPACE)) throw new InvalidArgumentError(`groups cannot run in ${SYSTEM_NAMESPACE}.`);
  return names;
}

const exists = async ({ kube }: Target, object: KubeObject): Promise<boolean> =>
  (await kube.get(pathOf(object)).catch(undefinedIfNotFound)) !== undefined;

/**
 * Deletes the object if it exists. Checks first, so that a user needs the right to delete only if the object exists.
 */
async function removeIfPresent(target: Target, object: KubeObject): Promise<void> {
  if (await exists(target, object)) await target.kube.remove(pathOf(object));
}

/**
 * Whether redis-ha was installed with `--only-namespaces`, a limit that an upgrade must keep. In that case the
 * ClusterRole redis-ha-groups exists, but its ClusterRoleBinding does not.
 */
async function isLimited(target: Target): Promise<boolean> {
  return (
    (await exists(target, { ...CLUSTER_WIDE_BINDING, kind: "ClusterRole" })) && !(await exists(target, CLUSTER_WIDE_BINDING))
  );
}

/** Whether redis-ha is installed with this rule. An upgrade keeps an installed rule. */
async function hasRule(target: Target, rule: NamespaceRule): Promise<boolean> {
  return (await Promise.all(objectsOf(rule).map((object) => exists(target, object)))).includes(true);
}

/** @throws Problem if the options ask for separate handlers without any chosen namespace */
function checked(options: InstallOptions): InstallOptions {
  if (options.separateHandlers !== true || (options.onlyNamespaces ?? []).length > 0) return options;
  throw new Problem("separate handlers need chosen namespaces: use --only-namespaces=NAMES, or --no-separate-handlers");
}

/** @throws Problem if the webhook cannot run with the flags, which replace the settings of `installed` */
export function networkFor(flags: SharedFlags, installed: WebhookNetwork): WebhookNetwork {
  const network = { port: flags.webhookPort ?? installed.port, hostNetwork: flags.hostNetwork ?? installed.hostNetwork };
  const problem = networkProblem(network);
  if (problem !== undefined) throw new Problem(`${problem}: choose another with --webhook-port`);
  return network;
}

/** Fills in omitted flags from the current installation, so that an upgrade keeps its restrictions. */
async function optionsOf(target: Target, flags: Flags, hasSeparateHandlers: boolean): Promise<InstallOptions> {
  const given = flags.onlyNamespaces ?? (flags.allNamespaces !== true && (await isLimited(target)) ? [] : undefined);
  const separateHandlers = flags.separateHandlers ?? hasSeparateHandlers;
  // Namespaces from an earlier `--only-namespaces` keep their RoleBinding and stay enabled. Give them handlers too.
  const earlier = separateHandlers ? await listChosenNamespaces(target.kube) : [];
  return checked({
    ...flags,
    separateHandlers,
    onlyNamespaces: given && [...new Set([...earlier, ...given])],
    requirePodSecurity: flags.requirePodSecurity ?? (await hasRule(target, POD_SECURITY_RULE)),
    nodeAgent: flags.nodeAgent ?? (await exists(target, AGENT_DAEMON_SET)),
    onlyNamedSecrets: flags.onlyNamedSecrets ?? (await hasOnlyNamedSecrets(target.kube)),
  });
}

async function imagesFor(target: Target, flags: Flags, webhook: Deployment | undefined): Promise<Images> {
  const installed = imagesOf(webhook);
  const tag = versionOfImage(installed.image ?? "") ?? "";
  // A digest, or a tag of the user's choice, does not say which version it is.
  const mustAsk = installed.image !== undefined && !/^\d+\.\d+\.\d+$/.test(tag);
  const version = mustAsk ? await askVersion({ ...target, namespace: undefined }) : tag;
  return chooseImages(flags, { ...installed, version }, { ...imagesOf(manifests().find(isWebhook)), version: VERSION });
}

export async function install(target: Target, flags: Flags): Promise<void> {
  const timeoutS = flags.timeout;
  await untilNotTerminating(target.kube, timeoutS * 1000);
  const separate = await listSeparateHandlers(target.kube, SYSTEM_NAMESPACE);
  const options = await optionsOf(target, flags, separate.length > 0);
  const { onlyNamespaces, requirePodSecurity, onlyNamedSecrets, separateHandlers } = options;
  const installed = await target.kube.list<Deployment>(PATH.deployments(SYSTEM_NAMESPACE));
  const webhook = installed.items.find(isWebhook);
  const network = networkFor(flags, networkOf(webhook));
  const rebalance = flags.rebalance ?? rebalances(installed.items);
  const exporterImage = flags.exporterImage ?? variablesOf(webhook?.spec?.template.spec?.containers[0])[EXPORTER.imageVariable];
  const images = await imagesFor(target, flags, webhook);
  await requirePullSecret(target.kube, flags.pullSecret, images.image);
  const pullSecrets = pullSecretsFor(flags.pullSecret, webhook);
  const objects = manifests({ ...options, ...images, rebalance, network, exporterImage, pullSecrets }).map((object) =>
    withKeptSettings(object, installed.items),
  );
  for (const object of objects) {
    const change = webhook !== undefined && isWebhook(object) ? networkChange(webhook, object as Deployment) : [];
    if (change.length > 0) await target.kube.jsonPatch(pathOf(object), change, { query: { fieldManager: FIELD_MANAGER } });
    await target.kube.request({
      method: "PATCH",
      path: pathOf(object),
      query: { fieldManager: FIELD_MANAGER, force: true },
      contentType: "application/apply-patch+yaml",
      body: object,
    });
    print(`  ${object.kind} ${object.metadata?.name}`);
  }
  if (onlyNamedSecrets) print("  redis-ha can read only Secrets that you grant by name; the Event RightsMissing has the command");
  else if (onlyNamespaces === undefined)
    print("  redis-ha can read Secrets in each namespace that gets a group; --only-namespaces limits that");
  if (onlyNamespaces?.length === 0) print("  redis-ha stays limited to the chosen namespaces; --all-namespaces changes that");
  if (requirePodSecurity) print("  groups need a namespace with Pod Security; redis-ha doctor -A lists those that lack it");
  if (separateHandlers) print(`  these namespaces have separate handlers: ${onlyNamespaces?.join(", ")}`);
  for (const name of pullSecrets.injected)
    print(`  each namespace with a group needs the pull Secret ${name}; redis-ha doctor -A lists those that lack it`);
  if (network.hostNetwork)
    print(`  the webhook uses the network of its nodes, so ${SYSTEM_NAMESPACE} has the Pod Security level privileged`);
  const unwanted = [
    ...separate.flatMap(objectsOfSeparate).filter((old) => !objects.some((object) => pathOf(object) === pathOf(old))),
    ...(onlyNamespaces === undefined ? objectsOf(CHOSEN_RULE) : [CLUSTER_WIDE_BINDING, SCALE_BINDING]),
    ...(requirePodSecurity ? [] : objectsOf(POD_SECURITY_RULE)),
  ];
  for (const object of unwanted) await removeIfPresent(target, object);
  const deployments = objects.filter(({ kind }) => kind === "Deployment").flatMap(({ metadata }) => metadata?.name ?? []);
  if (Object.values(imagesOf(objects.find(isWebhook))).some(isPlaceholder))
    print("  no registry has these images; unless you have loaded them into the nodes, run: redis-ha images");
  await progress("waiting until redis-ha answers", untilReady(target, deployments, timeoutS * 1000, network));
  await settleNodeAgent(target, options, timeoutS * 1000);
  const likely = [...(onlyNamespaces ?? []), target.namespace ?? "default"];
  const call = await progress("checking that the API server reaches the webhook", untilCalled(target, likely, timeoutS * 1000));
  if (call.result === "failed")
    throw new Problem(
      `redis-ha runs, but the API server cannot call its webhook, so annotated objects are refused: ${call.why}\nfix: ${helpFor(call.why, network)}`,
    );
  print([
    call.result === "reached"
      ? "  the API server reaches the webhook"
      : `  not checked whether the API server reaches the webhook: ${call.why}`,
    `${colorsFor().green("installed")}: redis-ha ${VERSION}; all replicas are ready`,
    "  next: kubectl annotate deployment NAME redis-ha.io/cluster=NAME, then redis-ha status",
  ]);
}

/** Removes an unwanted agent, or waits for the first ready one. A node that is down must not fail the installation. */
async function settleNodeAgent(target: Target, { nodeAgent }: InstallOptions, withinMs: number): Promise<void> {
  if (nodeAgent !== true) {
    for (const object of nodeAgentObjects().reverse()) await removeIfPresent(target, object);
    print("  clients without timeouts can hang for minutes when a node dies; --node-agent prevents that");
    return;
  }
  const deadline = performance.now() + withinMs;
  const untilOneIsReady = async (): Promise<void> => {
    while ((await target.kube.get<DaemonSet>(pathOf(AGENT_DAEMON_SET))).status?.numberReady === 0) {
      if (performance.now() > deadline) throw new Problem("redis-ha runs, but no node agent is ready: see redis-ha doctor");
      await sleep(500);
    }
  };
  await progress("waiting for the node agent", untilOneIsReady());
  print(`  the node agent runs, so ${SYSTEM_NAMESPACE} has the Pod Security level privileged; redis-ha doctor checks each node`);
}

async function untilCalled({ kube }: Target, likely: readonly string[], withinMs: number): Promise<WebhookCall> {
  const start = performance.now();
  for (;;) {
    const call = await callWebhook(kube, likely);
    if (performance.now() - start >= Math.min(withinMs, RETRY_MS[call.result])) return call;
    await sleep(500);
  }
}

async function untilReady(
  { kube }: Target,
  deployments: readonly string[],
  withinMs: number,
  { port, hostNetwork }: WebhookNetwork,
): Promise<void> {
  const ports = hostNetwork ? `. Each replica of the webhook needs its own node, with port ${port} and the next one free` : "";
  const start = performance.now();
  for (;;) {
    const problem = await notReady(kube, deployments);
    if (problem === undefined) return;
    if (performance.now() - start > withinMs)
      throw new Problem(
        `the manifests are applied, but redis-ha is not ready after ${Math.round(withinMs / 1000)} s: ${problem}. See kubectl -n ${SYSTEM_NAMESPACE} get pods, and redis-ha doctor. If the nodes cannot pull the images, build them (redis-ha images), and set them with --image and --boot-image; a private registry needs --pull-secret${ports}`,
      );
    await sleep(500);
  }
}

async function notReady(kube: Target["kube"], deployments: readonly string[]): Promise<string | undefined> {
  for (const name of deployments) {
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
