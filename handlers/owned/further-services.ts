/**
 * Takes over the further Services of an adopted workload, such as that of a second port for TLS. They select all pods, so
 * they would send writes to replicas. That happens before the hand-over, which waits for a Service that cannot be taken.
 * Afterwards they follow the master Service (service-repairs.ts). In any group, the
 * annotation `leads-to` makes a Service follow, or gives it back.
 */
import { listTrimmed } from "../../kube/pages.ts";
import { PATH } from "../../kube/paths.ts";
import type { Service } from "../../kube/types.ts";
import { hostnameIn, type PlainNames, UNKNOWN_NAMES } from "../../model/adoption/pod-hostname.ts";
import { ADVICE } from "../../model/advice/catalogue.ts";
import type { GroupFacts, LeftOutService, PodFact } from "../../model/facts.ts";
import type { RedisMember } from "../../model/members.ts";
import { ANNOTATION, LABEL, LEADS_TO, MARK, replicasServiceName, TLS_PORT } from "../../model/names.ts";
import { isClaim, REASON } from "../../model/reasons.ts";
import { messageOf } from "../act/context.ts";
import { giveFollowerBack } from "../act/give-back.ts";
import type { GroupNotifier } from "../group/notifier.ts";
import type { GroupOptions } from "../group/source.ts";
import { readPlainNames } from "../lookups/plain-names.ts";
import { BackgroundTask } from "../model/background-task.ts";
import { adopter } from "../policies/adoption/server-pair.ts";
import { followsMaster } from "../service/service-fact.ts";
import { isForReading, keepsAllPods, selectsOthers } from "./existing-service.ts";
import { isHeadless, leadsToPort, listsPort, selectsWorkload } from "./master-service.ts";
import { type TakeOverResult, takeOver } from "./take-over.ts";

/** Only so soon after the first master. A Service that appears later was made for the group as it is. */
const ADOPTION_MS = 5 * 60_000;
const RETRY_MS = 2000;
/** The pause after a Service could not do what its annotation asks for. */
const REFUSED_MS = 30_000;
/** A tenant can create thousands of Services. */
const MAX_SERVICES = 8;
/** A full sync can take long, and the user may answer or add a Service meanwhile. */
const BEFORE_HANDOVER_MS = 5000;

export const SELECTS_OTHERS = "it also selects pods of another workload";

/**
 * The pods of a group whose adoption has just got its master, once for each port of their server. Empty at other times.
 * Pure.
 */
export function adoptedServers(facts: GroupFacts): PodFact[] {
  const { masterService, wallTime } = facts;
  const { record, history = [] } = masterService ?? {};
  if (record === undefined || isClaim(record) || wallTime - Date.parse(record.since) > ADOPTION_MS) return [];
  if (record.reason !== REASON.Adopted && history.length > 0) return [];
  return masterServers(facts).filter(({ settings }) => settings.adoption !== undefined);
}

/** The pod of the recorded master, once for each port of its server. Empty if it does not answer. Pure. */
export function masterServers(facts: GroupFacts | undefined): PodFact[] {
  const { masterService, members = [] } = facts ?? {};
  const record = masterService?.record;
  const master = record === undefined || isClaim(record) ? undefined : members.find(({ pod }) => pod.uid === record.uid);
  return master?.redis?.state === "up" ? byPort({ member: master, redis: master.redis }) : [];
}

/**
 * The pod that is about to take over from a plain Redis, once for each port of its server. Empty at other times, and in a group
 * of several workloads, whose Services select the pods of each other on purpose. Pure.
 */
export function adoptingServers(facts: GroupFacts): PodFact[] {
  const { masterService, outsiders, settings } = facts;
  const isAdopting = masterService !== undefined && masterService.record === undefined && outsiders.length > 0;
  const successor = isAdopting && settings.adoption === "copy" && settings.role === "auto" ? adopter(facts) : undefined;
  return successor === undefined ? [] : byPort(successor);
}

function byPort({ member: { pod }, redis }: RedisMember): PodFact[] {
  const port = Number(redis.parameters[TLS_PORT] ?? 0);
  const portNames = (pod.otherPorts ?? []).flatMap((one) => (one.port === port ? [one.name] : []));
  return port > 0 && port !== pod.port ? [pod, { ...pod, port, portNames }] : [pod];
}

/** Whether clients may use this Service to reach replicas: by its name, or by the names that it gives the pods. */
const maySuitReplicas = (service: Service): boolean => isHeadless(service) || isForReading(service);

const asksForMaster = ({ metadata }: Service): boolean => metadata?.annotations?.[LEADS_TO.key] === LEADS_TO.master;

/**
 * Whether clients may write through this Service. Pure.
 * @param wasAlone the plain Redis had no replicas, so each of its Services took writes
 */
export function isForWriting(service: Service, servers: readonly PodFact[], wasAlone = false): boolean {
  if (keepsAllPods(service) || !listsPort(service, servers)) return false;
  return wasAlone || asksForMaster(service) || !maySuitReplicas(service);
}

/** Whether a Service with the group's label does not do yet what its annotation `leads-to` asks for. */
function hasOpenRequest(service: Service): boolean {
  if (followsMaster(service)) return keepsAllPods(service);
  return asksForMaster(service) && service.spec?.selector?.[LABEL.cluster] === undefined;
}

function givenBackMessage({ metadata }: Service, master: PodFact | undefined): string {
  const { name, namespace = "", annotations = {} } = metadata ?? {};
  const what = `Service ${name} has its own selector again, as ${LEADS_TO.key} asks`;
  const hostname = annotations[MARK.podHostname];
  if (hostname === undefined || master?.workload?.kind !== "statefulset") return what;
  return `${what}. The running pods still share the host name ${hostname}. ${ADVICE.renamePods({ namespace, ...master.workload }).text}`;
}

interface Outcome {
  readonly refused: readonly LeftOutService[];
  /** false: a Service must be tried again */
  readonly isDone: boolean;
}

export class FurtherServices {
  readonly #options: GroupOptions;
  readonly #notifier: GroupNotifier;
  readonly #search = new BackgroundTask();
  readonly #requests = new BackgroundTask();
  /** the time of the master record for which all Services are dealt with */
  #doneFor: string | undefined;
  readonly #earlySearch = new BackgroundTask();
  #leftOut: NonNullable<GroupFacts["leftOutServices"]> = "unread";

  constructor(options: GroupOptions, notifier: GroupNotifier) {
    this.#options = options;
    this.#notifier = notifier;
  }

  /** Starts the search in the background if it is due. Call it only on the leader. */
  look(facts: GroupFacts | undefined): void {
    if (facts !== undefined) this.#answerRequests(facts);
    if (facts !== undefined) this.#takeBeforeHandover(facts);
    const since = facts?.masterService?.record?.since;
    if (facts === undefined || since === this.#doneFor || !this.#search.isDue(RETRY_MS)) return;
    const servers = adoptedServers(facts);
    if (servers.length === 0) return;
    const work = async (): Promise<void> => {
      const { refused, isDone } = await this.#takeEach(await this.#candidates(servers), servers);
      this.#reportRefused(refused);
      if (isDone) this.#doneFor = since;
    };
    this.#search.start(work, (error) =>
      this.#notifier.logFailure("the further Services of the workload could not be checked", { err: messageOf(error) }),
    );
  }

  /** The Services for which the hand-over of an adoption must wait. */
  leftOut(facts: GroupFacts): GroupFacts["leftOutServices"] {
    return this.#serversBeforeHandover(facts).length === 0 ? undefined : this.#leftOut;
  }

  /** If the installation takes over no Services, `kubectl` has said so, and no answer of the user could help. */
  #serversBeforeHandover(facts: GroupFacts): PodFact[] {
    return this.#options.forbidden?.has(ANNOTATION.masterService) === true ? [] : adoptingServers(facts);
  }

  #takeBeforeHandover(facts: GroupFacts): void {
    const servers = this.#serversBeforeHandover(facts);
    if (servers.length === 0) this.#leftOut = "unread";
    if (servers.length === 0 || !this.#earlySearch.isDue(this.#leftOut === "unread" ? RETRY_MS : BEFORE_HANDOVER_MS)) return;
    const work = async (): Promise<void> => {
      const followers = this.#options.source.formerMasterServices().filter(followsMaster);
      const room = Math.max(0, MAX_SERVICES - followers.length);
      const { refused, isDone } = await this.#takeEach(await this.#candidates(servers), servers, room);
      this.#leftOut = isDone ? refused : "unread";
    };
    this.#earlySearch.start(work, (error) =>
      this.#notifier.logFailure("the further Services of the workload could not be checked", { err: messageOf(error) }),
    );
  }

  #answerRequests(facts: GroupFacts): void {
    const { kube, source } = this.#options;
    if (!this.#requests.isDue(RETRY_MS)) return;
    const isOpen = (service: Service): boolean =>
      hasOpenRequest(service) && service.metadata?.name !== source.masterServiceName();
    const open = (source.services?.() ?? []).filter(isOpen).slice(0, MAX_SERVICES);
    const servers = open.length === 0 ? [] : masterServers(facts);
    if (servers.length === 0) return;
    const work = async (): Promise<void> => {
      for (const service of open.filter(keepsAllPods)) {
        await giveFollowerBack(kube, service);
        this.#notifier.report(REASON.ServiceGivenBack, givenBackMessage(service, servers[0]));
      }
      this.#reportRefused((await this.#takeEach(open.filter(asksForMaster), servers)).refused);
    };
    this.#requests.start(work, (error) =>
      this.#notifier.logFailure(`the annotation ${LEADS_TO.key} of a Service could not be followed`, { err: messageOf(error) }),
    );
  }

  async #candidates(servers: readonly PodFact[]): Promise<Service[]> {
    const { kube, group, source } = this.#options;
    const isCandidate = (service: Service): boolean =>
      service.metadata?.name !== replicasServiceName(group.cluster) &&
      isForWriting(service, servers, true) &&
      selectsWorkload({ service, byAnnotation: true, pods: servers, selectsGroup: source.selectsPod });
    return await listTrimmed(kube, PATH.services(group.namespace), { labelSelector: `!${LABEL.cluster}` }, isCandidate);
  }

  /** @param room how many Services may be taken */
  async #takeEach(services: readonly Service[], servers: readonly PodFact[], room = MAX_SERVICES): Promise<Outcome> {
    const names = services.some(maySuitReplicas) ? await readPlainNames(this.#options, servers[0]) : UNKNOWN_NAMES;
    const wanted = services.filter((service) => asksForMaster(service) || isForWriting(service, servers, names.wasAlone));
    const refused: LeftOutService[] = [];
    let isDone = true;
    for (const [index, service] of wanted.slice(0, 2 * MAX_SERVICES).entries()) {
      const name = service.metadata?.name ?? "";
      const result = index < room ? await this.#take(service, servers, names) : { refused: `only ${MAX_SERVICES} can follow` };
      if (result === "retry") isDone = false;
      else if (result === "taken")
        this.#notifier.report(
          REASON.ServiceTakenOver,
          `Service ${name} follows the group's master from now on. redis-ha restores its former selector when the group ends`,
        );
      else refused.push({ name, why: result.refused });
    }
    return { refused, isDone };
  }

  #reportRefused(refused: readonly LeftOutService[]): void {
    if (refused.length > 0) this.#requests.backOff.begin(REFUSED_MS);
    for (const { name, why } of refused)
      this.#notifier.report(
        REASON.ServiceUnusable,
        `Service ${name} also leads to replicas of this group, which refuse writes. Clients that write must use Service ${this.#options.source.masterServiceName()}, ` +
          `which can have several ports. redis-ha leaves ${name} alone: ${why}`,
      );
  }

  async #take(service: Service, servers: readonly PodFact[], names: PlainNames): Promise<TakeOverResult> {
    const { kube, group, source, forbidden } = this.#options;
    if (forbidden?.has(ANNOTATION.masterService) === true) return { refused: "this installation takes over no Services" };
    if (!listsPort(service, servers)) return { refused: "none of its ports leads to the server" };
    if (!asksForMaster(service) && (await selectsOthers(this.#options, service, source.pods())))
      return { refused: SELECTS_OTHERS };
    const name = service.metadata?.name ?? "";
    const former = source.service(source.masterServiceName());
    const pods = servers.filter((server) => leadsToPort(service, [server]));
    const request = { name, byAnnotation: true, pods, selectsGroup: source.selectsPod, former, follows: true };
    const result = await takeOver(kube, group, { ...request, podHostname: hostnameIn(name, names) });
    // The remedies of these refusals are about the annotation `master-service`, which did not name this Service.
    return typeof result === "string" ? result : { refused: result.refused.split(";")[0] ?? "" };
  }
}
