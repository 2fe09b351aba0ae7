/**
 * Finds the Applications of Argo CD that stay OutOfSync although a sync has succeeded. Argo CD's Events show that, so the
 * handlers need no right to read Applications, whose Helm values can hold secrets.
 */
import type { Kube } from "../../../kube/client.ts";
import { isNotFound } from "../../../kube/error.ts";
import { pagesOf } from "../../../kube/pages.ts";
import { PATH } from "../../../kube/paths.ts";
import type { CoreEvent } from "../../../kube/types.ts";
import { ifRead } from "../../../model/lookup.ts";
import { ARGO_CD_MS, LOOKUP_MS } from "../../../model/timing.ts";
import type { ArgoApplication, ArgoCd } from "../../../model/workloads/argo-cd.ts";
import type { Logger } from "../../../report/log.ts";
import { Lookup } from "./lookup.ts";

/** Every account may read which APIs a cluster has. */
export const ARGO_API = "/apis/argoproj.io";
const ARGO_EVENTS = "source=argocd-application-controller,involvedObject.kind=Application";
const STATUS_CHANGED = /^Updated sync status: \w* -> (\w+)$/;
const SYNC_SUCCEEDED = /^(Partial sync|Sync) operation .*succeeded$/;

/** A tenant can write any number of Events, with any text. */
const MAX = { page: 500, applications: 5000 } as const;
const DNS_NAME = /^[a-z0-9][-a-z0-9.]{0,252}$/;
/** Events expire after an hour. Then only the self-heals, one in five minutes, show that an Application is OutOfSync. */
const ENDLESS_SELF_HEALS = 3;

interface SyncHistory {
  readonly application: ArgoApplication;
  /** the last change of the sync status */
  status?: { readonly isOutOfSync: boolean; readonly since: number };
  lastSuccessAt: number;
  selfHeals: number;
}

export function lookUpArgoCd(kube: Kube, log: Logger, namespace: string | undefined): ArgoCd {
  const events = new Lookup<ArgoApplication[]>("the Events of Argo CD", log);
  let installed: { readonly askedAt: number; readonly answer: Promise<boolean> } | undefined;
  return {
    mayBeInstalled: (at) => {
      if (installed === undefined || at - installed.askedAt >= LOOKUP_MS.argoApplications)
        installed = { askedAt: at, answer: mayHaveArgoCd(kube) };
      return installed.answer;
    },
    stuckApplications: (wallTime) => {
      const read = (): Promise<ArgoApplication[]> => readStuckApplications(kube, namespace, wallTime);
      return ifRead(events.of({ occasion: "always", maxAgeMs: LOOKUP_MS.argoApplications, read })) ?? [];
    },
  };
}

export async function readStuckApplications(kube: Kube, namespace: string | undefined, now: number): Promise<ArgoApplication[]> {
  const histories = new Map<string, SyncHistory>();
  const options = { query: { fieldSelector: ARGO_EVENTS } };
  for await (const _ of pagesOf<CoreEvent>(kube, PATH.events(namespace), MAX.page, options, (event) => add(histories, event)));
  return [...histories.values()].filter((history) => isStuck(history, now)).map(({ application }) => application);
}

async function mayHaveArgoCd(kube: Kube): Promise<boolean> {
  try {
    await kube.get(ARGO_API);
    return true;
  } catch (error) {
    return !isNotFound(error);
  }
}

/** The Events of an Application are listed oldest first, because their names end with the time. */
function add(histories: Map<string, SyncHistory>, { metadata, involvedObject, message = "", lastTimestamp }: CoreEvent): void {
  const application = { namespace: metadata.namespace ?? "", name: involvedObject.name ?? "" };
  const key = `${application.namespace}/${application.name}`;
  if (!DNS_NAME.test(application.name) || (histories.size >= MAX.applications && !histories.has(key))) return;
  const history: SyncHistory = histories.get(key) ?? { application, lastSuccessAt: 0, selfHeals: 0 };
  histories.set(key, history);

  const at = Date.parse(lastTimestamp ?? "");
  const [status, sync] = [STATUS_CHANGED.exec(message)?.[1], SYNC_SUCCEEDED.exec(message)?.[1]];
  if (status !== undefined) history.status = { isOutOfSync: status === "OutOfSync", since: at };
  if (sync !== undefined) history.lastSuccessAt = at;
  if (sync === "Partial sync") history.selfHeals += 1;
}

function isStuck({ status, lastSuccessAt, selfHeals }: SyncHistory, now: number): boolean {
  if (status === undefined) return selfHeals >= ENDLESS_SELF_HEALS;
  const hasLasted = now - status.since >= ARGO_CD_MS.outOfSync;
  return status.isOutOfSync && hasLasted && lastSuccessAt >= status.since - ARGO_CD_MS.afterSync;
}
