/**
 * Stops a workload from joining a group while a job may copy the snapshot from its PVC. SAVE and BGSAVE are not replicated, so
 * that job would go on succeeding with an old file (docs/adoption.md, "Backup jobs"). Pure.
 */
import { ADVICE } from "../../model/advice/catalogue.ts";
import { MAX_NAME_LENGTH } from "../../model/names.ts";
import { asString, at, field, type JsonObject, objects } from "../json.ts";
import { optionOf } from "../pod/configuration.ts";
import { startText } from "../pod/plain-server.ts";
import { claimNameOf, serverIn } from "../pod/template-reader.ts";
import type { InjectContext } from "../pod/view.ts";
import type { WorkloadChange } from "./transition.ts";

/** The PVCs that a Job or CronJob will mount by itself. The CronJob answers for the Jobs that it has started. */
function claimsOfJob(job: unknown): string[] {
  const hasEnded = objects(at(job, "status", "conditions")).some(
    ({ object: { type, status } }) => (type === "Complete" || type === "Failed") && status === "True",
  );
  const hasCronJob = objects(at(job, "metadata", "ownerReferences")).some(({ object }) => object.kind === "CronJob");
  if (hasEnded || hasCronJob || at(job, "spec", "suspend") === true || at(job, "metadata", "deletionTimestamp")) return [];
  const volumes = at(at(job, "spec", "jobTemplate") ?? job, "spec", "template", "spec", "volumes");
  return objects(volumes).flatMap(({ object }) => asString(at(object, "persistentVolumeClaim", "claimName")) ?? []);
}

export const mountsClaim = (job: unknown): boolean => claimsOfJob(job).length > 0;

/** A replica keeps its append-only file up to date. Bitnami's images have one by default. */
function showsAppendOnly(server: JsonObject): boolean {
  const option = optionOf(server, "appendonly");
  if (option !== undefined) return option.toLowerCase() === "yes";
  return asString(field(server, "image"))?.includes("bitnami") === true && !/_AOF_ENABLED=no/.test(startText(server));
}

/** Returns a test for the PVCs whose snapshot can become old by this change; undefined: there are none. */
function claimsAtRisk(change: WorkloadChange, replicas: number): ((claim: string) => boolean) | undefined {
  const { workload, template, settings, storage, pool, hasOrdinalClaims, isInGroup, wasInGroup } = change;
  const server = isInGroup && !wasInGroup ? serverIn(template)?.container : undefined;
  if (server === undefined || settings.role === "sentinel" || showsAppendOnly(server)) return undefined;
  // A single pod that restarts on its PVC stays the master.
  if (Math.max(replicas, settings.replicas ?? 0) <= 1 && settings.adoption !== "copy") return undefined;
  if (workload.hasClaimTemplates) {
    const prefixes = objects(field(server, "volumeMounts")).map(({ object }) => `${object.name}-${workload.name}-`);
    return (claim) => prefixes.includes(claim.replace(/\d+$/, ""));
  }
  const own = pool !== undefined || hasOrdinalClaims ? claimNameOf(template, storage.shared[0]?.name ?? "") : undefined;
  return own === undefined ? undefined : (claim) => claim === own;
}

interface Finding {
  readonly kind: string;
  readonly name: string;
  readonly claim: string;
}

function jobsAtRisk(change: WorkloadChange, replicas: number, { jobs = [] }: InjectContext): Finding[] {
  const isAtRisk = jobs.length === 0 ? undefined : claimsAtRisk(change, replicas);
  if (isAtRisk === undefined) return [];
  return jobs.flatMap((job) => {
    const claim = claimsOfJob(job).find(isAtRisk);
    const name = asString(at(job, "metadata", "name"))?.slice(0, MAX_NAME_LENGTH) ?? "";
    return claim === undefined ? [] : { kind: String(job.kind), name, claim };
  });
}

/** A new workload is not refused: it may be a group that is being restored. */
export function backupJobErrors(change: WorkloadChange, replicas: number, context: InjectContext): string[] {
  const { namespace } = context;
  if (change.old === undefined) return [];
  return jobsAtRisk(change, replicas, context).map(
    ({ kind, name, claim }) =>
      `${kind} ${name} mounts the PVC ${claim}, and the pod template shows no append-only file. In a group, that PVC can be a replica's, ` +
      "which SAVE and BGSAVE do not reach, so the job would copy an old snapshot. " +
      `First suspend the job, then repeat your change:\n    ${ADVICE.suspendJob(namespace, kind.toLowerCase(), name).text}\n  ` +
      "Resume it when it no longer reads the snapshot from that PVC. This backs up a group with any master:\n    " +
      ADVICE.backUp({ namespace, cluster: change.settings.cluster }).text,
  );
}

/** For the jobs that redis-ha does not see: later or suspended ones, and programs outside the cluster. */
export function backupJobWarnings(change: WorkloadChange, replicas: number, context: InjectContext): string[] {
  const backUp = ADVICE.backUp({ namespace: context.namespace, cluster: change.settings.cluster }).text;
  if (change.old === undefined)
    return jobsAtRisk(change, replicas, context).map(
      ({ kind, name, claim }) =>
        `${kind} ${name} mounts the PVC ${claim}, which SAVE does not reach while it is a replica's, so an adoption would be refused. Use: ${backUp}`,
    );
  if (claimsAtRisk(change, replicas) === undefined) return [];
  return [`SAVE and BGSAVE do not reach a replica, so the snapshot on a PVC can be old. For a backup, use: ${backUp}`];
}
