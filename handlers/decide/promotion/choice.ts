/** The commands with which a person chooses a master. Many messages suggest them. */
import { ADVICE } from "../../../model/advice/catalogue.ts";
import type { GroupFacts } from "../../../model/facts.ts";

/** Returns the kubectl command that requests a promotion. Messages suggest this command to the user. */
export const toChoose = ({ group, masterService }: GroupFacts, pod = "POD"): string =>
  ADVICE.chooseMaster(group.namespace, masterService?.name ?? "", pod).text;

/** Returns the harmless step that a message gives before `toChoose`. */
export const toPreview = ({ group }: GroupFacts, pod = "POD"): string => ADVICE.previewChoice(group, pod).text;
