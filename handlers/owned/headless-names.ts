/**
 * Leads the names of a headless Service that follows the master, and the plain pod's name in it, to the master. The Service
 * first selects the master's pod, and gets an alias (service/alias-slice.ts). It selects no pod only after DNS has answered
 * with the alias, because a DNS server that reads no EndpointSlices would leave the name without any address.
 */
import type { EndpointSlice, Service } from "../../kube/types.ts";
import { BackgroundTask } from "../../model/background-task.ts";
import { steadyNow } from "../../model/clock.ts";
import type { PodFact } from "../../model/facts.ts";
import { LABEL, MARK, masterServiceName } from "../../model/names.ts";
import { REASON } from "../../model/reasons.ts";
import { NAMES } from "../../model/timing.ts";
import type { GroupNotifier } from "../group/notifier.ts";
import type { GroupOptions } from "../group/source.ts";
import { aliasName, aliasSlice, isHeadless, needsAlias } from "../service/alias-slice.ts";
import type { OwnedChange, Pace } from "./change.ts";
import { leadsToPort } from "./master-service.ts";
import { Reconciler } from "./reconcile.ts";
import { BY_ALIAS, MAX_FORMER } from "./service-repairs.ts";

const PACE: Pace = { done: 2000, conflict: 2000, failed: 10_000 };

export interface AliasPlan {
  /** absent: no alias can serve the clients of this Service */
  readonly slice?: EndpointSlice;
  /** why the Service must go on selecting the master's pod */
  readonly needsPod?: string;
}

/**
 * Pure.
 * @param targets Services that lead to the master, the preferred one first
 * @param servers the master's pod, once for each port of its server
 */
export function planAlias(headless: Service, targets: readonly Service[], servers: readonly PodFact[]): AliasPlan {
  // A headless Service maps no ports, so its clients use those of the server.
  const serves = ({ spec }: Service, server: PodFact): boolean =>
    leadsToPort({ spec: { ports: spec?.ports?.filter(({ port }) => port === server.port) ?? [] } }, [server]);
  const target = targets.find((one) => one.spec?.clusterIP && !isHeadless(one) && servers.every((server) => serves(one, server)));
  if (target === undefined) return { needsPod: "no master Service has a cluster IP with all ports of the server" };
  const all = headless.spec?.ports ?? [];
  const ports = all.flatMap((one) => {
    const server = servers.find((pod) => leadsToPort({ spec: { ports: [one] } }, [pod]));
    return server === undefined ? [] : [{ name: one.name ?? "", port: server.port }];
  });
  const slice = aliasSlice(headless, target, ports);
  if (ports.length === all.length) return { slice };
  // Prometheus finds an exporter through the selected pods. Only the plain pod's name still needs the alias.
  const hasPodName = headless.metadata?.annotations?.[MARK.podHostname] !== undefined;
  return { ...(hasPodName && { slice }), needsPod: "it also has a port of another program" };
}

const addressOf = (slice: EndpointSlice | undefined): string | undefined => slice?.endpoints?.[0]?.addresses[0];
const groupOf = (slice: EndpointSlice | undefined): string | undefined => slice?.metadata?.labels?.[LABEL.cluster];

/** What is known about one headless Service. */
interface Progress {
  readonly since: number;
  readonly question: BackgroundTask;
  isInDns: boolean;
  needsPod?: string | undefined;
  isReported?: boolean;
}

export class HeadlessNames {
  readonly #options: GroupOptions;
  readonly #notifier: GroupNotifier;
  readonly #slices: Reconciler;
  /** by name of the Service */
  #known = new Map<string, Progress>();

  constructor(options: GroupOptions, notifier: GroupNotifier) {
    this.#options = options;
    this.#notifier = notifier;
    this.#slices = new Reconciler(options, notifier);
  }

  /**
   * Starts the writes and the questions that are due. Returns the names of the Services that need no pod any more.
   * @param servers as for `planAlias`; empty while the master is not known
   */
  keep(servers: readonly PodFact[]): string[] {
    const { source, group } = this.#options;
    const names = [source.masterServiceName(), masterServiceName(group.cluster)];
    const targets = names.flatMap((name) => source.service(name) ?? []);
    const before = this.#known;
    this.#known = new Map();
    const changes: OwnedChange[] = [];
    const byAlias: string[] = [];
    for (const service of (source.services?.() ?? []).filter(needsAlias).slice(0, MAX_FORMER)) {
      const name = service.metadata?.name ?? "";
      const isInDns = service.spec?.selector?.[LABEL.instance] === BY_ALIAS;
      const progress: Progress = before.get(name) ?? { since: steadyNow(), question: new BackgroundTask(), isInDns };
      this.#known.set(name, progress);
      const present = source.slice?.(aliasName(name));
      if (servers.length > 0) {
        const { slice, needsPod } = planAlias(service, targets, servers);
        progress.needsPod = needsPod;
        changes.push(...this.#changes(name, slice, present));
        this.#askDns(name, addressOf(present), progress);
      }
      if (progress.isInDns && progress.needsPod === undefined && addressOf(present) !== undefined) byAlias.push(name);
    }
    this.#slices.keep(changes);
    return byAlias;
  }

  #changes(service: string, wanted: EndpointSlice | undefined, present: EndpointSlice | undefined): OwnedChange[] {
    const isOfGroup = wanted === undefined || groupOf(wanted) === groupOf(present);
    if (addressOf(wanted) === addressOf(present) && isOfGroup) return [];
    const write = { content: wanted ?? { endpoints: [] }, exists: present !== undefined };
    const message = `the names of pods in Service ${service} do not lead to the master. Their clients must use Service ${this.#options.source.masterServiceName()}`;
    return [
      {
        kind: "EndpointSlice",
        name: aliasName(service),
        write,
        pace: PACE,
        refused: { reason: REASON.ServiceUnusable, message },
      },
    ];
  }

  /** Asks until DNS has the alias, and reports once if the Service keeps the master's pod. */
  #askDns(name: string, address: string | undefined, progress: Progress): void {
    const { group, log, resolvesTo, source } = this.#options;
    const isLate = steadyNow() - progress.since > NAMES.aliasLateMs;
    if (address !== undefined && !progress.isInDns && progress.question.isDue(isLate ? NAMES.aliasLateMs : NAMES.askDnsMs)) {
      const ask = async (): Promise<void> => {
        progress.isInDns = (await resolvesTo?.(group.namespace, name, address)) === true;
      };
      progress.question.start(ask, (err) => log.debug({ err, name }, "DNS has no address for a headless Service"));
    }
    if (!isLate || progress.isReported || (progress.isInDns && progress.needsPod === undefined)) return;
    progress.isReported = true;
    const cause = progress.needsPod ?? `DNS does not show the handlers the EndpointSlice ${aliasName(name)}`;
    this.#notifier.report(
      REASON.ServiceHeadless,
      `Service ${name} is headless and selects the master's pod, because ${cause}. So clients find a new master only when their DNS cache expires` +
        `${progress.isInDns ? "" : ", and not by the name of a pod"}. Let them use Service ${source.masterServiceName()}`,
    );
  }
}
