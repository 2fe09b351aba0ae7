/**
 * The work of a round stays limited, although a tenant controls the number of former master Services and the size of
 * the selector.
 */
import { expect, test } from "vitest";
import { serviceRepairs } from "../../../handlers/owned/service-repairs.ts";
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
  expect(changes[0]?.write).toEqual({ patch: expect.objectContaining({ spec: { selector } }) });
});
