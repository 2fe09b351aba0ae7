/** Checks that the status tells the truth, and what a group does while its writes are refused: TRUE, TOLD and SERVED of test/README.md. */

import { groupSummary, noticesOf } from "../../handlers/status/group-summary.ts";
import { ANSWERS, STOP_THE_SERVICE } from "./cluster/admission.ts";
import { NAMESPACE } from "./cluster/controllers.ts";
import { CLUSTER } from "./cluster/pod-object.ts";
import type { Fault } from "./fault.ts";
import { SERVICE, type SimGroup } from "./group.ts";
import type { Plan } from "./plan.ts";

const LOOK_MS = 500;
/** A busy server can be free only between two looks. So while the status seems false, the Service is tried more often. */
const CLOSER_LOOKS = 20;
const LIMIT_MS = {
  /** the seconds of a change, in which the status may still say that the group takes writes */
  change: 10_000,
  /** a write that is still refused after this time has its Warning, even if it is tried only every 7 s */
  warning: 10_000,
  /** the longest gap while the only other fault is a request for a switchover */
  request: 4000,
  /** the same after a crash of the master: its restart and its sync, and 10 s until the role returns */
  crash: 30_000,
};

export class StatusLaws {
  readonly #group: SimGroup;
  readonly #broken: (law: string, why: string) => void;
  /** undefined: the run has other faults, or none that keeps the Service from moving */
  readonly #longestGapMs: number | undefined;
  readonly #handlersStay: boolean;
  #falseSince: number | undefined;
  #outageSince: number | undefined;
  #isTold = false;

  constructor(group: SimGroup, { faults }: Plan, broken: (law: string, why: string) => void) {
    this.#group = group;
    this.#broken = broken;
    this.#longestGapMs = longestGapMs(faults);
    this.#handlersStay = faults.every(({ kind }) => kind !== "kill handler" && kind !== "power off");
    this.#look();
  }

  #look(): void {
    const { world } = this.#group;
    world.schedule(LOOK_MS, () => this.#look());
    const works = this.#serviceTakesWrites();
    this.#falseSince = !works && this.#saysTakesWrites() ? (this.#falseSince ?? world.now) : undefined;
    if (world.now - (this.#falseSince ?? world.now) > LIMIT_MS.change / 2) this.#lookCloser();
    if (world.now - (this.#falseSince ?? world.now) > LIMIT_MS.change)
      this.#broken(
        "TRUE",
        `for ${LIMIT_MS.change / 1000} s the status has said "takes writes", and no write through the Service worked`,
      );
    this.#outageSince = !works && this.#group.api.rule !== undefined ? (this.#outageSince ?? world.now) : undefined;
    if (world.now - (this.#outageSince ?? world.now) > (this.#longestGapMs ?? Number.POSITIVE_INFINITY))
      this.#broken("SERVED", `the Service cannot move, and has taken no write for ${(this.#longestGapMs ?? 0) / 1000} s`);
    this.#told();
  }

  #lookCloser(): void {
    for (let step = 1; step < CLOSER_LOOKS; step += 1)
      this.#group.world.schedule((step * LOOK_MS) / CLOSER_LOOKS, () => {
        if (this.#serviceTakesWrites()) this.#falseSince = undefined;
      });
  }

  #serviceTakesWrites(): boolean {
    const { api, running } = this.#group;
    const endpoints = api.get("endpointslices", NAMESPACE, `${SERVICE}-slice`)?.endpoints as
      | { addresses: string[] }[]
      | undefined;
    return running.some(({ site, writable }) => writable && endpoints?.some(({ addresses }) => addresses.includes(site.ip)));
  }

  /** A process that is frozen or has lost the Lease answers nobody for the group. */
  get #view() {
    const { world, leader } = this.#group;
    const { proc, handlers } = leader ?? {};
    if (proc === undefined || proc.frozen || handlers === undefined) return undefined;
    const views = world.readIn(proc, () => (handlers.leads() ? handlers.groups() : []));
    return views.find(({ group }) => group.cluster === CLUSTER);
  }

  #saysTakesWrites(): boolean {
    const view = this.#view;
    return view !== undefined && groupSummary(view).writes?.accepted === true;
  }

  #told(): void {
    const { api } = this.#group;
    const view = api.rule === undefined || this.#isTold || !this.#handlersStay ? undefined : this.#view;
    if (api.rule === undefined || view === undefined) return;
    const { message: answer } = ANSWERS[api.rule.answer];
    this.#isTold = noticesOf(view).some(({ message }) => message.includes(answer));
    const [object] = [...api.refusals].find(([, { first, last }]) => last - first > LIMIT_MS.warning) ?? [];
    if (!this.#isTold && object !== undefined)
      this.#broken("TOLD", `the writes of ${object} go on failing, and no Warning quotes the API server`);
  }
}

function longestGapMs([rule, event, ...others]: readonly Fault[]): number | undefined {
  const isRepeat = ({ kind, at }: Fault): boolean => kind === event?.kind && at - event.at > LIMIT_MS.crash;
  if (rule?.kind !== "refuse writes" || !STOP_THE_SERVICE.has(rule.write) || !others.every(isRepeat)) return undefined;
  if (event?.kind === "ask for a handover") return LIMIT_MS.request;
  return event?.kind === "kill redis" ? LIMIT_MS.crash : undefined;
}
