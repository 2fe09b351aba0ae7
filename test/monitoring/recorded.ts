/** Builds tests for promtool. Each test has the real metrics of a sample group, and the alerts that must fire. */
import type { Situation } from "../scenarios/expand.ts";
import { exposition, expositionOf, WHOLE } from "./exposition.ts";
import { ruleGroups } from "./rules.ts";
import { ADOPTION, FULL, type Round, STOPPED, viewAfter } from "./views.ts";

interface Case {
  readonly name: string;
  readonly situation: Situation;
  /** when the group's certificate expires, in ms after the start of the promtool test */
  readonly certificateUntil?: number;
  readonly raises: readonly string[];
}

const DAY_MS = 86_400_000;
const EVERY_S = 120;
const SCRAPES = 40;
/** The time at which the alerts are checked. It exceeds one hour, which is the longest `for` of any alert rule. */
const CHECK_AT = "70m";

const CASES: readonly Case[] = [
  { name: "a whole group", situation: WHOLE, raises: [] },
  {
    name: "a group with TLS and a valid certificate",
    situation: WHOLE,
    certificateUntil: 30 * DAY_MS,
    raises: [],
  },
  {
    name: "a group with TLS whose certificate ends in two days",
    situation: WHOLE,
    certificateUntil: 2 * DAY_MS,
    raises: ["RedisHaGroupCertificateExpiry"],
  },
  {
    name: "halted: all pods were down, and recovery is manual",
    situation: {
      settings: { recovery: "manual" },
      redis: { a: "replica none 5000", b: "replica none 4000" },
      pods: { a: "volume=data-a", b: "volume=data-b" },
      sentinels: { a: "idle", b: "idle", c: "idle" },
      service: { selects: "a", record: "a epoch 7" },
    },
    raises: ["RedisHaGroupHalted", "RedisHaReplicaMissing"],
  },
  {
    name: "one of three sentinels is left",
    situation: { ...WHOLE, sentinels: { a: "a 7", b: "timeout", c: "timeout" } },
    raises: ["RedisHaQuorumLost"],
  },
  {
    name: "the master and two sentinels do not answer",
    situation: {
      ...WHOLE,
      redis: { a: "timeout", b: "replica a 1000 down=60s", c: "replica a 1000 down=60s" },
      sentinels: { a: "timeout", b: "timeout", c: "a 7" },
    },
    raises: ["RedisHaGroupMasterless", "RedisHaQuorumLost", "RedisHaReplicaMissing"],
  },
  {
    name: "a replica that is not attached",
    situation: { ...WHOLE, redis: { ...WHOLE.redis, c: "replica a 900 down=900s" } },
    raises: ["RedisHaReplicaMissing"],
  },
];

/** Groups with fields of INFO, or without a master on purpose. Each alert comes with its labels besides the group's. */
const ROUNDS: readonly (readonly [name: string, Round, raises: Readonly<Record<string, object>>])[] = [
  [
    "the master is at its maxmemory",
    { info: { a: FULL } },
    { RedisHaWritesRefused: { cause: "maxmemory" }, RedisHaNearLimit: { reason: "MaxmemoryReached" } },
  ],
  ["a full cache that evicts", { info: { a: { ...FULL, maxmemory_policy: "allkeys-lru" } } }, {}],
  [
    "a queue evicts the sessions",
    { redis: { a: "master 1000 keys=9" }, info: { a: { ...FULL, maxmemory_policy: "volatile-lru", db0: "keys=9,expires=8" } } },
    { RedisHaNearLimit: { reason: "MaxmemoryReached" } },
  ],
  ["a replica cannot save", { redis: { b: "replica a 1000 cannot-save" } }, { RedisHaWarningStands: { reason: "CannotSave" } }],
  ["an adoption that copies", ADOPTION, {}],
  ["scaled to 0", STOPPED, {}],
  ["left", { ...STOPPED, workloadsWant: "plain-pods" }, {}],
  ["the workload gets no pods", { ...STOPPED, workloadsWant: "pods" }, { RedisHaGroupMasterless: {}, RedisHaQuorumLost: {} }],
];

const SLOW: readonly Round[] = ["0s", "10s", "20s"].map((at) => ({ at, slow: "command=KEYS" }));

const SAMPLE = /^(\w+)(?:\{(.*)\})? (\S+)$/;

/** Turns each sample of a Prometheus scrape into a time series with a constant value. */
function seriesOf(text: string): { series: string; values: string }[] {
  return text.split("\n").flatMap((line) => {
    const [, name, labels = "", value] = SAMPLE.exec(line) ?? [];
    if (name === undefined || line.startsWith("#")) return [];
    const all = [...(labels === "" ? [] : [labels]), 'pod="one"'].join(",");
    return [{ series: `${name}{${all}}`, values: `${value}x${SCRAPES}` }];
  });
}

/** The content of a file for `promtool test rules`. Each case checks every alert. */
export async function recordedTests(ruleFile: string): Promise<object> {
  const rules = ruleGroups().flatMap((group) => group.rules);
  const testOf = (name: string, metrics: string, raises: Readonly<Record<string, object>>): object => ({
    name,
    interval: `${EVERY_S}s`,
    input_series: seriesOf(metrics),
    alert_rule_test: rules.map(({ alert, labels }) => ({
      eval_time: CHECK_AT,
      alertname: alert,
      exp_alerts: alert in raises ? [{ exp_labels: { ...labels, ...raises[alert], namespace: "shop", group: "cache" } }] : [],
    })),
  });
  const tests = [
    ...CASES.map(async ({ name, situation, certificateUntil, raises }) =>
      testOf(name, await exposition(situation, certificateUntil), Object.fromEntries(raises.map((alert) => [alert, {}]))),
    ),
    ...ROUNDS.map(async ([name, round, raises]) => testOf(name, await expositionOf(viewAfter(round)), raises)),
    testOf("a master that stays slow", await expositionOf(viewAfter(...SLOW)), { RedisHaSlow: {} }),
  ];
  return { rule_files: [ruleFile], evaluation_interval: `${EVERY_S}s`, tests: await Promise.all(tests) };
}
