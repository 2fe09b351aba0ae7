/** Deletes the aliases of release 0.4.0 (observe/services/alias.ts), as soon as no name depends on them or they lead elsewhere. */
import type { Kube } from "../../../kube/client.ts";
import { isConflict, isNotFound } from "../../../kube/error.ts";
import { listTrimmed } from "../../../kube/pages.ts";
import { PATH } from "../../../kube/paths.ts";
import { type EndpointSlice, keyOf, type Pod, type Service } from "../../../kube/types.ts";
import { LABEL, MARK } from "../../../model/names.ts";
import { REASON } from "../../../model/reasons.ts";
import { hasEnded } from "../../../model/workloads/job-pods.ts";
import type { Logger } from "../../../report/log.ts";
import type { Reporter } from "../../../report/report.ts";
import { BackgroundTask } from "../../limits/background-task.ts";
import { aliasedService } from "../../observe/services/alias.ts";

/** The pause in a namespace after a request has failed. */
const RETRY_MS = 10_000;

const addressesOf = ({ endpoints }: EndpointSlice): string[] => (endpoints ?? []).flatMap(({ addresses }) => addresses);

/**
 * Why the alias must go; undefined: a name still depends on it. Pure.
 * @param services the Services of its namespace
 * @param pods the pods of its group
 */
export function whyAliasEnds(alias: EndpointSlice, services: readonly Service[], pods: readonly Pod[]): string | undefined {
  const addresses = addressesOf(alias);
  if (addresses.length === 0) return "it has no address";
  const isOwnAddress = (address: string): boolean => services.some(({ spec }) => spec?.clusterIP === address);
  if (!addresses.every(isOwnAddress)) return "its address belongs to no Service of this namespace";

  const headless = services.find(({ metadata }) => metadata?.name === aliasedService(alias));
  const { [MARK.follows]: follows, [MARK.podHostname]: hostname } = headless?.metadata?.annotations ?? {};
  if (follows === undefined) return "its Service does not follow a master";
  const servers = pods.filter((pod) => !hasEnded(pod) && pod.metadata?.labels?.[LABEL.redis] === "true");
  const selectsServer = servers.some(
    ({ metadata }) => metadata?.labels?.[LABEL.instance] === headless?.spec?.selector?.[LABEL.instance],
  );
  const allHaveHostname = hostname === undefined || servers.every(({ spec }) => spec?.hostname === hostname);
  return selectsServer && allHaveHostname ? "its names lead to the master's pod without it" : undefined;
}

export interface OldAliasesOptions {
  readonly kube: Kube;
  readonly reporter: Reporter;
  readonly log: Logger;
  readonly leading: () => boolean;
  /** these three are from the watches; the key of a group is NAMESPACE/GROUP */
  readonly slices: () => Iterable<EndpointSlice>;
  readonly servicesOf: (group: string) => readonly Service[];
  readonly podsOf: (group: string) => readonly Pod[];
}

const groupKeyOf = ({ metadata }: EndpointSlice): string => `${metadata?.namespace}/${metadata?.labels?.[LABEL.cluster]}`;

export class OldAliases {
  readonly #options: OldAliasesOptions;
  /** One deletion at a time in each namespace, so that a tenant with many delays no other. */
  readonly #deletions = new Map<string, BackgroundTask>();

  constructor(options: OldAliasesOptions) {
    this.#options = options;
  }

  /** Checks all aliases. It needs neither a master nor a pod. */
  lookAtAll(): void {
    for (const [namespace, task] of this.#deletions) if (task.isFree) this.#deletions.delete(namespace);
    for (const slice of this.#options.slices()) this.lookAt(slice);
  }

  lookAt(slice: EndpointSlice): void {
    const { leading, servicesOf, podsOf, log } = this.#options;
    const namespace = slice.metadata?.namespace ?? "";
    if (aliasedService(slice) === undefined || !leading() || this.#deletions.get(namespace)?.isFree === false) return;
    if (whyAliasEnds(slice, servicesOf(groupKeyOf(slice)), podsOf(groupKeyOf(slice))) === undefined) return;
    const task = new BackgroundTask();
    this.#deletions.set(namespace, task);
    task.start(
      () => this.#delete(slice),
      (err) => {
        if (isNotFound(err) || isConflict(err)) return;
        task.backOff.begin(RETRY_MS);
        log.warn({ err, slice: keyOf(slice) }, "an EndpointSlice of release 0.4.0 could not be deleted");
      },
    );
  }

  /** Nothing can bring an alias back, and the watch misses a Service that has lost its label. So the API server is asked first. */
  async #delete(alias: EndpointSlice): Promise<void> {
    const { kube, reporter, podsOf } = this.#options;
    const { namespace = "", name = "", uid = "", labels = {} } = alias.metadata ?? {};
    const [addresses, headless] = [new Set(addressesOf(alias)), aliasedService(alias)];
    const matters = ({ metadata, spec }: Service): boolean => metadata?.name === headless || addresses.has(spec?.clusterIP ?? "");
    const services = await listTrimmed(kube, PATH.services(namespace), {}, matters);
    const why = whyAliasEnds(alias, services, podsOf(groupKeyOf(alias)));
    if (why === undefined) return;
    await kube.remove(PATH.endpointSlices(namespace, name), { uid });
    const service = services.find(({ metadata }) => metadata?.name === headless)?.metadata;
    reporter.report({
      reason: REASON.AliasDeleted,
      message: `deleted the EndpointSlice ${name}, because ${why}`,
      namespace,
      cluster: labels[LABEL.cluster] ?? "",
      involved:
        service?.uid === undefined
          ? []
          : [{ apiVersion: "v1", kind: "Service", namespace, name: service.name ?? "", uid: service.uid }],
    });
  }
}
