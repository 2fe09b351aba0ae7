/** The steps of an adoption whose plain Redis has another login, port or TLS than the group. Each says what to change. */

import { ADVICE } from "../../../model/advice/catalogue.ts";
import { type AdvisedWorkload, workloadIn } from "../../../model/advice/kubectl.ts";
import { serverOf } from "../../../model/advice/servers.ts";
import type { GroupFacts, OutsiderFact } from "../../../model/facts.ts";
import { redisMembers } from "../../../model/members.ts";
import { ANNOTATION } from "../../../model/names.ts";
import { REASON } from "../../../model/reasons.ts";
import { type Step, waiting } from "../policy.ts";

/** The workload of the pod that waits to copy the data, and that pod's name. */
function waitingPod(facts: GroupFacts): [AdvisedWorkload, string] {
  const pod = redisMembers(facts).find((member) => !member.pod.terminating)?.pod;
  return [workloadIn(facts.group.namespace, pod?.workload), pod?.name ?? "POD"];
}

/** For a plain Redis that does not answer, or refuses the login. */
export function waitForLogin(facts: GroupFacts, source: OutsiderFact): Step {
  const subject = `${source.pod} (${source.address.ip}), which runs without redis-ha and may have the data,`;
  return waiting(REASON.Adopting, `${subject} ${problemOf(facts, source)}`);
}

function problemOf(facts: GroupFacts, { pod, address, redis, hasTls, mesh }: OutsiderFact): string {
  const groupHasTls = facts.settings.tlsSecret !== undefined;
  const inMesh = mesh === undefined ? "" : `; ${ADVICE.admitHandlersToMesh(mesh).text}`;
  if (redis.state === "timeout") return `does not answer${inMesh}`;
  if (redis.state !== "denied") {
    const withTls = groupHasTls ? "" : `. If it speaks only TLS, set ${ANNOTATION.tls} to secret:NAME with its certificate`;
    return `does not answer on port ${address.port}${groupHasTls ? "" : " without TLS"}${inMesh}${withTls}. If it has another port, set ${ANNOTATION.port}`;
  }
  if (hasTls === true)
    return (
      "refuses the group's password, or has a certificate that the group does not trust. " +
      `Name the Secret with its certificate in ${ANNOTATION.tls}, and the one with its password in ${ANNOTATION.auth}`
    );
  if (groupHasTls)
    return `requires a password. This group uses TLS, so redis-ha sends no password without encryption. ${ADVICE.dropPasswordForSync(serverOf(facts, pod)).text}`;
  const toGivePassword = ADVICE.giveRunningPassword(...waitingPod(facts)).text;
  return `refuses the group's password. If its user default is off, turn it on. Otherwise ${ANNOTATION.auth} must name its own password. ${toGivePassword}`;
}

/**
 * Stops an adoption that would add a password which nobody has asked for. That happens if the plain Redis did not answer when
 * the password was chosen (secrets/password-readings.ts). With TLS, the user removes the password only for the full sync.
 */
export function wouldLockOut(facts: GroupFacts, source: OutsiderFact): Step | undefined {
  const { auth, tlsSecret } = facts.settings;
  if (auth.kind !== "container" || tlsSecret !== undefined || facts.hasPassword !== true || !source.open) return undefined;
  return waiting(
    REASON.AdoptionBlocked,
    `${source.pod} keeps serving, because it asks for no password, and the group would. ${ADVICE.stayWithoutPassword(...waitingPod(facts)).text}`,
  );
}
