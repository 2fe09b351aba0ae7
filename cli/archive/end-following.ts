/** `redis-ha promote GROUP`: an import or a standby leaves its source, and takes writes. */

import { RESTORE_WORD } from "../../model/archive/restore.ts";
import { isRunning } from "../../model/archive/states.ts";
import { REQUEST } from "../../model/names.ts";
import { shortLocation } from "../../model/settings/archive-settings.ts";
import { askStatus } from "../change/follow.ts";
import { EXIT, Problem } from "../exit.ts";
import { restoreText } from "../status/archive-words.ts";
import type { Target } from "../target.ts";
import { colorsFor, progress } from "../terminal.ts";
import { findGroup, idOf, restorationOf } from "./group.ts";
import { type AskingFlags, agreed, printResult } from "./output.ts";
import { requestAndFollow } from "./request.ts";
import { withAge } from "./time.ts";

export async function endFollowing(
  target: Target,
  text: string,
  flags: AskingFlags & { readonly timeout: number },
): Promise<void> {
  const group = await findGroup(target, text);
  const record = restorationOf(group.service);
  if (record?.step !== "following")
    throw new Problem(
      record !== undefined && isRunning(record)
        ? `${group.name} does not have all data yet: ${restoreText(record, Date.now())}`
        : `${group.name} follows no source. To choose the master of a halted group: redis-ha promote ${group.name} POD`,
      EXIT.refused,
    );
  const from = group.members.find(({ name }) => name === record.pod)?.settings.from;
  const source = from && shortLocation(from);
  const status = await progress("asking the handlers", askStatus(target, group)).catch(() => undefined);
  const { lastWriteAt, error } = status?.restore ?? {};
  const lines = [
    `${group.name}: ${record.pod} takes what ${source ?? "the source"} has now, and becomes master`,
    ...(lastWriteAt === undefined ? [] : [`  Its last write is of ${withAge(lastWriteAt, Date.now())}.`]),
    "  Later writes to the source are not copied, so stop its writers first.",
    ...(error === undefined ? [] : [`  warning: newer writes may be missing: ${error}`]),
  ];
  const plan = { ...idOf(group), source };
  if (!(await agreed(flags, plan, lines, "Stop following?"))) return;
  const request = { key: REQUEST.promote, value: RESTORE_WORD.anyPod, ends: record.id };
  const { step, pod, message } = await requestAndFollow(target, group, request, flags);
  if (step !== "done") throw new Problem(`${group.name} was not promoted: ${message}`, EXIT.refused);
  printResult(flags, { ...plan, outcome: "done", master: pod, message }, [`${colorsFor().green("done")}: ${message}`]);
}
