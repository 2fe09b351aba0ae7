/** The annotation `expose` sets the type of the master Service. A type that the user set by hand is never reverted. */

import { afterEach, beforeEach, describe, expect, test, vi } from "vitest";
import { exposure as exposureCheck } from "../../../cli/doctor/exposure-check.ts";
import type { Facts } from "../../../cli/doctor/findings.ts";
import { installationOf } from "../../../handlers/act/missing-rights.ts";
import { GroupNotifier } from "../../../handlers/act/notifier.ts";
import { Reconciler } from "../../../handlers/act/objects/reconcile.ts";
import { writeChange } from "../../../handlers/act/objects/write.ts";
import { exposureChanges, planExpose } from "../../../handlers/decide/objects/exposure.ts";
import { failedWriteNotices } from "../../../handlers/group/failed-write-notices.ts";
import { FailedWrites } from "../../../handlers/group/failed-writes.ts";
import { serviceFact } from "../../../handlers/observe/services/service-fact.ts";
import type { GroupOptions } from "../../../handlers/observe/source.ts";
import type { Kube } from "../../../kube/client.ts";
import { errorFromAnswer } from "../../../kube/error.ts";
import { PATH } from "../../../kube/paths.ts";
import type { Service } from "../../../kube/types.ts";
import type { ServiceFact } from "../../../model/facts.ts";
import { type GroupSettings, parseSettings } from "../../../model/settings/settings.ts";
import { type FakeApi, startFakeApi } from "../kube/fake-api.ts";

const GROUP = { namespace: "shop", cluster: "cache" };
const PLACE = PATH.services("shop", "cache-master");

const settings = (expose?: string): GroupSettings =>
  parseSettings({ "redis-ha.io/cluster": "cache", ...(expose === undefined ? {} : { "redis-ha.io/expose": expose }) }).settings;

interface Wish {
  readonly type?: string;
  readonly byUs?: string;
  readonly taken?: boolean;
  readonly nodePort?: number;
  readonly ingress?: readonly object[];
  readonly local?: boolean;
}

function service({ type = "ClusterIP", byUs, taken = false, nodePort, ingress, local = false }: Wish = {}): Service {
  const annotations = {
    ...(byUs === undefined ? {} : { "redis-ha.io/exposed": byUs }),
    ...(taken ? { "redis-ha.io/original-selector": '{"app":"cache"}' } : {}),
  };
  return {
    metadata: { name: "cache-master", namespace: "shop", uid: "u", resourceVersion: "7", annotations },
    spec: {
      type,
      selector: { "redis-ha.io/cluster": "cache", "redis-ha.io/instance": "a" },
      ports: [{ port: 6379, ...(nodePort === undefined ? {} : { nodePort }) }],
      ...(local ? { externalTrafficPolicy: "Local" } : {}),
    },
    ...(ingress === undefined ? {} : { status: { loadBalancer: { ingress } } }),
  } as unknown as Service;
}

function fact(wish: Wish): ServiceFact {
  const found = serviceFact(service(wish));
  if (found === undefined) throw new Error("a whole Service is a fact");
  return found;
}

test.each<[string, Wish, string | undefined, object]>([
  ["no annotation", {}, undefined, { act: "nothing" }],
  ["NodePort is requested", {}, "NodePort", { act: "expose", type: "NodePort" }],
  ["the type is already set", { type: "NodePort", byUs: "NodePort" }, "NodePort", { act: "nothing" }],
  ["another type is requested", { type: "NodePort", byUs: "NodePort" }, "LoadBalancer", { act: "expose", type: "LoadBalancer" }],
  ["another program changed it back", { byUs: "NodePort" }, "NodePort", { act: "expose", type: "NodePort" }],
  ["the annotation was removed", { type: "NodePort", byUs: "NodePort" }, undefined, { act: "withdraw" }],
  ["the annotation is none", { type: "LoadBalancer", byUs: "LoadBalancer" }, "none", { act: "withdraw" }],
  ["a type that the user has set stays", { type: "NodePort" }, undefined, { act: "nothing" }],
  ["the user had set the type before the annotation", { type: "NodePort" }, "NodePort", { act: "nothing" }],
  ["a Service that was taken over keeps the user's type", { taken: true }, "NodePort", { act: "nothing" }],
])("%s", (_, wish, expose, expected) => {
  expect(planExpose(fact(wish), settings(expose))).toEqual(expected);
});

test.each<[Wish, string | undefined]>([
  [{}, undefined],
  [{ type: "NodePort", nodePort: 30123 }, "NodePort: port 30123 of every node"],
  [{ type: "LoadBalancer", nodePort: 30123 }, "LoadBalancer: no address yet, port 30123 of every node"],
  [{ type: "LoadBalancer", ingress: [{ ip: "203.0.113.5" }] }, "LoadBalancer: 203.0.113.5:6379"],
  [{ type: "LoadBalancer", ingress: [{ hostname: "lb.example.com" }] }, "LoadBalancer: lb.example.com:6379"],
])("where clients connect: %j", (wish, words) => {
  expect(fact(wish).outside).toBe(words);
});

test.each<[string, Wish, RegExp | undefined]>([
  ["not exposed", {}, undefined],
  ["a node port", { type: "NodePort", nodePort: 30123 }, undefined],
  ["a load balancer without an address", { type: "LoadBalancer" }, /has no address/],
  ["traffic policy Local", { type: "NodePort", nodePort: 30123, local: true }, /waits for health checks/],
])("doctor: %s", (_, wish, message) => {
  const found = exposureCheck({ services: [service(wish)] } as unknown as Facts);
  expect(found.map((one) => one.message)).toEqual(message === undefined ? [] : [expect.stringMatching(message)]);
});

describe("combinations that are denied", () => {
  const errors = (more: object) =>
    parseSettings({ "redis-ha.io/cluster": "cache", "redis-ha.io/expose": "NodePort", ...more }).errors;
  test.each([
    [{ "redis-ha.io/master-service": "redis" }, /that Service is yours/],
    [{ "redis-ha.io/auth": "none" }, /any client that reaches a node/],
    [{ "redis-ha.io/network-policy": "labelled" }, /blocks clients outside of the cluster/],
  ])("%j", (more, text) => {
    expect(errors(more)).toEqual([expect.stringMatching(text)]);
    expect(errors({ ...more, "redis-ha.io/expose": "none" })).toEqual([]);
  });
});

describe("how the type is applied", () => {
  let api: FakeApi;
  beforeEach(async () => {
    api = await startFakeApi();
    api.put(PLACE, service());
  });
  afterEach(async () => await api.close());

  test("sets the type and the mark, and reverts both; ports and selector do not change", async () => {
    const before = service().spec;
    const options = { kube: api.kube, group: GROUP, source: { learnService: () => undefined } } as unknown as GroupOptions;
    const apply = async (seen: Wish, expose?: string): Promise<string | undefined> => {
      const [change] = exposureChanges(fact(seen), settings(expose)) ?? [];
      return change !== undefined && (await writeChange(options, change)) ? change.done?.message : undefined;
    };
    expect(await apply({}, "NodePort")).toMatch(/is of type NodePort now/);
    expect(api.objects.get(PLACE)).toMatchObject({
      metadata: { annotations: { "redis-ha.io/exposed": "NodePort" } },
      spec: { ...before, type: "NodePort", externalTrafficPolicy: "Cluster" },
    });
    expect(await apply({ type: "NodePort", byUs: "NodePort" })).toMatch(/ClusterIP again/);
    expect(api.objects.get(PLACE)).toMatchObject({ metadata: { annotations: {} }, spec: { type: "ClusterIP" } });
  });
});

test("a change that the API server refuses is reported once, and tried again every minute", async () => {
  vi.useFakeTimers();
  try {
    const reasons: string[] = [];
    let tries = 0;
    const failed = new FailedWrites(() => true);
    const options = {
      kube: failed.watching({
        mergePatch: async () => {
          tries += 1;
          throw errorFromAnswer("PATCH /path", 403, "exceeded quota", undefined);
        },
      } as unknown as Kube),
      group: GROUP,
      source: { leading: () => true, involved: () => [] },
      log: { warn: () => undefined },
      reporter: { report: ({ reason }: { reason: string }) => reasons.push(reason) },
    } as unknown as GroupOptions;
    const notifier = new GroupNotifier(options);
    const kept = new Reconciler(options, notifier);
    for (let second = 0; second < 150; second += 1) {
      kept.keep(exposureChanges(fact({}), settings("NodePort")));
      notifier.replace("write", failedWriteNotices(failed.lasting(), installationOf(options)));
      await vi.advanceTimersByTimeAsync(1000);
    }
    expect(tries).toBe(3);
    expect(reasons).toEqual(["ServiceTypeRefused"]);
  } finally {
    vi.useRealTimers();
  }
});
