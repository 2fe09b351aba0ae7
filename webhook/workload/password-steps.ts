/**
 * Lets a running group gain or lose its password only step by step (docs/design/security.md). Pods whose password is
 * optional work beside both other kinds, which cannot work beside each other. Pure.
 */
import { ADVICE } from "../../model/advice/catalogue.ts";
import { type AdvisedWorkload, workloadNamed } from "../../model/advice/kubectl.ts";
import { ANNOTATION, passwordCopyName, SECRET_KEY } from "../../model/names.ts";
import { passwordSecretOf } from "../../model/users/passwords.ts";
import { type JsonObject, strings } from "../json.ts";
import { hasOwnAcl } from "../pod/configuration.ts";
import { hasPassword, onlySecretOf } from "../pod/known-password.ts";
import { isOfficialImage } from "../pod/plain-server.ts";
import { runsServer } from "../pod/server-container.ts";
import { type PodTemplate, serverIn } from "../pod/template-reader.ts";
import { isSameGroup } from "./running.ts";
import type { WorkloadChange } from "./transition.ts";
import type { WorkloadFacts } from "./workload-reader.ts";

/** "unknown": only a configuration file shows whether the server has a password. */
type Stage = "none" | "optional" | "required" | "unknown";

/**
 * The user may replace an unknown `container` by `none` or by a Secret, to say what the file contains. A generated password
 * cannot be in that file, so the pods count as open if the `other` template demands one.
 */
function stageOf(template: PodTemplate, other: PodTemplate): Stage {
  const { auth, authOptional } = template.settings;
  if (authOptional) return "optional";
  if (auth.kind !== "container") return auth.kind === "none" ? "none" : "required";
  const server = serverIn(template);
  const has = server === undefined || hasPassword(server);
  if (has !== undefined) return has ? "required" : "none";
  return other.settings.auth.kind === "generated" ? "none" : "unknown";
}

interface PasswordStep {
  readonly old: WorkloadFacts;
  readonly from: Stage;
  readonly to: Stage;
}

/** Undefined unless the workload stays in its group. A workload that leaves gets its data from the handlers. */
function stepOf({ old, template }: WorkloadChange): PasswordStep | undefined {
  if (old === undefined || !old.template.optsIn || !isSameGroup(old.template, template)) return undefined;
  return { old, from: stageOf(old.template, template), to: stageOf(template, old.template) };
}

const advised = (workload: WorkloadFacts, namespace: string): AdvisedWorkload => ({
  ...workloadNamed(namespace, workload),
  annotations: { own: { ...workload.record.settings, ...workload.ownSettings }, template: workload.template.annotations },
});

const areOpposite = (one: string | undefined, other: Stage): boolean =>
  (one === "none" && other === "required") || (one === "required" && other === "none");

export function checkPasswordStep(change: WorkloadChange, namespace: string): string[] {
  const { transition, settings } = change;
  // An adoption that has not ended may be waiting for the right password, so the user must be able to correct it.
  if (transition === "adopt" || transition === "continue") return settings.authOptional ? [IN_ADOPTION] : [];
  const step = stepOf(change);
  if (step === undefined || step.old.replicas === 0 || step.from === step.to) return [];
  const { old, from, to } = step;
  if (areOpposite(from, to)) return [skippedStep(change, step, namespace)];
  const hasSeparateUsers = (settings.users ?? old.template.settings.users) !== undefined;
  if (hasSeparateUsers && (from === "optional" || to === "optional"))
    return [
      `${ANNOTATION.users} and ${ANNOTATION.authOptional} cannot change in one rollout: remove the one first, and then set the other`,
    ];
  if (from !== "optional") return [];
  if (old.isRollingOut && areOpposite(old.authBefore, to)) {
    const left = old.authBefore === "none" ? "without the password" : "that demand the password";
    return [
      `${ANNOTATION.authOptional}: the last rollout has not ended, so pods ${left} may still run; ${ADVICE.awaitRollout(advised(old, namespace)).text}`,
    ];
  }
  // `kubectl replace` with a file that knows neither annotation looks like the last step.
  const losesBoth =
    old.template.annotations[ANNOTATION.auth] !== undefined && change.template.annotations[ANNOTATION.auth] === undefined;
  return losesBoth && old.authBefore !== "required"
    ? [
        `${ANNOTATION.authOptional}: this change would lock out each client without the password. Put it and ${ANNOTATION.auth} into your manifest, or, ${ADVICE.demandPassword([advised(old, namespace)]).text}`,
      ]
    : [];
}

const IN_ADOPTION = `${ANNOTATION.authOptional}: an adoption keeps the password that the server has, or none. Leave out this annotation and ${ANNOTATION.auth}, and set them after the rollout`;

function skippedStep({ template }: WorkloadChange, { old, to }: PasswordStep, namespace: string): string {
  const workloads = [advised(old, namespace)];
  const cause = `${ANNOTATION.auth}: pods with and without a password cannot replicate from each other`;
  if (to === "required") {
    const advice = ADVICE.addOptionalPassword(workloads, namedSecret(template) ?? "generated");
    return `${cause}, so the group needs a step between. First ${advice.text}`;
  }
  return `${cause}. To keep the password, set ${ANNOTATION.auth}=${presentAuth(old)} in your manifest. ${howToOpen(old, namespace)}`;
}

function presentAuth({ template }: WorkloadFacts): string {
  const { auth, cluster } = template.settings;
  return auth.kind === "generated" ? auth.kind : (namedSecret(template) ?? `secret:${passwordCopyName(cluster)}/${SECRET_KEY}`);
}

function howToOpen(old: WorkloadFacts, namespace: string): string {
  const auth = old.template.settings.auth.kind === "container" ? presentAuth(old) : undefined;
  return `To remove the password, first ${ADVICE.openAgain([advised(old, namespace)], auth).text}`;
}

/** Refuses the way back to a plain Redis that would let everybody read what the group's password has protected. */
export function checkPasswordStays({ template, oldSettings }: WorkloadChange, old: WorkloadFacts, namespace: string): string[] {
  const [member, plain] = [serverIn(old.template), serverIn(template, oldSettings)];
  if (member === undefined || plain === undefined || stageOf(old.template, template) !== "required") return [];
  // An adoption that has not ended may be waiting because its password is wrong, and a mistaken one must be easy to undo.
  if (old.record.pods !== undefined || runsServer(member.container) === false) return [];
  // The password may be in a file, which the webhook cannot read. `container` is the user's word for that.
  const has = hasPassword(plain);
  const secret = oldSettings.auth.kind === "container" ? undefined : passwordSecretOf(oldSettings, oldSettings);
  if (has ?? secret === undefined) return [];
  const cause =
    has === false
      ? "has no password in its manifest"
      : `shows no password (if a file sets it, first set ${ANNOTATION.auth}=container)`;
  const keep =
    secret === undefined
      ? "To keep it, leave it in the manifest of the container"
      : ADVICE.leaveWithPassword(advised(old, namespace), secret, directArguments(member.container)).text;
  return [
    `${ANNOTATION.cluster}: the plain Redis ${cause}, so everybody could read the group's data.\n  ${keep}\n  ${howToOpen(old, namespace)}`,
  ];
}

/** The container's name and `args`, if one more argument would reach its server. A script, an image or an ACL may ignore it. */
function directArguments(container: JsonObject): { name: string; args: readonly string[] } | undefined {
  if (hasOwnAcl(container)) return undefined;
  const [command = [], args = []] = [strings(container.command), strings(container.args)];
  const [first = "-"] = [...command, ...args];
  const isForImage = command.length === 0 && /^-|\.conf$/.test(first) && isOfficialImage(String(container.image));
  return isForImage || /(^|\/)(redis|valkey)-server$/.test(first) ? { name: String(container.name), args } : undefined;
}

/** The Secret with the template's password, as a value of the annotation `auth`. */
function namedSecret(template: PodTemplate): string | undefined {
  if (template.settings.auth.kind === "secret") return template.annotations[ANNOTATION.auth];
  const server = template.settings.auth.kind === "container" ? serverIn(template) : undefined;
  return server && onlySecretOf(server);
}

/** The next value of the annotation AUTH_BEFORE. It lets `rollout undo` through while the opposite step must wait. */
export function nextAuthBefore(change: WorkloadChange): string | undefined {
  const step = stepOf(change);
  if (step?.to !== "optional") return undefined;
  if (step.from === "optional") return step.old.authBefore;
  return step.from === "none" ? "none" : "required";
}

/** Says who gets in after this change. A file that is applied again must not open or lock a group without a word. */
export function passwordStepWarnings(change: WorkloadChange): string[] {
  const { workload, template, settings, isInGroup } = change;
  const step = stepOf(change);
  const { from, to } = step ?? { from: undefined, to: isInGroup && settings.authOptional ? "optional" : undefined };
  const key = ANNOTATION.authOptional;
  if (to === "optional" && from !== "optional") {
    const server = serverIn(template)?.container;
    return [
      from === "required"
        ? `${key}: this OPENS the group to everybody. Clients that send the password alone need the user default`
        : `${key}: the group is open to everybody. Give clients the user default and the password, then remove this`,
      ...(server !== undefined && hasOwnAcl(server)
        ? ["your own ACL must give the user default nopass now, and the password from the last step on"]
        : []),
    ];
  }
  if (from === "optional" && to === "required")
    return [`${key}: removed, so Redis and Sentinel lock out each client without the password. Set it again to go back`];
  if (from === "optional" && to !== "optional") return [`${ANNOTATION.auth}: the group has no optional password any more`];
  if (from === "none" && to === "required" && step?.old.replicas === 0)
    return [`${ANNOTATION.auth}: the group will start with a password, and lock out each client without it`];
  const wasInTemplate = step?.old.template.annotations[key] === "true";
  if (to === "none" && wasInTemplate !== (template.annotations[key] === "true"))
    return [`${key}: has no effect, because ${ANNOTATION.auth} is none in the pod template. The group stays open`];
  const isCopiedAgain = to === "optional" && wasInTemplate && workload.template.annotations[key] === undefined;
  return isCopiedAgain
    ? [`${key}: the group stays open to everybody, because the ${workload.kind} itself has this annotation`]
    : [];
}
