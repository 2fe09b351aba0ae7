/** Checks whether a cluster has what redis-ha needs. Pure. */

import { ADVICE } from "../../../model/advice/catalogue.ts";
import { isTooOld, OLDEST_MINOR, oldKubernetes } from "../checks.ts";
import { bySeverity, type Finding, finding } from "../findings.ts";
import { untestedProxy } from "../proxy.ts";
import type { ClusterFacts } from "./cluster-facts.ts";
import { GRANTING_VERBS, type InstallPlan } from "./install-plan.ts";

export interface Verdict {
  /** the success messages of the checks that passed; the `images` check has no success message */
  readonly passed: readonly string[];
  readonly findings: readonly Finding[];
}

/**
 * A check returns its findings, or a success message if the cluster passes. An empty list means that the check has
 * nothing to report, for example because its facts could not be read.
 */
type Check = (facts: ClusterFacts, plan: InstallPlan) => Finding[] | string;

const version: Check = ({ kubernetes }) => (isTooOld(kubernetes) ? [oldKubernetes(kubernetes)] : `Kubernetes ${kubernetes}`);

/** Checks the kubelets separately, because a kubelet can be three minor versions older than the API server. */
const kubelets: Check = ({ nodes = [] }) => {
  if (nodes.length === 0) return [];
  const old = nodes.filter(({ kubelet }) => isTooOld(kubelet));
  const [first] = old;
  if (first === undefined) return "the version of each kubelet has native sidecars";
  const message = `${old.length} of ${nodes.length} nodes are too old for the pods of redis-ha (first: ${first.name}, ${first.kubelet})`;
  return [finding("broken", "nodes", message, ADVICE.upgradeNodes(OLDEST_MINOR))];
};

const nodeCount: Check = ({ nodes }) => {
  if (nodes === undefined) return [];
  if (nodes.length === 0) return [finding("warning", "nodes", "the cluster has no Linux node", ADVICE.addLinuxNode())];
  if (nodes.length >= 3) return `${nodes.length} Linux nodes`;
  const message = "with fewer than 3 Linux nodes, a group can lose the majority of its sentinels with one node";
  return [finding("hint", "nodes", message, ADVICE.useThreeNodes())];
};

const apis: Check = ({ missingKinds }) => {
  if (missingKinds === undefined) return [];
  if (missingKinds.length === 0) return "the API server serves admission policies, webhooks and the other kinds";
  const mend = ADVICE.enableApis();
  return [finding("broken", "api", `the API server does not serve ${missingKinds.join(", ")}`, mend)];
};

const rights: Check = ({ missingRights }) => {
  if (missingRights === undefined) return [];
  if (missingRights.length === 0) return "you have the rights to install redis-ha";
  const list = [...Map.groupBy(missingRights, ({ verb }) => verb)]
    .map(([verb, all]) => `${verb} ${all.map(({ resource }) => resource).join(", ")}`)
    .join("; ");
  const mend = ADVICE.askAdministrator();
  return missingRights.every(({ verb }) => GRANTING_VERBS.includes(verb))
    ? [finding("warning", "rights", `you may not ${list}. So you need every right that redis-ha gets`, mend)]
    : [finding("broken", "rights", `you may not ${list}`, mend)];
};

const network: Check = ({ proxy }) => {
  if (proxy === undefined) return [];
  const found = untestedProxy(proxy, ADVICE.rehearseAfterInstall());
  return found.length === 0 ? proxy : found;
};

const images: Check = (_, plan) =>
  plan.images.some((image) => /^[^/]+\.invalid\//.test(image))
    ? [finding("hint", "images", "this program names images that no registry has", ADVICE.installWithImages())]
    : [];

/** Runs all checks, and sorts the findings by severity. */
export function checkCluster(facts: ClusterFacts, plan: InstallPlan): Verdict {
  const results = [version, kubelets, nodeCount, apis, rights, network, images].flatMap<Finding | string>((check) =>
    check(facts, plan),
  );
  return {
    passed: results.filter((result) => typeof result === "string"),
    findings: results.filter((result) => typeof result !== "string").sort(bySeverity),
  };
}
