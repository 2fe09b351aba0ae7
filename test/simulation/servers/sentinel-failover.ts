/**
 * The failover state machine of a simulated sentinel. The election is in sentinel-election.ts.
 * Names in comments, such as sentinelStartFailover, are the matching functions in Redis's sentinel.c.
 */
import { PERIOD } from "./sentinel-constants.ts";
import type { SentinelContext } from "./sentinel-context.ts";
import { Election } from "./sentinel-election.ts";
import { type Instance, MasterInstance, type MasterSettings } from "./sentinel-instance.ts";

type State = "none" | "wait-start" | "select" | "send-noone" | "wait-promotion" | "reconf" | "update-config";

/** SENTINEL_SLAVE_RECONF_TIMEOUT, ms */
const RECONF_MS = 10_000;

/** The monitored master with its failover. */
export class WatchedMaster extends MasterInstance {
  readonly failover: Failover;

  constructor(sentinel: SentinelContext, ip: string, port: number, settings: MasterSettings) {
    super(ip, port, sentinel.now, settings);
    this.failover = new Failover(sentinel, this);
  }
}

export class Failover {
  readonly #sentinel: SentinelContext;
  readonly #master: MasterInstance;
  readonly #election: Election;
  state: State = "none";
  inProgress = false;
  forced = false;
  promotedSlave: Instance | undefined;
  #stateTime = 0;

  constructor(sentinel: SentinelContext, master: MasterInstance) {
    this.#sentinel = sentinel;
    this.#master = master;
    this.#election = new Election(sentinel, master);
  }

  get #now(): number {
    return this.#sentinel.now;
  }

  /** sentinelGetCurrentMasterAddress */
  get currentAddress(): { ip: string; port: number } {
    const done = this.state === "reconf" || this.state === "update-config";
    return this.inProgress && this.promotedSlave !== undefined && done ? this.promotedSlave : this.#master;
  }

  /** the part of sentinelResetMaster that resets the failover */
  clear(): void {
    this.state = "none";
    this.inProgress = false;
    this.forced = false;
    this.promotedSlave = undefined;
    this.#election.clear();
    this.#stateTime = 0;
  }

  /** the part of sentinelHandleRedisInstance that runs only for a master */
  step(): void {
    this.#election.checkObjectivelyDown();
    const started = this.#startIfNeeded();
    if (started) this.#ask(true);
    this.#machine();
    this.#ask(false);
  }

  #event(channel: string, one: Instance = this.#master): void {
    this.#sentinel.event(channel, this.#sentinel.describe(one));
  }

  #become(state: State): void {
    this.state = state;
    this.#stateTime = this.#now;
  }

  /** sentinelStartFailoverIfNeeded */
  #startIfNeeded(): boolean {
    if (this.inProgress || !this.#election.isDue()) return false;
    this.#election.reportIfFalse();
    this.start();
    return true;
  }

  /** sentinelStartFailover */
  start(): void {
    this.inProgress = true;
    this.#election.begin();
    this.#become("wait-start");
  }

  #ask(forced: boolean): void {
    this.#election.ask(forced, this.state === "none" ? "*" : this.#sentinel.myId);
  }

  /** sentinelVoteLeader */
  vote(epoch: number, runId: string): { leader: string | undefined; epoch: number } {
    return this.#election.vote(epoch, runId);
  }

  /** sentinelFailoverStateMachine */
  #machine(): void {
    if (!this.inProgress) return;
    if (this.state === "wait-start") this.#waitStart();
    else if (this.state === "select") this.#select();
    else if (this.state === "send-noone") this.#sendNoOne();
    else if (this.state === "wait-promotion") {
      if (this.#now - this.#stateTime > this.#master.settings.failoverTimeout) this.#abort("-failover-abort-slave-timeout");
    } else if (this.state === "reconf") this.#reconfNext();
  }

  #waitStart(): void {
    const leader = this.#election.leader();
    if (leader !== this.#sentinel.myId && !this.forced) {
      if (this.#election.timedOut) this.#abort("-failover-abort-not-elected");
      return;
    }
    this.#event("+elected-leader");
    this.#become("select");
    this.#event("+failover-state-select-slave");
  }

  /** sentinelSelectSlave */
  selectSlave(): Instance | undefined {
    const master = this.#master;
    const now = this.#now;
    const { pingPeriod, infoPeriod } = this.#sentinel;
    const mostDown = (master.sDown ? now - master.sDownSince : 0) + master.settings.downAfter * 10;
    const validity = master.sDown ? pingPeriod * 5 : infoPeriod * 3;
    return master.slaves
      .filter(
        (one) =>
          !one.sDown &&
          !one.disconnected &&
          now - one.lastAvailTime <= pingPeriod * 5 &&
          one.slavePriority !== 0 &&
          now - one.infoRefresh <= validity &&
          one.masterLinkDownTime <= mostDown,
      )
      .sort((a, b) => a.slavePriority - b.slavePriority || b.slaveOffset - a.slaveOffset || (a.runId < b.runId ? -1 : 1))[0];
  }

  #select(): void {
    const slave = this.selectSlave();
    if (slave === undefined) {
      this.#abort("-failover-abort-no-good-slave");
      return;
    }
    this.#event("+selected-slave", slave);
    slave.promoted = true;
    this.promotedSlave = slave;
    this.#become("send-noone");
    this.#event("+failover-state-send-slaveof-noone", slave);
  }

  #sendNoOne(): void {
    const slave = this.promotedSlave;
    if (slave === undefined || slave.disconnected) {
      if (this.#now - this.#stateTime > this.#master.settings.failoverTimeout) this.#abort("-failover-abort-slave-timeout");
      return;
    }
    sendSlaveOf(slave, undefined);
    this.#event("+failover-state-wait-promotion", slave);
    this.#become("wait-promotion");
  }

  /** Continues the failover after the chosen replica has reported the role master (sentinelRefreshInstanceInfo). */
  confirmPromotion(one: Instance): void {
    const master = this.#master;
    const now = this.#now;
    master.configEpoch = this.#election.epoch;
    this.#become("reconf");
    this.#event("+promoted-slave", one);
    this.#event("+failover-state-reconf-slaves");
    // Announce the new master without delay: make the next hello messages due now (sentinelForceHelloUpdateForMaster).
    for (const each of [master, ...master.slaves, ...master.sentinels])
      each.lastPubTime = Math.min(each.lastPubTime, now - PERIOD.publish - 1);
  }

  /** sentinelFailoverReconfNextSlave */
  #reconfNext(): void {
    const master = this.#master;
    const target = this.promotedSlave;
    if (target === undefined) return;
    let busy = master.slaves.filter(({ reconf }) => reconf === "sent" || reconf === "inprog").length;
    for (const slave of master.slaves) {
      if (busy >= master.settings.parallelSyncs) break;
      if (slave.promoted || slave.reconf === "done") continue;
      if (slave.reconf === "sent" && this.#now - slave.slaveReconfSentTime > RECONF_MS) slave.reconf = "done";
      if (slave.reconf !== "" || slave.disconnected) continue;
      sendSlaveOf(slave, target);
      slave.reconf = "sent";
      slave.slaveReconfSentTime = this.#now;
      this.#event("+slave-reconf-sent", slave);
      busy += 1;
    }
    this.#detectEnd(target);
  }

  /** sentinelFailoverDetectEnd */
  #detectEnd(target: Instance): void {
    const master = this.#master;
    if (target.sDown) return;
    const open = master.slaves.some((one) => !one.promoted && one.reconf !== "done" && !one.sDown);
    const late = this.#now - this.#stateTime > master.settings.failoverTimeout;
    if (late) this.#event("+failover-end-for-timeout");
    if (open && !late) return;
    this.#event("+failover-end");
    this.#become("update-config");
    if (!late) return;
    for (const slave of master.slaves) {
      if (slave.promoted || slave.reconf === "done" || slave.reconf === "sent" || slave.disconnected) continue;
      sendSlaveOf(slave, target);
      slave.reconf = "sent";
    }
  }

  /** sentinelFailoverSwitchToPromotedSlave */
  switchWhenDone(): void {
    if (this.state !== "update-config") return;
    const master = this.#master;
    const to = this.promotedSlave ?? master;
    this.#sentinel.event("+switch-master", `${this.#sentinel.group} ${master.ip} ${master.port} ${to.ip} ${to.port}`);
    this.#sentinel.resetAndChangeAddress(to.ip, to.port);
  }

  /** sentinelAbortFailover */
  #abort(channel: string): void {
    this.#event(channel);
    this.inProgress = false;
    this.forced = false;
    this.#become("none");
    if (this.promotedSlave !== undefined) this.promotedSlave.promoted = false;
    this.promotedSlave = undefined;
  }
}

/**
 * sentinelSendSlaveOf. The real sentinel uses MULTI and EXEC. The model needs neither, because `send` puts these three
 * commands into one message.
 */
export function sendSlaveOf(one: Instance, to: { ip: string; port: number } | undefined): void {
  one.cc?.send(to === undefined ? ["SLAVEOF", "NO", "ONE"] : ["SLAVEOF", to.ip, String(to.port)]);
  one.cc?.send(["CLIENT", "KILL", "TYPE", "normal"]);
  one.cc?.send(["CLIENT", "KILL", "TYPE", "pubsub"]);
}
