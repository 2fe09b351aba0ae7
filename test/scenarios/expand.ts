/**
 * Expands the compact language of the scenario files to the facts that the policies read. A scenario has one line for
 * each Redis and each sentinel. Omitted values are those of a healthy group. README.md describes the language.
 */

import { separateLost } from "../../handlers/decide/rules/lost-pods.ts";
import { withOptionalPassword } from "../../handlers/observe/watch/valid-settings.ts";
import type { AdvisedWorkload } from "../../model/advice/kubectl.ts";
import type { ClaimFact, GroupFacts, MemberFact, PauseState, PodFact } from "../../model/facts.ts";
import { type GroupSettings, minReplicasFor, parseSettings } from "../../model/settings/settings.ts";
import { archiverOf } from "./archiver-facts.ts";
import { givenUsersOf, passwordChangeOf } from "./login-facts.ts";
import { podOf } from "./pod-facts.ts";
import { outsiderOf, redisOf } from "./redis-facts.ts";
import { sentinelOf } from "./sentinel-facts.ts";
import { type Service, serviceOf } from "./service-facts.ts";
import { userServicesOf } from "./user-services.ts";
import { ipOf, type Lines, ms, START, Words } from "./words.ts";

/** The workload's Redis pods that run without redis-ha. Each pod has a line such as `master 1000`. */
export interface Outside {
  readonly [pod: string]: string;
}

/** The state of a group in one round of a scenario. Later rounds list only the changes; null removes a line. */
export interface Situation {
  /** time since the start, as `250ms` or `12s` */
  readonly at?: string;
  readonly leading?: boolean;
  readonly settings?: Partial<GroupSettings>;
  readonly pods?: Lines;
  readonly redis?: Lines;
  readonly sentinels?: Lines;
  readonly archivers?: Lines;
  readonly service?: Service | null;
  readonly outside?: Outside;
  /** true if the handlers failed to list the `outside` pods */
  readonly outsideUnread?: boolean;
  /** the pod whose Deployment has left the group */
  readonly leaving?: string | null;
  /** when each claim was created, such as `-5s` or `-5s data-source` */
  readonly claims?: Readonly<Record<string, string>>;
  readonly pool?: GroupFacts["pool"];
  readonly scale?: GroupFacts["scale"];
  readonly pauses?: Readonly<Record<string, PauseState>>;
  readonly hint?: string | null;
  readonly epochHeard?: number;
  readonly loginsPending?: boolean;
  readonly hasPassword?: boolean;
  /** the group's passwords, such as `new old in-use=old` */
  readonly passwords?: string | null;
  readonly passwordProblem?: string;
  /** whether the password is optional in the template of the Deployment */
  readonly template?: "optional" | "required";
  readonly logins?: Lines;
  readonly given?: Lines;
  /** the user's Services */
  readonly services?: Lines;
  readonly servicesUnread?: boolean;
  /** the plain Redis had no replicas */
  readonly wasAlone?: boolean;
  /** the last dry run of a failover's patch, such as `asked=2s answered=3s refused` */
  readonly rehearsal?: string;
  /** since when the real patch of the master Service fails */
  readonly routeFailsSince?: string | null;
  /** this round has a new measurement that found the master slow, such as `command=KEYS cores=1` */
  readonly slow?: string | null;
  /** the time until kube-proxy can apply the next Service change, in ms; default 0 */
  readonly proxiesFreeInMs?: number;
}

function workloadWith(password: "optional" | "required"): AdvisedWorkload {
  const annotations = { "redis-ha.io/cluster": "cache", ...(password === "optional" && { "redis-ha.io/auth-optional": "true" }) };
  return { namespace: "shop", kind: "deployment", name: "cache", annotations: { own: annotations, template: annotations } };
}

function claimOf(name: string, line: string): ClaimFact {
  const [age = "", source] = line.split(" ");
  return {
    name,
    createdAt: START + ms(age),
    ...(source === "data-source" && { hasDataSource: true }),
    ...(source === "unbound" && { isUnbound: true }),
    ...(source === "deleted" && { isDeleted: true }),
  };
}

function merged(before: Lines | undefined, after: Lines | undefined): Lines {
  return Object.fromEntries(Object.entries({ ...before, ...after }).filter(([, line]) => line !== null));
}

/** Applies a round's changes to the situation of the round before. */
export function change(before: Situation, after: Situation): Situation {
  return {
    ...before,
    ...after,
    settings: { ...before.settings, ...after.settings },
    pods: merged(before.pods, after.pods),
    redis: merged(before.redis, after.redis),
    services: merged(before.services, after.services),
    logins: merged(before.logins, after.logins),
    given: merged(before.given, after.given),
    archivers: merged(before.archivers, after.archivers),
    sentinels: merged(before.sentinels, after.sentinels),
    ...(after.service === undefined || after.service === null ? {} : { service: { ...before.service, ...after.service } }),
  };
}

const DEFAULTS = parseSettings({ "redis-ha.io/cluster": "cache" }).settings;

/** @param ordered the ID of the replay that the handlers have ordered last */
export function expand(situation: Situation, ordered = ""): GroupFacts {
  const lines = { pods: situation.pods ?? {}, redis: situation.redis ?? {}, sentinels: situation.sentinels ?? {} };
  const settings: GroupSettings = { ...DEFAULTS, ...situation.settings };
  const names = [...new Set([...Object.keys(lines.redis), ...Object.keys(lines.sentinels), ...Object.keys(lines.pods)])];
  const pods = names.map((name, slot) => podOf(name, slot, lines, settings));
  const at = START + ms(situation.at ?? "0");
  const living = pods.filter(({ ended, orphan }) => !ended && !orphan);
  const redisPods = living.filter(({ hasRedis }) => hasRedis);
  const sentinelPods = living.filter(({ hasSentinel }) => hasSentinel);
  const group = {
    lines: lines.redis,
    ids: new Map(names.map((name) => [name, new Words(lines.sentinels[name] ?? "").text("id") ?? `id-${name}`])),
    lag: String(DEFAULTS.minReplicasMaxLagS),
    min: String(minReplicasFor(redisPods.filter(({ terminating }) => !terminating).length, settings)),
    redis: redisPods,
    sentinels: sentinelPods,
    settings,
  };
  const masterService = situation.service == null ? undefined : serviceOf(situation.service, pods);
  const archiver = (pod: PodFact): Pick<MemberFact, "archiver"> => {
    const line = situation.archivers?.[pod.name];
    return line == null ? {} : { archiver: archiverOf(pod, line, masterService?.restoration?.id ?? ordered) };
  };
  const members = pods.map(
    (pod): MemberFact => ({
      pod,
      redis: redisOf(pod, lines.redis[pod.name], group, pods),
      sentinel: sentinelOf(pod, lines.sentinels[pod.name], group),
      ...archiver(pod),
    }),
  );
  return {
    group: { namespace: "shop", cluster: "cache" },
    at,
    wallTime: at,
    leading: situation.leading ?? true,
    settings: withOptionalPassword(settings, pods),
    ...(situation.template !== undefined && { passwordWorkloads: [workloadWith(situation.template)] }),
    ...separateLost(members),
    outsiders: Object.entries(situation.outside ?? {}).map(([name, line]) => outsiderOf(name, line, group, pods)),
    claims: situation.claims && Object.entries(situation.claims).map(([name, age]) => claimOf(name, age)),
    pool: situation.pool,
    scale: situation.scale,
    outsiderSelector: undefined,
    proxiesFreeInMs: situation.proxiesFreeInMs ?? 0,
    loginsPending: situation.loginsPending ?? false,
    hasPassword: situation.hasPassword ?? false,
    passwordChange: passwordChangeOf(situation.passwords, situation.logins ?? {}),
    passwordProblem: situation.passwordProblem,
    givenUsers: givenUsersOf(situation.given ?? {}, pods),
    ...userServicesOf(situation.services ?? {}, situation),
    furtherOutsiders: situation.outsideUnread === true ? "unread" : undefined,
    leaving: pods.find(({ name }) => name === situation.leaving)?.uid,
    masterService,
    ...refusalsOf(situation, masterService?.name ?? ""),
    endpoints: endpointsOf(situation.service, pods),
    pauses: new Map(Object.entries(situation.pauses ?? {}).map(([name, state]) => [`uid-${name}`, state])),
    latency: situation.slow == null ? undefined : latencyOf(new Words(situation.slow), at),
    hint: hintOf(situation.hint),
    epochHeard: situation.epochHeard ?? 0,
  };
}

function refusalsOf({ rehearsal, routeFailsSince }: Situation, name: string): Pick<GroupFacts, "rehearsal" | "failedWrites"> {
  const answer = "denied: the label team is required";
  const words = new Words(rehearsal ?? "");
  const askedAt = START + ms(words.text("asked") ?? "0");
  const answeredAt = START + ms(words.text("answered") ?? words.text("asked") ?? "0");
  const since = START + ms(routeFailsSince ?? "0");
  const [isRefused, isPassing] = [words.plain.includes("refused"), words.plain.includes("throttled")];
  const write = { purpose: "route", name, answer, since } as const;
  return {
    ...(rehearsal !== undefined && { rehearsal: { askedAt, answeredAt, hasPassed: words.plain.length === 0 } }),
    failedWrites: [
      ...(isRefused || isPassing ? [{ ...write, isRehearsal: true, isPassing }] : []),
      ...(routeFailsSince == null ? [] : [{ ...write, isRehearsal: false }]),
    ],
  };
}

function latencyOf(words: Words, at: number): GroupFacts["latency"] {
  const name = words.text("command");
  const ms = words.number("ms", 400);
  return {
    ...{ at, waitedMs: 1600, share: 0.8, longestMs: 400 },
    commands: name === undefined ? [] : Array(words.number("times", 4)).fill({ name, client: "10.0.1.7 (report)", ms }),
    cores: words.number("cores", 0),
    forkMs: words.number("fork", 0) ?? 0,
    hasChild: words.has("child"),
    isFsyncLate: words.has("fsync-late"),
  };
}

function endpointsOf(service: Service | null | undefined, pods: readonly PodFact[]): readonly string[] {
  const names = new Words(service?.endpoints ?? service?.selects ?? "").plain;
  return pods.filter(({ name }) => names.includes(name)).map(({ uid }) => uid);
}

function hintOf(line: string | null | undefined): GroupFacts["hint"] {
  if (line == null) return undefined;
  return { address: { ip: ipOf(line), port: 6379 } };
}
