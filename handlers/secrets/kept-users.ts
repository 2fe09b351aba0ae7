/** Reads and writes the record of a group's users in an annotation of the master Service, encrypted like its passwords. */
import { PATH } from "../../kube/paths.ts";
import type { Service } from "../../kube/types.ts";
import { MARK } from "../../model/names.ts";
import type { UserRecord } from "../../model/users/user-record.ts";
import { parseAndChargeCpu } from "../limits/cpu-budget.ts";
import type { GroupOptions } from "../observe/source.ts";
import { readKey, readOrMakeKey } from "./kept-passwords.ts";
import { MAX_TEXT, recordIn, storedText } from "./user-record-text.ts";

type Options = Pick<GroupOptions, "kube" | "group" | "source" | "cpu">;

const annotationOf = ({ source }: Options): string | undefined =>
  source.service(source.masterServiceName())?.metadata?.annotations?.[MARK.userRecord];

export const hasKeptUsers = (options: Options): boolean => annotationOf(options) !== undefined;

/** Returns undefined if the key is gone, or does not fit. Rejects with the API server's errors. */
export async function readKeptUsers(options: Options): Promise<UserRecord | undefined> {
  const key = await readKey(options.kube, options.group);
  const text = annotationOf(options);
  return key === undefined || text === undefined ? undefined : parseAndChargeCpu(options.cpu, () => recordIn(text, key));
}

/**
 * Rejects with the API server's errors, and if the record is too large. Then it removes the stored one, which would
 * later bring back what has been revoked since.
 * @param plain the result of `plainText`
 */
export async function writeKeptUsers(options: Options, plain: string): Promise<void> {
  const { kube, group, source, cpu } = options;
  const key = await readOrMakeKey(kube, group);
  const text = parseAndChargeCpu(cpu, () => storedText(plain, key));
  const fits = text.length <= MAX_TEXT.stored && Buffer.byteLength(plain) <= MAX_TEXT.plain;
  if (source.leading() && (fits || hasKeptUsers(options))) {
    const patch = { metadata: { annotations: { [MARK.userRecord]: fits ? text : null } } };
    source.learnService(await kube.mergePatch<Service>(PATH.services(group.namespace, source.masterServiceName()), patch));
  }
  if (!fits) throw new Error("the users and their rules are too large for an annotation. Delete users that you no longer need");
}
