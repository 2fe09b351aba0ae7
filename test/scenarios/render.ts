/** Writes an action as a line of text, to compare it with the expected plan in a scenario file. */

import { PLAYER, REPLAY_ID_PREFIX } from "../../model/archive/archiver.ts";
import { NO_MASTER, type Restoration } from "../../model/archive/restore.ts";
import type { MemberFact } from "../../model/facts.ts";
import { sameAddress } from "../../model/members.ts";
import type { Action } from "../../model/plan.ts";
import { lossText } from "../../model/status/loss.ts";
import { nameAt } from "./words.ts";

const list = (members: readonly MemberFact[]): string => members.map(({ pod }) => pod.name).join(" ") || "none";
const pairs = (values: object): string =>
  Object.entries(values)
    .map(([key, value]) => `${key}=${String(value)}`)
    .join(" ");

export function render(action: Action): string {
  switch (action.kind) {
    case "route": {
      const cut = action.previous === undefined ? "" : `, cut ${nameAt(action.previous.ip)}`;
      return `route ${action.pod.name} epoch ${action.epoch} ${action.reason}${action.recordOnly ? " record only" : ""}${cut}`;
    }
    case "claim":
      return `claim ${action.pod.name}`;
    case "restore-record":
      return `record ${action.pod?.name ?? `none at ${action.address.ip}`} epoch ${action.epoch}`;
    case "promote": {
      if (action.ends !== undefined) return `promote ${list(action.candidates)} as ${action.ends.step}`;
      const old = action.old === undefined ? "none" : nameAt(action.old.ip);
      const who = `promote ${list(action.candidates)} for ${action.cause} after ${old}`;
      return `${who}: votes ${action.votes} epoch ${action.epoch} others ${list(action.others)} told ${list(action.sentinels)}${action.byMonitor === true ? " by MONITOR" : ""}`;
    }
    case "sentinel-failover":
      return `ask sentinel ${action.sentinel.pod.name} for a failover${action.voters.length === 0 ? "" : ` after votes of ${list(action.voters)}`}`;
    case "handover":
      return (
        `handover ${action.from.pod.name} to ${list(action.candidates)}${action.by === "sentinel" ? " by Sentinel" : ""}: votes ${action.votes} epoch ${action.epoch} ` +
        `others ${list(action.others)} told ${list(action.sentinels)}`
      );
    case "fence":
      return `fence ${action.member.pod.name} below ${nameAt(action.master.ip)}`;
    case "copy":
      return `copy from ${nameAt(action.from.ip)}${action.promoteSource === true ? " promoted" : ""} to ${nameAt(action.to.ip)}`;
    case "tune-copies":
      return `tune ${action.server.name} ${pairs(action.settings)}`;
    case "record-tuning":
      return "record-tuning";
    case "break-copy":
      return `break copy from ${action.server.name} to ${action.ips.map(nameAt).join(" ")}`;
    case "adopt":
      return `adopt ${action.outsider.pod} by ${action.member.pod.name} epoch ${action.epoch}`;
    case "release":
      return `release ${action.member.pod.name} to ${action.outsider.pod}`;
    case "attach":
      return `${action.reconnect ? "reconnect" : "attach"} ${action.member.pod.name} to ${nameAt(action.master.ip)}`;
    case "demote":
    case "resume":
      return `${action.kind} ${action.member.pod.name}`;
    case "configure-redis":
      return `configure ${action.member.pod.name} ${pairs(action.parameters)}`;
    case "copy-settings":
      return `set on ${action.member.pod.name} as on ${action.from.pod.name} ${pairs(action.settings)}`;
    case "copy-users": {
      const names = action.changes.map(({ name, rules }) => `${rules === undefined ? "-" : "+"}${name}`);
      return `users of ${action.from.pod.name} to ${action.member.pod.name}: ${[...names, ...(action.save ? ["save"] : [])].join(" ")}`;
    }
    case "carry-over":
      return `carry ${action.differences.map(({ name }) => name).join(" ")} from ${action.from.name} to ${action.to.name}`;
    case "monitor":
      return `monitor at ${action.member.pod.name}: ${nameAt(action.master.ip)}${action.replace ? " replacing" : ""} quorum ${action.settings.quorum}`;
    case "hello":
      return `hello to ${action.member.pod.name}: ${nameAt(action.master.ip)} epoch ${action.epoch}`;
    case "set-sentinel":
      return `set at ${action.member.pod.name} ${pairs({ ...action.settings, ...action.periods })}`;
    case "forget":
      return `forget at ${action.member.pod.name}: ${action.deadEntries.join(" ")}`;
    case "restart-sentinel":
      return `restart the sentinel of ${action.member.pod.name}`;
    case "evict":
      return `evict ${action.pod.name}`;
    case "record-loss":
      return lossText(action.loss);
    case "record-claims":
      return `record claims ${[...action.joined.keys()].join(" ")}`;
    case "grow":
      return `grow ${action.deployment.name} ${action.replicas}`;
    case "renew-deadline":
      return `renew-deadline ${action.deployment.name}`;
    case "scale-for-move":
      return `scale ${action.name} to ${action.replicas}`;
    case "record-moves":
      return "record-moves";
    case "give-slot":
      return `slot ${action.slot} for ${action.pod.name}`;
    case "mark-pod": {
      if (action.givenUp !== undefined) return `${action.givenUp ? "give up" : "take back"} ${action.pod.name}`;
      if (action.mayEnd !== undefined) return `${action.mayEnd ? "let go" : "keep"} ${action.pod.name}`;
      if (action.sentinelReady) return `list sentinel ${action.pod.name}`;
      const sync = action.inSync === undefined ? "" : action.inSync ? " in sync" : " not in sync";
      return `mark ${action.pod.name}${action.role === undefined ? "" : ` ${action.role}`}${sync}`;
    }
    case "mark-service": {
      const cleared = action.clearRequests.length === 0 ? "" : ` clear ${action.clearRequests.join(" ")}`;
      return `mark service ${action.halted === undefined ? "not halted" : `halted ${action.halted.split(":")[0] ?? ""}`}${cleared}`;
    }
    case "order":
      return `order ${action.pod.name} ${action.order.kind}${action.order.kind === "play" ? ` ${action.order.source}` : ""}`;
    case "mark-restoration":
      return `${action.takesRequest ? "take request, " : ""}${renderRestoration(action.restoration)}`;
    case "replicate": {
      const other = sameAddress(action.from, NO_MASTER) ? "none" : nameAt(action.from.ip);
      return `${action.member.pod.name} follows ${sameAddress(action.from, PLAYER) ? "archiver" : other}`;
    }
    case "unmonitor":
    case "stop-writes":
    case "pause":
      return `${action.kind} ${action.member.pod.name}`;
    case "dismiss-workers":
      return `dismiss-workers ${nameAt(action.master.ip)}`;
    case "unpause":
      return `unpause ${"member" in action ? action.member.pod.name : nameAt(action.outsider.ip)}`;
    case "disconnect-writers":
      return `disconnect-writers ${action.member.pod.name}${action.withScripts ? " with scripts" : ""}`;
    case "disconnect-all":
      return `disconnect-all ${action.member.pod.name}`;
    case "take-service":
      return `take ${action.service.name}${action.service.podHostname ? ` with ${action.service.podHostname}` : ""}`;
    case "return-service":
      return `return ${action.service.name}`;
    case "change-password": {
      const { step } = action;
      return `${step.kind} ${step.kind === "use" ? step.password : step.passwords.join(" ")} at ${step.login.pod}/${step.login.part}`;
    }
    case "settle-passwords":
      return `settle on ${action.inUse}${action.over.length > 0 ? `, forget ${action.over.join(" ")}` : ""}`;
    case "spread-password":
      return "spread the password";
    case "set-users":
      return `set-users ${action.users}:${action.servers.map(({ pod, part, lacksUsers }) => ` ${pod}/${part}${lacksUsers ? " (lacks them)" : ""}`).join("")}`;
    case "cut":
      return `cut ${nameAt(action.previous.ip)}`;
  }
}

function renderRestoration(record: Restoration): string {
  const head = `${record.step} ${record.source} on ${record.pod || "none"}`;
  if (record.step === "following") return `${head} played ${record.played?.replace(REPLAY_ID_PREFIX, "replay")}`;
  if (record.step !== "playing" && record.step !== "undoing") return head;
  const keeps = `${head}${record.kept ? ` keeps ${record.kept}` : ""}`;
  if (record.step === "undoing") return keeps;
  return `${keeps}${record.mustFlush ? " unflushed" : ""}${record.phase === "unmonitor" ? "" : ` phase ${record.phase}`}`;
}
