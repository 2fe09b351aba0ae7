/** Says what the agent can do on a node, from the results of its self-test. `redis-ha doctor` prints these texts. Pure. */
import { NODE_AGENT } from "../model/names.ts";
import type { Translation } from "./translation.ts";

/** The results of the self-test. An Error says why a step failed. */
export interface Trials {
  readonly readConntrack: Error | undefined;
  readonly destroySockets: Error | undefined;
  readonly enterNamespaces: Error | undefined;
  readonly readServices: Error | undefined;
  readonly translation: Translation | Error;
}

/** Each text continues the words "the node agent". */
export interface Abilities {
  /** which connections it ends */
  readonly works: string;
  /** each fault of the node or of the installation, with its cost */
  readonly limits: readonly string[];
}

const ONLY_CONNTRACK =
  "It only deletes conntrack entries, which does not help idle clients, such as subscribers, or clients that ask Sentinel";
const NO_HELP = "This network has no conntrack entries to delete instead, so clients wait for their own timeouts";

function whatWorks({ readConntrack, destroySockets, enterNamespaces, readServices, translation }: Trials): string {
  if ((destroySockets ?? enterNamespaces) !== undefined)
    return readConntrack !== undefined || translation === "hidden" || translation === "socket"
      ? "ends no connection of a pod"
      : "ends only connections that have a conntrack entry, at their next packet";
  if (translation === "conntrack") return `${NODE_AGENT.endsAll} (found by conntrack)`;
  if (translation === "socket") return `${NODE_AGENT.endsAll} (found by their sockets)`;
  const ends = `ends direct connections to a lost pod${readServices === undefined ? ", and those through the master's Services" : ""}`;
  return translation === "hidden"
    ? `${ends}. This network translates without conntrack entries, so connections through other Services, such as that of the replicas, stay`
    : `${ends}. It could not test other Services yet (${translation.message})`;
}

export function abilitiesOf(trials: Trials): Abilities {
  const { readConntrack, destroySockets, enterNamespaces, readServices, translation } = trials;
  const withoutSockets = translation === "hidden" || translation === "socket" ? NO_HELP : ONLY_CONNTRACK;
  const limit = (error: Error | undefined, what: string, cost: string): string[] =>
    error === undefined ? [] : [`cannot ${what} (${error.message}). ${cost}`];
  return {
    works: whatWorks(trials),
    limits: [
      // Without access to conntrack, kube-proxy looks like a hidden translation.
      ...limit(
        translation === "socket" ? undefined : readConntrack,
        "read conntrack entries",
        "With kube-proxy, it finds only the clients of the master's Services",
      ),
      ...limit(destroySockets, "destroy sockets", withoutSockets),
      ...limit(enterNamespaces, "enter the network namespaces of pods", withoutSockets),
      ...limit(
        readServices,
        "read Services",
        "Without conntrack entries, as with Cilium, it does not find their clients. Apply the agent's manifests again",
      ),
    ],
  };
}
