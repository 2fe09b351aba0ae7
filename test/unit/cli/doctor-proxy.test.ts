/** `redis-ha doctor` reports a network setup with which redis-ha was not tested, such as IPVS or Cilium. */

import { expect, test } from "vitest";
import { examine, renderDiagnosis } from "../../../cli/doctor/examine.ts";
import { gather } from "../../../cli/doctor/gather.ts";
import { readProxy } from "../../../cli/doctor/proxy.ts";
import { PLAIN } from "../../../cli/terminal.ts";
import type { Kube, KubeRequest } from "../../../kube/client.ts";
import { KubeError } from "../../../kube/error.ts";
import { trim } from "../../../kube/limits/trim.ts";
import { meshOf } from "../../../model/workloads/mesh.ts";
import { healthy, redis } from "./doctor-facts.ts";

/** A cluster with these ConfigMaps in kube-system. Each other request fails with `status`. */
const cluster = (maps: Readonly<Record<string, object>>, status = 404): Kube =>
  ({
    request: async ({ path }: KubeRequest) => {
      const data = maps[path.split("/").at(-1) ?? ""];
      if (data === undefined) throw new KubeError({ status, reason: "", message: `status ${status}` });
      return { data };
    },
  }) as unknown as Kube;
const conf = (mode: string): object => ({
  "config.conf": `kind: KubeProxyConfiguration\nmode: ${mode}\nnodePortAddresses: null\n`,
});

test.each([
  ["no mode", { "kube-proxy": conf('""') }, "kube-proxy in mode iptables", false],
  ["nftables", { "kube-proxy": conf("nftables") }, "kube-proxy in mode nftables", false],
  ["ipvs", { "kube-proxy": conf('"ipvs"') }, "kube-proxy in mode ipvs", true],
  ["ipvs on EKS", { "kube-proxy": {}, "kube-proxy-config": { config: "mode: ipvs" } }, "kube-proxy in mode ipvs", true],
  ["Cilium", { "cilium-config": { "kube-proxy-replacement": "true" } }, "Cilium", true],
  ["Cilium beside kube-proxy", { "cilium-config": {}, "kube-proxy": conf("iptables") }, "Cilium", true],
  ["no ConfigMap", {}, undefined, false],
])("%s", async (_, maps, proxy, isNamed) => {
  expect(await readProxy(cluster(maps))).toBe(proxy);
  const messages = examine({ ...healthy(), proxy }).map(({ message }) => message);
  expect(messages.some((message) => message.includes("was not tested with it"))).toBe(isNamed);
});

test.each([
  [403, {}, ["the network: status 403"]],
  [403, { "kube-proxy": conf("iptables") }, []],
  [404, {}, []],
])("with the status %i and the readable ConfigMaps %j, doctor lists as not checked: %j", async (status, maps, expected) => {
  const { request } = cluster(maps, status);
  const get = (path: string): Promise<unknown> => request({ method: "GET", path });
  const kube = { request, get, list: get, create: get } as unknown as Kube;
  const { unread } = await gather({ kube, namespace: "shop", system: "redis-ha" });
  expect(unread.filter((what) => what.startsWith("the network"))).toEqual(expected);
});

test("a slow answer does not look like a node whose clock is ahead", async () => {
  let time = Date.now();
  const tenSecondsLater = () => {
    time += 10_000;
    return new Date(time).toISOString();
  };
  const get = async (path: string): Promise<unknown> => {
    if (path.endsWith("/kube-node-lease/leases")) return { items: [{ metadata: {}, spec: { renewTime: tenSecondsLater() } }] };
    if (path.endsWith("/selfsubjectreviews")) return { metadata: { creationTimestamp: tenSecondsLater() } };
    return await cluster({}).request({ method: "GET", path });
  };
  const kube = { request: ({ path }) => get(path), get, list: get, create: get } as unknown as Kube;
  const { serverNow, nodeLeases } = await gather({ kube, namespace: "shop", system: "redis-ha" });
  expect(nodeLeases).toHaveLength(1);
  expect(examine({ ...healthy(), now: serverNow, serverNow, nodeLeases })).toEqual([]);
});

test.each([
  ["Istio", { initContainers: [{ name: "istio-proxy" }] }, {}],
  ["a dual-stack network with IPv6 first", {}, { podIP: "fd00::1", podIPs: [{ ip: "fd00::1" }, { ip: "10.0.0.1" }] }],
])("%s is named", (network, spec, status) => {
  const pod = redis("a");
  const pods = [{ ...pod, spec: { containers: [], ...pod.spec, ...spec }, status }];
  expect(examine({ ...healthy(), pods }).map(({ message }) => message)).toContainEqual(
    expect.stringContaining(`${network} leads`),
  );
});

test.each([[["fd00::1"]], [["10.0.0.1", "fd00::1"]]])("the addresses %j are a tested network", (ips) => {
  const pod = redis("a");
  const status = { ...pod.status, podIP: ips[0] ?? "", podIPs: ips.map((ip) => ({ ip })) };
  expect(examine({ ...healthy(), pods: [{ ...pod, status }] }).filter(({ check }) => check === "network")).toEqual([]);
});

test("the annotation of Istio ambient outlasts the trimming of a pod", () => {
  const pod = { metadata: { annotations: { "ambient.istio.io/redirection": "enabled" } } };
  trim(pod, { keepManagedFields: false });
  expect(meshOf(pod)).toBe("Istio ambient");
});

test("doctor says that it has found no ConfigMap of a proxy, and not that an answer is missing", () => {
  const lines = renderDiagnosis(
    { findings: [], passed: [], notChecked: ["clock", "proxy"], hiddenHints: 0 },
    { unread: [], groups: [] },
    PLAIN,
    false,
  );
  expect(lines).toContain("not checked: proxy, because kube-system has no readable ConfigMap of kube-proxy or Cilium");
  expect(lines).toContain("not checked: clock, because a server or the cluster gave no answer");
});
