/** A mutant is a version of the product that breaks one law (a safety rule, see test/README.md) on purpose. */
import type { Fault } from "./fault.ts";
import type { Plan } from "./plan.ts";
import type { Change } from "./world/hooks.ts";

const hasFault =
  (kind: Fault["kind"]) =>
  ({ faults }: Plan): boolean =>
    faults.some((fault) => fault.kind === kind);

/** Features that only some simulation runs have. Each function returns whether a run's plan has the feature. */
export const KINDS = {
  adoption: ({ shape }) => shape.plain === true,
  release: hasFault("leave and return"),
  "password change": hasFault("change password"),
  "merged selector": hasFault("merge selector"),
  "refused writes": hasFault("refuse writes"),
  "lost node": hasFault("lose node"),
  "busy server": hasFault("busy redis"),
  "seven pods": ({ shape }) => shape.replicas === 7,
  // With `apart` the group has three Deployments. They place their pods independently, so pods can share a node.
  "shared node": ({ shape }) => shape.nodes !== undefined || shape.apart === true,
  "slow disk": ({ shape }) => shape.diskMs !== undefined,
  "large dataset": ({ shape }) => shape.size !== undefined,
  "second group": ({ shape }) => shape.neighbour === true,
  archive: ({ shape }) => shape.archive === true,
  queue: ({ shape }) => shape.queue !== undefined,
  guard: ({ shape }) => shape.guard === true,
} as const satisfies Record<string, (plan: Plan) => boolean>;

export interface Mutant {
  readonly name: string;
  /** the law that the mutant breaks */
  readonly law: string;
  /** the feature that a run needs to detect the mutant; absent: any run may detect the mutant */
  readonly needs?: keyof typeof KINDS;
  /** a file in regressions/ that is likely to detect the mutant, and so is tried before the seeds */
  readonly plan?: string;
  readonly changes: readonly Change[];
}

/** Replaces the text `find`, which must be in the file exactly once. */
export const change = (file: string, find: string, replace: string): Change => ({ file, find, replace });
