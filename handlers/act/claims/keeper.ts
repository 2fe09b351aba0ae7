/** Runs the rounds of one pool: reads its claims and pods, and carries out the allocation. */

import { isConflict, isNotFound } from "../../../kube/error.ts";
import { requestEviction } from "../../../kube/eviction.ts";
import { pagesOf } from "../../../kube/pages.ts";
import { PATH } from "../../../kube/paths.ts";
import type { Pod } from "../../../kube/types.ts";
import type { MasterRecord, PoolFact } from "../../../model/facts.ts";
import { ANNOTATION, POOL, SCALE_ROLE } from "../../../model/names.ts";
import { REASON } from "../../../model/reasons.ts";
import { messageOf } from "../../../model/text/error.ts";
import { short } from "../../../model/text/short.ts";
import { ZONE_WAIT_MS } from "../../../model/timing.ts";
import { isSibling, MAX_CLAIMS, siblingsOf } from "../../../model/volumes/pool.ts";
import type { Nodes } from "../../../model/workloads/nodes.ts";
import { type Allocation, allocate } from "../../decide/claims/allocate.ts";
import { isOriginalIdle, nodesForIdleOriginal } from "../../decide/claims/choose.ts";
import { avoidedSince, stalledOnOriginal } from "../../decide/claims/failed-start.ts";
import { awaitedInLostZone } from "../../decide/claims/lost-nodes.ts";
import { noClaimMessage, poolObstacleOf } from "../../decide/claims/obstacles.ts";
import { currentClaims, type PoolPod, type PoolState, poolPodOf } from "../../decide/claims/state.ts";
import { readPool, readVolumes } from "../../observe/lookups/pool.ts";
import { claimFact } from "../../observe/watch/claims.ts";
import { allows, tolerates } from "../../observe/watch/scheduling.ts";
import { writeRecord } from "./claims.ts";
import { claimSettingsOf, createSibling, ERROR_LENGTH, enlargeSiblings, type SiblingContext, workloadOf } from "./siblings.ts";

export interface KeeperOptions extends SiblingContext {
  readonly original: string;
  readonly leading: () => boolean;
  readonly master: () => MasterRecord | undefined;
  /** the Deployment that has a second pod for a move to the original */
  readonly scaled: () => string | undefined;
  readonly nodes: () => Nodes | undefined;
}

/** again: something was changed. waiting: for what no watch shows. failed: more rounds would not help soon */
export type Outcome = "again" | "waiting" | "calm" | "failed";

const PAGE = 50;
const WAITS_FOR_ZONE = `, but no node is left in its zone. The pod waits up to ${ZONE_WAIT_MS / 60_000} minutes for an autoscaler to add one, and then gets another PVC`;

const isServed = (master: MasterRecord | undefined, pods: readonly Pod[]): boolean =>
  pods.some(({ metadata }) => metadata?.uid === master?.uid && metadata?.deletionTimestamp === undefined);
const isUnplaced = ({ node, phase }: PoolPod): boolean => node === undefined || phase === "waiting";
const mayNeedClaim = (pod: PoolPod): boolean => isUnplaced(pod) || (pod.stall !== undefined && !isSibling(pod.claim));

export class PoolKeeper {
  readonly #options: KeeperOptions;
  /** how many rounds have evicted a pod since one was last granted a claim */
  #misses = 0;
  fact: PoolFact | undefined;

  constructor(options: KeeperOptions) {
    this.#options = options;
  }

  /**
   * Never rejects.
   * @param member any pod of the pool
   * @param watched all pods of the group
   */
  async round(member: Pod, watched: readonly Pod[]): Promise<Outcome> {
    const { leading, say, original } = this.#options;
    try {
      const state = await this.#read(member, watched);
      const hasPlainPod = state.poolPods.some(({ kind }) => kind === "plain");
      const current = currentClaims(state);
      const replaced = state.pool.record.replaced && !current.includes(original) ? state.pool.claims.get(original) : undefined;
      const isAvoided = avoidedSince(state) !== undefined;
      this.fact = {
        original,
        siblings: siblingsOf(state.pool),
        current,
        hasPlainPod,
        idle: nodesForIdleOriginal(state),
        isAvoided,
        ...(replaced && { replaced: claimFact(replaced) }),
      };
      const outcome = leading() ? await this.#act(state, member, watched) : "calm";
      const mayFail = !isAvoided && stalledOnOriginal(state) !== undefined;
      const isUnsettled = mayFail || !isServed(state.master, watched) || state.poolPods.some(({ phase }) => phase === "waiting");
      return outcome === "calm" && isUnsettled ? "waiting" : outcome;
    } catch (error) {
      if (isConflict(error) || isNotFound(error)) return "again";
      say(
        REASON.ClaimUnavailable,
        `the PVCs like ${original} could not be created or updated: ${short(messageOf(error), ERROR_LENGTH)}`,
      );
      return "failed";
    }
  }

  async #read(member: Pod, watched: readonly Pod[]): Promise<PoolState> {
    const { kube, group, original } = this.#options;
    const pool = await readPool(kube, group.namespace, original);
    const [master, nodes] = [this.#options.master(), this.#options.nodes()];
    const asPoolPod = (pod: Pod): PoolPod | undefined => poolPodOf(pod, original, member, nodes, Date.now());
    const known = watched.flatMap((pod) => asPoolPod(pod) ?? []);
    const calm: PoolState = {
      pool,
      poolPods: known,
      master,
      nodes,
      allowed: [],
      reach: new Map(),
      volumes: undefined,
      now: Date.now(),
      spreads: false,
    };
    if (isServed(master, watched) && !known.some(mayNeedClaim) && !isOriginalIdle(calm)) return calm;
    // The watch may be late, and has no plain pods. All pages of a list are from one moment.
    const poolPods: PoolPod[] = [];
    let waiting = member;
    const visit = (pod: Pod): void => {
      const poolPod = asPoolPod(pod);
      if (poolPod !== undefined) poolPods.push(poolPod);
      if (poolPod?.kind === "member" && mayNeedClaim(poolPod)) waiting = pod;
    };
    for await (const _ of pagesOf(kube, PATH.pods(group.namespace), PAGE, {}, visit));
    const allowed = [...(nodes?.values() ?? [])].filter((node) => {
      const taints = node.taints.filter(({ effect }) => effect !== "PreferNoSchedule");
      return tolerates(waiting, { ...node, taints }) && allows(waiting, node, node);
    });
    const ofVolumes =
      nodes === undefined || (waiting === member && !isOriginalIdle({ pool, poolPods }))
        ? {}
        : await readVolumes(kube, pool, nodes);
    return { ...calm, ...ofVolumes, poolPods, allowed, spreads: waiting.metadata?.annotations?.[ANNOTATION.spread] !== "none" };
  }

  async #act(state: PoolState, member: Pod, watched: readonly Pod[]): Promise<Outcome> {
    const settings = claimSettingsOf(watched);
    const { kube, group, say } = this.#options;
    const [name] = allocate(state, true).create;
    const obstacle =
      poolObstacleOf(state) ?? (name && (await createSibling(this.#options, state.pool, name, settings, state.pool.record)));
    if (name !== undefined && obstacle === undefined) return "again";
    const allocation = allocate(state, false);
    const record = { ...allocation.record, ...workloadOf(member, watched), scaled: this.#options.scaled() };
    await writeRecord(kube, group.namespace, state.pool, record);
    await this.#assign(allocation, awaitedInLostZone(state));
    if (allocation.evict.length > 0) return "again";
    if (allocation.lacking > 0)
      say(REASON.ClaimUnavailable, noClaimMessage(state, member, obstacle ?? "all PVCs are in use or being deleted"));
    // A refused enlargement slows the rounds down, so it is not tried while a pod waits.
    if (!state.poolPods.some(isUnplaced)) await enlargeSiblings(this.#options, state.pool, settings);
    return allocation.lacking > 0 ? "failed" : "calm";
  }

  async #assign({ grant, evict }: Allocation, awaited: readonly string[]): Promise<void> {
    const { kube, group, say } = this.#options;
    const { namespace } = group;
    for (const pod of evict) await requestEviction(kube, { namespace, ...pod });
    for (const { name, resourceVersion, claim } of grant) {
      const metadata = { resourceVersion, annotations: { [POOL.granted]: claim } };
      await kube.mergePatch(PATH.pods(namespace, name, "status"), { metadata });
      this.#misses = 0;
      say(REASON.ClaimAssigned, `pod ${name} starts on the PVC ${claim}${awaited.includes(claim) ? WAITS_FOR_ZONE : ""}`);
    }
    if (evict.length === 0) return;
    this.#misses += 1;
    if (this.#misses > MAX_CLAIMS) throw new Error(`new pods do not get them. The webhook needs the role ${SCALE_ROLE} here`);
  }
}
