/**
 * Reports problems with the annotations of a running group: invalid values, and pods that disagree. Changes nothing.
 */
import type { GroupFacts, MemberFact } from "../../../model/facts.ts";
import { ANNOTATION } from "../../../model/names.ts";
import type { Notice } from "../../../model/plan.ts";
import { REASON } from "../../../model/reasons.ts";
import { type GroupSettings, rowOfSetting } from "../../../model/settings/settings.ts";
import { listed } from "../../../model/text/short.ts";
import { ROLL_OUT } from "../../../model/timing.ts";
import { NOTHING, type Policy } from "../policy.ts";

/** A notice lists at most this many pods. Its text is rebuilt every round, and a pod can have kilobytes of errors. */
const MAX_LISTED = 20;

export const annotationProblems: Policy = ({ facts }) => {
  const notices = [invalid(facts), mixed(facts) ?? renamed(facts) ?? different(facts)].flatMap((notice) => notice ?? []);
  return notices.length === 0 ? NOTHING : { actions: [], notices };
};

/**
 * Reports pods with invalid annotations. The webhook refuses such pods at their creation. But a user can annotate a
 * running pod, and an administrator can forbid an annotation later (`serve --forbid`).
 */
function invalid({ members }: GroupFacts): Notice | undefined {
  const wrong = members.filter(({ pod }) => living(pod) && pod.settingErrors.length > 0);
  if (wrong.length === 0) return undefined;
  const each = wrong.slice(0, MAX_LISTED).map(({ pod }) => `pod ${pod.name}: ${pod.settingErrors.join("; ")}`);
  return {
    reason: REASON.InvalidSettings,
    message: `some annotations are invalid, and have no effect. ${each.join(". ")}. Correct them in the workload's pod template`,
  };
}

/**
 * Reports a group that has pods with and without TLS. These pods cannot connect to each other, so a roll-out that adds
 * or removes TLS never ends. The webhook refuses most of these roll-outs, but not all.
 */
function mixed({ members }: GroupFacts): Notice | undefined {
  const pods = members.map(({ pod }) => pod).filter((pod) => !pod.ended && !pod.orphan && !pod.terminating);
  const names = (tls: boolean): string[] =>
    pods.filter((pod) => (pod.settings.tlsSecret !== undefined) === tls).map(({ name }) => name);
  const [tls, plain] = [names(true), names(false)];
  if (tls.length === 0 || plain.length === 0) return undefined;
  return {
    reason: REASON.SettingsDiffer,
    message:
      `${listed(tls)} use TLS and ${listed(plain)} do not, so they cannot connect to each other. ` +
      `Give all workloads of the group the same ${ANNOTATION.tls}, or undo the rollout; docs/tls.md says how a running group gets TLS`,
  };
}

/**
 * Reports pods with different values of `master-name`. The webhook refuses to change the value in a running workload,
 * but a second workload of the group can have another value.
 */
function renamed({ members }: GroupFacts): Notice | undefined {
  const names = new Set(members.flatMap(({ pod }) => (living(pod) ? [pod.settings.masterName] : [])));
  if (names.size < 2) return undefined;
  return {
    reason: REASON.SettingsDiffer,
    message:
      `the pods have different values for ${ANNOTATION.masterName}. Sentinels with different names cannot elect a master together. ` +
      "Give all workloads of the group the same value, or undo the rollout",
  };
}

/**
 * Reports Redis pods with different settings. The newest Redis pod decides the group's settings, so replacing a pod
 * could change the settings unexpectedly.
 */
function different({ members, settings, wallTime }: GroupFacts): Notice | undefined {
  const redis = members.filter(({ pod }) => living(pod) && pod.hasRedis);
  // An adopted group may have taken a Service that no pod names.
  const { masterService: _, ...unnamed } = settings;
  const group = redis.some(({ pod }) => pod.settings.masterService !== undefined) ? settings : unnamed;
  const newest = Math.max(...redis.map(({ pod }) => pod.createdAt));
  if (redis.some(({ pod }) => pod.terminating) || wallTime - newest < ROLL_OUT.settledMs) return undefined;
  const keys = [...new Set(redis.flatMap(({ pod }) => differences(pod.settings, group)))].sort();
  if (keys.length === 0) return undefined;
  const who = redis.filter(({ pod }) => differences(pod.settings, group).length > 0).map(({ pod }) => pod.name);
  return {
    reason: REASON.SettingsDiffer,
    message:
      `the redis pods have different values for ${listed(keys.map(annotationOf))}. redis-ha uses those of the newest pod, not those of ${listed(who)}. ` +
      "Give all workloads of the group the same annotations",
  };
}

const living = ({ ended, orphan }: MemberFact["pod"]): boolean => !ended && !orphan;

function differences(one: GroupSettings, other: GroupSettings): string[] {
  const values = (from: GroupSettings): ReadonlyMap<string, string> =>
    new Map(Object.entries(from).map(([key, value]) => [key, JSON.stringify(value)]));
  const [a, b] = [values(one), values(other)];
  return [...new Set([...a.keys(), ...b.keys()])].filter(
    (key) => rowOfSetting(key)?.scope !== "pod" && a.get(key) !== b.get(key),
  );
}

const annotationOf = (setting: string): string => rowOfSetting(setting)?.key ?? setting;
