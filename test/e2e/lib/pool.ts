/** A plain Deployment with one claim, for the tests of the pool. */
import { expect } from "vitest";
import { readPool } from "../../../handlers/observe/lookups/pool.ts";
import { MARK } from "../../../model/names.ts";
import { SPREAD } from "../../../model/timing.ts";
import { claimsOf, type Pool } from "../../../model/volumes/pool.ts";
import type { K8s } from "../../../scripts/driver/k8s.ts";
import { waitUntil } from "../../../scripts/driver/wait.ts";
import { GROUP, Plain, STEP_MS } from "./plain.ts";
import type { Space } from "./scenario.ts";

export class PlainOnClaim extends Plain {
  readonly #k8s: K8s;
  readonly #namespace: string;

  constructor(k8s: K8s, space: Space) {
    super(k8s, space, { kind: "Deployment", strategy: "Recreate", pods: 1, storage: "claim" });
    this.#k8s = k8s;
    this.#namespace = space.namespace;
  }

  /** Returns the warnings. */
  async kubectl(...words: readonly string[]): Promise<string> {
    return (await this.#k8s.kubectl(["-n", this.#namespace, ...words], { timeoutMs: STEP_MS })).stderr;
  }

  async adopt(): Promise<void> {
    expect(await this.change("annotate", GROUP)).toBe("");
    await this.untilGroup();
  }

  /** An adoption or a rollout of one pod ends on a sibling, and the handlers then move the server back. */
  async untilOnOriginal(): Promise<void> {
    await waitUntil("one pod, on the original", STEP_MS, async () => {
      expect([await this.usedClaims(), (await this.spec())?.replicas]).toEqual([["cache"], 1]);
      expect((await this.pool()).claims.size).toBeGreaterThan(1);
    });
    await this.untilGroup();
  }

  async usedClaims(): Promise<string[]> {
    return (await this.pods()).flatMap(claimsOf).sort();
  }

  pool(): Promise<Pool> {
    return readPool(this.#k8s.kube, this.#namespace, "cache");
  }
}

/** Call it right after the annotation. The handlers then take their limit of moves for reached, so the original stays outdated. */
export async function keepOnSibling(k8s: K8s, namespace: string): Promise<void> {
  const moves = JSON.stringify({ times: Array(SPREAD.limit.moves).fill(Date.now()), tries: 0, shortfall: 0 });
  await waitUntil("the master Service", STEP_MS, () => k8s.kubectl(["-n", namespace, "get", "service", "cache-master"]));
  await k8s.kubectl(["-n", namespace, "annotate", "services", "--all", `${MARK.moves}=${moves}`]);
}

/** As while the webhook is down, which then lets a plain Redis pass. */
export async function pastWebhook<T>(k8s: K8s, namespace: string, work: () => Promise<T>): Promise<T> {
  await k8s.kubectl(["label", "namespace", namespace, "redis-ha.io/injection=disabled"]);
  return await waitUntil("the change", STEP_MS, work).finally(() =>
    k8s.kubectl(["label", "namespace", namespace, "redis-ha.io/injection-"]),
  );
}
