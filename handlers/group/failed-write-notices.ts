/** Words the Warnings about writes that go on failing: what fails, what the API server says, what follows, what helps. Pure. */
import { ADVICE } from "../../model/advice/catalogue.ts";
import type { Notice } from "../../model/plan.ts";
import { REASON, type Reason } from "../../model/reasons.ts";
import { withHelp } from "../../model/status/causes.ts";
import type { FailedWrite, WritePurpose } from "../../model/status/failed-writes.ts";
import { listed } from "../../model/text/short.ts";
import { type Installation, missingRightIn } from "../act/missing-rights.ts";

interface Meaning {
  /** completes "redis-ha cannot", before the names of the objects */
  readonly what: string;
  readonly consequence: string;
  /** absent: `ObjectNotWritten` */
  readonly reason?: Reason;
}

const MEANINGS: Readonly<Record<WritePurpose, Meaning>> = {
  route: { what: "move Service", consequence: "clients would not reach another master, and planned changes of master wait" },
  record: { what: "annotate Service", consequence: "the group cannot store its state, such as its first master or a request" },
  condition: { what: "write the conditions of Service", consequence: "kubectl wait and the group's team see an old state" },
  service: { what: "create or repair Service", consequence: "clients and pods cannot rely on that name" },
  exposure: {
    what: "change the type of Service",
    consequence: "access from outside the cluster stays as it is",
    reason: REASON.ServiceTypeRefused,
  },
  pod: { what: "mark pod", consequence: "its role and readiness stay as they are, and a rollout or a drain can stand still" },
  eviction: { what: "evict pod", consequence: "the group's pods are not spread" },
  secret: { what: "write Secret", consequence: "pods that need it cannot start" },
  binding: { what: "create the RoleBinding to read Secret", consequence: "it may be unable to log in to the group's servers" },
  budget: { what: "write PodDisruptionBudget", consequence: "a drain may end too many pods at once" },
  "network-policy": {
    what: "write NetworkPolicy",
    consequence: 'the wrong traffic may pass or be blocked (docs/annotations.md, "Network access")',
    reason: REASON.NetworkPolicyRefused,
  },
  workload: { what: "update Deployment", consequence: "it may not get its other pods, or may miss its progress deadline" },
  other: { what: "write", consequence: "that object stays as it is" },
};

const MAX_NAMED = 4;

/** Returns one Warning for each purpose that has a failing write. */
export function failedWriteNotices(writes: readonly FailedWrite[], installation: Installation): Map<WritePurpose, Notice> {
  const notices = new Map<WritePurpose, Notice>();
  for (const [purpose, alike] of Map.groupBy(writes, (write) => write.purpose)) {
    const { what, consequence, reason = REASON.ObjectNotWritten } = MEANINGS[purpose];
    const names = [...new Set(alike.map(({ name }) => name))].sort();
    const answer = alike.find(({ name }) => name === names[0])?.answer ?? "";
    const cause = `redis-ha cannot ${what} ${listed(names, MAX_NAMED)}, so ${consequence}. The API server says: ${answer}`;
    const right = missingRightIn(answer, installation);
    if (right === undefined) notices.set(purpose, { reason, message: withHelp(cause, helpFor(answer, installation)) });
    else notices.set(purpose, { reason: right.reason, message: withHelp(cause, right.message) });
  }
  return notices;
}

/** The API server names the kind of a refusal only in its text. */
function helpFor(answer: string, { group: { namespace }, handlersNamespace, account }: Installation): string {
  if (/(exceeded|failed) quota/.test(answer)) return ADVICE.seeQuotas(namespace).text;
  if (answer.includes("redis-ha.io/allowed-keys")) return ADVICE.allowKeys().text;
  if (/failed calling webhook|no answer in/.test(answer)) return ADVICE.findBrokenWebhook().text;
  return ADVICE.askForExemption(`${handlersNamespace}:${account}`).text;
}
