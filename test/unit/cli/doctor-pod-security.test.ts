import { expect, test } from "vitest";
import { examine } from "../../../cli/doctor/examine.ts";
import { dedicatedNamespaces, podSecurity } from "../../../cli/doctor/pod-security.ts";
import { manifests, webhookConfiguration } from "../../../cli/install/manifests.ts";
import { DEDICATED_LABEL, POD_SECURITY } from "../../../model/names.ts";
import { healthy, redis } from "./doctor-facts.ts";

const labelled = (labels: Record<string, string>) => ({ ...healthy(), namespaceLabels: new Map([["shop", labels]]) });

test.each([{}, { [POD_SECURITY.label]: "privileged" }, { "pod-security.kubernetes.io/warn": "restricted" }])(
  "a namespace with two groups and the labels %j gets one hint",
  (labels) => {
    const pods = [redis("a"), redis("b", { cluster: "carts" })];
    const mend = expect.stringContaining("kubectl label namespace shop pod-security.kubernetes.io/enforce=baseline");
    expect(podSecurity({ ...labelled(labels), pods })).toMatchObject([{ level: "hint", check: "security", mend }]);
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

const forTenants = webhookConfiguration(manifests({ onlyNamespaces: ["shop"], requirePodSecurity: true }));

test.each([{}, { [DEDICATED_LABEL]: "false" }])("an installation for many tenants warns about the labels %j", (labels) => {
  const findings = examine({ ...labelled({ [POD_SECURITY.label]: "baseline", ...labels }), webhook: forTenants });
  const mend = expect.stringContaining("kubectl label namespace shop redis-ha.io/dedicated=true --overwrite");
  expect(findings.filter(({ check }) => check === "security")).toMatchObject([{ level: "warning", mend }]);
});

test("a dedicated, empty or unread namespace gets no warning, and neither does another installation", () => {
  for (const facts of [
    labelled({ [DEDICATED_LABEL]: "true" }),
    { ...labelled({}), pods: [] },
    { ...healthy(), namespaceLabels: undefined },
  ])
    expect(dedicatedNamespaces({ ...facts, webhook: forTenants })).toEqual([]);
  for (const options of [{}, { onlyNamespaces: ["shop"] }, { requirePodSecurity: true }])
    expect(dedicatedNamespaces({ ...labelled({}), webhook: webhookConfiguration(manifests(options)) })).toEqual([]);
});
