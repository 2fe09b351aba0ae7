/**
 * Models a sentinel's connections to a master, a replica or another sentinel: reconnects, periodic commands and the
 * subjectively down state. The comments below name the corresponding functions in Redis's sentinel.c.
 */
import { HELLO, PERIOD } from "./sentinel-constants.ts";
import type { SentinelContext } from "./sentinel-context.ts";
import type { WatchedMaster } from "./sentinel-failover.ts";
import { helloText, processHello } from "./sentinel-hello.ts";
import { refresh } from "./sentinel-info.ts";
import { type Instance, Line } from "./sentinel-instance.ts";

const MAX_PENDING = 100;

/** sentinelReconnectInstance */
export function reconnect(sentinel: SentinelContext, one: Instance, master: WatchedMaster): void {
  const { now } = sentinel;
  if (!one.disconnected || now - one.lastReconnTime < sentinel.pingPeriod) return;
  one.lastReconnTime = now;
  if (one.cc === undefined) {
    const line = openLine(sentinel, one, master, () => {
      if (one.cc === line) one.cc = undefined;
      one.disconnected = true;
    });
    one.cc = line;
    one.ccConnTime = now;
    ping(sentinel, one);
  }
  if (one.kind !== "sentinel" && one.pc === undefined) {
    const line = openLine(sentinel, one, master, () => {
      if (one.pc === line) one.pc = undefined;
      one.disconnected = true;
    });
    one.pc = line;
    one.pcConnTime = now;
    line.onPush = (_, text) => {
      one.pcLastActivity = sentinel.now;
      processHello(sentinel, text);
    };
    line.send(["SUBSCRIBE", HELLO], (reply) => {
      one.pcLastActivity = sentinel.now;
      // A refused SUBSCRIBE ends the connection (hiredis). The sentinel connects again after a ping period.
      if (!(reply instanceof Error) || one.pc !== line) return;
      line.close();
      one.pc = undefined;
      one.disconnected = true;
    });
  }
  if (one.cc !== undefined && (one.kind === "sentinel" || one.pc !== undefined)) one.disconnected = false;
}

/** Connects, and logs in with sentinel-pass to a sentinel or with auth-pass to a Redis (sentinelSendAuthIfNeeded). */
function openLine(sentinel: SentinelContext, one: Instance, master: WatchedMaster, onClose: () => void): Line {
  const password = one.kind === "sentinel" ? sentinel.peerPassword : master.authPass;
  return new Line(sentinel.network, sentinel.proc, one.ip, one.port, password, onClose);
}

/** sentinelSendPing */
function ping(sentinel: SentinelContext, one: Instance): void {
  const { now } = sentinel;
  one.cc?.send(["PING"], (reply) => {
    const text = reply instanceof Error ? reply.message : String(reply);
    if (/^(PONG|LOADING|MASTERDOWN)/.test(text)) {
      one.lastAvailTime = sentinel.now;
      one.actPingTime = 0;
    }
    one.lastPongTime = sentinel.now;
  });
  one.lastPingTime = now;
  if (one.actPingTime === 0) one.actPingTime = now;
}

/** sentinelSendPeriodicCommands */
export function sendPeriodic(sentinel: SentinelContext, one: Instance, master: WatchedMaster): void {
  const { now } = sentinel;
  const line = one.cc;
  if (one.disconnected || line === undefined || line.pending >= MAX_PENDING) return;
  const closely = one.kind === "slave" && (master.oDown || master.failover.inProgress || one.masterLinkDownTime !== 0);
  const infoPeriod = closely ? 1000 : sentinel.infoPeriod;
  const pingPeriod = Math.min(master.settings.downAfter, sentinel.pingPeriod);
  if (one.kind !== "sentinel" && (one.infoRefresh === 0 || now - one.infoRefresh > infoPeriod)) {
    line.send(["INFO"], (reply) => {
      if (typeof reply === "string" && !one.gone && sentinel.master === master) refresh(sentinel, one, master, reply);
    });
  }
  if (now - one.lastPongTime > pingPeriod && now - one.lastPingTime > pingPeriod / 2) ping(sentinel, one);
  if (now - one.lastPubTime > PERIOD.publish) {
    line.send(["PUBLISH", HELLO, helloText(sentinel, master)], (reply) => {
      if (!(reply instanceof Error)) one.lastPubTime = sentinel.now;
    });
    // A real sentinel repeats the hello at every tick until it gets an answer. The model repeats it every 100 ms.
    one.lastPubTime = Math.max(one.lastPubTime, now - PERIOD.publish + 100);
  }
}

/** sentinelCheckSubjectivelyDown */
export function checkSubjectivelyDown(sentinel: SentinelContext, one: Instance, master: WatchedMaster): void {
  const { now } = sentinel;
  const { downAfter } = master.settings;
  const elapsed = one.actPingTime !== 0 ? now - one.actPingTime : one.disconnected ? now - one.lastAvailTime : 0;
  const waits = one.actPingTime !== 0 && now - one.actPingTime > downAfter / 2 && now - one.lastPongTime > downAfter / 2;
  if (one.cc !== undefined && now - one.ccConnTime > PERIOD.reconnect && waits) {
    one.cc.close();
    one.cc = undefined;
    one.disconnected = true;
  }
  if (one.pc !== undefined && now - one.pcConnTime > PERIOD.reconnect && now - one.pcLastActivity > PERIOD.publish * 3) {
    one.pc.close();
    one.pc = undefined;
    one.disconnected = true;
  }
  const saysSlave =
    one.kind === "master" && one.roleReported === "slave" && now - one.roleReportedTime > downAfter + sentinel.infoPeriod * 2;
  if (elapsed > downAfter || saysSlave) {
    if (one.sDown) return;
    one.sDown = true;
    one.sDownSince = now;
    sentinel.event("+sdown", sentinel.describe(one));
  } else if (one.sDown) {
    one.sDown = false;
    sentinel.event("-sdown", sentinel.describe(one));
  }
}
