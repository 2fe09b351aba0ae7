/** Words the refusal of an adoption: what would be lost, and the commands that lead to a group instead. Pure. */

import type { Advice } from "../../model/advice/advice.ts";
import { ADVICE } from "../../model/advice/catalogue.ts";
import { workloadNamed } from "../../model/advice/kubectl.ts";
import { ANNOTATION, LABEL, SECRET_KEY, TLS_FILES } from "../../model/names.ts";
import type { StringMap } from "../json.ts";
import type { PodTemplate } from "../pod/template-reader.ts";
import { type ClaimWay, claimWayOf } from "./claim-per-pod.ts";
import type { WorkloadChange } from "./transition.ts";

/** Old and new pods would write into one folder. */
export interface SharedFolder {
  readonly kind: "shared";
  readonly volumes: readonly string[];
  readonly way: ClaimWay;
  /**
   * What the printed command does. It keeps the data as durable as it was.
   * - "claims": each pod gets a claim.
   * - "one-pod": the server restarts on its volume.
   * - "empty-dir": the pods do without the volume, on which the running server saves nothing anyway.
   */
  readonly remedy: "claims" | "one-pod" | "empty-dir";
}

/** What keeps a running plain Redis from being adopted. */
export type AdoptionObstacle =
  /** several pods have data of their own */
  | { readonly kind: "several" }
  | SharedFolder
  /** the pods would all mount PVCs that have no Redis data, and that only one node can mount */
  | { readonly kind: "other-claims"; readonly volumes: readonly string[] }
  /** the password is in no Secret that the pod names */
  | { readonly kind: "password" }
  /** a file may set a password, and no copy would find that out */
  | { readonly kind: "hidden-password" }
  /** the group has several workloads, which all need the same `auth` */
  | { readonly kind: "shared-password"; readonly auth: string }
  /** the server speaks only TLS. `secret` has its files, if they are in a Secret under the keys that a group needs */
  | { readonly kind: "tls"; readonly secret: string | undefined }
  /** the only pod would refuse writes */
  | { readonly kind: "needs-replica" };

const NEED_A_REPLICA: readonly string[] = [ANNOTATION.durability, ANNOTATION.minReplicasToWrite];

export function sharedFolderOf(change: WorkloadChange): SharedFolder {
  const { storage, keepsFolder } = change;
  const way = claimWayOf(change);
  const hasData = keepsFolder && storage.shared[0]?.savesNothing !== true;
  const withoutClaims = hasData || (way.kind === "closed" && way.needsFile) ? "one-pod" : "empty-dir";
  return {
    kind: "shared",
    volumes: storage.shared.map(({ name }) => name),
    way,
    remedy: way.kind === "open" ? "claims" : withoutClaims,
  };
}

/** Returns one error for each obstacle. The last error ends with the commands that remove all obstacles. */
export function adoptionRefusal(change: WorkloadChange, namespace: string, obstacles: readonly AdoptionObstacle[]): string[] {
  const problems = obstacles.map(problemOf);
  const asked = askedAnnotations(change.template);
  const commands = commandsFor(change, namespace, asked, obstacles).map((command) => `\n    ${command}`);
  const shared = obstacles.find((obstacle) => obstacle.kind === "shared");
  const alternatives: string[] = [];
  if (shared?.remedy === "one-pod" && shared.way.kind === "closed" && !shared.way.needsFile) {
    for (const [condition, volumes] of waysWithout(shared)) {
      const instead = obstacles.map(
        (one): AdoptionObstacle => (one === shared ? { ...shared, volumes, remedy: "empty-dir" } : one),
      );
      alternatives.push(`${condition}, end with this instead: ${commandsFor(change, namespace, asked, instead).at(-1)}`);
    }
  }
  if (shared === undefined && obstacles.some(({ kind }) => kind === "several"))
    alternatives.push(`To give up the data in memory, add ${ANNOTATION.adoption}=start-empty to your change.`);
  const last = `${problems.at(-1)}. These commands make a group:${commands.join("")}${alternatives.map((text) => `\n  ${text}`).join("")}`;
  return [...problems.slice(0, -1), last];
}

const IN_MEMORY = `For three pods whose data ends with the last of them, unless you add ${ANNOTATION.archive}`;

/** The choices that lead to three pods: when each is right, and the volumes that the pods then do without. */
function waysWithout({ volumes }: SharedFolder): (readonly [condition: string, volumes: readonly string[]])[] {
  const [likeliest, ...others] = new Set(volumes);
  const onVolumes = `For three pods with a PVC each, if the data is on volume "${likeliest}" and the files of "${others.join()}" may end with each pod`;
  return [...(others.length > 0 ? [[onVolumes, others] as const] : []), [IN_MEMORY, volumes]];
}

/** Words the refusal of several pods on one volume, for a workload that is new or already in a group. */
export function sharedFolderRefusal(change: WorkloadChange, namespace: string): string {
  const obstacle = sharedFolderOf(change);
  const { way } = obstacle;
  // The other settings are left out: the text must stay the same to count as an error that the workload already had.
  const command = (remedy: SharedFolder["remedy"], volumes = obstacle.volumes): string =>
    commandsFor(change, namespace, {}, [{ ...obstacle, remedy, volumes }]).join();
  if (way.kind === "open")
    return `${problemOf(obstacle)}. Add these annotations to the manifest, or run:\n    ${command("claims")}`;
  const durable = `${sharedProblem(obstacle)}. Keep one pod on that volume, or use a StatefulSet with volumeClaimTemplates`;
  const others = waysWithout(obstacle).map(([condition, volumes]) => `${condition}, run: ${command("empty-dir", volumes)}`);
  return way.needsFile ? durable : `${durable}. ${others.join("\n  ")}`;
}

function sharedProblem({ volumes, way }: SharedFolder): string {
  const problem = `spec.template: all pods would write into the same folder of volume "${volumes[0]}"`;
  if (way.kind === "closed") return `${problem}. They cannot get a PVC each, because ${way.cause}`;
  const choice = way.causes.length === 0 ? "" : `, but ${way.causes.join(", and ")}. Adjust the suggestion below`;
  return `${problem}. They can get a PVC each${choice}`;
}

const REMEDIES: Readonly<Record<SharedFolder["remedy"], string>> = {
  claims: "",
  "one-pod": ". So the group stays one pod, which restarts and keeps what the server has saved on that volume",
  "empty-dir": ". The running server saves nothing there, so the pods can do without it",
};

function problemOf(obstacle: AdoptionObstacle): string {
  switch (obstacle.kind) {
    case "several":
      return "spec.replicas: each running pod has its own data, and a group has one master. Scaling to 1 keeps the data of one pod only";
    case "shared":
      return `${sharedProblem(obstacle)}${REMEDIES[obstacle.remedy]}`;
    case "other-claims":
      return (
        `spec.template: pods on several nodes cannot share the PVC of volume "${obstacle.volumes.join()}", which has no Redis data, unless it is ReadWriteMany. ` +
        `With ${ANNOTATION.emptyDir} the PVC keeps its files but is no longer mounted, and what is written to that folder ends with the pod. ` +
        "So first move a job that writes there, for example to redis-ha backup"
      );
    case "password":
      return (
        `${ANNOTATION.auth} is missing: a new password would lock out all clients. ` +
        `Put their password into the shell variable PASSWORD, or ask for a new one with ${ANNOTATION.auth}=generated`
      );
    case "hidden-password":
      return (
        `${ANNOTATION.auth} is missing: redis-ha cannot see whether a file or envFrom sets a password. ` +
        `If there is none, add ${ANNOTATION.auth}=none to your change. Else put it into the shell variable PASSWORD`
      );
    case "shared-password":
      return `${ANNOTATION.auth} is missing: a new password would lock out all clients. Give all workloads of the group the same value`;
    case "tls":
      return `${ANNOTATION.tls} is missing: the server speaks only TLS, so the group needs its certificate, which must be valid for SERVICE.NAMESPACE.svc (docs/tls.md)${obstacle.secret === undefined ? `. Put certificate, key and CA into the files ${Object.values(TLS_FILES).join(", ")}` : ""}`;
    case "needs-replica":
      return (
        `${ANNOTATION.durability}, ${ANNOTATION.minReplicasToWrite}: the group begins with one pod, which would refuse all writes. ` +
        "Add these annotations after you have scaled up"
      );
  }
}

/** @param asked the annotations of the refused change, which the last command repeats */
function commandsFor(
  change: WorkloadChange,
  namespace: string,
  asked: StringMap,
  obstacles: readonly AdoptionObstacle[],
): string[] {
  const workload = workloadNamed(namespace, change.workload);
  const annotations = { ...asked };
  const steps: Advice[] = [];
  for (const obstacle of obstacles) {
    if (obstacle.kind === "several") steps.push(ADVICE.scale(workload, 1), ADVICE.watchScaleDown(workload, 1));
    if (obstacle.kind === "shared") applyRemedy(annotations, obstacle);
    if (obstacle.kind === "other-claims") addEmptyDirs(annotations, obstacle.volumes);
    if (obstacle.kind === "shared-password") annotations[ANNOTATION.auth] = obstacle.auth;
    if (obstacle.kind === "tls") {
      const secret = obstacle.secret ?? `${workload.name}-tls`;
      annotations[ANNOTATION.tls] = `secret:${secret}`;
      if (obstacle.secret === undefined) steps.push(ADVICE.createTlsSecret(namespace, secret));
    }
    if (obstacle.kind === "needs-replica") for (const key of NEED_A_REPLICA) delete annotations[key];
    if (obstacle.kind === "password" || obstacle.kind === "hidden-password") {
      const secret = `${workload.name}-password`;
      steps.push(ADVICE.createPasswordSecret(namespace, secret));
      annotations[ANNOTATION.auth] = `secret:${secret}/${SECRET_KEY}`;
    }
  }
  return [...steps, ADVICE.adoptWith(workload, annotations)].map(({ text }) => text);
}

/** The advice uses only annotations. A patch of the volume or `kubectl scale` would be undone by the next apply of the manifest. */
function applyRemedy(annotations: Record<string, string>, { volumes, way, remedy }: SharedFolder): void {
  if (remedy !== "claims") delete annotations[ANNOTATION.claimPerPod];
  if (remedy === "one-pod") {
    annotations[ANNOTATION.adoption] = "restart";
    delete annotations[ANNOTATION.replicas];
    return;
  }
  annotations[ANNOTATION.replicas] ??= "3";
  delete annotations[ANNOTATION.adoption];
  if (way.kind === "open") Object.assign(annotations, way.derived, way.suggested);
  else addEmptyDirs(annotations, volumes);
}

function addEmptyDirs(annotations: Record<string, string>, volumes: readonly string[]): void {
  annotations[ANNOTATION.emptyDir] = [...new Set([...(annotations[ANNOTATION.emptyDir]?.split(",") ?? []), ...volumes])].join();
}

/** The settings of redis-ha in the refused change, without spaces, which no setting needs. */
function askedAnnotations({ annotations, labels }: PodTemplate): StringMap {
  const asked: Record<string, string> = {};
  for (const key of Object.values(ANNOTATION)) {
    const value = annotations[key] ?? (key === LABEL.cluster ? labels[key] : undefined);
    if (value !== undefined) asked[key] = value.replaceAll(" ", "");
  }
  return asked;
}
