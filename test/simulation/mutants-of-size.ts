/** Defines deliberate bugs (mutants) that lose data only when a save, a copy or a load takes time. */
import { change, type Mutant } from "./mutant.ts";

export const MUTANTS_OF_SIZE: readonly Mutant[] = [
  {
    name: "size: a replica without an append-only file gets a planned hand-over",
    law: "the role moves by plan only to a server with complete files",
    needs: "large dataset",
    plan: "master-without-append-only-file.json",
    changes: [change("handlers/decide/promotion/successor.ts", "onDisk.length === 0 && masterEnds ? able : onDisk", "able")],
  },
  {
    name: "size: the first rewrite counts as a usual one",
    law: "a server has no append-only file until the rewrite after its copy has ended",
    needs: "large dataset",
    plan: "master-without-append-only-file.json",
    changes: [change("model/servers/data-state.ts", '=== true ? "in-memory" : "on-disk"', '=== true ? "on-disk" : "on-disk"')],
  },
  {
    name: "size: a replica without an append-only file is ready",
    law: "a roll-out keeps a pod with complete files",
    needs: "large dataset",
    plan: "rollout-with-slow-rewrites.json",
    changes: [change("handlers/decide/routing/marks.ts", 'state === "in-memory" && member.pod.inSync !== true', "false")],
  },
  {
    name: "size: replicas that load count as copies",
    law: "with durability: replicated, a write needs a replica that has the data",
    needs: "large dataset",
    plan: "replicas-count-while-they-load.json",
    changes: [
      change(
        "handlers/decide/replication/replica-count.ts",
        "isShort ? needed + replicasInCopy(facts, master) : needed",
        "needed",
      ),
    ],
  },
  {
    name: "size: the last master wins a recovery with an old file",
    law: "the newest files are used after an outage",
    needs: "large dataset",
    plan: "outage-after-failover-to-unfinished-file.json",
    changes: [change("handlers/decide/data/last-master.ts", "fileTime(server) < Date.parse(record.since)", "false")],
  },
  {
    name: "size: a replica counts before it has acknowledged an offset",
    law: "with durability: replicated, a write needs a replica that has the data",
    needs: "large dataset",
    plan: "replicas-count-while-they-load.json",
    changes: [change("model/servers/data-state.ts", "listed.offset > 0 || hasCopy(own, master)", "true")],
  },
  {
    name: "size: a copy begins without room",
    law: "no copy gets a server killed",
    needs: "large dataset",
    plan: "adoption-at-memory-limit.json",
    changes: [change("handlers/decide/full-syncs/in-adoption.ts", "mustBegin && mayFill(syncS, source, observed)", "false")],
  },
  {
    name: "size: a copy is not aborted",
    law: "no copy gets a server killed",
    needs: "large dataset",
    plan: "slow-fill-without-guard.json",
    changes: [
      change("handlers/decide/full-syncs/supervise.ts", "const isTooLarge = ips.length > 0 &&", "const isTooLarge = false &&"),
    ],
  },
  {
    name: "size: a copy that fits is aborted",
    law: "a group whose own save fits becomes whole",
    needs: "large dataset",
    plan: "full-cache-gets-replica.json",
    changes: [change("handlers/decide/full-syncs/room.ts", "left < Math.min(taken / 3, 2 * growthBytes)", "left < 4 * taken")],
  },
  {
    name: "size: an emptied plain Redis is adopted",
    law: "a source that comes back empty halts the adoption",
    needs: "large dataset",
    plan: "plain-redis-comes-back-empty.json",
    changes: [change("handlers/decide/adoption/emptied-source.ts", "KEPT_SHARE = 0.5;", "KEPT_SHARE = 0;")],
  },
  {
    name: "size: an adoption does not wait for the append-only file",
    law: "the role moves by plan only to a server with complete files",
    needs: "large dataset",
    plan: "adoption-with-slow-rewrite.json",
    changes: [change("handlers/decide/adoption/adopt.ts", 'dataState(successor.redis) !== "on-disk"', "false")],
  },
  {
    name: "size: the last pod may end before its copy",
    law: "the last complete copy never ends for an unfinished one",
    needs: "large dataset",
    plan: "way-back-with-slow-copy.json",
    changes: [change("handlers/decide/adoption/last-pod.ts", "mark(hasAllData(successor, found, memory.offsets) &&", "mark(")],
  },
  {
    name: "size: the webhook lets the last pod go",
    law: "the last complete copy never ends for an unfinished one",
    needs: "large dataset",
    plan: "way-back-with-slow-copy.json",
    changes: [change("webhook/keep-last-pod.ts", "(isMarked || !template.isInGroup)", "false")],
  },
  {
    name: "size: the way back does not wait for the append-only file",
    law: "the role moves by plan only to a server with complete files",
    needs: "large dataset",
    plan: "adoption-with-slow-rewrite.json",
    changes: [change("handlers/decide/adoption/last-pod.ts", '=== "on-disk"', '!== "incomplete"')],
  },
  {
    name: "size: the model of preStop waits although no pod stays",
    law: "a group that is scaled to 0 saves as a plain Redis does",
    needs: "large dataset",
    plan: "final-save-cut-short.json",
    changes: [change("test/simulation/cluster/prestop.ts", 'keepsFiles = pod.lastingFiles !== "none"', "keepsFiles = false")],
  },
];
