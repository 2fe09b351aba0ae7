/** The messages about a password change. */
import type { Login } from "../../model/login.ts";
import type { Notice } from "../../model/plan.ts";
import { REASON } from "../../model/reasons.ts";
import { shell } from "../../model/shell.ts";
import { listed } from "../../model/short.ts";
import type { GroupOptions } from "../group/source.ts";
import type { PasswordPlan } from "../policies/password.ts";
import { type SecretPlace, secretOf } from "./password-secret.ts";

type Options = Pick<GroupOptions, "group" | "source">;

/**
 * Characters that a password must not contain. Redis and Sentinel write passwords into configuration files line by
 * line, and Valkey 9 refuses these characters.
 */
// biome-ignore lint/suspicious/noControlCharactersInRegex: they are what is looked for
const CONTROL = /[\u0000-\u001f\u007f]/;

/** Returns a notice if a running group cannot change to the password `value`. Otherwise returns undefined. */
export function unusable(value: string, options: Options): Notice | undefined {
  const { name, key } = placeOf(options);
  const stays = "The former password stays in use";
  const refused = (message: string): Notice => ({ reason: REASON.PasswordNotChanged, message });
  if (value === "")
    return refused(
      `Secret ${name} has no password under the key ${key}, or the password is too long. ${stays}, but new pods do not work. Store a password under this key`,
    );
  if (!CONTROL.test(value)) return undefined;
  return refused(
    `the password in Secret ${name}, key ${key}, contains a line break or another control character. ${stays}. ` +
      "Store the password without this character: use `kubectl create secret --from-literal`, or `printf %s` instead of `echo`",
  );
}

/** The notice that the old password could not be stored. A change begins only after it is stored (docs/design/passwords.md). */
export const notKept = (why: string, options: Options): Notice => ({
  reason: REASON.PasswordNotChanged,
  message: `Secret ${placeOf(options).name} has a new password, but redis-ha could not store the former password. The former password stays in use, and redis-ha tries again every few seconds: ${why}`,
});

/**
 * Returns the notices about an unfinished password change. Either the user's own ACL rules block the change, or pods
 * must be restarted.
 */
export function noticesOf(plan: PasswordPlan, options: Options): Notice[] {
  const { name, key } = placeOf(options);
  const { namespace } = options.group;
  if (plan.blockedBy.length > 0) {
    const read = shell`kubectl -n ${namespace} get secret ${name} -o jsonpath=${`{.data.${key.replaceAll(".", "\\.")}}`} | base64 -d | sha256sum`;
    const message =
      `Secret ${name} has a new password, but the ACL rules of ${podsOf(plan.blockedBy)} define the user default without the new password. ` +
      `The former password stays in use. Add #HASH to the rule of the user default, and run ACL LOAD or restart the pods. HASH is the output of: ${read}`;
    return [{ reason: REASON.PasswordNotChanged, message }];
  }
  // The next notice invites clients to use the new password. So wait until all servers accept and use that password.
  if (plan.waitingFor.length === 0 || plan.steps.length > 0) return [];
  const workloads = options.source.involved().filter(({ kind }) => kind !== "Service");
  const commands = workloads.map((one) => shell`kubectl -n ${namespace} rollout restart ${one.kind.toLowerCase()}/${one.name}`);
  const message =
    `the group accepts the new password in Secret ${name}. The former one stays valid until all pods that were started with it have been restarted. ` +
    `When all clients use the new password, run: ${commands.join(" && ")}`;
  return [{ reason: REASON.PasswordChanging, message }];
}

/** Returns the message for a finished password change. The message is reported once. */
export const changedTo = (options: Options): string =>
  `the group accepts only the password in Secret ${placeOf(options).name} from now on`;

const placeOf = ({ group, source }: Options): SecretPlace => secretOf(group, source.settings()) ?? { name: "", key: "" };

const podsOf = (logins: readonly Login[]): string => listed([...new Set(logins.map(({ pod }) => pod))].sort());
