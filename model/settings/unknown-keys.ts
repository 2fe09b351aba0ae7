/** Warns about unknown or misplaced keys with the prefix of redis-ha. */

import { distance } from "fastest-levenshtein";
import { ANNOTATION, IN_SYNC_GATE, LABEL, MARK, POOL, PREFIX, REPAIR, REQUEST } from "../names.ts";
import { nearestName } from "../text/nearest.ts";

const PLANNED: readonly string[] = [`${PREFIX}preferred-node`];
const WRITTEN_BY_USERS: readonly string[] = Object.values(ANNOTATION);
const ON_THE_SERVICE: readonly string[] = Object.values(REQUEST);
const WRITTEN_BY_REDIS_HA: readonly string[] = [
  ...Object.values(MARK),
  ...Object.values(LABEL),
  IN_SYNC_GATE,
  POOL.claim,
  POOL.granted,
];
/** the only settings that also work as labels */
const LABELS_TOO: readonly string[] = [ANNOTATION.cluster, ANNOTATION.role];

type StringMap = Readonly<Record<string, string>>;

/**
 * Keys longer than this get no "did you mean" suggestion. Keys can be very long, because the webhook sees them before
 * the API server validates them.
 */
const MAX_KEY_LENGTH = 75;
/** At most this many annotations and this many labels are checked, because an object can have thousands. */
const MAX_KEYS = 100;
/**
 * The maximum number of searches for a similar name ("did you mean") for one pod. Each search takes milliseconds, and
 * the handlers repeat the searches whenever the pod changes.
 */
const MAX_SEARCHES = 3;

/** Returns one warning, of at most 120 characters, for each unknown or misplaced key. */
export function unknownKeys(annotations: StringMap, labels: StringMap): string[] {
  const warnings = mistypedPrefixes(annotations);
  let searches = 0;
  const unknown = (key: string): string => {
    searches += 1;
    return searches <= MAX_SEARCHES ? didYouMean(key) : `${shown(key)} is not an annotation of redis-ha`;
  };
  for (const key of ownKeys(annotations)) {
    if (WRITTEN_BY_USERS.includes(key) || WRITTEN_BY_REDIS_HA.includes(key) || key === REPAIR) continue;
    if (PLANNED.includes(key)) warnings.push(`${key} is not yet supported: it has no effect`);
    else if (ON_THE_SERVICE.includes(key)) warnings.push(`${key} belongs on the master Service: it has no effect here`);
    else warnings.push(unknown(key));
  }
  for (const key of ownKeys(labels)) {
    if (WRITTEN_BY_REDIS_HA.includes(key) || LABELS_TOO.includes(key)) continue;
    if (WRITTEN_BY_USERS.includes(key)) warnings.push(`${key} has no effect as a label: make it an annotation`);
    else warnings.push(unknown(key));
  }
  return warnings;
}

const lettersOf = (text: string): string => text.toLowerCase().replaceAll(/[^a-z]/g, "");
const MAX_PREFIX_LENGTH = 20;
const withOwnPrefix = (key: string): string => `${PREFIX}${key.slice(key.indexOf("/") + 1)}`;

/** The keys that name a setting behind a prefix that resembles ours, such as `redisha.io/tls`. */
export function keysWithMistypedPrefix(annotations: StringMap): string[] {
  const namesSetting = (key: string): boolean =>
    !key.startsWith(PREFIX) && key.indexOf("/") <= MAX_PREFIX_LENGTH && WRITTEN_BY_USERS.includes(withOwnPrefix(key));
  const resembles = (key: string): boolean => {
    const prefix = lettersOf(key.slice(0, key.indexOf("/") + 1));
    return prefix.startsWith("redisha") || distance(prefix, lettersOf(PREFIX)) <= 2;
  };
  return Object.keys(annotations).filter(namesSetting).slice(0, MAX_KEYS).filter(resembles);
}

export const mistypedPrefixes = (annotations: StringMap): string[] =>
  keysWithMistypedPrefix(annotations).map((key) => `${key} has no effect: did you mean ${withOwnPrefix(key)}?`);

function ownKeys(map: StringMap): string[] {
  return Object.keys(map)
    .filter((key) => key.startsWith(PREFIX))
    .slice(0, MAX_KEYS);
}

function didYouMean(key: string): string {
  const names = WRITTEN_BY_USERS.map((name) => name.slice(PREFIX.length));
  const near = key.length > MAX_KEY_LENGTH ? undefined : nearestName(key.slice(PREFIX.length), names);
  return near === undefined
    ? `${shown(key)} is not an annotation of redis-ha`
    : `${shown(key)} is not known: did you mean ${PREFIX}${near}?`;
}

const shown = (key: string): string => (key.length > 60 ? `${key.slice(0, 57)}...` : key);
