/** Converts a Service into a `ServiceFact`, without side effects. An invalid master record counts as absent. */

import type { Service } from "../../../kube/types.ts";
import { asCarriedRecord, MAX_CARRIED } from "../../../model/adoption/carried.ts";
import { parseRestoration } from "../../../model/archive/restore.ts";
import type { GroupId, MasterRecord, ServiceFact } from "../../../model/facts.ts";
import { parseJson } from "../../../model/limits/long-values.ts";
import { HISTORY_LENGTH, LABEL, MARK, MAX_ORIGINAL_LABELS, REQUEST } from "../../../model/names.ts";
import { isTime } from "../../../model/status/timeline.ts";
import { withoutInvisible } from "../../../model/text/invisible.ts";
import { copyOf } from "../../../model/text/short.ts";
import { asJoinedClaims, MAX_JOINED_LENGTH } from "../../../model/volumes/joined-claims.ts";
import { asMoveRecord } from "../../../model/workloads/survival.ts";
import { asTuning, MAX_TUNING_LENGTH } from "../../decide/rules/tuning-record.ts";
import { selectorManager } from "./selector-manager.ts";

/** Shown while a LoadBalancer has no address. */
export const NO_ADDRESS = "no address yet";

/**
 * The length of the base64 nonce at the start of the encrypted annotation MARK.passwords. The nonce identifies the
 * version of the passwords. Only the nonce is copied into `ServiceFact`, because facts are shown to people.
 */
export const PASSWORDS_VERSION_LENGTH = 16;

/**
 * Annotations are truncated to these lengths, because a tenant can write anything into them. `request` is longer than
 * any pod name (253 characters), so that a truncated request cannot match a pod by accident.
 */
const MAX_LENGTH = { request: 254, halted: 4096, record: 4096 } as const;

/** Shortens the text that says why a group is halted, and replaces invisible characters with `?`. */
export const haltText = (text: string | undefined): string | undefined =>
  text === undefined ? undefined : copyOf(withoutInvisible(text.slice(0, MAX_LENGTH.halted)));

export function serviceFact(service: Service): ServiceFact | undefined {
  const { name, uid, resourceVersion, annotations = {} } = service.metadata ?? {};
  if (name === undefined || uid === undefined || resourceVersion === undefined) return undefined;
  const handover = annotations[REQUEST.handover]?.slice(0, MAX_LENGTH.request);
  const promote = annotations[REQUEST.promote]?.slice(0, MAX_LENGTH.request);
  const restore = annotations[REQUEST.restore]?.slice(0, MAX_LENGTH.request);
  const restoration = parseRestoration(annotations[MARK.restoration]);
  const moves = asMoveRecord(parse(annotations[MARK.moves]?.slice(0, MAX_LENGTH.record)));
  const carried = asCarriedRecord(parse(annotations[MARK.carried]?.slice(0, MAX_CARRIED.characters)));
  const joined = asJoinedClaims(parse(annotations[MARK.joined]?.slice(0, MAX_JOINED_LENGTH)));
  const tuning = asTuning(parse(annotations[MARK.tuning]?.slice(0, MAX_TUNING_LENGTH)));
  const selectorWriter = selectorManager(service);
  const passwordsVersion = annotations[MARK.passwords]?.slice(0, PASSWORDS_VERSION_LENGTH);
  return {
    name,
    uid,
    resourceVersion,
    selector: service.spec?.selector ?? {},
    ...(selectorWriter === undefined ? {} : { selectorWriter }),
    publishNotReady: service.spec?.publishNotReadyAddresses === true,
    record: masterRecord(service),
    history: asHistory(parse(annotations[MARK.history])),
    originalSelector: asSelector(parse(annotations[MARK.originalSelector])),
    halted: haltText(annotations[MARK.halted]),
    ...(passwordsVersion === undefined ? {} : { passwordsVersion }),
    ...exposure(service),
    requests: {
      ...(handover === undefined ? {} : { handover }),
      ...(promote === undefined ? {} : { promote }),
      ...(restore === undefined ? {} : { restore }),
    },
    ...(carried === undefined ? {} : { carried }),
    ...(moves === undefined ? {} : { moves }),
    ...(joined === undefined ? {} : { joined }),
    ...(tuning.length === 0 ? {} : { tuning }),
    ...(restoration === undefined ? {} : { restoration }),
  };
}

/** Returns the master record of a Service, or undefined if the record is missing or invalid. */
export const masterRecord = ({ metadata }: Service): MasterRecord | undefined =>
  asRecord(parse(metadata?.annotations?.[MARK.master]?.slice(0, MAX_LENGTH.record)));

/** Returns the Service's current type, the type that redis-ha set (if any), and the addresses for external clients. */
function exposure({ metadata, spec, status }: Service): Pick<ServiceFact, "type" | "managedType" | "outside"> {
  const { type = "ClusterIP", ports = [] } = spec ?? {};
  const byUs = metadata?.annotations?.[MARK.exposed];
  const [port] = ports;
  const given = (status?.loadBalancer?.ingress ?? []).map(({ ip, hostname }) => `${ip ?? hostname ?? "?"}:${port?.port ?? "?"}`);
  const node = port?.nodePort === undefined ? undefined : `port ${port.nodePort} of every node`;
  const outside =
    type === "LoadBalancer"
      ? [...given, ...(given.length > 0 ? [] : [NO_ADDRESS]), ...(node === undefined ? [] : [node])]
      : [node];
  const words = outside.filter((one) => one !== undefined).join(", ");
  return {
    type,
    ...(byUs === undefined ? {} : { managedType: byUs }),
    ...(type === "ClusterIP" || type === "ExternalName" || words === "" ? {} : { outside: `${type}: ${words}` }),
  };
}

function parse(text: string | undefined): unknown {
  if (text === undefined) return undefined;
  try {
    return parseJson(text);
  } catch {
    return undefined;
  }
}

function asSelector(value: unknown): Record<string, string> | undefined {
  if (typeof value !== "object" || value === null || Array.isArray(value)) return undefined;
  const labels = Object.entries(value).filter((entry): entry is [string, string] => typeof entry[1] === "string");
  return labels.length > MAX_ORIGINAL_LABELS ? undefined : Object.fromEntries(labels);
}

/** The selector that a user's Service had when it was taken over. */
export const firstSelector = ({ metadata: { annotations = {} } = {} }: Service): Record<string, string> | undefined =>
  asSelector(parse(annotations[MARK.firstSelector] ?? annotations[MARK.originalSelector]));

function asHistory(value: unknown): MasterRecord[] {
  return Array.isArray(value) ? value.slice(0, HISTORY_LENGTH).flatMap((one) => asRecord(one) ?? []) : [];
}

/** Names of pods and volumes are DNS names. */
const NAME = /^[a-z0-9]([-a-z0-9.]{0,251}[a-z0-9])?$/;
/** UIDs, labels, addresses, times and replication IDs. */
const ID = /^[\w.:-]{0,253}$/;
/** Reasons are checked by pattern, not against a list, because a newer version of redis-ha may add reasons. */
const REASON_WORD = /^[A-Z][A-Za-z]{0,63}$/;
/** Words, and the names and addresses of pods. */
const CAUSE = /^[\w .,:()-]{1,240}$/;

/**
 * Reads a master record. Returns undefined if a required field is missing or malformed, for example after a manual
 * edit. A malformed optional field is left out.
 */
export function asRecord(value: unknown): MasterRecord | undefined {
  if (typeof value !== "object" || value === null) return undefined;
  const field = (name: string): unknown => Reflect.get(value, name);
  const text = (name: string, form: RegExp): string | undefined => {
    const found = field(name);
    return typeof found === "string" && form.test(found) ? found : undefined;
  };
  const pod = text("pod", NAME);
  const [uid, instance, ip, since] = ["uid", "instance", "ip", "since"].map((name) => text(name, ID));
  const reason = text("reason", REASON_WORD);
  const epoch = field("epoch");
  if (pod === undefined || uid === undefined || instance === undefined || ip === undefined) return undefined;
  if (since === undefined || !isTime(since) || reason === undefined || typeof epoch !== "number") return undefined;
  const volume = text("volume", NAME);
  const replid = text("replid", ID);
  const owner = text("owner", ID);
  const cause = text("cause", CAUSE);
  const tookMs = field("tookMs");
  return {
    pod,
    uid,
    instance,
    ip,
    since,
    reason,
    epoch,
    ...(volume === undefined ? {} : { volume }),
    ...(owner === undefined ? {} : { owner }),
    ...(replid === undefined ? {} : { replid }),
    ...(cause === undefined ? {} : { cause }),
    ...(field("isEmpty") === true && { isEmpty: true }),
    ...(typeof tookMs === "number" && Number.isSafeInteger(tookMs) && tookMs >= 0 ? { tookMs } : {}),
  };
}

/** Returns the name of the Service's group, if any. Falls back to the selector if the group's label was removed. */
export const ownerOf = ({ metadata, spec }: Service): string | undefined =>
  metadata?.labels?.[LABEL.cluster] ?? spec?.selector?.[LABEL.cluster];

export const isOwn = ({ metadata }: Service, { cluster }: GroupId): boolean => metadata?.labels?.[LABEL.cluster] === cluster;

/** Whether this is a further Service of its group, whose selector follows that of the master Service. */
export const followsMaster = ({ metadata }: Service): boolean => metadata?.annotations?.[MARK.follows] !== undefined;
