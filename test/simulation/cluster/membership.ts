/**
 * Simulates a user who enables redis-ha on a Deployment ("join") and may disable it again ("leave"), as in
 * docs/adoption.md. The Deployment starts with one plain Redis, that is, a Redis without redis-ha. Each roll-out
 * creates the new pod before it deletes the old pod. After a join, the handlers scale the Deployment.
 */
import { LABEL, MARK, REQUEST } from "../../../model/names.ts";
import { REASON } from "../../../model/reasons.ts";
import type { World } from "../world/world.ts";
import type { ApiServer } from "./api.ts";
import { NAMESPACE } from "./controllers.ts";
import { isReady, type SimPod } from "./pod.ts";
import type { Workload } from "./workload.ts";

const LOOK_MS = 300;
const MAX_WAIT_MS = 20_000;
/** The user annotates the Deployment after this time, in ms. */
const JOIN_MS = 3000;

export interface MembershipOptions {
  readonly world: World;
  readonly api: ApiServer;
  readonly workload: Workload;
  /** the name of the master Service, which exists already */
  readonly service: string;
  /** the number of pods after the Deployment has joined the group */
  readonly replicas: number;
  /** how much longer the user waits for each step, because the dataset is large, in ms */
  readonly copyMs: number;
  /** whether the webhook answers. If it does not, the API server refuses to change the Deployment's annotation */
  readonly admitted: () => boolean;
}

export class Membership {
  readonly #options: MembershipOptions;
  /** the Deployment belongs to the group, and no step of joining or leaving is in progress */
  complete = false;
  /** the user has said which data to keep */
  hasChosen = false;

  constructor(options: MembershipOptions) {
    this.#options = options;
    options.world.schedule(JOIN_MS, () => this.#join());
  }

  /** Goes back to one plain Redis. Joins the group again `ms` after the plain Redis has taken over. */
  leave(ms: number): void {
    const { workload, world } = this.#options;
    if (!this.complete) return;
    this.complete = false;
    workload.scale(1);
    const [kept, ...others] = this.#pods(false).sort(() => world.random.next() - 0.5);
    for (const pod of others) pod.deleteGracefully();
    this.#when(
      () => this.#options.admitted() && workload.living.length === 1 && kept !== undefined && this.#isMaster(workload.living[0]),
      () => this.#becomePlain(ms),
      () => this.#stay(),
    );
  }

  /**
   * Cancels `leave` and scales the workload up again. Called if the remaining pod does not become the master in time,
   * for example because the other pods' nodes have no power.
   */
  #stay(): void {
    const { workload, replicas } = this.#options;
    workload.scale(replicas);
    this.complete = true;
  }

  #becomePlain(ms: number): void {
    const { workload, world } = this.#options;
    workload.leave();
    workload.plainReplicas = 1;
    this.#when(
      () => this.#pods(true).some(isReady) && !this.#pods(false).some((pod) => workload.isKeptByWebhook(pod)),
      () => {
        workload.replicas = 0;
        for (const pod of this.#pods(false)) pod.deleteGracefully();
        this.#when(
          () =>
            this.#pods(false).length === 0 && this.#selector[LABEL.instance] === undefined && this.#pods(true).some(isWritable),
          () => world.schedule(ms, () => this.#join()),
        );
      },
    );
  }

  #join(): void {
    const { workload, replicas } = this.#options;
    this.#when(
      () => this.#options.admitted(),
      () => {
        workload.join(replicas);
        workload.replicas = 1;
        this.#rollOut();
      },
    );
  }

  #rollOut(): void {
    const { workload, replicas } = this.#options;
    this.#when(
      () => this.#pods(false).some(isReady),
      () => {
        workload.plainReplicas = 0;
        for (const pod of this.#pods(true)) {
          pod.replaced = true;
          pod.deleteGracefully();
        }
        this.#when(
          () => this.#pods(true).length === 0 && workload.replicas === replicas,
          () => {
            this.complete = true;
          },
        );
      },
      () => this.#chooseData(),
    );
  }

  /**
   * Retries a stuck roll-out. For example, the plain Redis restarted empty after the new pod had copied its data. The
   * user must then choose which data to keep. The simulated user deletes the new pod, because clients still use the
   * plain Redis. If the adoption is halted, the user names the plain pod instead, as the message says.
   */
  #chooseData(): void {
    const { api, service } = this.#options;
    const plain = this.#pods(true).find(isWritable);
    const stored = api.get("services", NAMESPACE, service);
    const annotations = stored?.metadata.annotations ?? {};
    this.hasChosen = true;
    if (stored !== undefined && plain !== undefined && annotations[MARK.halted]?.startsWith(REASON.HaltedSourceEmptied))
      api.put("services", {
        ...stored,
        metadata: { ...stored.metadata, annotations: { ...annotations, [REQUEST.promote]: plain.name } },
      });
    else if (plain !== undefined) for (const pod of this.#pods(false)) pod.deleteGracefully();
    this.#rollOut();
  }

  /** Polls until the API server is up and `condition` holds, and calls `then`. On timeout, calls `late` if given. */
  #when(condition: () => boolean, then: () => void, late?: () => void, waitedMs = 0): void {
    const { world, api } = this.#options;
    if (api.state === "well" && condition()) then();
    else if (late !== undefined && waitedMs > MAX_WAIT_MS + this.#options.copyMs) late();
    else world.schedule(LOOK_MS, () => this.#when(condition, then, late, waitedMs + LOOK_MS));
  }

  #pods(plain: boolean): SimPod[] {
    return this.#options.workload.living.filter(({ part }) => (part.plain === true) === plain);
  }

  #isMaster(pod: SimPod | undefined): boolean {
    return pod?.redis?.isMaster === true && this.#selector[LABEL.instance] === pod.instance;
  }

  get #selector(): Readonly<Record<string, string>> {
    const { api, service } = this.#options;
    return (api.get("services", NAMESPACE, service)?.spec?.selector as Record<string, string> | undefined) ?? {};
  }
}

const isWritable = ({ redis }: SimPod): boolean => redis?.writable === true;
