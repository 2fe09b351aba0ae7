import { expect, test } from "vitest";
import { podSecurity } from "../../../cli/doctor/pod-security.ts";
import { manifests, webhookConfiguration } from "../../../cli/install/manifests.ts";
import { POD_SECURITY } from "../../../model/names.ts";
import { healthy, redis } from "./doctor-facts.ts";

const labelled = (labels: Record<string, string>) => ({ ...healthy(), namespaceLabels: new Map([["shop", labels]]) });

test.each([{}, { [POD_SECURITY.label]: "privileged" }, { "pod-security.kubernetes.io/warn": "restricted" }])(
  "a namespace with two groups and the labels %j gets one warning",
  (labels) => {
    const pods = [redis("a"), redis("b", { cluster: "carts" })];
    const mend = expect.stringContaining("kubectl label namespace shop pod-security.kubernetes.io/enforce=baseline");
    expect(podSecurity({ ...labelled(labels), pods })).toMatchObject([{ level: "warning", check: "security", mend }]);
  },
);

test("the group is broken if the installation requires Pod Security", () => {
  const webhook = webhookConfiguration(manifests({ requirePodSecurity: true }));
  expect(podSecurity({ ...labelled({}), webhook })).toMatchObject([{ level: "broken" }]);
});

test("there is no finding with Pod Security, without a group, or if the labels could not be read", () => {
  for (const level of POD_SECURITY.levels) expect(podSecurity(labelled({ [POD_SECURITY.label]: level }))).toEqual([]);
  expect(podSecurity({ ...labelled({}), pods: [] })).toEqual([]);
  expect(podSecurity({ ...healthy(), namespaceLabels: undefined })).toEqual([]);
});
