/** What the refusals of running.ts and leaving.ts need to know about a change that turns TLS on or off. Pure. */
import { ADVICE } from "../../model/advice/catalogue.ts";
import { workloadNamed } from "../../model/advice/kubectl.ts";
import { ANNOTATION, INJECTED } from "../../model/names.ts";
import { hasOnlyOptions } from "../pod/configuration.ts";
import { plainTlsOf } from "../pod/plain-tls.ts";
import { probesUnfitFor } from "../pod/probes.ts";
import { type PodTemplate, serverIn } from "../pod/template-reader.ts";
import type { WorkloadFacts } from "./workload-reader.ts";

export const hasTls = ({ annotations }: PodTemplate): boolean => annotations[ANNOTATION.tls] !== undefined;

/** Whether the pods of `after` could not connect to those of `old`. */
export function changesProtocol({ template: before, record }: WorkloadFacts, after: PodTemplate): boolean {
  if (hasTls(before) === hasTls(after)) return false;
  const server = serverIn(after, before.settings)?.container;
  if (server === undefined) return true;
  // A configuration file can hide that the plain Redis speaks only TLS. Its adoption then waits for this annotation.
  const isAdopting = record.pods !== undefined;
  if (hasTls(after) && isAdopting && !hasOnlyOptions(server)) return false;
  const leavesWithTls = !after.optsIn && plainTlsOf(server)?.port === before.settings.port;
  return !leavesWithTls;
}

/** A line for a refusal about the probes that would fail, or "". The user must hear of them before the group is stopped. */
export function probesToChange(template: PodTemplate, withTls: boolean): string {
  const probes = probesUnfitFor(serverIn(template)?.container, withTls);
  const change = withTls ? `add --tls --cacert ${INJECTED.tlsMountPath}/ca.crt to` : "remove --tls from";
  return probes.length === 0 ? "" : `\n  While no pod runs, also ${change} redis-cli in your ${probes.join(" and ")}`;
}

/** A group can leave only while a pod runs, and can lose TLS only while none does. So these are two changes. */
export function removeTlsFirst(old: WorkloadFacts, namespace: string): string {
  const { template, ownSettings, replicas } = old;
  const workload = { ...workloadNamed(namespace, old), annotations: { own: ownSettings, template: template.annotations } };
  const advice = ADVICE.removeTlsFirst(workload, template.settings.cluster, Math.max(1, replicas));
  return `${probesToChange(template, false)}\n  ${advice.text}`;
}
