/** Carries a restore through the steps of its record on the master Service (model/archive/restore.ts). */

import { RESTORE_WORD, type Restoration } from "../../../model/archive/restore.ts";
import { missedAnswer } from "../../../model/members.ts";
import { follows } from "../../../model/settings/archive-settings.ts";
import { ARCHIVING } from "../../../model/timing.ts";
import { type Context, NOTHING, type Policy, type Step } from "../policy.ts";
import { following } from "./following.ts";
import { refusing } from "./masterless.ts";
import { playing } from "./playing.ts";
import { checking, takeRequest } from "./request.ts";
import { toRequest } from "./steps.ts";
import { undoing } from "./undoing.ts";

export const restore: Policy = (context): Step => {
  const { facts, memory } = context;
  const { restoration, requests } = facts.masterService ?? {};
  const step = restoration === undefined ? NOTHING : proceed(context, restoration);
  if (!facts.leading) return { ...step, actions: [] };
  // A process that has just started does not know yet which archivers answer.
  if (requests?.restore === undefined || facts.at - memory.firstSeenAt < ARCHIVING.answerMs) return step;
  if (facts.members.some(({ redis }) => missedAnswer(redis))) return step;
  return { ...step, actions: [takeRequest(facts, requests.restore)] };
};

function proceed(context: Context, restoration: Restoration): Step {
  const { facts } = context;
  const { promote, handover } = facts.masterService?.requests ?? {};
  if (restoration.step === "checking") return checking(context, restoration);
  const step = masterlessStep(context, restoration);
  if (step === undefined) return NOTHING;
  if (handover !== undefined) return refusing(facts, "handover", "the group has no master while it restores or follows", step);
  // A follower keeps the request until it has caught up.
  if (promote === undefined || restoration.step !== "playing" || (restoration.source === "from" && follows(facts.settings)))
    return step;
  return refusing(facts, "promote", `a restore runs. To end it: ${toRequest(facts, RESTORE_WORD.cancel)}`, step);
}

/** The steps in which the group has no master. */
function masterlessStep(context: Context, restoration: Restoration): Step | undefined {
  if (restoration.step === "playing") return playing(context, restoration);
  if (restoration.step === "following") return following(context, restoration);
  return restoration.step === "undoing" ? undoing(context, restoration) : undefined;
}
