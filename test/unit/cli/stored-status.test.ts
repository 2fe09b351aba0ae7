/** The conditions on the master Service, from the handlers that write them to a team's `status`, with a stand-in API server. */
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { readStatus } from "../../../cli/status/read.ts";
import { decide } from "../../../handlers/decide/decide.ts";
import { Conditions } from "../../../handlers/group/conditions.ts";
import { groupStatus } from "../../../handlers/status/group-status.ts";
import { PATH } from "../../../kube/paths.ts";
import { freshMemory } from "../../../model/memory.ts";
import { ENV, LABEL } from "../../../model/names.ts";
import { conditionsOf } from "../../../model/status/conditions.ts";
import { firstLine } from "../../../model/status/verdict.ts";
import { expand } from "../../scenarios/expand.ts";
import { type FakeApi, startFakeApi } from "../kube/fake-api.ts";

const group = { namespace: "shop", cluster: "cache" };
const SERVICE = PATH.services("shop", "cache-master");

function viewOf(redis = {}, offset = 1000) {
  const facts = expand({
    redis: { a: `master ${offset}`, b: `replica a ${offset}`, c: `replica a ${offset - (offset % 7)}`, ...redis },
    sentinels: { a: "a 7", b: "a 7", c: "a 7" },
    service: { selects: "a", record: "a epoch 7 since=-60s" },
  });
  return { group, facts, plan: decide(facts, freshMemory(facts.at - 600_000)), timelines: [] };
}

let api: FakeApi;
beforeEach(async () => {
  api = await startFakeApi();
});
afterEach(async () => {
  vi.useRealTimers();
  await api.close();
});

test("the conditions are written after a change, and not in the first 2 s without a master", async () => {
  vi.useFakeTimers({ toFake: ["performance"] });
  let service = { metadata: { name: "cache-master" } };
  const written = [];
  const request = async ({ body }) => {
    written.push(body.status.conditions[0].status ?? body.status.conditions[0].$patch);
    return { ...service, ...body };
  };
  const source = {
    leading: () => true,
    masterServiceName: () => "cache-master",
    service: () => service,
    learnService: (answer) => {
      service = answer;
    },
  };
  const conditions = new Conditions({ kube: { request }, group, source });
  const round = async (view) => {
    conditions.keep(() => view);
    await new Promise(setImmediate);
    vi.advanceTimersByTime(1000);
  };
  for (let second = 0; second < 60; second++) await round(viewOf({}, 1000 + second));
  expect(written).toEqual(["True"]);
  for (const expected of [["True"], ["True"], ["True", "False"], ["True", "False"]]) {
    await round(viewOf({ a: "refused" }));
    expect(written).toEqual(expected);
  }
  service = undefined;
  await round(viewOf());
  expect(written.at(-1), "a Service that has left the group").toBe("delete");
});

test("a Service that follows the master has the condition Ready, for as long as it follows", async () => {
  vi.useFakeTimers({ toFake: ["performance"] });
  const serviceOf = (name, instance) => ({ metadata: { name }, spec: { selector: { [LABEL.instance]: instance } } });
  const services = new Map(["cache-master", "cache"].map((name) => [name, serviceOf(name, "of-a")]));
  const stored = new Map();
  const request = async ({ path, body }) => {
    const name = path.split("/").at(-2);
    stored.set(name, body.status.conditions.map(({ status, $patch }) => status ?? $patch).join());
    return { ...services.get(name), ...body };
  };
  const source = {
    leading: () => true,
    masterServiceName: () => "cache-master",
    service: (name) => services.get(name),
    followers: () => [{ name: "cache" }],
    learnService: (answer) => services.set(answer.metadata.name, answer),
  };
  const conditions = new Conditions({ kube: { request }, group, source });
  const round = async () => {
    conditions.keep(viewOf);
    await new Promise(setImmediate);
    vi.advanceTimersByTime(2000);
    return stored.get("cache");
  };
  expect([await round(), stored.get("cache-master")]).toEqual(["True", "True,True"]);
  services.set("cache", { ...services.get("cache"), ...serviceOf("cache", "of-b") });
  expect([await round(), await round()]).toEqual(["True", "False"]);
  services.delete("cache");
  expect(await round()).toBe("delete,delete");
});

async function asTeam(view, renewal) {
  const labels = { [LABEL.cluster]: "cache", [LABEL.instance]: "of-a", [LABEL.redis]: "true" };
  const spec = { containers: [{ name: "redis", env: [{ name: ENV.cluster, value: "cache" }] }] };
  api.put(PATH.pods("shop", "a"), { metadata: { namespace: "shop", name: "a", uid: "a", labels }, spec });
  const status = { conditions: conditionsOf(groupStatus(view)) };
  api.put(SERVICE, { metadata: { namespace: "shop", name: "cache-master", labels }, spec: { selector: labels }, status });
  return firstLine(await readAsTeam(renewal));
}

async function readAsTeam(renewal) {
  api.fault = ({ url }, response) => {
    const isLease = renewal !== undefined && url === PATH.leases("sys", "redis-ha-handlers");
    if (!url.includes("/namespaces/sys/")) return false;
    response.writeHead(isLease ? 200 : 403).end(JSON.stringify(isLease ? { spec: renewal() } : {}));
    return true;
  };
  const [printed] = await readStatus({ kube: api.kube, system: "sys", namespace: "shop" });
  return printed;
}

const renewed = (offsetMs) => () => ({ holderIdentity: "one", renewTime: new Date(Date.now() + offsetMs).toISOString() });

test.for([{}, { c: "refused" }, { a: "refused" }])("a team gets the verdict of the handlers: %j", async (redis) => {
  expect(await asTeam(viewOf(redis), renewed(0))).toBe(firstLine(groupStatus(viewOf(redis))));
});

test("a wrong clock does not hide the verdict", async () => {
  expect(await asTeam(viewOf(), renewed(-3_600_000))).toMatch(/ ok /);
});

test.for([{ holderIdentity: "one", renewTime: "2020-01-01T00:00:00Z" }, { holderIdentity: "" }])(
  "a verdict that nobody keeps current is not ok: %j",
  async (lease) => {
    expect(await asTeam(viewOf(), () => lease)).toBe("shop/cache  unknown");
  },
);

test("without the right to read the Lease, ok is unconfirmed, and a fault is still shown", async () => {
  const line = await asTeam(viewOf(), undefined);
  expect(line).toMatch(/^shop\/cache {2}unconfirmed {2}last report: /);
  expect(line).not.toMatch(/\bok\b/);
  expect(await asTeam(viewOf({ c: "refused" }), undefined)).toBe(firstLine(groupStatus(viewOf({ c: "refused" }))));
});

test.for([
  [{ app: "cache" }, "left"],
  [{ [LABEL.instance]: "of-a" }, "stopped"],
])("without pods, a team tells from the selector %j that the group has %s", async ([selector, word]) => {
  api.put(SERVICE, {
    metadata: { namespace: "shop", name: "cache-master", labels: { [LABEL.cluster]: "cache" } },
    spec: { selector },
  });
  expect(firstLine(await readAsTeam(renewed(0)))).toBe(`shop/cache  ${word}`);
});
