/** Builds tests for promtool. Each test has the real metrics of a sample group, and the alerts that must fire. */
import type { Situation } from "../scenarios/expand.ts";
import { exposition, WHOLE } from "./exposition.ts";
import { ruleGroups } from "./rules.ts";

interface Case {
  readonly name: string;
  readonly situation: Situation;
  /** when the group's certificate expires, in ms after the start of the promtool test */
  readonly certificateUntil?: number;
  readonly raises: readonly string[];
}

const DAY_MS = 86_400_000;
const EVERY_S = 15;
const SCRAPES = 300;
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
  const tests = CASES.map(async ({ name, situation, certificateUntil, raises }) => ({
    name,
    interval: `${EVERY_S}s`,
    input_series: seriesOf(await exposition(situation, certificateUntil)),
    alert_rule_test: rules.map(({ alert, labels }) => ({
      eval_time: CHECK_AT,
      alertname: alert,
      exp_alerts: raises.includes(alert) ? [{ exp_labels: { ...labels, namespace: "shop", group: "cache" } }] : [],
    })),
  }));
  return { rule_files: [ruleFile], evaluation_interval: `${EVERY_S}s`, tests: await Promise.all(tests) };
}
