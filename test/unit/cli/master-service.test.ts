/** The commands find the same master Service as the handlers, which take requests only there. */
import { expect, test } from "vitest";
import { masterServiceOf } from "../../../cli/status/from-kubernetes.ts";
import { LABEL, MARK } from "../../../model/names.ts";
import { injected, redisPod } from "../webhook/support.ts";

const group = { namespace: "shop", cluster: "cache" };
const service = (name, annotations = {}) => ({
  metadata: { name, namespace: "shop", labels: { [LABEL.cluster]: "cache" }, annotations },
  spec: { selector: { [LABEL.instance]: "a" } },
});
const taken = { [MARK.originalSelector]: '{"app":"cache"}' };
const services = [service("cache-master"), service("pods", { ...taken, [MARK.follows]: "true" }), service("redis", taken)];

test.for([
  [{ adoption: "copy" }, "redis"],
  [{ "master-service": "redis" }, "redis"],
  [{}, "cache-master"],
  [undefined, "redis"],
])("with a pod that has %j, it is %s", ([settings, name]) => {
  const pod = injected(redisPod({ cluster: "cache", ...settings }));
  const pods = settings === undefined ? [] : [{ ...pod, metadata: { ...pod.metadata, name: "a", uid: "a", namespace: "shop" } }];
  expect(masterServiceOf({ pods, services }, group)?.metadata?.name).toBe(name);
});
