/** Says what a restore will do, or why it cannot begin. Pure. */

import { isRunning } from "../../model/archive/states.ts";
import { REQUEST } from "../../model/names.ts";
import type { GroupStatus } from "../../model/status/status.ts";
import { EXIT, Problem } from "../exit.ts";
import { restoreText } from "../status/archive-words.ts";
import { bytes } from "../terminal.ts";
import { failedUndo, firstMember, type Group, type Member, restorationOf } from "./group.ts";
import type { Planned } from "./in-pod.ts";
import type { RdbFile } from "./rdb-file.ts";
import { archiverIn } from "./send-file.ts";
import { type Moment, withAge } from "./time.ts";

/** @throws Problem if the handlers would drop a request for a restore */
export function requireIdle({ name, service }: Group, now: number): void {
  const record = restorationOf(service);
  if (record?.step === "following")
    throw new Problem(`${name} follows its source. End that first: redis-ha promote ${name}`, EXIT.refused);
  const running =
    record !== undefined && isRunning(record) && failedUndo(service) === undefined ? restoreText(record, now) : undefined;
  const other = running ?? service?.metadata?.annotations?.[REQUEST.restore];
  if (other !== undefined)
    throw new Problem(`${name} has another restore (${other}). Wait, or run: redis-ha restore ${name} --cancel`, EXIT.refused);
}

/** The pod that loads a file: a replica if there is one, and of those one that has an archiver. */
export const receiverOf = (group: Group): Member =>
  group.members.find(({ pod, isReady, isMaster }) => isReady && !isMaster && archiverIn(pod) !== undefined) ?? firstMember(group);

type Known = Pick<GroupStatus, "master" | "archive"> | undefined;

const EFFECTS = [
  "  The source is checked first. Then the group takes no writes until the data is loaded.",
  "  Keys whose time to live has passed by now do not come back.",
];

/** @param status absent: the handlers could not be asked */
function presentData({ name }: Group, status: Known): string {
  if (status?.master !== undefined && status.archive?.stage === "streaming" && status.archive.error === undefined)
    return "  The present data stays restorable from the archive.";
  const keep =
    status !== undefined && status.master === undefined ? "copy the files of the pods" : `redis-ha backup ${name} FILE`;
  return `  The archive may lack some of the present data, which is then lost. To keep it: ${keep}`;
}

export function timePlan(group: Group, moment: Moment, planned: Planned, now: number, status: Known): string[] {
  const { name } = group;
  const when = typeof moment === "number" ? withAge(moment, now) : "the end of its archive";
  return [
    `${name}: all data is replaced by that of ${when}`,
    `  The last write is of ${withAge(planned.last.at, now)}${planned.bytes === undefined ? "" : `; ${bytes(planned.bytes)} are read`}.`,
    ...EFFECTS,
    presentData(group, status),
    ...(planned.warning === undefined ? [] : [`  warning: ${planned.warning}`]),
  ];
}

export function filePlan(group: Group, receiver: Member, path: string, file: RdbFile, status?: Known): string[] {
  const { name, members } = group;
  const added = archiverIn(receiver.pod) === undefined ? ", which gets an ephemeral container for this" : "";
  const evenSo = members.length === 1 ? ", also if the loading fails" : "";
  return [
    `${name}: all data is replaced by that of ${path} (${bytes(file.bytes)}, ${file.format})`,
    `  The file goes to pod ${receiver.name}${added}.`,
    ...EFFECTS,
    receiver.settings.archive === undefined
      ? `  The present data is lost${evenSo}. To keep it: redis-ha backup ${name} FILE`
      : presentData(group, status),
  ];
}
