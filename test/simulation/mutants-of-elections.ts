/** Deliberate bugs in the rules about who may be elected, and when a master must take writes (docs/design/failover.md). */
import { change, type Mutant } from "./mutant.ts";

const STANDING = "test/simulation/cluster/standing.ts";
const STEPPED_DOWN = "handlers/decide/failover/stepped-down.ts";
const LOST_MASTER = "handlers/decide/promotion/lost-master.ts";
const WITHOUT_COPY = "handlers/decide/replication/without-replica.ts";
const SENTINELS = "handlers/decide/sentinels/sentinels.ts";

export const MUTANTS_OF_ELECTIONS: readonly Mutant[] = [
  {
    name: "the quorum falls as soon as pods are gone",
    law: "one sentinel does not replace a master that its peers reach",
    plan: "peers-of-cut-off-sentinel-are-deleted.json",
    changes: [change("handlers/decide/rules/sentinel-settings.ts", "Math.max(wanted.quorum, kept)", "wanted.quorum")],
  },
  {
    name: "the sentinel of the only pod has a quorum",
    law: "no sentinel elects a plain Redis",
    plan: "master-stalls-on-the-way-back.json",
    changes: [change("handlers/decide/rules/sentinel-settings.ts", "Math.max(2, majority)", "majority")],
  },
  {
    name: "a pod that has never started has a vote",
    law: "a group fails over in a stuck rollout",
    plan: "node-lost-in-stuck-rollout.json",
    changes: [change("model/members.ts", "started && slot !== undefined", "slot !== undefined")],
  },
  {
    name: "the sentinels keep the address of a deleted pod",
    law: "no stranger loses a key",
    plan: "stranger-gets-address-while-sentinel-hangs.json",
    changes: [
      change(
        "handlers/decide/sentinels/freed-addresses.ts",
        "if (link === undefined) return true;",
        "if (link === undefined) return false;",
      ),
    ],
  },
  {
    name: "a server that is cut off keeps its priority",
    law: "a server without the last master's history is not elected",
    needs: "guard",
    plan: "new-master-stalls-as-partition-ends.json",
    changes: [change(STANDING, 'this.#server.parameters.set(PRIORITY, "0");', "")],
  },
  {
    name: "a master that is cut off stays a master",
    law: "priority 0 is not enough for a master",
    needs: "guard",
    plan: "new-master-stalls-as-partition-ends.json",
    changes: [change(STANDING, "if (out.mustResign) {", "if (false) {")],
  },
  {
    name: "the priority returns whatever master the sentinels name",
    law: "a server rejoins the elections only with the history of the named master",
    needs: "guard",
    plan: "new-master-stalls-as-partition-ends.json",
    changes: [
      change(STANDING, "if (named?.ip !== master) return undefined;", 'if (named?.ip !== master) return named && "unchanged";'),
    ],
  },
  {
    name: "the priority returns before a master that has resigned resumes",
    law: "a master that was not replaced takes its role back",
    needs: "guard",
    plan: "partition-ends-before-sentinels-reconnect.json",
    changes: [change(STANDING, "(await hasResigned(pod, master))", "false")],
  },
  {
    name: "Sentinel may elect a replica in a full copy",
    law: "a guard withdraws a replica that copies",
    needs: "guard",
    plan: "master-cut-off-while-replicas-copy.json",
    changes: [
      change(STANDING, "(out.isCutOff || (out.isCopying && !this.#seen.isLinked))", "out.isCutOff"),
      // Also let the master take writes. Otherwise the replicas would miss none.
      change(WITHOUT_COPY, "redis.priority !== 0 || redis.linkUp", "redis.linkUp"),
    ],
  },
  {
    name: "the handlers promote a replica in a full copy",
    law: "a failover passes over a replica that copies",
    needs: "guard",
    plan: "master-cut-off-while-replicas-copy.json",
    changes: [
      change(LOST_MASTER, "if (!isKeptOut(redis)) return true;", 'if (redis.guard?.standing !== "cut-off") return true;'),
    ],
  },
  {
    name: "the priority returns as soon as the link is up",
    law: "a server rejoins the elections only when it has caught up",
    needs: "guard",
    plan: "master-cut-off-while-replicas-catch-up.json",
    changes: [change(STANDING, "(await hasCaughtUp(pod, master, this.#target))", "true")],
  },
  {
    name: "the handlers promote a cut-off replica after a master that they have not seen",
    law: "a failover takes a cut-off replica only if the named master's replication ID is known",
    needs: "guard",
    plan: "handlers-return-as-unseen-master-stalls.json",
    changes: [change(LOST_MASTER, " && isNamedHistory(context, record, replid)", "")],
  },
  {
    name: "a master that has stepped down waits for the handlers",
    law: "a healed partition needs neither the handlers nor a person",
    needs: "guard",
    plan: "replicas-lose-power-without-handlers.json",
    changes: [change(STANDING, "out.mustResume = true;", "out.mustResume = false;")],
  },
  {
    name: "the handlers leave a master that has stepped down to its guard",
    law: "the handlers resume a master whose guard cannot",
    needs: "guard",
    plan: "sentinel-of-stepped-down-master-freezes.json",
    changes: [change(STEPPED_DOWN, 'facts.leading ? [{ kind: "resume", member }] : []', "[]")],
  },
  {
    name: "replicas that copy stop the master",
    law: "a master refuses writes only while another server could be elected",
    needs: "guard",
    plan: "replicas-copy-anew.json",
    changes: [change(WITHOUT_COPY, "if (!mayLower(facts, master)) return strict;", "return strict;")],
  },
  {
    name: "the guard leaves a lowered min-replicas-to-write to the handlers",
    law: "a master is protected as soon as a replica can be elected",
    needs: "guard",
    plan: "master-cut-off-as-copy-ends.json",
    changes: [
      change(STANDING, "this.#checkMinimum(needed);", "return;"),
      // Also let the guard go by that number. Its pause would hide the mutant.
      change(
        "test/simulation/cluster/guard.ts",
        "const { needed, ips } = this.#peers;",
        'const { ips } = this.#peers;\n    const needed = Number(this.#server.parameters.get("min-replicas-to-write"));',
      ),
    ],
  },
  {
    name: "the handlers restore down-after while they reach the master",
    law: "the handlers do not undo the guard's short down-after",
    needs: "guard",
    plan: "only-pods-cannot-reach-master.json",
    changes: [change(SENTINELS, " || isShortenedByGuard(master)", "")],
  },
  {
    name: "a sentinel keeps old reports for five seconds",
    law: "reports about a former master do not replace a healthy one",
    plan: "sentinel-cut-off-after-failover.json",
    changes: [change("model/timing/upkeep.ts", "askMs: 100,", "askMs: 1001,")],
  },
  {
    name: "a returning pod takes the slot from its replacement",
    law: "each sentinel has its own identity",
    needs: "lost node",
    plan: "pod-of-lost-node-returns-with-its-slot.json",
    changes: [
      change(SENTINELS, "if (pod.slot === undefined || pod.terminating) return [];", "if (pod.slot === undefined) return [];"),
    ],
  },
];
