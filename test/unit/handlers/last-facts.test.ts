/**
 * A group must drop the replies from closed connections, and old versions of watched objects. The namespace's memory
 * budget no longer counts this data, so keeping it would bypass the budget.
 */
import { expect, onTestFinished, test, vi } from "vitest";
import { Group } from "../../../handlers/group/loop.ts";
import { GroupObjects } from "../../../handlers/group/objects.ts";
import { Outsiders } from "../../../handlers/group/outsiders.ts";
import type { GroupOptions } from "../../../handlers/observe/source.ts";
import { Link } from "../../../handlers/redis/link.ts";
import type { PodFact } from "../../../model/facts.ts";
import { silentLog } from "../../../report/log.ts";
import { createMetrics } from "../../../report/metrics.ts";
import { expand } from "../../scenarios/expand.ts";

const SOON = { timeout: 30_000 };

/** Starts a group with the pods a, b and c, and waits for their answers. */
async function startGroup() {
  const { settings, members } = expand({ redis: { a: "master 1000", b: "master 1000", c: "master 1000" } });
  const [a, b, c] = members.map(({ pod }, at) => ({ ...pod, ip: `127.0.0.${at + 1}`, port: 1, hasSentinel: false }));
  if (a === undefined || b === undefined || c === undefined) throw new Error("the scenario has too few pods");
  const ensure = vi.spyOn(GroupObjects.prototype, "ensure").mockResolvedValue(true);
  const outsiders = vi.spyOn(Outsiders.prototype, "read").mockResolvedValue({ outsiders: [], outsiderSelector: undefined });
  vi.spyOn(Link.prototype, "state", "get").mockReturnValue("up");
  vi.spyOn(Link.prototype, "all").mockResolvedValue(["role:master", []]);
  const source = {
    pods: (): PodFact[] => [a, b, c],
    masterService: () => undefined,
    service: () => undefined,
    settings: () => settings,
    leading: () => false,
    term: () => 0,
    addressState: () => "held",
    endpoints: { pods: (): string[] => ["old"] },
    proxiesFreeInMs: () => 0,
    involved: () => [],
    masterServiceName: () => "cache-master",
    timelines: () => [],
  };
  const get = vi.fn((_path: string) => new Promise(() => undefined));
  const common = { kube: { get }, reporter: { report: vi.fn() }, metrics: createMetrics(), log: silentLog(), source };
  const group = new Group({ ...common, group: { namespace: "shop", cluster: "cache" } } as unknown as GroupOptions);
  onTestFinished(() => {
    group.stop();
    vi.restoreAllMocks();
  });
  const answers = () => group.view().facts?.members.map(({ pod, redis }) => `${pod.name} ${redis?.state}`);
  await expect.poll(answers, SOON).toEqual(["a up", "b up", "c up"]);
  /** Replaces pod b with a new pod d at the same IP address, and gives pod c a new IP address. */
  const replacePods = (): void => {
    source.pods = () => [a, { ...c, ip: "127.0.0.9" }, { ...b, name: "d", uid: "d" }];
    group.wake();
  };
  return { group, source, get, ensure, outsiders, answers, replacePods };
}

const ONLY_OPEN_LINKS = ["a up", "c undefined", "d undefined"];

test("a halted group keeps only the answers of open links, and no old versions of watched objects", async () => {
  const { group, source, ensure, answers, replacePods } = await startGroup();
  ensure.mockResolvedValue(false);
  source.endpoints.pods = () => [];
  replacePods();
  await expect.poll(answers, SOON).toEqual(ONLY_OPEN_LINKS);
  expect(group.view().facts?.endpoints).toEqual([]);
});

test("a round that waits for the API server does not keep the answers of replaced links", async () => {
  const { outsiders, answers, replacePods } = await startGroup();
  outsiders.mockReturnValue(new Promise(() => undefined));
  replacePods();
  await expect.poll(answers, SOON).toEqual(ONLY_OPEN_LINKS);
});

test("a stopped group keeps no answers", async () => {
  const { group, answers } = await startGroup();
  group.stop();
  expect(answers()).toEqual(["a undefined", "b undefined", "c undefined"]);
});

test("a group that redis-ha cannot manage reads no Deployment, so its growth waits until the halt is over", async () => {
  const { group, source, ensure, get } = await startGroup();
  const [first] = source.pods();
  const pod = { ...first, started: true, workload: { kind: "deployment", name: "cache" } } as PodFact;
  ensure.mockResolvedValue(false);
  Object.assign(source, { pods: () => [pod], leading: () => true, service: () => undefined });
  const haltedRounds = ensure.mock.calls.length + 2;
  await vi.waitUntil(() => {
    group.wake();
    return ensure.mock.calls.length > haltedRounds;
  });
  expect(get).not.toHaveBeenCalled();
  ensure.mockResolvedValue(true);
  await expect.poll(() => get.mock.calls.map(([path]) => path)).toContain("/apis/apps/v1/namespaces/shop/deployments/cache");
});
