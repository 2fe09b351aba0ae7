/** Tests that the webhook configuration in manifests/base/webhook.yaml matches the code. */
import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { LABEL, SCALE_WEBHOOK, SERVICES_WEBHOOK } from "../../../model/names.ts";
import { at, field, objects } from "../../../webhook/json.ts";
import { yaml } from "./support.ts";

const manifest = yaml(readFileSync(new URL("../../../manifests/base/webhook.yaml", import.meta.url), "utf8"));
const all = objects(manifest.webhooks).map(({ object }) => object);
const webhooks = all.filter((webhook) => ![SERVICES_WEBHOOK, SCALE_WEBHOOK].includes(String(webhook.name)));

test("four webhooks, for pods, workloads, master Services and scaling", () => {
  expect(all.map((webhook) => [field(webhook, "name"), at(webhook, "clientConfig", "service", "path")])).toEqual([
    ["pods.redis-ha.io", "/mutate/pods"],
    ["workloads.redis-ha.io", "/mutate/workloads"],
    [SERVICES_WEBHOOK, "/mutate/services"],
    [SCALE_WEBHOOK, "/mutate/scale"],
  ]);
});

test("no scaling depends on the webhook", () => {
  const scale = all.find((webhook) => field(webhook, "name") === SCALE_WEBHOOK);
  expect(scale).toMatchObject({ failurePolicy: "Ignore", timeoutSeconds: 3, sideEffects: "None" });
  expect(at(scale, "namespaceSelector")).toEqual(at(webhooks[0], "namespaceSelector"));
  expect(JSON.stringify(webhooks.map(({ rules }) => rules))).not.toContain("scale");
});

test("the webhook for Services never refuses a change, delays it only shortly, and is for updates only", () => {
  const services = all.find((webhook) => field(webhook, "name") === SERVICES_WEBHOOK);
  expect(services).toMatchObject({ failurePolicy: "Ignore", timeoutSeconds: 2, sideEffects: "None" });
  expect(at(services, "namespaceSelector")).toEqual(at(webhooks[0], "namespaceSelector"));
  expect(objects(at(services, "rules")).map(({ object }) => [object.resources, object.operations])).toEqual([
    [["services"], ["UPDATE"]],
  ]);
});

test("the webhooks for pods and workloads both fail closed, after a short timeout, without side effects, and keep out of the system's namespaces", () => {
  for (const webhook of webhooks) {
    expect(webhook).toMatchObject({
      failurePolicy: "Fail",
      timeoutSeconds: 5,
      sideEffects: "None",
      reinvocationPolicy: "IfNeeded",
      matchPolicy: "Equivalent",
      admissionReviewVersions: ["v1"],
      namespaceSelector: {
        matchExpressions: [
          {
            key: "kubernetes.io/metadata.name",
            operator: "NotIn",
            values: ["kube-system", "kube-node-lease", "redis-ha-system"],
          },
          { key: LABEL.injection, operator: "NotIn", values: ["disabled"] },
        ],
      },
    });
    expect(at(webhook, "clientConfig", "caBundle")).toBeUndefined();
  }
});

test("the API server sends only objects with a key of redis-ha", () => {
  for (const webhook of webhooks) {
    const [asks] = objects(field(webhook, "matchConditions")).map(({ object }) => String(object.expression));
    for (const key of ["startsWith('redis-ha.io/')", `'${LABEL.cluster}' in`, `'${LABEL.role}' in`]) expect(asks).toContain(key);
  }
});
