/**
 * The rules of elections, broken in the real script or C file. The first seven have the names under which
 * test/simulation/mutants-of-elections.ts breaks them in the model.
 */
import type { Mutant } from "./mutants.ts";

export const MUTANTS_OF_ELECTIONS: readonly Mutant[] = [
  {
    rule: "elections: a server that is cut off keeps its priority",
    file: "guard/standing.c",
    change: ["must_withdraw = out.is_cut_off || ", "must_withdraw = "],
    foundBy: ["contract", "not electable during a cut"],
  },
  {
    rule: "elections: a master that is cut off stays a master",
    file: "guard/standing.c",
    change: ["if (out.must_resign) {", "if (false) {"],
    foundBy: ["contract", "steps down during a cut"],
  },
  {
    rule: "elections: the priority returns whatever master the sentinels name",
    file: "boot/standing.sh",
    change: ['= "$1" ] || return 0', '= "$1" ] || { [ $# -lt 4 ] || echo unchanged; return 0; }'],
    foundBy: ["contract", "a replica of a replaced master"],
  },
  {
    rule: "elections: Sentinel may elect a replica in a full copy",
    file: "guard/standing.c",
    change: ["out.is_cut_off || (out.is_copying && !seen.is_linked);", "out.is_cut_off;"],
    foundBy: ["contract", "during a full copy"],
  },
  {
    rule: "elections: the priority returns as soon as the link is up",
    file: "boot/standing.sh",
    change: ['if has_caught_up "$1" "$2"; then', "if true; then"],
    foundBy: ["contract", "during a full copy"],
  },
  {
    rule: "elections: a master that has stepped down waits for the handlers",
    file: "guard/standing.c",
    change: ["out.must_resume = true;", "out.must_resume = false;"],
    foundBy: ["contract", "and then resumes"],
  },
  {
    rule: "elections: the guard leaves a lowered min-replicas-to-write to the handlers",
    file: "guard/standing.c",
    change: ["must_check_minimum = true;", "must_check_minimum = false;"],
    foundBy: ["contract", "the minimum rises"],
  },
  {
    rule: "elections: the guard goes by a lowered min-replicas-to-write",
    file: "boot/guard-task",
    change: ["then needed=$(($# / 2)); fi", "then :; fi"],
    foundBy: ["contract", '"replicas":2,"before":0'],
  },
];
