/** Defines for each kind of action the function that runs it, its phase and its retry rule. */

import type { Action } from "../../model/plan.ts";
import { adopt } from "./adopt.ts";
import { carryOver } from "./carry-over.ts";
import type { ActContext, ActResult } from "./context.ts";
import { copySettings } from "./copy-settings.ts";
import { copyUsers } from "./copy-users.ts";
import { cut } from "./cut.ts";
import { grow, renewDeadline, scaleForMove } from "./deployments.ts";
import { disconnect } from "./disconnect-clients.ts";
import { dismissWorkers } from "./dismiss-workers.ts";
import { evict, recordMoves } from "./evict.ts";
import { fence } from "./fence.ts";
import { breakCopy, tuneCopies } from "./full-syncs.ts";
import { returnService, takeService } from "./further-services.ts";
import { handover } from "./handover.ts";
import { claim, markPod, markService, recordClaims, recordLoss, recordTuning, restoreRecord } from "./marks.ts";
import { changePassword, settlePasswords } from "./passwords.ts";
import { pause, unpause } from "./pause.ts";
import { promote } from "./promote.ts";
import { attach, configureRedis, demoteUnused, resume } from "./redis.ts";
import { release } from "./release.ts";
import { markRestoration, order, replicate, stopWrites, unmonitor } from "./restore.ts";
import { route } from "./route-service.ts";
import { forget, giveSlot, hello, monitor, restartSentinel, sentinelFailover, setSentinel } from "./sentinel-commands.ts";
import { setUsers } from "./set-users.ts";
import { spreadPassword } from "./spread-password.ts";
import { copy } from "./sync-with-plain.ts";

type Kind = Action["kind"];
type ActionOf<K extends Kind> = Extract<Action, { readonly kind: K }>;

export interface ActionKind<A extends Action> {
  readonly run: (context: ActContext, action: A) => Promise<ActResult>;
  /**
   * The part of the round in which the action runs:
   * - "first": these actions run one at a time, before all others.
   * - "parallel": these actions run next, all at the same time.
   * - "background": the round does not wait for these actions. They write to the API server or to an archiver, or set users.
   */
  readonly phase: "first" | "parallel" | "background";
  /**
   * If true, the next round starts immediately after a success, because changed roles need follow-up actions. It is
   * false for `route` and `claim`: after them, the loop waits for the watch event of the Service. An earlier round
   * could see a stale Service and repeat the action.
   */
  readonly changesRoles: boolean;
  /**
   * The rule for retrying the action (group/carry-out.ts):
   * - "next-round": the action may be retried without a delay.
   * - "handover", "promotion": a delay follows a failure or a refusal.
   * - "election": a delay follows even a success, because a sentinel can accept the command and lose the election.
   */
  readonly retry: "next-round" | "handover" | "promotion" | "election";
}

export const ACTIONS: { readonly [K in Kind]: ActionKind<ActionOf<K>> } = {
  route: { run: route, phase: "first", changesRoles: false, retry: "next-round" },
  claim: { run: claim, phase: "first", changesRoles: false, retry: "next-round" },
  promote: { run: promote, phase: "first", changesRoles: true, retry: "promotion" },
  resume: { run: resume, phase: "first", changesRoles: true, retry: "next-round" },
  "sentinel-failover": { run: sentinelFailover, phase: "first", changesRoles: false, retry: "election" },
  // It changes no role, but the change of master must follow at once.
  "dismiss-workers": { run: dismissWorkers, phase: "first", changesRoles: true, retry: "next-round" },
  handover: { run: handover, phase: "first", changesRoles: true, retry: "handover" },
  fence: { run: fence, phase: "first", changesRoles: true, retry: "next-round" },
  pause: { run: pause, phase: "first", changesRoles: false, retry: "next-round" },
  // Not `parallel`: `unpause` would then run after a hand-over in the same plan, and end the pause of that hand-over.
  unpause: { run: unpause, phase: "first", changesRoles: false, retry: "next-round" },
  copy: { run: copy, phase: "first", changesRoles: false, retry: "next-round" },
  // These two are not `parallel`: a change of master in the same plan must follow them.
  "carry-over": { run: carryOver, phase: "first", changesRoles: false, retry: "next-round" },
  "copy-users": { run: copyUsers, phase: "first", changesRoles: false, retry: "next-round" },
  adopt: { run: adopt, phase: "first", changesRoles: true, retry: "handover" },
  release: { run: release, phase: "first", changesRoles: true, retry: "handover" },
  "stop-writes": { run: stopWrites, phase: "first", changesRoles: true, retry: "next-round" },
  // Not `parallel`: the other actions give the new password to sentinels and replicas.
  "settle-passwords": { run: settlePasswords, phase: "first", changesRoles: false, retry: "next-round" },
  "spread-password": { run: spreadPassword, phase: "first", changesRoles: false, retry: "next-round" },

  "change-password": { run: changePassword, phase: "parallel", changesRoles: false, retry: "next-round" },
  "restore-record": { run: restoreRecord, phase: "parallel", changesRoles: false, retry: "next-round" },
  demote: { run: demoteUnused, phase: "parallel", changesRoles: true, retry: "next-round" },
  attach: { run: attach, phase: "parallel", changesRoles: true, retry: "next-round" },
  "configure-redis": { run: configureRedis, phase: "parallel", changesRoles: false, retry: "next-round" },
  "tune-copies": { run: tuneCopies, phase: "parallel", changesRoles: false, retry: "next-round" },
  "break-copy": { run: breakCopy, phase: "parallel", changesRoles: false, retry: "next-round" },
  "copy-settings": { run: copySettings, phase: "parallel", changesRoles: false, retry: "next-round" },
  monitor: { run: monitor, phase: "parallel", changesRoles: true, retry: "next-round" },
  hello: { run: hello, phase: "parallel", changesRoles: false, retry: "next-round" },
  "set-sentinel": { run: setSentinel, phase: "parallel", changesRoles: false, retry: "next-round" },
  forget: { run: forget, phase: "parallel", changesRoles: false, retry: "next-round" },
  "restart-sentinel": { run: restartSentinel, phase: "parallel", changesRoles: false, retry: "next-round" },
  cut: { run: cut, phase: "parallel", changesRoles: false, retry: "next-round" },
  "disconnect-all": { run: disconnect, phase: "parallel", changesRoles: false, retry: "next-round" },
  "disconnect-writers": { run: disconnect, phase: "parallel", changesRoles: false, retry: "next-round" },
  unmonitor: { run: unmonitor, phase: "parallel", changesRoles: true, retry: "next-round" },
  replicate: { run: replicate, phase: "parallel", changesRoles: true, retry: "next-round" },

  "set-users": { run: setUsers, phase: "background", changesRoles: false, retry: "next-round" },
  order: { run: order, phase: "background", changesRoles: false, retry: "next-round" },
  "mark-restoration": { run: markRestoration, phase: "background", changesRoles: false, retry: "next-round" },
  evict: { run: evict, phase: "background", changesRoles: false, retry: "next-round" },
  grow: { run: grow, phase: "background", changesRoles: false, retry: "next-round" },
  "renew-deadline": { run: renewDeadline, phase: "background", changesRoles: false, retry: "next-round" },
  "scale-for-move": { run: scaleForMove, phase: "background", changesRoles: false, retry: "next-round" },
  "record-moves": { run: recordMoves, phase: "background", changesRoles: false, retry: "next-round" },
  "record-loss": { run: recordLoss, phase: "background", changesRoles: false, retry: "next-round" },
  "record-claims": { run: recordClaims, phase: "background", changesRoles: false, retry: "next-round" },
  "record-tuning": { run: recordTuning, phase: "background", changesRoles: false, retry: "next-round" },
  "give-slot": { run: giveSlot, phase: "background", changesRoles: false, retry: "next-round" },
  "take-service": { run: takeService, phase: "background", changesRoles: false, retry: "next-round" },
  "return-service": { run: returnService, phase: "background", changesRoles: false, retry: "next-round" },
  "mark-pod": { run: markPod, phase: "background", changesRoles: false, retry: "next-round" },
  "mark-service": { run: markService, phase: "background", changesRoles: false, retry: "next-round" },
};

/** Carries out one action. Returns errors of Redis, Sentinel and Kubernetes as a result. Rejects only on a bug. */
export function act<K extends Kind>(context: ActContext, action: ActionOf<K>): Promise<ActResult> {
  return ACTIONS[action.kind].run(context, action);
}
