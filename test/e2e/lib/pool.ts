/** A plain Deployment with one claim, for the tests of the pool. */
import { expect } from "vitest";
import { readPool } from "../../../handlers/observe/lookups/pool.ts";
import { claimsOf, type Pool } from "../../../model/volumes/pool.ts";
import type { K8s } from "../../../scripts/driver/k8s.ts";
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

  async usedClaims(): Promise<string[]> {
    return (await this.pods()).flatMap(claimsOf).sort();
  }

  pool(): Promise<Pool> {
    return readPool(this.#k8s.kube, this.#namespace, "cache");
  }
}
