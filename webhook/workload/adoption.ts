/**
 * Decides how a workload that runs a plain Redis becomes a group without losing its data or its clients
 * (docs/adoption.md). The result is a set of derived settings, or a refusal with commands. Pure.
 */
import { ANNOTATION, masterServiceName, REDIS_PORT, secretName } from "../../model/names.ts";
import type { StringMap } from "../json.ts";
import { hasOwnAcl } from "../pod/configuration.ts";
import { authOf, hasReading, needsNamedSecret, passwordOf } from "../pod/known-password.ts";
import type { ServerInPod } from "../pod/password-source.ts";
import { mayHidePassword, serverPortOf } from "../pod/plain-server.ts";
import { certificateSecretOf, plainTlsOf } from "../pod/plain-tls.ts";
import { claimNameOf, serverIn, unusedClaimsOf, withAnnotations } from "../pod/template-reader.ts";
import type { InjectContext } from "../pod/view.ts";
import { type AdoptionRecord, isEmptyRecord } from "./adoption-record.ts";
import { type AdoptionObstacle, adoptionRefusal, sharedFolderOf } from "./adoption-refusal.ts";
import { type AdoptionRow, type AdoptionWay, adoptionRowOf, classify } from "./adoption-table.ts";
import { claimWayOf } from "./claim-per-pod.ts";
import { copySettings } from "./copied-settings.ts";
import { followTemplate, stillDerived } from "./derived-settings.ts";
import { describeChange, requestedReplicas, runsPlain, type WorkloadChange } from "./transition.ts";
import type { WorkloadFacts } from "./workload-reader.ts";

export interface Adoption extends AdoptionRecord {
  /** how many pods must run so that one of them can copy the plain Redis; undefined: nothing is copied */
  readonly podsForCopy: number | undefined;
  /** the handlers will look for the Service of the plain pods, and lead it to the master */
  readonly takesService: boolean;
  /** only what is out of the ordinary. adoption-summary.ts words the rest */
  readonly warnings: readonly string[];
  readonly errors: readonly string[];
}

export const NO_ADOPTION: Adoption = {
  settings: {},
  pods: undefined,
  podsForCopy: undefined,
  takesService: false,
  warnings: [],
  errors: [],
};

/**
 * Returns what this change needs because the workload runs a plain Redis, or once ran one. The result includes the
 * settings that an earlier change derived, until the user sets them or the workload leaves its group.
 */
export function planAdoption(old: WorkloadFacts | undefined, workload: WorkloadFacts, context: InjectContext): Adoption {
  const isPlain = old !== undefined && runsPlain(old);
  // If the API server calls the webhook a second time, the request has the record that the first call wrote.
  const { record } = old === undefined || isPlain ? workload : old;
  if (!isPlain && isEmptyRecord(record)) return NO_ADOPTION;

  const earlier = stillDerived(workload, record.settings);
  const { template } = copySettings(old, workload, earlier);
  if (template.groupName === undefined) return NO_ADOPTION;
  if (old === undefined) return { ...NO_ADOPTION, settings: earlier };

  const change = describeChange(old, workload, template, context.pool);
  const step = nextStep(change, old, context);
  const followed = followTemplate(
    { old, template, forbidden: context.config.forbidden, isAdopting: isPlain || record.pods !== undefined },
    { ...earlier, ...step.settings },
  );
  return {
    ...step,
    settings: followed.settings,
    warnings: [...step.warnings, ...followed.warnings, ...unaskedEmptyDir(followed.settings)],
    errors: [...step.errors, ...followed.errors],
  };
}

/** Release 0.7.0 and earlier ones derived this setting without asking. */
function unaskedEmptyDir({ [ANNOTATION.emptyDir]: volumes }: StringMap): string[] {
  if (volumes === undefined) return [];
  return [
    `the pods have an emptyDir in place of the PVC of volume "${volumes}". To confirm that, set ${ANNOTATION.emptyDir}=${volumes}`,
  ];
}

function nextStep(change: WorkloadChange, old: WorkloadFacts, context: InjectContext): Adoption {
  if (change.transition === "adopt") return beginAdoption(change, old, context);
  if (change.transition === "continue") return continueAdoption(change, old);
  return NO_ADOPTION;
}

/** What the rules for the beginning of an adoption know. */
interface Beginning extends WorkloadChange {
  /** the server of the plain pods */
  readonly running: ServerInPod;
  /** the server of the new pods */
  readonly server: ServerInPod;
  readonly row: AdoptionRow;
  readonly way: AdoptionWay;
  /** how many pods the adoption needs */
  readonly pods: number;
  /** annotations that this installation does not allow */
  readonly forbidden: ReadonlySet<string>;
}

/** What one of these rules contributes. */
interface Contribution {
  readonly settings?: StringMap;
  readonly warnings?: readonly string[];
  readonly obstacles?: readonly AdoptionObstacle[];
}

/** Plans the change that gives a running plain workload its annotation. */
function beginAdoption(asked: WorkloadChange, old: WorkloadFacts, { namespace, config, pool }: InjectContext): Adoption {
  const { forbidden } = config;
  const mayDerive = ([key]: readonly [string, string]): boolean =>
    asked.template.annotations[key] === undefined && !forbidden.has(key);
  // The volumes of the new pods decide which row applies, so their settings are derived first.
  const ofVolumes = Object.fromEntries(Object.entries(deriveVolumes(asked)).filter(mayDerive));
  const change = describeChange(old, asked.workload, withAnnotations(asked.template, ofVolumes, []), pool);
  const { template, settings } = change;
  const server = serverIn(template);
  if (server === undefined || settings.role === "sentinel") return NO_ADOPTION;
  const running = serverIn(old.template, settings) ?? { pod: old.template.json, container: server.container };
  const row = adoptionRowOf(classify(change, running));
  const way = settings.adoption ?? row.way;
  const pods = row.addsPod && way === "copy" ? old.replicas + 1 : old.replicas;

  const beginning: Beginning = { ...change, running, server, row, way, pods, forbidden };
  const contributions = [chooseWay, keepOtherClaims, keepPassword, keepTls, keepPort, describeEffects].map((rule) =>
    rule(beginning),
  );
  const obstacles = contributions.flatMap((one) => one.obstacles ?? []);
  if (obstacles.length > 0) return { ...NO_ADOPTION, errors: adoptionRefusal(asked, namespace, obstacles) };

  const derived = contributions.flatMap((one) => Object.entries(one.settings ?? {})).filter(mayDerive);
  return {
    settings: { ...Object.fromEntries(derived), ...ofVolumes },
    takesService: settings.masterService === undefined && mayTakeService(beginning),
    pods,
    podsForCopy: way === "copy" ? pods : undefined,
    warnings: contributions.flatMap((one) => one.warnings ?? []),
    errors: [],
  };
}

/** The settings that keep the new pods from sharing a volume. A user who asks for a restart wants the server to stay on it. */
function deriveVolumes(change: WorkloadChange): StringMap {
  const { settings, storage, oldReplicas } = change;
  const needsClaims = storage.shared.length > 0 && oldReplicas === 1 && settings.adoption !== "restart";
  const way = needsClaims ? claimWayOf(change) : undefined;
  return way?.kind === "open" && way.causes.length === 0 ? way.derived : {};
}

/** Plans a change during the roll-out. `helm upgrade` or a GitOps tool must not take away the pod that copies the data. */
function continueAdoption({ workload, settings, changesTemplate }: WorkloadChange, old: WorkloadFacts): Adoption {
  const { pods } = old.record;
  const isCopy = (settings.adoption ?? "copy") === "copy";
  const warnings: string[] = [];
  if (workload.startsPodsInOrder && changesTemplate)
    warnings.push("a StatefulSet does not replace a pod that is not Ready: delete that pod, so that it gets this change");
  return { ...NO_ADOPTION, pods, podsForCopy: isCopy ? Math.min(pods ?? 0, old.replicas) : undefined, warnings };
}

function sharesFolder(beginning: Beginning): boolean {
  const { shared } = beginning.row.refuses ?? {};
  return shared !== undefined && (shared.includes(beginning.way) || requestedReplicas(beginning) > 1);
}

/** The way that the printed commands take if the adoption is refused. Only that way decides whether they need `auth`. */
function wayAfterRefusal(beginning: Beginning): AdoptionWay {
  if (!sharesFolder(beginning)) return beginning.way;
  return sharedFolderOf(beginning).remedy === "one-pod" ? "restart" : "copy";
}

function chooseWay(beginning: Beginning): Contribution {
  const { workload, settings, row, way, pods } = beginning;
  const obstacles: AdoptionObstacle[] = [];
  if (row.refuses?.several?.includes(way)) obstacles.push({ kind: "several" });
  if (sharesFolder(beginning)) obstacles.push(sharedFolderOf(beginning));
  const beginsAlone = workload.kind === "Deployment" && pods === 1 && settings.role === "auto";
  if (beginsAlone && (settings.minReplicasToWrite ?? 0) > 0) obstacles.push({ kind: "needs-replica" });
  return { settings: { [ANNOTATION.adoption]: way }, obstacles };
}

/** Somebody may use a claim that the server does not, as with `kubectl exec`. So only the user can give it up. */
function keepOtherClaims(beginning: Beginning): Contribution {
  const { template, storage, claims, way } = beginning;
  if (way !== "copy" && requestedReplicas(beginning) <= 1) return {};
  const isForOneNode = (volume: string): boolean => claims?.readWriteMany?.includes(claimNameOf(template, volume) ?? "") !== true;
  const volumes = unusedClaimsOf(template).filter((volume) => storage.claimsBesideData.includes(volume) && isForOneNode(volume));
  return volumes.length === 0 ? {} : { obstacles: [{ kind: "other-claims", volumes }] };
}

/** Keeps the password that the clients have, unless the user has chosen one. */
function keepPassword(beginning: Beginning): Contribution {
  const { template, settings, running, forbidden } = beginning;
  if (template.annotations[ANNOTATION.auth] !== undefined) return {};
  if (forbidden.has(ANNOTATION.auth))
    return { warnings: [`all clients need a new password, which is in the Secret ${secretName(settings.cluster)}`] };
  // With a fixed role the group has several workloads. `container` does not suit them: the others may lack the password.
  const isOnlyWorkload = settings.role === "auto";
  const auth = isOnlyWorkload ? authOf(running) : passwordOf(running.container);
  const mayHavePassword = auth !== "none" || hasOwnAcl(running.container);
  if (mayHavePassword && isOnlyWorkload && willAskServer(beginning)) return { settings: { [ANNOTATION.auth]: "container" } };
  if (auth === undefined) return { obstacles: [{ kind: "password" }] };
  // If `none` is wrong, a copy fails and the old pod keeps serving. Any other way would remove the password unnoticed.
  if (auth === "none" && wayAfterRefusal(beginning) !== "copy" && mayHidePassword(running.container))
    return { obstacles: [{ kind: "hidden-password" }] };
  // The other workloads of the group cannot know a value that is derived from this one.
  if (!isOnlyWorkload) return { obstacles: [{ kind: "shared-password", auth }] };
  return { settings: { [ANNOTATION.auth]: auth } };
}

/**
 * Whether the handlers can check the password on the running server. That beats any guess from the manifest: the Secret may
 * be empty, or a file may override the variable. They send no password without TLS in a group with TLS.
 */
const willAskServer = (beginning: Beginning): boolean =>
  wayAfterRefusal(beginning) === "copy" &&
  beginning.settings.tlsSecret === undefined &&
  !needsNamedSecret(beginning.template.annotations) &&
  hasReading(beginning.running);

/** A group speaks either TLS or plaintext on its port. Without the annotation, a second port for TLS stays as it is. */
function keepTls({ settings, server }: Beginning): Contribution {
  const tls = plainTlsOf(server.container);
  if (tls === undefined)
    return settings.tlsSecret === undefined
      ? {}
      : { warnings: [`${ANNOTATION.tls}: clients without TLS cannot connect to the group`] };
  if (settings.tlsSecret === undefined)
    return tls.plaintextPort === undefined ? { obstacles: [{ kind: "tls", secret: certificateSecretOf(server) }] } : {};
  if (tls.plaintextPort === undefined) return {};
  return {
    warnings: [`${ANNOTATION.tls}: closes port ${tls.plaintextPort}, which has no TLS. Without this annotation, both ports stay`],
  };
}

function keepPort({ template, settings, server }: Beginning): Contribution {
  const tls = settings.tlsSecret === undefined ? undefined : plainTlsOf(server.container);
  const port = tls?.port ?? serverPortOf(server.container);
  if (port === REDIS_PORT || template.annotations[ANNOTATION.port] !== undefined) return {};
  return { settings: { [ANNOTATION.port]: String(port) } };
}

/** Warns of what the user must do, or what clients may notice. */
function describeEffects(beginning: Beginning): Contribution {
  const { workload, settings, way } = beginning;
  const warnings: string[] = [];
  if (settings.masterService === undefined && !mayTakeService(beginning))
    warnings.push(`clients must change to Service ${masterServiceName(settings.cluster)}: others also lead to replicas`);
  // Without a hand-over, the old pod can end before kube-proxy drops its address. A connection to it then gets no answer.
  if (way !== "copy")
    warnings.push("a client that connects just as the old pod ends can hang for two minutes, unless it has a connect timeout");
  if (workload.isPaused) warnings.push("spec.paused: the group begins after kubectl rollout resume");
  return { warnings };
}

/** The webhook cannot see Services. The handlers look for one (handlers/act/objects/existing-service.ts). */
const mayTakeService = ({ settings, forbidden }: Beginning): boolean =>
  settings.expose === undefined && !forbidden.has(ANNOTATION.masterService);
