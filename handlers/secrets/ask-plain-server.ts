/** Finds out which password the running plain Redis of an adoption accepts. */

import type { OutsiderPod } from "../observe/servers/group-links.ts";
import type { GroupOptions } from "../observe/source.ts";
import { listedOwner } from "../redis/address-owner.ts";
import { Link, type LinkState } from "../redis/link.ts";
import type { TryPassword } from "./password-readings.ts";

type Options = Pick<GroupOptions, "source" | "cpu" | "replies">;

/** The selector of a workload can also match pods that run no server. */
const MAX_PODS = 3;

/** Returns undefined if no plain Redis answers. Rejects if the pods cannot be listed. */
export async function askPlainServer(options: Options): Promise<TryPassword | undefined> {
  const { pods, listedAt = 0 } = await options.source.outsiders(new AbortController().signal);
  const oldestFirst = pods.filter(({ hasNoSandbox }) => hasNoSandbox !== true).toSorted((a, b) => a.createdAt - b.createdAt);
  for (const pod of oldestFirst.slice(0, MAX_PODS)) {
    const withoutPassword = await logIn(options, pod, listedAt, "");
    if (withoutPassword === "up") return (password) => Promise.resolve(password === "");
    if (withoutPassword === "denied")
      return async (password) => password !== "" && (await logIn(options, pod, listedAt, password)) === "up";
  }
  return undefined;
}

/** Makes one attempt to connect, and returns how it has ended. */
async function logIn({ cpu, replies }: Options, pod: OutsiderPod, listedAt: number, password: string): Promise<LinkState> {
  const ended = Promise.withResolvers<void>();
  const link = new Link({
    owner: listedOwner(pod.uid, () => ({ at: listedAt })),
    host: pod.address.ip,
    port: pod.address.port,
    cpu,
    memory: replies?.().ofOutsider(),
    passwords: () => (password === "" ? [] : [password]),
    name: "redis-ha",
    onChange: () => ended.resolve(),
  });
  // The link has time limits of its own, and leaves the state "connecting" in any case.
  if (link.state === "connecting") await ended.promise;
  const { state } = link;
  link.close();
  return state;
}
