/**
 * Reads which revision a workload rolls out, while its pods declare different ACL users. The pods alone do not show it: a new
 * pod of an earlier revision can begin a rollback, or replace an evicted pod in the middle of a rollout.
 */
import type { Workload } from "../../../model/adoption/comparison.ts";
import { readOnce } from "../../../model/derived.ts";
import type { GroupFacts } from "../../../model/facts.ts";
import type { Declarations } from "../../../model/servers/start-checksums.ts";
import { LOOKUP_MS } from "../../../model/timing.ts";
import { type ReadServer, readServers } from "../../decide/users/update-user-record.ts";
import type { GroupOptions } from "../source.ts";
import { Lookup } from "./lookup.ts";
import { findWorkload } from "./workloads.ts";

/** Each ReplicaSet costs a request. */
const MAX_REVISIONS = 4;

type Options = Pick<GroupOptions, "kube" | "group" | "log">;

export function lookUpCurrentRevision(options: Options): (facts: GroupFacts) => GroupFacts["currentRevision"] {
  const lookup = new Lookup<string | undefined>("the revision of a workload", options.log);
  return (facts) => {
    const servers = facts.leading ? readServers(facts) : [];
    const workload = declareDifferentUsers(servers) ? commonWorkload(servers) : undefined;
    if (workload === undefined) return lookup.of(undefined);
    const newestFirst = servers.map(({ member }) => member.pod).sort((a, b) => b.createdAt - a.createdAt);
    const revisions = [...new Set(newestFirst.map(({ revision }) => revision))].slice(0, MAX_REVISIONS);
    return lookup.of({
      // An answer from before a pod's start could make that pod look outdated.
      occasion: newestFirst.map(({ uid }) => uid).join(),
      maxAgeMs: LOOKUP_MS.currentRevision,
      read: () => readCurrentRevision(options, workload, revisions),
    });
  };
}

const textOf = readOnce(({ lines }: Declarations): string => [...lines].sort().join());

const declareDifferentUsers = (servers: readonly ReadServer[]): boolean =>
  new Set(servers.flatMap(({ users: { declarations } }) => (declarations === undefined ? [] : [textOf(declarations)]))).size > 1;

/** Several workloads are changed one after the other, so none of them speaks for the group. */
function commonWorkload(servers: readonly ReadServer[]): Workload | undefined {
  const [first, ...others] = servers.map(({ member }) => member.pod.workload);
  return others.every((other) => other?.kind === first?.kind && other?.name === first?.name) ? first : undefined;
}

/** Returns undefined if none of `revisions` is that of the workload's template. */
export async function readCurrentRevision(
  { kube, group: { namespace } }: Pick<Options, "kube" | "group">,
  { kind, name }: Workload,
  revisions: readonly string[],
): Promise<string | undefined> {
  const workload = await findWorkload(kube, namespace, { kind: kind === "deployment" ? "Deployment" : "StatefulSet", name });
  if (workload?.revision === undefined) return undefined;
  if (kind === "statefulset") return revisions.find((revision) => revision === workload.revision);
  for (const hash of revisions) {
    const replicaSet = await findWorkload(kube, namespace, { kind: "ReplicaSet", name: `${name}-${hash}` });
    if (replicaSet?.revision === workload.revision) return hash;
  }
  return undefined;
}
