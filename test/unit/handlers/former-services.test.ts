/**
 * A former master Service is left over from a change of the annotation `master-service`. A tenant can create thousands
 * of such Services, or a huge selector. The handlers must still do only a limited amount of work in each round.
 */
import { expect, test } from "vitest";
import { serviceRepairs } from "../../../handlers/act/objects/service-repairs.ts";
import { serviceSpecs } from "../../../handlers/decide/objects/service-specs.ts";
import type { Service } from "../../../kube/types.ts";
import { expand } from "../../scenarios/expand.ts";

const { settings } = expand({});

test("a round changes at most 8 former master Services, and copies only the two labels of redis-ha", () => {
  const selector = { "redis-ha.io/cluster": settings.cluster, "redis-ha.io/instance": "new" };
  const annotations = { "redis-ha.io/master": "record", "redis-ha.io/original-selector": "{}" };
  const master: Service = { metadata: { name: "master", annotations }, spec: { selector: { ...selector, more: "labels" } } };
  const source = {
    service: (name: string) => (name === "master" ? master : undefined),
    masterServiceName: () => "master",
    formerMasterServices: () => Array.from({ length: 5000 }, (_, at) => ({ metadata: { name: `former-${at}` } })),
  };
  const changes = serviceRepairs(source, [], settings);
  expect(changes).toHaveLength(8);
  expect(changes[0]?.write).toEqual({ patch: expect.objectContaining({ spec: { selector, publishNotReadyAddresses: true } }) });
});

test("a selector with thousands of keys gets no patch", () => {
  const keys = Object.fromEntries(Array.from({ length: 9900 }, (_, at) => [`key-${at}`, ""]));
  const { replicas } = serviceSpecs(settings.cluster, settings.port);
  const huge: Service = { spec: { ports: [...replicas.spec.ports], selector: keys } };
  const master: Service = {
    metadata: { annotations: { "redis-ha.io/master": "record", "redis-ha.io/original-selector": "{}" } },
    spec: { selector: { "redis-ha.io/instance": "new" } },
  };
  const source = {
    service: (name: string) => ({ master, [replicas.name]: huge })[name],
    masterServiceName: () => "master",
    formerMasterServices: () => [huge, { metadata: { name: "small" } }],
  };
  expect(serviceRepairs(source, [], settings).map(({ name }) => name)).toEqual(["small"]);
});
