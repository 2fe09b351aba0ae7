/** `redis-ha uninstall`: removes redis-ha unless groups remain, leaves every Redis running, and lists what stays. */
import { setTimeout as sleep } from "node:timers/promises";
import { Command } from "commander";
import { isNotFound } from "../../kube/error.ts";
import { PATH } from "../../kube/paths.ts";
import { withLabels } from "../../kube/selector.ts";
import type { KubeObject, Pod } from "../../kube/types.ts";
import { LABEL, OWN_LABELS, otherServiceNames, SYSTEM_NAMESPACE } from "../../model/names.ts";
import { listed } from "../../model/text/short.ts";
import { EXIT, Problem, runCommand } from "../exit.ts";
import type { PrintedGroup } from "../status/printed.ts";
import { readStatus } from "../status/read.ts";
import { onCluster, requireDefaultNamespace, type Target, type TargetFlags, withCluster } from "../target.ts";
import { colorsFor, confirm, print, progress } from "../terminal.ts";
import { manifests, objectsOf, pathOf } from "./manifests.ts";
import { NAMESPACE_RULES } from "./namespace-rules.ts";
import { remainingGroups } from "./remaining-groups.ts";
import { listSeparateHandlers, objectsOfSeparate } from "./separate-handlers.ts";
import { untilNotTerminating } from "./terminating-namespace.ts";

interface Flags extends TargetFlags {
  yes?: boolean;
  force?: boolean;
}

/** How long to wait for the pods of redis-ha to end, in ms. They still answer for some seconds after SIGTERM. */
const ENDED_MS = 60_000;
const GONE_MS = 120_000;
const EVERY_MS = 300;

export function uninstallCommand(): Command {
  return withCluster(new Command("uninstall"))
    .option("-y, --yes", "do not ask")
    .option("--force", "also while groups remain, whose new pods then start as separate, empty servers")
    .action((flags: Flags) =>
      runCommand(async () => {
        requireDefaultNamespace(flags);
        return await onCluster(flags, async (target) => {
          if (flags.force !== true) await refuseIfInUse(target);
          const groups = await progress("asking the handlers", readStatus({ ...target, namespace: undefined }));
          print(consequences(groups));
          if (flags.yes !== true && !(await confirm("Remove redis-ha?")))
            throw new Problem("not confirmed, so nothing was changed (--yes skips the question)", EXIT.refused);
          print("Deleting:");
          await remove(target);
          await untilNotTerminating(target.kube, GONE_MS);
          print(`${colorsFor().green("removed")}; redis-ha install brings it back, and it finds the groups again`);
        });
      }),
    );
}

async function refuseIfInUse({ kube }: Target): Promise<void> {
  const groups = await progress("looking for groups", remainingGroups(kube));
  if (groups.length === 0) return;
  throw new Problem(
    `nothing was removed, because redis-ha still has groups: ${listed(groups)}. Without it, their new pods would start as separate, empty servers. ` +
      'First delete their workloads, or turn them back into a plain Redis (docs/adoption.md, "Back"). To uninstall all the same, add --force',
    EXIT.refused,
  );
}

const BINDINGS_STAY =
  "The RoleBindings redis-ha and redis-ha*-secrets.* or redis-ha*-claims.* in other namespaces stay, and apply again after a new installation.";

/** Returns the lines that the command prints before it removes anything. Pure. */
export function consequences(groups: readonly PrintedGroup[]): string[] {
  if (groups.length === 0) return ["There are no groups.", BINDINGS_STAY];
  const hasLeft = ({ intended }: PrintedGroup): boolean => intended?.condition === "left";
  const staying = groups.filter((group) => !hasLeft(group));
  return [
    ...groups
      .filter(hasLeft)
      .map(({ namespace, cluster }) => `${namespace}/${cluster} is a plain Redis again, and does not need redis-ha.`),
    ...(staying.length === 0 ? [BINDINGS_STAY] : ofStayingGroups(staying)),
    'To find and delete the remaining objects: docs/upgrade.md, "What is left behind".',
  ];
}

function ofStayingGroups(groups: readonly PrintedGroup[]): string[] {
  const objects = groups.map(
    ({ namespace, cluster, service, master }) =>
      `  ${namespace}/${cluster}: Services ${[service, ...otherServiceNames(cluster)].join(", ")}, the Secrets of its password; Service ${service} → ${master ?? "none"}`,
  );
  return [
    "These groups stay, and all their Redis servers and sentinels keep running:",
    ...objects,
    BINDINGS_STAY,
    "What no longer works without redis-ha:",
    "  - Sentinel still fails over, but the Services do not move: they keep leading to the pods above",
    "  - new pods of these workloads start as separate, empty servers: do not restart, scale or drain them",
    "  - new pods that carry a readiness gate are never Ready",
    'To turn a group back into a single Redis first, without losing a write: docs/adoption.md, "Back".',
  ];
}

/**
 * Objects with a lower rank are deleted first. Unlisted kinds, such as roles, have rank 2.
 * - The webhook configuration is first, because the API server would otherwise call stopped pods.
 * - The roles follow the Deployments, because the handlers need the roles to release the Lease.
 * - The admission policies follow the roles, because the policies restrict what the roles allow.
 */
const ORDER: Readonly<Record<string, number>> = {
  MutatingWebhookConfiguration: 0,
  DaemonSet: 0,
  Deployment: 1,
  ValidatingAdmissionPolicyBinding: 3,
  ValidatingAdmissionPolicy: 3,
  Namespace: 4,
};
const LAST = "Namespace";

async function remove(target: Target): Promise<void> {
  const rank = ({ kind = "" }: KubeObject): number => ORDER[kind] ?? 2;
  const separate = await listSeparateHandlers(target.kube, SYSTEM_NAMESPACE);
  const objects = [
    ...manifests({ nodeAgent: true }),
    ...separate.flatMap(objectsOfSeparate),
    ...NAMESPACE_RULES.flatMap(objectsOf),
  ].sort((a, b) => rank(a) - rank(b));
  const lastDeployment = objects.findLast(({ kind }) => kind === "Deployment");
  for (const object of objects) {
    if (object.kind === LAST && (await othersLiveThere(target))) {
      print(`  ${object.kind} ${object.metadata?.name} stays: pods that are not of redis-ha run in it`);
      continue;
    }
    try {
      await target.kube.remove(pathOf(object));
      print(`  ${object.kind} ${object.metadata?.name}`);
    } catch (error) {
      if (!isNotFound(error)) throw error;
    }
    if (object === lastDeployment) await progress("waiting until the pods of redis-ha have ended", untilEnded(target));
  }
}

/** Waits up to ENDED_MS for the pods of redis-ha to end. A timeout is no error, because a pod's node may be gone. */
async function untilEnded({ kube }: Target): Promise<void> {
  const deadline = performance.now() + ENDED_MS;
  while (
    performance.now() < deadline &&
    (await kube.list<Pod>(PATH.pods(SYSTEM_NAMESPACE), { query: withLabels(OWN_LABELS) })).items.length > 0
  )
    await sleep(EVERY_MS);
}

async function othersLiveThere({ kube }: Target): Promise<boolean> {
  const { items } = await kube.list<Pod>(PATH.pods(SYSTEM_NAMESPACE));
  return items.some(({ metadata }) => metadata?.labels?.[LABEL.appName] !== OWN_LABELS[LABEL.appName]);
}
