/** Reads from ACL LOG whose logins the servers have refused. A client that sends no password is not in that log. */
import type { GroupFacts } from "../../../model/facts.ts";
import { redisUp } from "../../../model/members.ts";
import type { Memory } from "../../../model/memory.ts";
import type { RefusedLogin } from "../../../model/servers/client-errors.ts";
import { LOGINS } from "../../../model/timing.ts";
import { mayReportLogins } from "../../decide/users/refused-logins.ts";
import { refusedLoginsIn } from "../servers/logins-log.ts";
import type { GroupOptions } from "../source.ts";
import { Lookup } from "./lookup.ts";

interface Options extends Pick<GroupOptions, "log"> {
  readonly readAclLog: (uid: string) => Promise<unknown>;
}

export function lookUpRefusedLogins({
  log,
  readAclLog,
}: Options): (facts: GroupFacts, memory: Memory) => GroupFacts["refusedLogins"] {
  const lookup = new Lookup<readonly RefusedLogin[]>("the refused logins", log);
  return (facts, memory) => {
    if (!mayReportLogins(facts.at, memory.refusals)) return lookup.of(undefined);
    const uids = redisUp(facts).map(({ member }) => member.pod.uid);
    const read = async (): Promise<RefusedLogin[]> =>
      (await Promise.all(uids.map(readAclLog))).flatMap((reply) => refusedLoginsIn(reply, facts.wallTime));
    // Each new count makes another Event, so the log is read seldom.
    return lookup.of({ occasion: "", maxAgeMs: LOGINS.reportedMs, read });
  };
}
