/**
 * Keeps up the claims of a StatefulSet with the annotation `claim-per-pod`, as Kubernetes does for volumeClaimTemplates. The
 * webhook names each pod's claim by its ordinal, so nothing is offered or granted. The pod is Pending until its claim exists.
 */
import type { Pod } from "../../../kube/types.ts";
import { ANNOTATION } from "../../../model/names.ts";
import { REASON } from "../../../model/reasons.ts";
import { messageOf } from "../../../model/text/error.ts";
import { short } from "../../../model/text/short.ts";
import { claimsOf, MAX_CLAIMS, originalOf, siblingName } from "../../../model/volumes/pool.ts";
import { POD_NAME_LABEL, placeInStatefulSet } from "../../../model/workloads/stateful-set.ts";
import { BackgroundTask } from "../../limits/background-task.ts";
import { readPool } from "../../observe/lookups/pool.ts";
import { claimSettingsOf, createSibling, ERROR_LENGTH, enlargeSiblings, type SiblingContext } from "./siblings.ts";

/** Claims are not watched. They are read this often, in ms: while a pod is not scheduled, and otherwise. */
const EVERY_MS = { waiting: 2000, calm: 60_000 } as const;

/** The sibling that the webhook has given this pod for its ordinal. */
function ordinalClaimOf(pod: Pod): string | undefined {
  const { annotations = {}, labels = {}, deletionTimestamp } = pod.metadata ?? {};
  if (annotations[ANNOTATION.claimPerPod] === undefined || deletionTimestamp !== undefined) return undefined;
  const ordinal = placeInStatefulSet(labels[POD_NAME_LABEL] ?? "")?.ordinal;
  if (ordinal === undefined || ordinal >= MAX_CLAIMS) return undefined;
  return claimsOf(pod).find((claim) => claim === siblingName(originalOf(claim), ordinal));
}

const isUnscheduled = ({ spec }: Pod): boolean => spec?.nodeName === undefined;

export class OrdinalClaims {
  readonly #context: SiblingContext;
  readonly #task = new BackgroundTask();

  constructor(context: SiblingContext) {
    this.#context = context;
  }

  /**
   * Creates missing claims and enlarges small ones in the background, at most once in the interval of EVERY_MS. It
   * returns at once, so the group's loop can call it in each of its rounds.
   * @param all the pods of the group
   */
  look(all: readonly Pod[]): void {
    const pods = all.filter((pod) => ordinalClaimOf(pod) !== undefined);
    if (pods.length === 0 || !this.#task.isDue(pods.some(isUnscheduled) ? EVERY_MS.waiting : EVERY_MS.calm)) return;
    this.#task.start(
      () => this.round(pods),
      (error) =>
        this.#context.say(
          REASON.ClaimUnavailable,
          `the PVCs of the pods could not be created or updated: ${short(messageOf(error), ERROR_LENGTH)}`,
        ),
    );
  }

  async round(pods: readonly Pod[]): Promise<void> {
    const { kube, group, say } = this.#context;
    for (const [original, users] of Map.groupBy(pods, (pod) => originalOf(ordinalClaimOf(pod) ?? ""))) {
      const pool = await readPool(kube, group.namespace, original);
      const settings = claimSettingsOf(users);
      const waiting = users.filter(isUnscheduled);
      for (const pod of waiting) {
        const claim = ordinalClaimOf(pod);
        if (claim === undefined || pool.claims.has(claim)) continue;
        const obstacle = await createSibling(this.#context, pool, claim, settings);
        if (obstacle === undefined) continue;
        const outlook = "Running pods keep serving, and redis-ha goes on once that is solved";
        say(REASON.ClaimUnavailable, `pod ${pod.metadata?.name} waits for its PVC ${claim}: ${obstacle}. ${outlook}`);
        return;
      }
      if (waiting.length === 0) await enlargeSiblings(this.#context, pool, settings);
    }
  }
}
