/** Keeps two values from Sentinel's events: the address that is being promoted (the hint), and the highest epoch. */
import { steadyNow } from "../../../model/clock.ts";
import type { PromotionHint } from "../../../model/facts.ts";
import { FAILOVER } from "../../../model/timing.ts";
import { candidateOf, epochOf, type SentinelEvent } from "../../redis/sentinel-events.ts";
import { CHECK_NAME } from "./hello-check.ts";

export class SentinelHints {
  #hint: { address: PromotionHint["address"]; at: number } | undefined;
  #epoch = 0;

  /** @param masterName the name of the group in Sentinel */
  add(event: SentinelEvent, masterName: string): void {
    this.#epoch = Math.max(this.#epoch, epochOf(event) ?? 0);
    if (event.channel === "+failover-state-wait-promotion") {
      const candidate = candidateOf(event.message);
      if (candidate?.name === masterName) this.#hint = { address: candidate.address, at: steadyNow() };
    }
    // Drop the hint when the failover ends. See decide/routing/route.ts for how the Service switches to the new master.
    const isSwitch = event.channel === "+switch-master" && !event.message.startsWith(`${CHECK_NAME} `);
    if (isSwitch || event.channel.startsWith("-failover-abort")) this.#hint = undefined;
  }

  /** @param at the current time of `steadyNow`, in ms since 1970 */
  hint(at: number): PromotionHint | undefined {
    if (this.#hint !== undefined && at - this.#hint.at > FAILOVER.hintMs) this.#hint = undefined;
    return this.#hint === undefined ? undefined : { address: this.#hint.address };
  }

  get epochHeard(): number {
    return this.#epoch;
  }

  forgetEpoch(): void {
    this.#epoch = 0;
  }
}
