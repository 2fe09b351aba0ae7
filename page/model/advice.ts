/** Computes the advice that the dashboard shows for a group, with commands to copy. All functions are pure. */

import { ADVICE } from "../../model/advice/catalogue.ts";
import { LABEL } from "../../model/names.ts";
import { REASON } from "../../model/reasons.ts";
import { refusalOf } from "../../model/status/writes.ts";
import type { GroupDetail } from "../wire.ts";
import { grouped } from "./format.ts";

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

const list = ({ namespace }: GroupDetail, what: string, labels?: Readonly<Record<string, string>>): string =>
  ADVICE.list(namespace, what, labels).text;

const pods = (group: GroupDetail): Command =>
  harmless("See the pods", list(group, "pods -o wide", { [LABEL.cluster]: group.cluster }));

const describe = (group: GroupDetail, pod: string): Command =>
  harmless(`Describe pod ${pod}`, ADVICE.describe(group.namespace, "pod", pod).text);

const logs = (group: GroupDetail, pod: string): Command =>
  harmless(`Read the log of ${pod}`, ADVICE.readEndOfLog(group.namespace, pod).text);

const promote = (group: GroupDetail, pod: string, label: string): Command => ({
  label,
  text: ADVICE.chooseMaster(group.namespace, group.service.name, pod).text,
  risky: true,
});

/** Returns the advice for a group, or an empty array if the user has nothing to do. */
export function adviceFor(group: GroupDetail): Advice[] {
  if (group.notes.some(({ reason }) => reason === REASON.HaltedSecretMissing)) return [secretMissing(group)];
  if (group.notes.some(({ reason }) => reason === REASON.HaltedInvalidSettings))
    return [{ text: "Correct the annotation that the message names.", commands: [pods(group)] }];
  if (group.notes.some(({ reason }) => reason === REASON.HaltedServiceMissing)) return [serviceMissing(group)];
  if (group.notes.some(({ reason }) => reason === REASON.HaltedTlsSuspended))
    return [{ text: "Check the TLS Secrets and the pods with TLS in this namespace.", commands: [pods(group)] }];
  if (group.notes.some(({ reason }) => reason === REASON.HaltedArchiveRefused)) return [archiveRefused(group)];
  if (group.notes.some(({ reason }) => reason === REASON.HaltedFilesDamaged))
    return [
      {
        text: "No server can load its files. The message has the command that repairs the best of them.",
        commands: [pods(group)],
      },
    ];
  if (group.notes.some(({ reason }) => reason === REASON.HaltedSourcesDiffer))
    return [{ text: "Several sources have different data. The message has one command for each.", commands: [pods(group)] }];
  if (group.notes.some(({ reason }) => reason === REASON.HaltedSourceEmptied))
    return [{ text: "The plain Redis has lost its data. The message says how to go on.", commands: [pods(group)] }];
  if (group.state === "halted") return [halted(group)];
  const forWrites = adviceForWrites(group);
  return group.intended === undefined ? [...forWrites, ...repairs(group)] : forWrites;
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

function repairs(group: GroupDetail): Advice[] {
  const advice = [...group.notes.flatMap(({ reason }) => byReason(group, reason))];
  // Advice to wait would contradict this warning.
  const isStalled = group.notes.some(({ reason }) => reason === REASON.Stalled);
  if (isStalled) return [...advice, { text: "Make the change that the warning names.", commands: [pods(group)] }];
  if (group.passing?.lateMaster !== undefined)
    return [...advice, { text: `Nothing to do but ${ADVICE.waitFor(group.passing.waitsFor).text}.`, commands: [] }];
  if (group.state === "waiting" && advice.length === 0)
    advice.push({ text: "redis-ha waits, and continues by itself.", commands: [pods(group)] });
  if (group.state === "masterless" && advice.length === 0) advice.push(masterless(group));
  if (group.state === "degraded") advice.push(...adviceForPods(group));
  if (group.state === "unknown") advice.push({ text: "redis-ha has not read this group yet.", commands: [pods(group)] });
  return advice;
}

/** The advice for a halted group. Lists the pod with the freshest data first, which is usually the right choice. */
function halted(group: GroupDetail): Advice {
  return {
    text: "redis-ha chooses no master, because data could be lost. If the message names a missing pod or volume, bring it back, or choose the new master yourself. Data that the chosen pod does not have is lost.",
    commands: [
      pods(group),
      ...group.candidates.map(({ pod, keys, offset }) =>
        promote(group, pod, `Choose ${pod}: ${grouped(keys)} keys, offset ${grouped(offset)}`),
      ),
    ],
  };
}

/**
 * The advice for a missing Secret. The HaltedSecretMissing message can contain a command, but the page offers no copy
 * button for it. A tenant or a compromised pod could have forged that message.
 */
function secretMissing(group: GroupDetail): Advice {
  return {
    text: "redis-ha cannot log in without the Secret. Running servers keep their password, but no server can start. Put the Secret back, as docs/runbooks.md says under HaltedSecretMissing.",
    commands: [harmless("See the Secrets", list(group, "secrets"))],
  };
}

function archiveRefused({ namespace, cluster }: GroupDetail): Advice {
  return {
    text: "The archive cannot be restored as asked. Choose an earlier time, as docs/runbooks.md says under HaltedArchiveRefused.",
    commands: ADVICE.verifyArchive(`${namespace}/${cluster}`).commands.map((text) => harmless("See what is restorable", text)),
  };
}

function serviceMissing(group: GroupDetail): Advice {
  return {
    text: "No Service can lead clients to the master. The message names the Service and what to change.",
    commands: [harmless("See the Services", list(group, "services -o wide"))],
  };
}

function masterless(group: GroupDetail): Advice {
  const seconds = Math.round(group.settings.downAfterMs / 1000);
  return group.sentinels.up >= group.sentinels.needed
    ? {
        text: `Wait. Sentinel reports a silent master as down after ${seconds} s, and then a replica takes over. Check the pods only if this state lasts.`,
        commands: [pods(group)],
      }
    : { text: "Too few sentinels answer to elect a master. Start the missing pods.", commands: [pods(group)] };
}

function byReason(group: GroupDetail, reason: string): Advice[] {
  switch (reason) {
    case REASON.WaitingForLastMaster:
      return [
        {
          text: "A pod or volume that may have fresher data is missing. Bring it back, or wait: redis-ha then uses the freshest data that is available. But if the last master's pod exists and does not answer, redis-ha waits without limit. Delete that pod by force if it is gone for good, or choose a master.",
          commands: [pods(group), harmless("See the volumes", list(group, "persistentvolumeclaims"))],
        },
      ];
    case REASON.WaitingForPods:
      return [{ text: "redis-ha waits, and then continues by itself. The message says for what.", commands: [pods(group)] }];
    case REASON.QuorumLost:
      return [
        {
          text: "Too few sentinels answer. If the master dies now, no new master can be elected. Start the missing sentinels.",
          commands: [
            harmless(
              "See the sentinels",
              list(group, "pods -o wide", { [LABEL.cluster]: group.cluster, [LABEL.sentinel]: "true" }),
            ),
          ],
        },
      ];
    case REASON.EndpointsLate:
      return [
        {
          text: "New connections still go to the former pod. Check that kube-controller-manager runs, which updates the EndpointSlices.",
          commands: [
            harmless(
              "See the EndpointSlices",
              list(group, "endpointslices", { "kubernetes.io/service-name": group.service.name }),
            ),
          ],
        },
      ];
    case REASON.FailoverImpossible:
    case REASON.HandoverImpossible:
      return [{ text: "A change of master is not possible; the message says why. Check the pods.", commands: [pods(group)] }];
    case REASON.SettingsDiffer:
    case REASON.InvalidSettings:
      return [{ text: "Correct the annotations of the workload; the message says which.", commands: [pods(group)] }];
    default:
      return [];
  }
}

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
    if (redis !== undefined && redis.state !== "up") {
      const why = member.terminating ? "is terminating" : "does not answer";
      return [{ text: `${pod} ${why}. Kubernetes usually replaces it.`, commands: [describe(group, pod), logs(group, pod)] }];
    }
    if (redis?.role === "replica" && redis.loading) return [{ text: `${pod} is loading its data; wait.`, commands: [] }];
    if (redis?.role === "replica" && redis.syncing) return [{ text: `${pod} is in a full sync; wait.`, commands: [] }];
    return [];
  });
}
