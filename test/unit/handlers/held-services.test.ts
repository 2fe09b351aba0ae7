/** A Service object can take megabytes. The handlers must not keep it in memory while they wait for a patch. */
import { queryObjects } from "node:v8";
import { expect, test } from "vitest";
import { relabel, takeOver } from "../../../handlers/act/objects/take-over.ts";
import type { Kube } from "../../../kube/client.ts";
import { ANNOTATION, LABEL } from "../../../model/names.ts";

class Large {}
const GROUP = { namespace: "shop", cluster: "cache" };
const WANTED = { name: "a", byAnnotation: true, pods: [], selectsGroup: () => false, former: undefined };

test.each([
  ["relabel", (kube: Kube) => relabel(kube, GROUP, "a"), { [LABEL.cluster]: "cache" }],
  ["takeOver", (kube: Kube) => takeOver(kube, GROUP, WANTED), { app: "a" }],
])("%s does not keep the Service during its patch", async (_, act, selector) => {
  const kept: number[] = [];
  const kube = {
    get: async () => ({ metadata: { annotations: { [ANNOTATION.cluster]: "cache" }, large: new Large() }, spec: { selector } }),
    mergePatch: async () => {
      await new Promise(setImmediate);
      kept.push(queryObjects(Large, { format: "count" }));
    },
  };
  await act(kube as unknown as Kube);
  expect(kept).toEqual([0]);
});
