/** Finds out who the servers are that replicate from a pod of the group without belonging to it. */
import { pagesOf } from "../../../kube/pages.ts";
import { PATH } from "../../../kube/paths.ts";
import type { Pod } from "../../../kube/types.ts";
import type { GroupFacts, ReplicaSeen } from "../../../model/facts.ts";
import { ownAddresses, redisUp } from "../../../model/members.ts";
import { LOOKUP_MS } from "../../../model/timing.ts";
import { hasEnded, isJobPod } from "../../../model/workloads/job-pods.ts";
import { type ForeignReplica, UNREACHABLE_PORT } from "../../../model/workloads/other-controllers.ts";
import { deploymentName } from "../../decide/claims/state.ts";
import { BackgroundTask } from "../../limits/background-task.ts";
import type { GroupOptions } from "../source.ts";
import { quoted } from "../watch/kubelet-words.ts";

/** A backup with `redis-cli --rdb`, and a pod that has just been deleted, are listed as replicas for a moment. */
const STEADY_MS = 10_000;
/** A replica that has not acknowledged for this long is gone. Its master lists it until `repl-timeout`. */
const MAX_LAG_S = 5;
const MAX = { replicas: 3, pods: 10, clients: 64, name: 120 } as const;

interface Seen {
  readonly since: number;
  /** undefined: not looked up yet. null: not worth a report */
  who?: string | null;
}

/** Returns the reply of a pod's server to `CLIENT LIST TYPE replica`. */
export type ListReplicas = (podUid: string) => Promise<unknown>;

interface Options extends Pick<GroupOptions, "kube" | "group" | "log"> {
  readonly source: Pick<GroupOptions["source"], "involved">;
  readonly listReplicas: ListReplicas;
}

interface ForeignLink {
  /** the address that the replica announces, which can be any text */
  readonly ip: string;
  readonly port: number;
  /** the name and the UID of the pod that it replicates from */
  readonly source: string;
  readonly uid: string;
}

export function lookUpForeignReplicas(options: Options): (facts: GroupFacts) => ForeignReplica[] {
  const replicas = new ForeignReplicas(options);
  return (facts) => replicas.of(facts);
}

/** All addresses share one interval, which a `Lookup` for each would not do. */
class ForeignReplicas {
  readonly #options: Options;
  readonly #task = new BackgroundTask();
  /** by IP address */
  #seen = new Map<string, Seen>();

  constructor(options: Options) {
    this.#options = options;
  }

  /** Starts a search if one is due, and returns the replicas that are known. */
  of(facts: GroupFacts): ForeignReplica[] {
    const links = facts.leading ? foreignLinks(facts).slice(0, MAX.replicas) : [];
    this.#seen = new Map(links.map(({ ip }) => [ip, this.#seen.get(ip) ?? { since: facts.at }]));
    const unknown = [...this.#seen].filter(([, { since, who }]) => who === undefined && facts.at - since >= STEADY_MS);
    if (unknown.length > 0 && this.#task.isDue(LOOKUP_MS.foreignReplicas)) {
      const own = ownAddresses(facts);
      const lookUp = async (): Promise<void> => {
        for (const [ip, seen] of unknown) seen.who = await this.#whoAnnounces(ip, links, own);
      };
      this.#task.start(lookUp, (err) => this.#options.log.debug({ err }, "the pod of a replica could not be looked up"));
    }
    return links.flatMap(({ ip, port, source }) => {
      const who = this.#seen.get(ip)?.who;
      return who ? [{ who, source, address: { ip, port } }] : [];
    });
  }

  /** With `replica-announce-ip`, only the replica's connection shows where it runs. */
  async #whoAnnounces(ip: string, links: readonly ForeignLink[], own: ReadonlySet<string | undefined>): Promise<string | null> {
    const reply = await this.#options.listReplicas(links.find((link) => link.ip === ip)?.uid ?? "");
    const peers = peersIn(reply).filter((peer) => !own.has(peer));
    const unannounced = peers.includes(ip) ? [] : peers.filter((peer) => !links.some((link) => link.ip === peer));
    const found = new Set<string | null | undefined>();
    for (const peer of unannounced.slice(0, MAX.replicas)) found.add(await this.#whoHas(peer));
    // Behind a service mesh or NAT, the connection comes from no pod.
    found.delete(undefined);
    if (found.size === 0 && !own.has(ip)) found.add(await this.#whoHas(ip));
    if (found.has(undefined)) return `a server at ${quoted(ip, MAX.name)}`;
    return [...found].filter((who) => who !== null).join(" or ") || null;
  }

  /** undefined: no pod has the address. Searches only the group's namespace, so that a tenant learns no names of other namespaces. */
  async #whoHas(ip: string): Promise<string | null | undefined> {
    const { kube, group, source } = this.#options;
    let who: string | null | undefined;
    // A replica may announce a host name, or any other text.
    if (!/^[0-9a-f.:]+$/i.test(ip)) return who;
    const own = source.involved().map(({ kind, name }) => `${kind} ${name}`);
    const visit = (pod: Pod): void => {
      if (hasEnded(pod)) return;
      const workload = workloadOf(pod);
      // A plain pod of the group's own workload replicates during an adoption and on the way back.
      const isPassing = own.includes(workload) || isJobPod(pod) || pod.metadata?.deletionTimestamp !== undefined;
      who = isPassing ? null : quoted(workload, MAX.name);
    };
    const query = { fieldSelector: `status.podIP=${ip}` };
    for await (const _ of pagesOf(kube, PATH.pods(group.namespace), MAX.pods, { query }, visit)) break;
    return who;
  }
}

function foreignLinks(facts: GroupFacts): ForeignLink[] {
  const own = ownAddresses(facts);
  return redisUp(facts).flatMap(({ member: { pod }, redis }) => {
    const announced = redis.replicas.filter(({ online, lagS, port }) => online && lagS <= MAX_LAG_S && port !== UNREACHABLE_PORT);
    // A stranger that announces the address of a member shows as a second replica with it.
    const isForeign = ({ ip }: ReplicaSeen, index: number): boolean =>
      !own.has(ip) || announced.findIndex((one) => one.ip === ip) < index || ip === pod.ip;
    return announced.filter(isForeign).map(({ ip, port }) => ({ ip, port, source: pod.name, uid: pod.uid }));
  });
}

/** The addresses from which the clients in a reply to CLIENT LIST connect. */
function peersIn(reply: unknown): string[] {
  const lines = typeof reply === "string" ? reply.split("\n", MAX.clients) : [];
  return lines.flatMap((line) => /^id=\d{1,20} addr=\[?([0-9a-f.:]{1,45})\]?:\d{1,5} /.exec(line)?.[1] ?? []);
}

function workloadOf(pod: Pod): string {
  const owner = pod.metadata?.ownerReferences?.find(({ controller }) => controller === true);
  if (owner === undefined) return `pod ${pod.metadata?.name}`;
  return owner.kind === "ReplicaSet" ? `Deployment ${deploymentName(pod)}` : `${owner.kind} ${owner.name}`;
}
