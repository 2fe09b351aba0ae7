/** Lets the settings that an adoption derived from the pod template follow that template (docs/adoption.md). Pure. */
import { ANNOTATION, REDIS_PORT } from "../../model/names.ts";
import type { StringMap } from "../json.ts";
import { authOf, hasPassword, hasReading, needsNamedSecret, onlySecretOf } from "../pod/known-password.ts";
import { passwordSource, type ServerInPod } from "../pod/password-source.ts";
import { serverPortOf, showsPort } from "../pod/plain-server.ts";
import { type PodTemplate, serverIn, unusedClaimsOf } from "../pod/template-reader.ts";
import type { WorkloadFacts } from "./workload-reader.ts";

export interface FollowedSettings {
  readonly settings: StringMap;
  readonly warnings: readonly string[];
  readonly errors: readonly string[];
}

interface Update {
  readonly old: WorkloadFacts;
  /** the template of the new pods, with the settings that were derived earlier */
  readonly template: PodTemplate;
  /** annotations that this installation does not allow */
  readonly forbidden: ReadonlySet<string>;
  /** a plain Redis may still run, and its password cannot change */
  readonly isAdopting: boolean;
}

/** The new value of a setting, or why it cannot follow the template. */
type Outcome = string | { readonly refused: string };

/**
 * Returns the recorded settings that the user has not replaced, on the workload or in its template.
 *
 * The template may have another value than the record without being the user's choice: after `rollout undo`, or when the
 * API server calls the webhook a second time. Such a value is recognized because the template's server has it too.
 */
export function stillDerived({ template, ownSettings, record }: WorkloadFacts, recorded: StringMap): StringMap {
  const server = serverIn(template);
  const ofServer: Readonly<Record<string, string | undefined>> =
    server === undefined ? {} : { [ANNOTATION.auth]: authOf(server), [ANNOTATION.port]: String(serverPortOf(server.container)) };
  // A first call for this request may have derived a port that the stored record lacks.
  const port = recorded[ANNOTATION.port] ?? record.settings[ANNOTATION.port];
  const candidates = port === undefined ? recorded : { ...recorded, [ANNOTATION.port]: port };
  const derived: Record<string, string> = {};
  for (const [key, recordedValue] of Object.entries(candidates)) {
    const value = template.annotations[key] ?? recordedValue;
    const isDerived = ownSettings[key] === undefined && (value === recordedValue || value === ofServer[key]);
    if (isDerived && fitsVolumes(key, value, template)) derived[key] = value;
  }
  return derived;
}

/** A derived setting that names volumes ends when they change. Above all, a claim that now gets the data must be mounted. */
function fitsVolumes(key: string, value: string, template: PodTemplate): boolean {
  if (key === ANNOTATION.claimPerPod) return template.volumeNames.includes(value);
  if (key !== ANNOTATION.emptyDir) return true;
  const unused = unusedClaimsOf(template);
  return value.split(",").every((name) => unused.includes(name));
}

/** Derives the password and the port again from the new template, unless the user has set them. */
export function followTemplate({ old, template, forbidden, isAdopting }: Update, derived: StringMap): FollowedSettings {
  const result = { settings: { ...derived }, warnings: [] as string[], errors: [] as string[] };
  const after = serverIn(template);
  if (after === undefined) return result;
  const before = serverIn(old.template, template.settings) ?? after;

  const follow = (key: string, present: string | undefined, next: (present: string) => Outcome): void => {
    const outcome = present === undefined || forbidden.has(key) ? undefined : next(present);
    if (outcome === undefined || outcome === present) return;
    if (typeof outcome !== "string") {
      result.errors.push(`${key}: ${outcome.refused}`);
      return;
    }
    result.settings[key] = outcome;
    result.warnings.push(`${key}: changed to ${outcome}, as in the pod template`);
  };

  follow(ANNOTATION.auth, derived[ANNOTATION.auth], (auth) => {
    if (isAdopting && movesPassword(before, after)) return { refused: ONE_AT_A_TIME };
    if (auth === "container" && needsNamedSecret(template.annotations)) return onlySecretOf(after) ?? auth;
    return isAdopting && auth.startsWith("secret:") ? auth : nextAuth(auth, before, after, old.replicas === 0);
  });
  // The default port is not recorded, but it follows the template like a derived one.
  const defaultPort = template.annotations[ANNOTATION.port] === undefined ? String(REDIS_PORT) : undefined;
  follow(ANNOTATION.port, derived[ANNOTATION.port] ?? defaultPort, (port) => {
    const hasChanged = showsPort(after.container) && serverPortOf(after.container) !== serverPortOf(before.container);
    return hasChanged ? String(serverPortOf(after.container)) : port;
  });
  return result;
}

const ONE_AT_A_TIME = `the password cannot change while a plain Redis is adopted. Keep its source as it is, and change it after the rollout. If the password itself stays, set ${ANNOTATION.auth} to container`;

const sourceText = (server: ServerInPod): string => JSON.stringify([authOf(server), passwordSource(server)]);

/** Whether both servers have a password, from different sources. */
const movesPassword = (before: ServerInPod, after: ServerInPod): boolean =>
  hasPassword(before) === true && hasPassword(after) === true && sourceText(before) !== sourceText(after);

function nextAuth(present: string, before: ServerInPod, after: ServerInPod, isStopped: boolean): Outcome {
  const named = authOf(after);
  const wanted = present === "container" && named !== "none" && hasReading(after) ? present : named;
  // This comes before the comparison of the templates: a record that an earlier release wrote may name an outdated Secret.
  if (present.startsWith("secret:") && wanted?.startsWith("secret:")) return wanted;
  if (sourceText(before) === sourceText(after)) return present;
  const secret = present.startsWith("secret:") ? present : onlySecretOf(before);
  const toKeep = secret === undefined ? "" : `. To keep the password, set ${ANNOTATION.auth}=${secret}`;
  if (wanted === undefined)
    return { refused: `redis-ha cannot trace the server's new password. Name its Secret as secret:NAME/KEY${toKeep}` };
  if (isStopped) return wanted;
  const [had, has] = [present === "container" ? hasPassword(before) : present !== "none", hasPassword(after)];
  // password-steps.ts decides whether the group may gain or lose its password now.
  if (had !== undefined && has === !had) return wanted;
  // If a file may or may not set a password, the setting stays. Only the handlers can read that file.
  return had === true ? wanted : present;
}
