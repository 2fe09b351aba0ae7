/** Doctor's check that the webhook and the handlers run, that the API server reaches them, and that each group has handlers. Pure. */
import { managedNamespaceOf } from "../../handlers/other-handlers.ts";
import { isReady } from "../../kube/objects.ts";
import type { Deployment } from "../../kube/types.ts";
import type { Advice } from "../../model/advice/advice.ts";
import { ADVICE } from "../../model/advice/catalogue.ts";
import { DEPLOYMENT } from "../../model/names.ts";
import { helpFor } from "../install/webhook-call.ts";
import { networkOf } from "../install/webhook-network.ts";
import { type Check, type Facts, type Finding, finding, MISSING } from "./findings.ts";
import { namespacesWithGroups } from "./group-pods.ts";

/** The consequence while a Deployment has no ready pod. */
const LOSS = { webhook: "annotated pods are refused", handlers: "no Service follows its master" } as const;

export const installed: Check = (facts) => [
  ...(facts.separateHandlers.length === 0 ? checkPartInstalled(facts, "handlers") : checkSeparateHandlers(facts)),
  ...checkPartInstalled(facts, "webhook"),
  ...checkWebhookCall(facts),
  ...facts.ownPods.flatMap((pod) => {
    const { metadata } = pod;
    const says = facts.readiness[metadata?.name ?? ""];
    if (says === undefined || says === "ok") return [];
    if (isReady(pod) && NO_ROUTE.test(says))
      return [
        hint(`pod ${metadata?.name} is ready, but the API server does not reach its admin port: ${says}`, ADVICE.openAdminPort()),
      ];
    const logs = ADVICE.readLog(facts.system, metadata?.name ?? "");
    return [broken(`pod ${metadata?.name} is not ready: ${says}`, logs)];
  }),
];

/** The errors of the API server's pod proxy if it cannot connect to a pod. */
const NO_ROUTE = /error trying to reach service|Address is not allowed|no answer in/;

function checkWebhookCall({ webhookCall: call, webhook, deployments }: Facts): Finding[] {
  const deployment = deployments.webhook;
  // Other findings report a missing part, or a webhook without a ready pod.
  if (webhook === MISSING || deployment === MISSING || (deployment !== undefined && !deployment.status?.readyReplicas)) return [];
  if (call === undefined || call.result === "reached") return [];
  if (call.result === "failed")
    return [
      finding(
        "broken",
        "install",
        `the API server cannot call the webhook, so ${LOSS.webhook}: ${call.why}`,
        helpFor(call.why, networkOf(deployment)),
      ),
    ];
  const mend = ADVICE.checkInNamespace();
  return [hint(`it is not known whether the API server reaches the webhook: ${call.why}`, mend)];
}

function checkPartInstalled({ deployments, system }: Facts, part: keyof typeof DEPLOYMENT): Finding[] {
  const [deployment, name] = [deployments[part], DEPLOYMENT[part]];
  if (deployment !== MISSING) return deployment === undefined ? [] : checkReplicas(system, name, deployment, LOSS[part]);
  const mend = ADVICE.install("if it is in another namespace: --system-namespace NAME");
  return [broken(`there is no Deployment ${name} in namespace ${system}`, mend)];
}

/** The findings for an installation in which each namespace has its own handlers (docs/design/security.md). */
function checkSeparateHandlers(facts: Facts): Finding[] {
  const { system, separateHandlers: all, deployments } = facts;
  const shared = deployments.handlers === MISSING ? 0 : (deployments.handlers?.spec?.replicas ?? 0);
  const both = broken(
    `${DEPLOYMENT.handlers} runs beside the separate handlers of namespaces, so new pods of the handlers cannot lead`,
    ADVICE.chooseHandlers(),
  );
  return [
    ...(shared > 0 ? [both] : []),
    ...all.flatMap((one) =>
      checkReplicas(system, one.metadata?.name ?? "", one, `${LOSS.handlers} in namespace ${managedNamespaceOf(one)}`),
    ),
    ...namespacesWithGroups(facts)
      .filter((namespace) => !all.some((one) => managedNamespaceOf(one) === namespace))
      .map((namespace) =>
        broken(`namespace ${namespace} has a group, but no handlers, so ${LOSS.handlers} there`, ADVICE.addNamespace(namespace)),
      ),
  ];
}

function checkReplicas(system: string, name: string, { spec, status }: Deployment, loss: string): Finding[] {
  const [wanted, ready] = [spec?.replicas ?? 1, status?.readyReplicas ?? 0];
  const logs = ADVICE.inspectOwnDeployment(system, name);
  const scale = ADVICE.scaleOwnDeployment(system, name);
  if (wanted === 0) return [broken(`${name} is scaled to 0, so ${loss}`, scale)];
  if (ready === 0) return [broken(`no replica of ${name} is ready, so ${loss}`, logs)];
  return [
    ...(ready < wanted ? [warning(`${ready} of ${wanted} replicas of ${name} are ready`, logs)] : []),
    ...(wanted < 2 ? [warning(`${name} has only one replica. While it restarts, ${loss}`, scale)] : []),
  ];
}

const broken = (message: string, mend: Advice): Finding => finding("broken", "install", message, mend);
const warning = (message: string, mend: Advice): Finding => finding("warning", "install", message, mend);
const hint = (message: string, mend: Advice): Finding => finding("hint", "install", message, mend);
