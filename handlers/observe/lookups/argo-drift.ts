/** Reads whether redis-ha overrides a manifest of Argo CD, and only then whether that Application stays OutOfSync. */
import { PATH } from "../../../kube/paths.ts";
import { readPart } from "../../../kube/read-part.ts";
import type { Service } from "../../../kube/types.ts";
import type { GroupFacts } from "../../../model/facts.ts";
import { ifRead } from "../../../model/lookup.ts";
import { LABEL, MANAGED_BY } from "../../../model/names.ts";
import { ARGO_CD_MS, LOOKUP_MS } from "../../../model/timing.ts";
import { type ArgoDrift, type ArgoTracking, argoTrackingOf, tracks } from "../../../model/workloads/argo-cd.ts";
import type { GroupOptions, GroupSource } from "../source.ts";
import { Lookup } from "./lookup.ts";
import { findWorkload } from "./workloads.ts";

/** A tenant can give a group any number of workloads and Services. */
const MAX_OF_A_KIND = 5;

interface Options extends Pick<GroupOptions, "kube" | "group" | "log" | "argoCd"> {
  readonly source: Pick<GroupSource, "involved" | "services">;
}

interface Tracked extends ArgoTracking {
  /** such as `Deployment cache` */
  readonly object: string;
  /** it is not known yet which fields stay overridden */
  readonly isChanging?: boolean;
}

export function lookUpArgoDrift(
  options: Options,
): (facts: Pick<GroupFacts, "leading" | "at" | "wallTime">) => ArgoDrift | undefined {
  const lookup = new Lookup<Tracked[]>("the objects that Argo CD tracks", options.log);
  let tracked: readonly Tracked[] | undefined;
  let since: number | undefined;
  return ({ leading, at, wallTime }) => {
    const isSettled = tracked?.every((one) => one.isChanging !== true && !isOverridden(one)) === true;
    const need = {
      // A group learns its Deployment only after some rounds, and can take a Service over at any time.
      occasion: `${options.source.involved().length} ${options.source.services?.().length}`,
      maxAgeMs: isSettled ? LOOKUP_MS.argoBystander : LOOKUP_MS.argoApplications,
      // A new leader has more urgent requests.
      isDelayed: true,
      read: () => readTracked(options, at),
    };
    tracked = ifRead(lookup.of(leading ? need : undefined));
    const overridden = tracked?.filter(isOverridden) ?? [];
    const stuck = (overridden.length > 0 ? options.argoCd?.stuckApplications(wallTime) : undefined) ?? [];
    const drifts = stuck.map((application) => ({
      application,
      fields: overridden
        .filter((one) => tracks(application, one))
        .flatMap(fieldsOf)
        .sort(),
    }));
    const drift = drifts.find(({ fields }) => fields.length > 0);
    since = drift === undefined ? undefined : (since ?? at);
    return at - (since ?? at) >= ARGO_CD_MS.drift ? drift : undefined;
  };
}

const fieldsOf = ({ object, overridden }: Tracked): string[] => overridden.map((field) => `${field} of ${object}`);

const isOverridden = ({ overridden }: Tracked): boolean => overridden.length > 0;

async function readTracked(options: Options, at: number): Promise<Tracked[]> {
  if (!(await options.argoCd?.mayBeInstalled(at))) return [];
  return [...(await readWorkloads(options)), ...(await readServices(options))];
}

async function readWorkloads({ kube, group, source }: Options): Promise<Tracked[]> {
  const tracked: Tracked[] = [];
  for (const { kind, name } of source.involved().slice(0, MAX_OF_A_KIND)) {
    if (kind !== "Deployment" && kind !== "StatefulSet") continue;
    const workload = await findWorkload(kube, group.namespace, { kind, name });
    if (workload?.argoCd === undefined) continue;
    // During an adoption the Application is OutOfSync with any options.
    const isChanging = workload.isRollingOut || workload.pendingReplicas !== undefined;
    const overridden = isChanging ? [] : workload.argoCd.overridden;
    tracked.push({ ...workload.argoCd, overridden, isChanging, object: `${kind} ${name}` });
  }
  return tracked;
}

/** The watch drops the annotations of other programs, so each Service is read anew. */
async function readServices({ kube, group, source }: Options): Promise<Tracked[]> {
  const names = (source.services?.() ?? []).filter(isUsersWayToMaster).map(({ metadata }) => metadata?.name ?? "");
  const tracked: Tracked[] = [];
  for (const name of names.slice(0, MAX_OF_A_KIND)) {
    const tracking = await readPart(kube, PATH.services(group.namespace, name), (one: Service) => argoTrackingOf("Service", one));
    if (tracking !== undefined) tracked.push({ ...tracking, object: `Service ${name}` });
  }
  return tracked;
}

const isUsersWayToMaster = ({ metadata, spec }: Service): boolean =>
  metadata?.labels?.[LABEL.managedBy] !== MANAGED_BY && spec?.selector?.[LABEL.instance] !== undefined;
