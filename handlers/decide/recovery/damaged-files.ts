/** Halts a group in which no server starts because of damaged files, and names the repair that loses least. */

import { ADVICE } from "../../../model/advice/catalogue.ts";
import type { GroupFacts, MemberFact, PodFact } from "../../../model/facts.ts";
import { redisMembers, redisUp } from "../../../model/members.ts";
import { REASON } from "../../../model/reasons.ts";
import { listed } from "../../../model/text/short.ts";
import { RECOVERY } from "../../../model/timing.ts";
import { isRepaired } from "../data/files.ts";
import { halted, NOTHING, type Policy } from "../policy.ts";
import { type Damage, damageOf, repairRequest } from "./damage.ts";

/** The boot script checks the files after a start has failed, so its report ends the second start. */
const STARTS_FOR_REPORT = 2;

interface Damaged {
  readonly pod: PodFact;
  readonly damage: Damage;
}

export const damagedFiles: Policy = ({ facts }) => {
  const damaged = damagedPods(facts);
  if (!facts.leading || facts.masterService === undefined || damaged.length === 0) return NOTHING;
  const others = redisMembers(facts).filter(({ pod }) => !damaged.some((one) => one.pod === pod));
  if (others.some(mayServe)) return NOTHING;
  const names = listed(damaged.map(({ pod }) => pod.name).sort());
  const absent = others.map(({ pod }) => pod.name);
  const unknown = absent.length === 0 ? "" : ` The data of ${listed(absent)} is not known, and may be better.`;
  return halted(facts, REASON.HaltedFilesDamaged, `the data files of ${names} are damaged.${unknown} ${advice(facts, damaged)}`);
};

/** Whether the server runs, or its pod may yet start it or report damage of its own. */
function mayServe({ pod, redis }: MemberFact): boolean {
  if (redis !== undefined && redis.state !== "refused") return true;
  return pod.obstacle === undefined || (pod.started && pod.restarts < STARTS_FOR_REPORT);
}

/** The pods whose servers cannot load their files, the best data first. */
function damagedPods(facts: GroupFacts): Damaged[] {
  const damaged = redisMembers(facts).flatMap(({ pod, redis }): Damaged[] => {
    const damage = redis?.state === "refused" && !pod.terminating ? damageOf(pod) : undefined;
    return damage === undefined ? [] : [{ pod, damage }];
  });
  const record = facts.masterService?.record;
  const lastWrite = Math.max(...damaged.map(({ damage }) => damage.writtenAt));
  // The first criterion that differs decides, and less is better. The sizes of whole files cannot be compared, because
  // each server rewrites its own at other times. Their ends have the same commands.
  const grade = ({ pod, damage }: Damaged): number[] => [
    Number(damage.keptBytes === 0),
    lastWrite - damage.writtenAt > RECOVERY.sameOutageMs ? lastWrite - damage.writtenAt : 0,
    damage.cutBytes,
    Number(pod.uid !== record?.uid && (pod.volume === undefined || pod.volume !== record?.volume)),
  ];
  return damaged.sort((a, b) => {
    const other = grade(b);
    const differences = grade(a).map((mark, index) => mark - (other[index] ?? 0));
    return differences.find(Boolean) ?? (a.pod.name < b.pod.name ? -1 : 1);
  });
}

function advice({ group }: GroupFacts, [best]: readonly Damaged[]): string {
  if (best === undefined) return "";
  const { pod, damage } = best;
  const command = ADVICE.repairFiles(group.namespace, pod.name, repairRequest(damage)).text;
  const toRead = `Its log names the damage: ${ADVICE.readLog(group.namespace, pod.name).text}`;
  if (damage.keptBytes === 0)
    return `No repair can keep any data of ${pod.name}. ${toRead}. Restore a volume, or give up that data, set the files aside and start it empty: ${command}`;
  return (
    `${pod.name} has the best data. ${toRead}. A repair keeps ${damage.keptBytes} bytes, cuts off ${damage.cutBytes} bytes (${damage.cutPart}), ` +
    `and leaves a copy of the damaged file on the volume. To repair it: ${command}`
  );
}

/** Says which repair would bring data back, if there is one. A group must not start empty beside such files. */
export function repairableData(facts: GroupFacts): string | undefined {
  const repairable = damagedPods(facts).filter(({ damage }) => damage.keptBytes > 0);
  return repairable.length === 0 ? undefined : advice(facts, repairable);
}

/** The pods for which no recovery waits: their files are damaged, and a person has had another pod repaired. */
export function passedOverForRepair(facts: GroupFacts): PodFact[] {
  return redisUp(facts).some(isRepaired) ? damagedPods(facts).map(({ pod }) => pod) : [];
}
