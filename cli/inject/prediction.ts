/** One thing that `explain` says about a future group. */
export interface Prediction {
  /**
   * - "changes": what the user gets.
   * - "waits": the group does not come about until the user acts. The text says how.
   * - "warns": the group comes about, with a fault that is best avoided now.
   * - "unchecked": only the cluster or the running server can tell.
   */
  readonly kind: "changes" | "waits" | "warns" | "unchecked";
  readonly text: string;
}
