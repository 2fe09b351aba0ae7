/** Decides which password holds for the group after a client has changed that of the user `default` on one server. Pure. */
import { hashOf } from "../../../model/users/password-hash.ts";

export const hashesOf = (password: string): string[] => (password === "" ? [] : [hashOf(password)]);

export interface SetPassword {
  /** what the user `default` is to accept; empty: everybody */
  readonly hashes: readonly string[];
  /** undefined: it was set with ACL, which shows only hashes, and the group's Secret does not have it yet */
  readonly text: string | undefined;
  /** all servers and sentinels that answer have it; absent: it was not sent yet */
  readonly isSpread?: boolean;
}

/** A client has changed `requirepass`. */
export const afterSetting = (set: SetPassword | undefined, text: string): SetPassword =>
  set?.text === text ? set : { hashes: hashesOf(text), text };

/**
 * A client has changed the ACL rule. An orderly change of the password never takes away the one with which a server has started.
 * @param hashes sorted
 */
export function afterRule(set: SetPassword | undefined, setting: string, hashes: readonly string[]): SetPassword | undefined {
  const isNews = set === undefined ? !hashes.includes(hashesOf(setting).join()) : set.hashes.toSorted().join() !== hashes.join();
  return isNews ? { hashes, text: undefined } : set;
}

export interface Review {
  /** the password in the group's Secret, now and at the review before */
  readonly configured: string | undefined;
  readonly configuredBefore: string | undefined;
  /** what each pod demands after its start */
  readonly demanded: readonly string[];
  /** this process leads, so the servers must have the password first */
  readonly mustSpread: boolean;
}

/** Follows the group's Secret, and forgets the password when all pods have started with it. */
export function afterReview(
  set: SetPassword,
  { configured, configuredBefore, demanded, mustSpread }: Review,
): SetPassword | undefined {
  const { hashes, text, isSpread } = set;
  const ofSecret = hashesOf(configured ?? "");
  const isInSecret = hashes.includes(ofSecret.join());
  if (demanded.length === 0) return undefined;
  if (isInSecret && text === undefined) return { hashes, text: configured };
  // Yet another password in the Secret is valid beside this one until the pods have restarted, as in an orderly change.
  const isSecretChanged = configuredBefore !== undefined && configured !== undefined && configured !== configuredBefore;
  if (isSecretChanged && !isInSecret) return { hashes: [...ofSecret, ...hashes], text: configured };
  if (text === undefined || demanded.some((one) => one !== text)) return set;
  if (hashes.length > 1) return { hashes: hashesOf(text), text };
  return isSpread === true || !mustSpread ? undefined : set;
}
