/** Reports servers that were killed and pods that were evicted, with the kubelet's reason. Plans no actions. */

import { ADVICE } from "../../../model/advice/catalogue.ts";
import type { GroupFacts, PodFact } from "../../../model/facts.ts";
import { REASON } from "../../../model/reasons.ts";
import { type ExplainedKill, type Kill, type Obstacle, withHelp } from "../../../model/status/causes.ts";
import { mebibytes } from "../../../model/status/pod-remarks.ts";
import { listed } from "../../../model/text/short.ts";
import { CAUSES } from "../../../model/timing.ts";
import { NOTHING, type Policy } from "../policy.ts";
import { helpFor, isRedisContainer, moreMemoryFor, wordsOf } from "./what-helps.ts";

/** How many kills a group remembers, and how many pods a message names. */
const MAX = { remembered: 20, named: 3 } as const;

export const kills: Policy = ({ facts, memory }) => {
  const isRecent = ({ at }: Kill): boolean => facts.wallTime - at < CAUSES.shownMs;
  // The kill of a container ends with its pod. An eviction stays, because it is the reason why the pod is gone.
  const stands = ([name, kill]: readonly [string, Kill]): boolean =>
    isRecent(kill) && (kill.exitCode === undefined || facts.members.some(({ pod }) => pod.name === name && isOlder(pod, kill)));
  // Forget all kills at once. A list that shrinks would be a new message, and so a new Warning.
  const known = new Map([...(memory.kills ?? [])].some(stands) ? memory.kills : []);
  for (const { pod } of facts.members) {
    const { kill } = pod;
    if (kill === undefined || !isRecent(kill) || kill.at <= (known.get(pod.name)?.at ?? 0)) continue;
    const before = known.get(pod.name);
    // In a crash loop the kubelet soon stops writing Events. The probe is still the cause.
    if (before?.byProbe === true && mayBeProbe(kill) && pod.obstacle !== undefined)
      known.set(pod.name, { ...before, at: kill.at });
    else if (!awaitsEvent(pod, facts)) known.set(pod.name, { ...kill, ...explain(kill, pod, facts) });
  }
  const all = [...known].sort(([, a], [, b]) => b.at - a.at).slice(0, MAX.remembered);
  const newest = all[0]?.[1];
  if (newest === undefined) return memory.kills === undefined ? NOTHING : { actions: [], memory: { kills: undefined } };
  const pods = all.flatMap(([name, { said }]) => (said === newest.said ? [name] : [])).sort();
  const subject = pods.length === 1 ? `pod ${pods[0]}` : `pods ${listed(pods, MAX.named)}`;
  return {
    actions: [],
    notices: [{ reason: REASON.ServerKilled, message: withHelp(`${subject}: ${newest.said}`, newest.help) }],
    memory: { kills: new Map(all) },
  };
};

/** A StatefulSet gives a new pod the name of the killed one. */
const isOlder = (pod: PodFact, kill: Kill): boolean => pod.createdAt <= kill.at;

/** Whether the kubelet may have stopped the server after a failed probe. It says that only in an Event of the pod. */
export const mayBeProbe = (kill: Kill): boolean => kill.exitCode !== undefined && kill.reason !== "OOMKilled";

const awaitsEvent = ({ kill, uid }: PodFact, { podEvents }: GroupFacts): boolean =>
  kill !== undefined && mayBeProbe(kill) && podEvents?.get(uid) === "unread";

/** The kubelet's Events when it restarts a container for a reason of its own (pkg/kubelet/kuberuntime), and what helps. */
const RESTARTS: readonly (readonly [RegExp, string])[] = [
  [
    /^Container \S+ definition changed/,
    "change the image in the workload and not in the pod, so that the pods are replaced one by one",
  ],
  [
    /^Container \S+ resize requires restart/,
    "set the container's resizePolicy to NotRequired, or change the resources in the workload, so that the pods are replaced one by one",
  ],
  [/^Pod sandbox changed/, "find out why the node or its container runtime restarted"],
];

/** Returns what helps if the Event says that the kubelet has restarted a healthy container. */
export const restartByKubelet = ({ message }: Obstacle): string | undefined =>
  RESTARTS.find(([words]) => words.test(message))?.[1];

const SIGNALS: Readonly<Record<number, string>> = {
  134: "SIGABRT",
  135: "SIGBUS",
  137: "SIGKILL",
  139: "SIGSEGV",
  143: "SIGTERM",
};

function explain(kill: Kill, pod: PodFact, facts: GroupFacts): ExplainedKill {
  const { namespace } = facts.group;
  const { container = "", exitCode, reason } = kill;
  if (exitCode === undefined) return { said: `stopped by Kubernetes: ${wordsOf(kill)}`, help: helpFor(kill, pod, namespace) };
  const code = `exit code ${exitCode}${exitCode in SIGNALS ? `, ${SIGNALS[exitCode]}` : ""}`;
  if (!mayBeProbe(kill))
    return {
      said: `container ${container} was killed for lack of memory (${reason}, ${code})`,
      help: helpFor(kill, pod, namespace),
    };
  const said = `container ${container} was ${exitCode === 0 ? "stopped" : "killed"} (${reason}, ${code})`;
  const event = facts.podEvents?.get(pod.uid);
  if (typeof event === "object") {
    const help = restartByKubelet(event);
    if (help !== undefined)
      return { said: `container ${container} was restarted by Kubernetes: ${event.message.replace(/\.$/, "")}`, help };
  }
  if (typeof event === "object" && event.reason === "Killing")
    return { said: `${said}: ${event.message}`, help: helpFor(event, pod, namespace), byProbe: true };
  if (exitCode === 0) return { said, help: ADVICE.findWhoStopped(namespace, pod.name, container).text };
  if (exitCode === 255) return { said, help: "find out why the node or its container runtime restarted" };
  if (exitCode !== 137) return { said, help: ADVICE.readLastLog(namespace, pod.name, container).text };
  // Some runtimes miss the kernel's report, and give the reason Error for a lack of memory.
  if (!isRedisContainer(pod, container))
    return { said, help: `if nobody killed it on purpose, it may have lacked memory: ${moreMemoryFor(container, pod)}` };
  const limit = pod.memoryLimit === undefined ? "the node's memory" : `the memory limit of ${mebibytes(pod.memoryLimit)}`;
  return { said, help: `if nobody killed it on purpose, compare its use with ${limit}, and set maxmemory to half of that` };
}
