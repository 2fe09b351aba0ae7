/** Gives a replica the settings of its master. */
import type { CopySettingsAction } from "../../model/plan.ts";
import { REASON } from "../../model/reasons.ts";
import { isRefusal } from "../observe/servers/refusal.ts";
import { type ActContext, type ActResult, DONE, failed, redisLink, refused } from "./context.ts";

export async function copySettings(context: ActContext, action: CopySettingsAction): Promise<ActResult> {
  const { from, member, settings } = action;
  const link = redisLink(context, member);
  if (link === undefined) return refused(`redis-ha is not connected to ${member.pod.name}`);
  const entries = Object.entries(settings);
  // Send one command for each setting. A combined command fails as a whole if the server refuses one setting, or if two
  // names mean the same setting.
  const replies = await link.all(entries.map(([name, value]) => ["CONFIG", "SET", name, value]));
  const set: string[] = [];
  for (const [at, [name, value]] of entries.entries()) {
    const reply = replies[at];
    if (reply instanceof Error && !isRefusal(reply)) return failed(`${member.pod.name}: ${reply.message}`);
    if (reply instanceof Error) noteRefusal(context, action, name, reply);
    else set.push(`${name} ${value === "" ? '""' : value}`);
  }
  context.links.readSettingsAgain(member.pod.uid);
  if (set.length > 0)
    context.say(REASON.SettingsCopied, `${member.pod.name} got the settings of ${from.pod.name}: ${set.join(", ")}`);
  return DONE;
}

function noteRefusal(context: ActContext, { from, member }: CopySettingsAction, name: string, error: Error): void {
  context.links.ignoreSetting(member.pod.uid, name);
  context.say(
    REASON.SettingRefused,
    `${member.pod.name} refuses the setting ${name} of ${from.pod.name}: ${error.message}. If ${member.pod.name} becomes the master, the group loses this setting`,
  );
}
