/** Suggests the user's next step for a group, if there is one: a command or a short instruction. The code is pure. */
import { REASON } from "../../model/reasons.ts";
import { shell } from "../../model/shell.ts";
import type { PrintedGroup } from "./printed.ts";

export function nextStep(group: PrintedGroup): string | undefined {
  const name = `${group.namespace}/${group.cluster}`;
  if (group.halted?.startsWith(REASON.HaltedSecretMissing))
    return "put the Secret back, as docs/runbooks.md says under HaltedSecretMissing";
  if (group.halted?.startsWith(REASON.HaltedInvalidSettings)) return "correct the annotation that the message names";
  if (group.halted?.startsWith(REASON.HaltedServiceMissing)) return "give the group a Service, as the message above says";
  if (group.halted?.startsWith(REASON.HaltedTlsSuspended)) return "check the TLS Secrets and the pods with TLS in this namespace";
  if (group.source === "kubernetes") return "redis-ha doctor";
  const has = (reason: string): boolean => group.notices.some((notice) => notice.reason === reason);
  if (group.state === "halted")
    return shell`bring back missing pods, or choose a master: redis-ha promote ${name} ${group.freshest ?? "POD"} (it shows first what would be lost)`;
  if (has(REASON.QuorumLost))
    return shell`start the missing sentinels: kubectl -n ${group.namespace} get pods -l redis-ha.io/has-sentinel=true`;
  if (group.pods.length === 0) return `scale the workload of ${name} up again`;
  if (group.state === "masterless" || group.state === "waiting")
    return shell`redis-ha status ${name} --watch; if this state lasts, kubectl -n ${group.namespace} describe service ${group.service || "NAME"}`;
  return undefined;
}
