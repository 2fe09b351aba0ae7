/** Checks the invariant AVAILABLE of test/README.md while a state of lasting-states.ts lasts. */
import { groupSummary } from "../../handlers/status/group-summary.ts";
import { REQUEST } from "../../model/names.ts";
import type { SimPod } from "./cluster/pod.ts";
import type { Fault } from "./fault.ts";
import type { SimGroup } from "./group.ts";
import type { RedisServer } from "./servers/redis.ts";
import { ServiceFaults } from "./service-faults.ts";
import type { Proc } from "./world/world.ts";

const LOOK_MS = 500;
/** A state ends early after this many looks in a row that find new writes without the lost master. */
const STEADY_LOOKS = 20;
/** The longest times without an acknowledged write, in ms. */
const LIMIT_MS = {
  withMajority: 15_000,
  /** a grace period of 30 s, and then the wait for missing voters or for a volume */
  untilCommand: 55_000,
  afterCommand: 30_000,
};

export class Availability {
  readonly #group: SimGroup;
  readonly #broken: (why: string) => void;
  /** the pod that the user has just asked to promote */
  chosenByUser: string | undefined;
  #endsAt = 0;
  #acknowledged = 0;
  #wroteAt = 0;
  /** the replicas that were connected at the last write */
  #inSync: readonly RedisServer[] = [];
  #ableSince: number | undefined;
  #followedAt: number | undefined;
  #wasSaidToSurvive = false;
  #lostMaster: RedisServer | undefined;
  #steadyLooks = 0;

  constructor(group: SimGroup, broken: (why: string) => void) {
    this.#group = group;
    this.#broken = broken;
  }

  get hasOvercomeLoss(): boolean {
    return this.#steadyLooks >= STEADY_LOOKS;
  }

  /** Called just before each fault. */
  before(fault: Fault): void {
    const { world, leader } = this.#group;
    if (fault.kind === "lasting state") {
      this.#endsAt = world.now + fault.ms;
      this.#wroteAt = world.now;
      this.#look();
    } else if (world.now < this.#endsAt) {
      this.#lostMaster = this.#group.master?.redis;
      const [view] = leader?.handlers?.groups() ?? [];
      this.#wasSaidToSurvive = view !== undefined && groupSummary(view).survival?.node === true;
    }
  }

  #look(): void {
    const { world, writers, running } = this.#group;
    if (world.now >= this.#endsAt || this.hasOvercomeLoss) return;
    world.schedule(LOOK_MS, () => this.#look());
    // The first client has a node of its own.
    const acknowledged = writers[0]?.acknowledged.size ?? 0;
    if (acknowledged === this.#acknowledged) {
      this.#steadyLooks = 0;
      if (!this.#lacksReplicas()) this.#withoutWrites();
      return;
    }
    if (this.#lostMaster !== undefined && !this.#reaches(this.#lostMaster.proc)) this.#steadyLooks += 1;
    this.#acknowledged = acknowledged;
    this.#wroteAt = world.now;
    this.#ableSince = undefined;
    this.#followedAt = undefined;
    this.chosenByUser = undefined;
    // The master may have died since that write, which ends the links of its replicas.
    if (running.some(({ writable }) => writable)) this.#inSync = running.filter(({ following }) => following.up);
  }

  #withoutWrites(): void {
    const { now } = this.#group.world;
    const outage = `no write for ${Math.round((now - this.#wroteAt) / 1000)} s`;
    const isAble = this.#hasMajority() && this.#inSync.some(({ proc }) => this.#reaches(proc));
    this.#ableSince = isAble ? (this.#ableSince ?? now) : undefined;
    if (now - (this.#ableSince ?? now) > LIMIT_MS.withMajority)
      this.#broken(`${outage}, although a majority of the sentinels and a replica in sync can be reached`);
    else if (this.#wasSaidToSurvive && now - this.#wroteAt > LIMIT_MS.withMajority + 2 * LOOK_MS)
      this.#broken(`${outage}, although the status said that the group survives the loss of a node`);
    else if (now - (this.#followedAt ?? now) > LIMIT_MS.afterCommand) this.#broken(`${outage}, even after the printed command`);
    else if (this.#followedAt === undefined && now - this.#wroteAt > LIMIT_MS.untilCommand) this.#followCommand(outage);
  }

  /** Sentinels with their own pods can outlive most Redis pods. min-replicas-to-write then stops the new master on purpose. */
  #lacksReplicas(): boolean {
    const { shape, pods, master } = this.#group;
    const servers = pods.flatMap(({ redis, ending, site }) => (ending && site === undefined ? [] : (redis ?? [])));
    const isMinority = servers.filter(({ proc }) => this.#reaches(proc)).length * 2 < servers.length;
    return shape.apart === true && isMinority && this.#reaches(master?.redis?.proc) && !this.#wasSaidToSurvive;
  }

  #reaches(proc: Proc | undefined): boolean {
    const { network, leader } = this.#group;
    return proc?.alive === true && !proc.frozen && leader !== undefined && !network.blocked(proc.host, leader.host);
  }

  /** The sentinel of a deleted pod has run too, until its peers forget it. */
  #hasMajority(): boolean {
    const ran = this.#group.sentinelPods.flatMap(({ sentinel, site, ending }) =>
      ending && site === undefined ? [] : (sentinel ?? []),
    );
    const reached = ran.filter(({ proc }) => this.#reaches(proc));
    const known = reached.map(({ master }) => (master?.sentinels.length ?? 0) + 1);
    return reached.length * 2 > Math.max(ran.length, ...known);
  }

  /** Does what the leader prints. If it offers deletions and a promotion as alternatives, each must work, so chance decides. */
  #followCommand(outage: string): void {
    const { world, leader, all, pods } = this.#group;
    const server = pods.find(({ redis }) => this.#reaches(redis?.proc));
    // No command makes a master where no server runs.
    if (server === undefined) return;
    const printed = (leader?.handlers?.groups()[0]?.plan?.notices ?? []).map(({ message }) => message).join(" | ");
    const deleted = all.filter(({ name }) => printed.includes(`delete pod ${name} --force`));
    const promoted = new RegExp(`${REQUEST.promote}=([\\w-]+)`).exec(printed)?.[1]?.replace("POD", server.name);
    this.#followedAt = world.now;
    const waitS = /if the group has no master (\d+) s later/.exec(printed)?.[1];
    if (promoted !== undefined && waitS !== undefined) {
      for (const pod of deleted) this.#deleteByForce(pod);
      const followedAt = world.now;
      world.schedule(Number(waitS) * 1000, () => {
        if (this.#followedAt === followedAt && world.now < this.#endsAt) this.#promote(promoted);
      });
    } else if (promoted !== undefined && (deleted.length === 0 || world.random.chance(0.5))) this.#promote(promoted);
    else if (deleted.length > 0) for (const pod of deleted) this.#deleteByForce(pod);
    else this.#broken(`${outage}, and no command is printed: ${printed}`);
  }

  #promote(pod: string): void {
    this.#group.world.log("USER", `promotes ${pod}`);
    this.chosenByUser = pod;
    new ServiceFaults(this.#group, () => undefined).annotate(REQUEST.promote, pod);
  }

  #deleteByForce(pod: SimPod): void {
    this.#group.world.log("USER", `deletes ${pod.name} by force`);
    if (pod.redis !== undefined) this.#group.markDeletedByForce(pod.redis, pod);
    pod.deleteByForce();
  }
}
