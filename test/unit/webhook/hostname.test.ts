/** Which pods of a StatefulSet get the host name of the adopted pod. */
import { expect, test } from "vitest";
import { ADOPTED, LEADS_TO, MARK } from "../../../model/names.ts";
import { POD_NAME_LABEL } from "../../../model/workloads/stateful-set.ts";
import { namesToRead } from "../../../webhook/pod/hostname.ts";
import { contextAt, injected, redisPod } from "./support.ts";

function secondPod(settings = {}, subdomain = "pods") {
  const pod = redisPod({ cluster: "cache", ...settings }, { hostname: "cache-1", subdomain });
  return { ...pod, metadata: { ...pod.metadata, name: "cache-1", labels: { [POD_NAME_LABEL]: "cache-1" } } };
}
const headless = (annotations = {}, clusterIP = "None") => ({ metadata: { name: "pods", annotations }, spec: { clusterIP } });
const adoptedWith = (pods) => ({
  kind: "StatefulSet",
  metadata: { name: "cache", annotations: { [ADOPTED]: JSON.stringify({ settings: {}, pods }) } },
  spec: { serviceName: "pods", template: {} },
});
const follows = (hostname) => ({ [MARK.follows]: "true", [MARK.podHostname]: hostname });
const COPY = { adoption: "copy" };

test.for([
  ["its Service follows the master", {}, headless(follows("cache-0")), undefined, "cache-0"],
  ["it copies a single plain Redis", COPY, headless(), adoptedWith(2), "cache-0"],
  ["the plain Redis had replicas", COPY, headless(), adoptedWith(4), "cache-1"],
  ["its Service keeps all pods", COPY, headless({ [LEADS_TO.key]: LEADS_TO.allPods }), adoptedWith(2), "cache-1"],
  ["its Service is the master Service", { ...COPY, "master-service": "pods" }, headless(), adoptedWith(2), "cache-1"],
  ["its Service has a cluster IP", COPY, headless({}, "10.96.0.1"), adoptedWith(2), "cache-1"],
  ["its Service follows another StatefulSet", {}, headless(follows("queue-0")), undefined, "cache-1"],
  ["its Service could not be read", COPY, undefined, adoptedWith(2), "cache-1"],
  ["the group was not adopted", {}, headless(), undefined, "cache-1"],
])("the host name of a pod if %s", ([, settings, service, statefulSet, hostname]) => {
  const pod = injected(secondPod(settings), { ...contextAt(), names: { service, statefulSet } });
  expect(pod.spec).toMatchObject({ hostname, subdomain: "pods" });
});

test("the webhook reads nothing for other pods, and the StatefulSet only if it was adopted", () => {
  expect(namesToRead(redisPod({ cluster: "cache" }, { hostname: "cache", subdomain: "pods" }))).toBeUndefined();
  expect(namesToRead(secondPod({}, "no name"))).toBeUndefined();
  expect(namesToRead(secondPod())).toEqual({ service: "pods", statefulSet: undefined });
  expect(namesToRead(secondPod(COPY))).toEqual({ service: "pods", statefulSet: "cache" });
});
