/**
 * Classifies a workload that runs a plain Redis, and says how each set-up is adopted.
 * docs/adoption.md has the same rows.
 */
import type { GroupSettings } from "../../model/settings/settings.ts";
import type { ServerInPod } from "../pod/password-source.ts";
import { mentionsReplication } from "../pod/plain-server.ts";
import type { WorkloadChange } from "./transition.ts";

export type AdoptionWay = NonNullable<GroupSettings["adoption"]>;

export interface SetUp {
  readonly kind: "Deployment" | "StatefulSet";
  /**
   * - "separate": memory, or a claim for each pod.
   * - "shared": old and new pods have one volume.
   * - "saved": like "shared", and the server certainly saves its data there.
   * - "added": only the new pods share a volume.
   * - "pooled": each new pod gets a claim like that of the template.
   * - "ordinal": each pod of a StatefulSet but the first gets such a claim.
   */
  readonly storage: "separate" | "shared" | "saved" | "added" | "pooled" | "ordinal";
  readonly servers: "one" | "replicated" | "independent";
}

export interface AdoptionRow {
  readonly name: string;
  /** a missing key matches every value */
  readonly when: { readonly [Key in keyof SetUp]?: readonly SetUp[Key][] };
  /** the default of the annotation `adoption` */
  readonly way: AdoptionWay;
  /** a copy needs one more pod than the workload has */
  readonly addsPod?: true;
  /** for each obstacle, the ways that it prevents */
  readonly refuses?: { readonly several?: readonly AdoptionWay[]; readonly shared?: readonly AdoptionWay[] };
}

const OTHERWISE: AdoptionRow = { name: "any other Deployment", when: {}, way: "copy" };

/** The first row that matches applies. */
export const ADOPTIONS: readonly AdoptionRow[] = [
  { name: "a Deployment of one pod that can get a PVC per pod", when: { storage: ["pooled"], servers: ["one"] }, way: "copy" },
  {
    name: "a StatefulSet of one pod that can get a PVC per pod",
    when: { storage: ["ordinal"], servers: ["one"] },
    way: "copy",
    addsPod: true,
  },
  {
    name: "another pod that saves on one PVC",
    when: { storage: ["saved"], servers: ["one"] },
    way: "restart",
    refuses: { shared: ["copy"] },
  },
  {
    name: "one pod on another shared volume",
    when: { storage: ["shared"], servers: ["one"] },
    way: "copy",
    refuses: { shared: ["copy"] },
  },
  {
    name: "several pods on one volume",
    when: { storage: ["saved", "shared"] },
    way: "copy",
    refuses: { several: ["copy", "restart", "start-empty"], shared: ["copy"] },
  },
  {
    name: "a StatefulSet that gets a shared volume",
    when: { kind: ["StatefulSet"], storage: ["added"] },
    way: "copy",
    refuses: { shared: ["copy"] },
  },
  { name: "a replicated StatefulSet of three or more", when: { kind: ["StatefulSet"], servers: ["replicated"] }, way: "copy" },
  { name: "any other StatefulSet", when: { kind: ["StatefulSet"] }, way: "copy", addsPod: true },
  {
    name: "a Deployment of independent servers",
    when: { servers: ["independent"] },
    way: "copy",
    refuses: { several: ["copy", "restart"] },
  },
  OTHERWISE,
];

export const adoptionRowOf = (setUp: SetUp): AdoptionRow =>
  ADOPTIONS.find(({ when }) =>
    (["kind", "storage", "servers"] as const).every((key) => when[key]?.some((value) => value === setUp[key]) ?? true),
  ) ?? OTHERWISE;

/** @param running the server of the plain pods */
export function classify(change: WorkloadChange, running: ServerInPod): SetUp {
  return { kind: change.workload.kind, storage: classifyStorage(change), servers: classifyServers(change, running) };
}

function classifyStorage({
  oldReplicas,
  oldStorage,
  storage,
  keepsFolder,
  pool,
  hasOrdinalClaims,
}: WorkloadChange): SetUp["storage"] {
  if (storage.shared.length === 0) return "separate";
  if (pool !== undefined && oldReplicas === 1) return "pooled";
  if (hasOrdinalClaims && oldReplicas === 1) return "ordinal";
  if (!keepsFolder) return "added";
  return [oldStorage, storage].every(({ shared }) => shared[0]?.keepsData) ? "saved" : "shared";
}

function classifyServers(
  { workload, settings, oldReplicas, oldStorage }: WorkloadChange,
  running: ServerInPod,
): SetUp["servers"] {
  if (oldReplicas === 1) return "one";
  const replicates = mentionsReplication(running.container);
  if (workload.kind === "Deployment") return settings.role === "replica" || replicates ? "replicated" : "independent";
  // A StatefulSet ends its last pod first. That is safe only if the pod is a replica, or keeps its data on a volume.
  // The handlers recognize such a replica by comparing it with another one, so they need three pods (`wasReplica` in
  // handlers/decide/adoption/adopt.ts).
  return oldReplicas >= 3 && (oldStorage.hasClaimTemplates || replicates) ? "replicated" : "independent";
}
