/** The checks that `redis-ha doctor` runs on the groups. Each check turns facts into findings. Pure. */

import { findUninjected } from "../../handlers/observe/watch/uninjected.ts";
import type { Advice } from "../../model/advice/advice.ts";
import { ADVICE } from "../../model/advice/catalogue.ts";
import { nextStep } from "../../model/advice/next-step.ts";
import { keepsMasterless } from "../../model/archive/states.ts";
import { majorityOf } from "../../model/members.ts";
import { ANNOTATION, LABEL } from "../../model/names.ts";
import { NAMES_A_CAUSE, REASON } from "../../model/reasons.ts";
import { minReplicasFor } from "../../model/settings/settings.ts";
import { splitHelp } from "../../model/status/causes.ts";
import { unreachedText } from "../../model/status/unreached.ts";
import { refusalOf, writesText } from "../../model/status/writes.ts";
import { unarmedGuards } from "../status/guard-words.ts";
import type { PrintedGroup } from "../status/printed.ts";
import { type Check, type Facts, finding } from "./findings.ts";
import { groupsOf } from "./group-pods.ts";
import { awaitedBy, whileWaiting } from "./passing.ts";
import { awaitedSize } from "./risks.ts";
import { advisedWorkload, ownerOf } from "./workloads.ts";

export const states: Check = ({ groups }) =>
  groups.flatMap((group) => {
    const { namespace, cluster, state, notices, intended, passing } = group;
    const name = `${namespace}/${cluster}`;
    const { reason, advice = ADVICE.seeStatus(name) } = nextStep(group) ?? {};
    const fault = faultOf(group, name, notices.find((notice) => notice.reason === reason)?.message);
    if (fault !== undefined) return [finding("broken", "group", fault, advice)];
    return state === "degraded" && intended === undefined && !notices.some((notice) => NAMES_A_CAUSE.has(notice.reason))
      ? whileWaiting(passing?.waitsFor, [
          finding("warning", "group", `${name} is degraded. Its status shows what is wrong`, advice),
        ])
      : [];
  });

/** @param cause the message of the notice that the next step answers */
function faultOf(group: PrintedGroup, name: string, cause: string | undefined): string | undefined {
  const { state, halted, notices, writes, intended, unreached } = group;
  if (unreached !== undefined) return `${name}: ${unreachedText(unreached)}`;
  if (state === "halted") return `${name} is halted: ${halted ?? notices[0]?.message ?? "?"}`;
  const refusal = refusalOf(writes);
  if (refusal?.help !== undefined) return `${name}: ${writesText(refusal)}${cause === undefined ? "" : `; ${cause}`}`;
  if (intended !== undefined) return undefined;
  if (state === "masterless") return `${name} has no master: ${cause ?? notices[0]?.message ?? "see its status"}`;
  return cause && `${name}: ${cause}`;
}

/** Repeats what the handlers say about stalls, kills and limits. */
export const causes: Check = ({ groups }) =>
  groups.flatMap(({ namespace, cluster, notices }) => {
    const name = `${namespace}/${cluster}`;
    return notices
      .filter(({ reason }) => NAMES_A_CAUSE.has(reason))
      .map(({ reason, message }) => {
        const { cause, help = ADVICE.seeStatus(name) } = splitHelp(message);
        const check = reason === REASON.WritesAtReplica ? "services" : "group";
        return finding("warning", check, `${name}: ${reason}: ${cause}`, help);
      });
  });

/** The handlers' notices about the annotations of running pods. */
const OF_SETTINGS: ReadonlySet<string> = new Set([REASON.InvalidSettings, REASON.SettingsDiffer]);

export const annotations: Check = (facts) => {
  const pods = groupsOf(facts);
  return facts.groups.flatMap(({ namespace, cluster, notices }) => {
    const name = `${namespace}/${cluster}`;
    const own = pods.find((one) => one.name === name)?.redis.map(({ pod }) => pod) ?? [];
    const mend = ADVICE.correctAnnotations(
      namespace,
      own.map((pod) => advisedWorkload(facts, pod)),
    );
    return notices
      .filter(({ reason }) => OF_SETTINGS.has(reason))
      .map(({ message }) => finding("warning", "settings", `${name}: ${message}`, mend));
  });
};

const OF_PASSWORDS: ReadonlySet<string> = new Set([REASON.PasswordChanging, REASON.PasswordNotChanged]);

/** Warns about an unfinished password change: the old password is still valid, or the new password cannot be used. */
export const passwords: Check = ({ groups }) =>
  groups.flatMap(({ namespace, cluster, notices }) =>
    notices
      .filter(({ reason }) => OF_PASSWORDS.has(reason))
      .map(({ message }) =>
        finding("warning", "password", `${namespace}/${cluster}: ${message}`, ADVICE.readAboutPasswordChange()),
      ),
  );

export const injection: Check = ({ pods }) =>
  findUninjected([...pods]).map(({ metadata }) =>
    finding(
      "broken",
      "injection",
      `pod ${metadata?.namespace}/${metadata?.name} asks for group ${metadata?.annotations?.[ANNOTATION.cluster] ?? metadata?.labels?.[LABEL.cluster] ?? "?"} but was not injected. It runs without redis-ha`,
      ADVICE.replaceUninjectedPod(metadata?.namespace ?? "", metadata?.name ?? ""),
    ),
  );

/**
 * This many repairs of a Service's selector cause a warning that another program keeps changing the selector. The check
 * uses the highest Event count, not the sum, because two handlers pods may report the same repair.
 */
const OFTEN = 3;

export const selectors: Check = ({ events, groups, services, now }) => {
  // Report only Services that exist and belong to a group, because a tenant can forge an Event with any Service name.
  const existing = new Set(services.map(({ metadata }) => `${metadata?.namespace}/${metadata?.name}`));
  const ofGroups = new Set(groups.map(({ namespace, service }) => `${namespace}/${service}`));
  const count = new Map<string, number>();
  for (const event of events) {
    if (event.reason !== REASON.SelectorRepaired || event.involvedObject.kind !== "Service") continue;
    if (now - Date.parse(event.lastTimestamp ?? "") > 3_600_000) continue;
    const key = `${event.metadata?.namespace}/${event.involvedObject.name}`;
    count.set(key, Math.max(count.get(key) ?? 0, event.count ?? 1));
  }
  return [...count]
    .filter(([service, times]) => times >= OFTEN && existing.has(service) && ofGroups.has(service))
    .map(([service, times]) =>
      finding(
        "warning",
        "selector",
        `another program changes the selector of Service ${service}. The selector was repaired ${times} times, the last time within the last hour`,
        ADVICE.removeSelector(service.split("/")[0] ?? "", service.split("/")[1] ?? ""),
      ),
    );
};

/** Guards need a majority without the master, so no wait arms those of one or two pods. */
function staysTooSmall(facts: Facts, name: string): boolean {
  const group = groupsOf(facts).find((one) => one.name === name);
  return group !== undefined && group.sentinels.length < 3 && awaitedSize(facts, group) === undefined;
}

/** Reports guards that are not armed. These are hints, because Sentinel still replaces a lost master. Pure. */
export const guards: Check = (facts) =>
  facts.groups.flatMap((group) => {
    const { namespace, cluster, pods = [], restore } = group;
    const name = `${namespace}/${cluster}`;
    return unarmedGuards(keepsMasterless(restore) ? [] : pods).flatMap(({ pods, state, why, help }) => {
      const message = `${name}: the guard is not armed in ${pods}: ${why}. A lost master is replaced only after down-after (docs/guard.md)`;
      const removal = state === "settings" ? removalOfLowSettings(facts, name) : undefined;
      const isChosen = state === "disabled" || removal !== undefined || staysTooSmall(facts, name);
      return whileWaiting(isChosen ? undefined : awaitedBy(group), [finding("hint", "guard", message, removal ?? help)]);
    });
  });

/** Names only an annotation that is set, and that is too low for the pods that the workload asks for. */
function removalOfLowSettings(facts: Facts, group: string): Advice | undefined {
  const pods = groupsOf(facts).find(({ name }) => name === group)?.redis ?? [];
  const newest = pods.toSorted((a, b) => b.fact.createdAt - a.fact.createdAt)[0]?.pod;
  const size = ownerOf(facts, newest)?.spec?.replicas ?? pods.length;
  const safe = { [ANNOTATION.quorum]: majorityOf(size), [ANNOTATION.minReplicasToWrite]: minReplicasFor(size, {}) };
  const [key] = Object.entries(safe).find(([key, least]) => Number(newest?.metadata?.annotations?.[key]) < least) ?? [];
  return key === undefined ? undefined : ADVICE.removeAnnotation(advisedWorkload(facts, newest), key);
}
