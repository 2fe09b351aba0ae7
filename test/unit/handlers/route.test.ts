/** Tests the patch of the master Service, including conflicts with changes by other programs. */

import { setTimeout as sleep } from "node:timers/promises";
import { expect, test, vi } from "vitest";
import { changes } from "../../../cli/change/history.ts";
import type { ActContext } from "../../../handlers/act/context.ts";
import { route, writeRoute } from "../../../handlers/act/route-service.ts";
import { decide } from "../../../handlers/decide/decide.ts";
import { selectorPatch } from "../../../handlers/decide/rules/master-selector.ts";
import { masterRecordOf } from "../../../handlers/decide/rules/route-patch.ts";
import { serviceFact } from "../../../handlers/observe/services/service-fact.ts";
import type { Kube } from "../../../kube/client.ts";
import { KubeError } from "../../../kube/error.ts";
import type { Service } from "../../../kube/types.ts";
import { steadyNow } from "../../../model/clock.ts";
import type { MasterRecord, PodFact } from "../../../model/facts.ts";
import { read } from "../../../model/limits/schema.ts";
import { freshMemory } from "../../../model/memory.ts";
import { HISTORY_LENGTH, LABEL, MARK } from "../../../model/names.ts";
import { MASTER_RECORD } from "../../../model/status/master-record.ts";
import { expand, type Situation } from "../../scenarios/expand.ts";

const facts = expand({ redis: { a: "replica b 1000", b: "master 1000" }, pods: { b: "volume=data-b" } });
const pod = (name: string): PodFact => {
  const found = facts.members.find((member) => member.pod.name === name);
  if (found === undefined) throw new Error(name);
  return found.pod;
};

test("the selector: the two labels of redis-ha, and no others", () => {
  expect(selectorPatch("cache", "i-b", {})).toEqual({ [LABEL.cluster]: "cache", [LABEL.instance]: "i-b" });
  const present = { app: "cache", [LABEL.instance]: "i-a", [LABEL.cluster]: "old" };
  expect(selectorPatch("cache", "i-b", present)).toEqual({ app: null, [LABEL.cluster]: "cache", [LABEL.instance]: "i-b" });
});

test("the record of a master, without an unknown replication ID", () => {
  const since = "2026-01-01T00:00:00Z";
  expect(masterRecordOf(pod("b"), 8, "FailedOver", "h", since)).toEqual({
    pod: "b",
    uid: "uid-b",
    instance: "i-b",
    ip: "10.0.0.2",
    volume: "data-b",
    epoch: 8,
    since,
    reason: "FailedOver",
    replid: "h",
  });
  expect(Object.keys(masterRecordOf({ ...pod("a"), ip: undefined }, 8, "FailedOver", "", since))).not.toContain("replid");
});

const THEN = "2026-01-01T00:00:00Z";

interface Stored {
  version: number;
  selector: Record<string, string>;
  record: MasterRecord | undefined;
  history: MasterRecord[];
}

/** A fake API server with one Service. It rejects a patch that has an old resourceVersion. */
class Api {
  stored: Stored = {
    version: 1,
    selector: { [LABEL.instance]: "i-a" },
    record: masterRecordOf(pod("a"), 7, "MasterRouted", "h", THEN),
    history: [],
  };
  /** the group in the Service's label */
  owner = "cache";
  patches = 0;
  faults: Error[] = [];
  /**
   * duration of every patch, in ms. As in the real API server, the resourceVersion is compared at the end of a patch
   */
  slowMs = 0;

  service(): Service {
    const { version, selector, record, history } = this.stored;
    const annotations: Record<string, string> = { [MARK.history]: JSON.stringify(history) };
    if (record !== undefined) annotations[MARK.master] = JSON.stringify(record);
    return {
      metadata: {
        name: "cache-master",
        uid: "s",
        resourceVersion: String(version),
        annotations,
        labels: { [LABEL.cluster]: this.owner },
      },
      spec: { selector, publishNotReadyAddresses: true },
    };
  }

  async mergePatch(
    _: string,
    body: { metadata: { resourceVersion: string; annotations: Record<string, string> } },
    options: { timeoutMs: number; signal: AbortSignal },
  ): Promise<unknown> {
    this.patches += 1;
    if (this.slowMs > options.timeoutMs) throw new KubeError({ status: 0, reason: "Timeout", message: "no answer" });
    if (this.slowMs > 0) await sleep(this.slowMs, undefined, { signal: options.signal });
    const fault = this.faults.shift();
    if (fault !== undefined) return Promise.reject(fault);
    if (body.metadata.resourceVersion !== String(this.stored.version)) return Promise.reject(conflict());
    const parse = (key: string) => JSON.parse(body.metadata.annotations[key] ?? "null");
    const record: MasterRecord = parse(MARK.master);
    this.stored = {
      version: this.stored.version + 1,
      selector: { [LABEL.cluster]: "cache", [LABEL.instance]: record.instance },
      record,
      history: parse(MARK.history),
    };
    return Promise.resolve(this.service());
  }

  get(): Promise<Service> {
    return Promise.resolve(this.service());
  }
}

const conflict = (): Error => new KubeError({ status: 409, reason: "Conflict", message: "changed" });

test("if a webhook delays the patch, a second patch is sent, and the first one may still succeed", async () => {
  const api = new Api();
  api.slowMs = 2600;
  const patch = vi.spyOn(api, "mergePatch");
  expect(await writeRoute(contextOf(api), pod("b"), 8, "FailedOver", "h2")).toEqual({ outcome: "done" });
  expect(patch.mock.settledResults[0]?.type, "the first one counts").toBe("fulfilled");
  expect(api.patches).toBe(2);
  expect(api.stored.record?.pod).toBe("b");
});

function contextOf(api: Api, learnService: ActContext["learnService"] = () => undefined): ActContext {
  return {
    learnService,
    kube: api as unknown as Kube,
    group: facts.group,
    links: undefined as never,
    log: () => undefined,
    endpoints: undefined as never,
    leading: () => true,
    say: () => undefined,
    recordTimeline: () => undefined,
    background: () => undefined,
    facts: { ...facts, masterService: serviceFact(api.service()) },
  };
}

test("moves the Service and records the former master", async () => {
  const api = new Api();
  expect(await writeRoute(contextOf(api), pod("b"), 8, "FailedOver", "h2")).toEqual({ outcome: "done" });
  expect(api.stored).toMatchObject({
    selector: { [LABEL.instance]: "i-b" },
    record: { pod: "b", epoch: 8 },
    history: [{ pod: "a" }],
  });
});

test("the history is limited in length", async () => {
  const api = new Api();
  api.stored.history = Array.from({ length: HISTORY_LENGTH }, () => masterRecordOf(pod("a"), 1, "MasterRouted", "", THEN));
  await writeRoute(contextOf(api), pod("b"), 8, "FailedOver", "h2");
  expect(api.stored.history).toHaveLength(HISTORY_LENGTH);
});

test("a confirmed claim becomes the record of the first master, with the reason Bootstrapped", async () => {
  const api = new Api();
  api.stored.record = masterRecordOf(pod("a"), 0, "WaitingForPods", "", THEN);
  await writeRoute(contextOf(api), pod("a"), 0, "MasterRouted", "h");
  expect(api.stored).toMatchObject({ record: { pod: "a", reason: "Bootstrapped" }, history: [] });
});

/** Returns the context of a handler that does not hold the Lease. The context appends each notice to `reports`. */
function listening(api: Api, reports: string[]): ActContext {
  return { ...contextOf(api), leading: () => false, say: (reason, message) => reports.push(`${reason}: ${message}`) };
}
const FIRST = "Bootstrapped: a (10.0.0.1) is the first master of the group";

test("only the handler that writes the record of the first master reports the first master", async () => {
  const api = new Api();
  api.stored.record = masterRecordOf(pod("a"), 0, "WaitingForPods", "", THEN);
  const reports: string[] = [];
  const [one, other, later] = [listening(api, reports), listening(api, reports), listening(api, reports)];
  await Promise.all([writeRoute(one, pod("a"), 0, "MasterRouted", "h"), writeRoute(other, pod("a"), 0, "MasterRouted", "h")]);
  expect(reports).toEqual([FIRST]);
  await writeRoute({ ...later, facts: one.facts }, pod("a"), 0, "MasterRouted", "h");
  expect(reports, "old facts").toEqual([FIRST]);
  await writeRoute(listening(api, reports), pod("b"), 8, "FailedOver", "h2");
  expect(reports, "no first master").toEqual([FIRST]);
});

test("the first master is reported even if the answer to its patch was lost", async () => {
  const api = new Api();
  api.stored.record = masterRecordOf(pod("a"), 0, "WaitingForPods", "", THEN);
  const reports: string[] = [];
  const patch = api.mergePatch.bind(api);
  api.mergePatch = async (...given) => {
    await patch(...given);
    throw new KubeError({ status: 0, reason: "ECONNRESET", message: "cut" });
  };
  await writeRoute(listening(api, reports), pod("a"), 0, "MasterRouted", "h");
  expect(api.stored.record.reason).toBe("Bootstrapped");
  expect(reports).toEqual([FIRST]);
});

test("a repaired selector does not start a new master record", async () => {
  const api = new Api();
  api.stored.selector = { app: "x" };
  await writeRoute(contextOf(api), pod("a"), 7, "SelectorRepaired", "h");
  expect(api.stored).toMatchObject({ record: { pod: "a", since: THEN }, history: [] });
});

test("old facts are refused if the Service has a record with a higher epoch", async () => {
  const api = new Api();
  const context = contextOf(api);
  await writeRoute(contextOf(api), pod("b"), 8, "HandedOver", "h2");
  expect((await writeRoute(context, pod("a"), 7, "MasterRouted", "h")).outcome).toBe("refused");
  expect(api.stored.record?.pod).toBe("b");
});

test.for([
  ["are refused if another master was recorded meanwhile", "c", "refused"],
  ["hold if only the former master's record was renewed", "a", "done"],
])("old facts with the epoch of the record %s", async ([, meanwhile, outcome]) => {
  const api = new Api();
  const context = contextOf(api);
  await writeRoute(contextOf(api), { ...pod("a"), uid: `uid-${meanwhile}` }, 8, "MasterRouted", "h2");
  expect((await writeRoute(context, pod("b"), 8, "Recovered", "h3")).outcome).toBe(outcome);
});

test("if the other handler was faster, nothing more is patched, and the other handler's reason and time stay", async () => {
  const api = new Api();
  const context = contextOf(api);
  await writeRoute(contextOf(api), pod("b"), 8, "FailedOver", "h2");
  const { version } = api.stored;
  expect(await writeRoute(context, pod("b"), 8, "MasterRouted", "h2")).toEqual({ outcome: "done" });
  expect(api.stored).toMatchObject({ version, record: { reason: "FailedOver" } });
});

test("if another program has merged its label into the new selector, the Service is patched once more", async () => {
  const api = new Api();
  const late = contextOf(api);
  await writeRoute(contextOf(api), pod("b"), 8, "FailedOver", "h2");
  api.stored.selector = { ...api.stored.selector, component: "master" };
  expect(await writeRoute(late, pod("b"), 8, "MasterRouted", "h2")).toEqual({ outcome: "done" });
  expect(api.stored.selector).toEqual({ [LABEL.cluster]: "cache", [LABEL.instance]: "i-b" });
});

test("a Service that now belongs to another group is not changed", async () => {
  const api = new Api();
  const context = contextOf(api);
  api.stored.version += 1;
  api.owner = "carts";
  expect((await writeRoute(context, pod("b"), 8, "FailedOver", "h2")).outcome).toBe("failed");
  expect(api.stored.selector).toEqual({ [LABEL.instance]: "i-a" });
});

test("a handler uses the Service in the API server's answer without waiting for the watch: after its own patch, and after another handler's", async () => {
  const api = new Api();
  const learnt: string[] = [];
  const learn = ({ spec, metadata }: Service): void =>
    void learnt.push(`${metadata?.resourceVersion} ${spec?.selector?.[LABEL.instance]}`);
  const { version } = api.stored;
  const late = contextOf(api, learn);
  await writeRoute(contextOf(api, learn), pod("b"), 8, "FailedOver", "h2");
  await writeRoute(late, pod("b"), 8, "MasterRouted", "h2");
  expect(learnt).toEqual([`${version + 1} i-b`, `${version + 1} i-b`]);
});

test("after another program's change the patch is tried again on the new version", async () => {
  const api = new Api();
  const context = contextOf(api);
  api.stored.version += 1;
  expect(await writeRoute(context, pod("b"), 8, "FailedOver", "h2")).toEqual({ outcome: "done" });
  expect(api.patches).toBe(2);
});

test("429 and 500 are tried again, 404 is not", async () => {
  const api = new Api();
  api.faults = [429, 500].map((status) => new KubeError({ status, reason: "x", message: "busy" }));
  expect(await writeRoute(contextOf(api), pod("b"), 8, "FailedOver", "h2")).toEqual({ outcome: "done" });
  api.faults = [new KubeError({ status: 404, reason: "NotFound", message: "gone" })];
  expect((await writeRoute(contextOf(api), pod("a"), 9, "FailedOver", "h2")).outcome).toBe("failed");
});

test("if the API server asks for a long wait, the patch is sent again earlier, because clients wait for the route", async () => {
  const api = new Api();
  api.faults = [new KubeError({ status: 429, reason: "TooManyRequests", message: "busy", retryAfterMs: 3_600_000 })];
  expect(await writeRoute(contextOf(api), pod("b"), 8, "FailedOver", "h2")).toEqual({ outcome: "done" });
  expect(api.patches).toBe(2);
});

test("MasterRouted is reported only when the Service has moved", async () => {
  const api = new Api();
  const reports: string[] = [];
  const action = {
    kind: "route",
    pod: pod("b"),
    epoch: 8,
    reason: "MasterRouted",
    replid: "h2",
    recordOnly: false,
    previous: undefined,
    message: "moved",
  } as const;
  api.faults = [new KubeError({ status: 404, reason: "NotFound", message: "gone" })];
  await route(listening(api, reports), action);
  expect(reports).toEqual([]);
  await route(listening(api, reports), action);
  expect(reports).toEqual(["MasterRouted: moved"]);
});

test("a failover by Sentinel has its cause and duration in the history, also if the leader did not move the Service", async () => {
  const service = { selects: "a", record: "a epoch 7" };
  const rounds: Situation[] = [
    { at: "0s", redis: { a: "master 1000", b: "replica a 1000" }, sentinels: { a: "a 7", b: "a 7", c: "a 7" } },
    { at: "1s", redis: { a: "refused", b: "replica a 1000 down=1s" }, sentinels: { a: "a 7", b: "a 7", c: "a 7" } },
    { at: "17s", redis: { b: "master 1000" }, sentinels: { b: "b 8", c: "b 8" } },
  ];
  let memory = freshMemory(facts.at);
  const actions = rounds.flatMap((round) => {
    const plan = decide({ ...expand({ ...round, service }), leading: false }, memory);
    memory = plan.memory;
    return plan.actions;
  });
  const action = actions.findLast((one) => one.kind === "route");
  if (action === undefined) throw new Error("the Service is not moved");
  expect(action.since).toBe(facts.at + 1000);

  const api = new Api();
  await route({ ...contextOf(api), leading: () => false }, { ...action, previous: undefined, since: steadyNow() - 16_000 });
  // A later epoch rewrites the record of the same master.
  await writeRoute(contextOf(api), pod("b"), 9, "MasterRouted", "h3");
  const records = [api.stored.record, ...api.stored.history].flatMap((one) => read(MASTER_RECORD, one) ?? []);
  const [change] = changes([], records);
  const cause = "master a was deleted, and the sentinels named b as the new master";
  expect(change).toMatchObject({ from: "a", to: "b", kind: "sentinel", cause });
  expect(change?.tookMs).toBeGreaterThanOrEqual(16_000);
});

test("a malformed cause or duration is left out of a record", () => {
  const record = masterRecordOf(pod("b"), 8, "MasterRouted", "h", THEN);
  expect(read(MASTER_RECORD, { ...record, cause: "\u001b[2J", tookMs: -1 })).toEqual(record);
  expect(read(MASTER_RECORD, { ...record, cause: "x".repeat(241), tookMs: "5" })).toEqual(record);
});

test("a first master is timed from its choice", () => {
  const service = { record: "b epoch 0 claimed since=-3s" };
  const first = expand({ redis: { b: "master 0" }, sentinels: { b: "idle" }, service });
  expect(decide(first, freshMemory(first.at)).actions[0]).toMatchObject({ kind: "route", since: first.at - 3000 });
});
