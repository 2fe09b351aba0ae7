/** Computes the advice that the dashboard shows for a group, with commands to copy. All functions are pure. */

import type { Advice as CatalogueAdvice } from "../../../model/advice/advice.ts";
import { ADVICE } from "../../../model/advice/catalogue.ts";
import { nextStep } from "../../../model/advice/next-step.ts";
import { LABEL } from "../../../model/names.ts";
import { REASON } from "../../../model/reasons.ts";
import { refusalOf } from "../../../model/status/writes.ts";
import type { GroupDetail } from "../wire.ts";
import { grouped, keysText, sentence } from "./format.ts";

export interface Command {
  /** what it does */
  readonly label: string;
  readonly text: string;
  /** the command can delete data permanently; the page marks it with "cannot be undone" */
  readonly risky: boolean;
}

export interface Advice {
  readonly text: string;
  readonly commands: readonly Command[];
}

const harmless = (label: string, text: string): Command => ({ label, text, risky: false });

const pods = ({ namespace, cluster }: GroupDetail): Command =>
  harmless("See the pods", ADVICE.list(namespace, "pods -o wide", { [LABEL.cluster]: cluster }).text);

const describe = (group: GroupDetail, pod: string): Command =>
  harmless(`Describe pod ${pod}`, ADVICE.describe(group.namespace, "pod", pod).text);

const logs = (group: GroupDetail, pod: string): Command =>
  harmless(`Read the log of ${pod}`, ADVICE.readEndOfLog(group.namespace, pod).text);

/** Returns the advice for a group, or an empty array if the user has nothing to do. */
export function adviceFor(group: GroupDetail): Advice[] {
  const { state, notes, members, candidates, intended, passing } = group;
  if (state === "unknown") return [{ text: "redis-ha has not read this group yet.", commands: [pods(group)] }];
  const { reason, advice } = nextStep({ ...group, notices: notes, pods: members, freshest: candidates[0]?.pod }) ?? {};
  const next = typeof advice === "object" ? [shown(group, advice)] : adviceForWrites(group);
  if (state === "halted" && reason === undefined && candidates.length > 0) return [...next, choices(group)];
  // Advice to wait for a pod would contradict the warning Stalled.
  const isExplained =
    (passing?.lateMaster ?? group.unreached) !== undefined || notes.some((note) => note.reason === REASON.Stalled);
  return state === "degraded" && intended === undefined && !isExplained ? [...next, ...adviceForPods(group)] : next;
}

/** Takes the commands out of the text, because each gets a line with a button. */
function shown(group: GroupDetail, { text, commands, effect, isRisky }: CatalogueAdvice): Advice {
  const step = sentence(commands.reduce((rest, command) => rest.replace(`: ${command}`, ""), text));
  const awaitsFailover = effect === "wait" && group.state === "masterless";
  const downAfter = `Sentinel reports a silent master as down after ${group.settings.downAfterMs / 1000} s.`;
  const own = commands.map((text, index) => ({ label: index === 0 ? "Run" : "Then run", text, risky: isRisky === true }));
  return { text: awaitsFailover ? `${step} ${downAfter}` : step, commands: own.length > 0 ? own : [pods(group)] };
}

/** The commands that show why the master refuses writes. */
function adviceForWrites(group: GroupDetail): Advice[] {
  const { cause, help } = refusalOf(group.writes) ?? {};
  if (help === undefined || group.master === undefined) return [];
  const onMaster = (label: string, command: string): Command => harmless(label, ADVICE.askMaster(group, command).text);
  const commands = {
    maxmemory: [onMaster("See the memory", "info memory"), onMaster("Find the largest keys", "--bigkeys")],
    "cannot-save": [
      logs(group, group.master),
      ...ADVICE.makeRoomForSave({ group, pod: group.master }).commands.map((text) =>
        harmless("Save again, after there is room", text),
      ),
    ],
    maxclients: [describe(group, group.master)],
    paused: [onMaster("See the clients", "client list")],
  };
  const known = Object.entries(commands).find(([name]) => name === cause)?.[1];
  return [{ text: `To let writes work again, ${help}.`, commands: known ?? [pods(group)] }];
}

/** Lists the pod with the freshest data first, which is usually the right choice. */
const choices = ({ namespace, service, candidates }: GroupDetail): Advice => ({
  text: "Or choose with kubectl, which does not ask. Data that the chosen pod does not have is lost.",
  commands: candidates.map(({ pod, keys, offset }) => {
    const { text, isRisky = false } = ADVICE.chooseMaster(namespace, service.name, pod);
    return { label: `Choose ${pod}: ${keysText(keys)}, offset ${grouped(offset)}`, text, risky: isRisky };
  }),
});

/** Returns advice for each pod of a degraded group that has a problem. */
function adviceForPods(group: GroupDetail): Advice[] {
  return group.members.flatMap((member): Advice[] => {
    const { pod, redis, sentinel } = member;
    if (redis?.state === "denied" || sentinel?.state === "denied") {
      return [
        {
          text: `${pod} refuses the password, or its certificate is not the group's. Restart the pod, so that it reads the current Secrets.`,
          commands: [describe(group, pod)],
        },
      ];
    }
    if (redis?.state === "invalid" || sentinel?.state === "invalid") {
      return [
        {
          text: `${pod} sends invalid replies. Check the image and the command of its containers.`,
          commands: [describe(group, pod)],
        },
      ];
    }
    // Such a pod has no log yet.
    if (member.isUnstarted) return [{ text: `${pod} has not started yet.`, commands: [describe(group, pod)] }];
    if (redis !== undefined && redis.state !== "up") {
      const why = member.terminating ? "is terminating" : "does not answer";
      return [{ text: `${pod} ${why}. Kubernetes usually replaces it.`, commands: [describe(group, pod), logs(group, pod)] }];
    }
    if (redis?.role === "replica" && redis.loading) return [{ text: `${pod} is loading its data; wait.`, commands: [] }];
    if (redis?.role === "replica" && redis.syncing) return [{ text: `${pod} is in a full sync; wait.`, commands: [] }];
    return [];
  });
}
