/**
 * The value of a fact that a round needs, and whose lookup has not answered yet (handlers/observe/lookups/). A fact that the round does
 * not need is absent. So a policy can tell "there is none" from "wait for the answer".
 */
export type Unread = "unread";

/** For a policy that has nothing to do without the answer. */
export const ifRead = <Answer>(fact: Answer | Unread | undefined): Answer | undefined => (fact === "unread" ? undefined : fact);
