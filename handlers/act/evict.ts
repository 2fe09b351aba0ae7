import { requestEviction } from "../../kube/eviction.ts";
import { MARK } from "../../model/names.ts";
import type { EvictAction, RecordMovesAction } from "../../model/plan.ts";
import { REASON } from "../../model/reasons.ts";
import { type ActContext, type ActResult, NOT_LEADING, refused } from "./context.ts";
import { annotateUnchanged, patched } from "./marks.ts";

export const recordMoves = (context: ActContext, { record }: Pick<RecordMovesAction, "record">): Promise<ActResult> =>
  annotateUnchanged(context, { [MARK.moves]: JSON.stringify(record) });

/** Writes the record first. That write is conditional, so it fails after a change of master or another eviction. */
export async function evict(context: ActContext, action: EvictAction): Promise<ActResult> {
  if (!context.leading()) return refused(NOT_LEADING);
  const recorded = await recordMoves(context, action);
  if (recorded.outcome !== "done") return recorded;
  const { name, uid } = action.pod;
  const result = await patched(`pod ${name}`, requestEviction(context.kube, { namespace: context.group.namespace, name, uid }));
  if (result.outcome === "done") context.say(REASON.PodMoved, action.message);
  return result;
}
