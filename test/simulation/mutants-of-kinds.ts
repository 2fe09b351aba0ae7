/**
 * Defines deliberate bugs (mutants). Each needs a specific kind of simulation run to be detected, such as a run with a
 * slow disk. These mutants prove that each entry of `KINDS` in mutant.ts adds test coverage.
 */
import { change, type Mutant } from "./mutant.ts";

export const MUTANTS_OF_KINDS: readonly Mutant[] = [
  {
    name: "a recovery ignores the archive",
    law: "a group with an archive does not start empty",
    needs: "archive",
    changes: [change("handlers/decide/recovery/first-data.ts", "inArchive(facts, candidate, waitedMs);", '"none";')],
  },
  {
    name: "a replay of the archive ends with its base",
    law: "partly played data does not become master",
    needs: "archive",
    changes: [change("handlers/decide/archive/player.ts", 'replay?.stage === "done"', 'replay?.stage === "playing"')],
  },
  {
    name: "the pod of a lost node counts for ever",
    law: "a group becomes whole again after a loss",
    needs: "lost node",
    plan: "nodes-lost-one-after-another.json",
    changes: [change("handlers/decide/sentinels/lost-pods.ts", "withMajority(context, stuck)", "NOTHING")],
  },
  {
    name: "the guard pauses too late",
    law: "a master that is cut off stops before another one is promoted",
    needs: "guard",
    plan: "guarded-master-cut-off-with-a-client.json",
    changes: [change("model/timing/guard.ts", "isolatedMs: 500,", "isolatedMs: 3000,")],
  },
  {
    name: "the guard does not extend down-after",
    law: "a busy master is not replaced",
    needs: "guard",
    plan: "guarded-master-busy-for-long.json",
    changes: [change("model/timing/guard.ts", "busy: 30_001", "busy: 5001")],
  },
  {
    name: "the guard does not renew its pause in time",
    law: "a master that is cut off stays paused",
    needs: "guard",
    plan: "guarded-master-cut-off-with-a-client.json",
    changes: [change("model/timing/guard.ts", "pauseMs: 1000,", "pauseMs: 50,")],
  },
  {
    name: "an additional label is kept",
    law: "the selector has only the labels of the master",
    needs: "merged selector",
    plan: "selector-merged-once.json",
    changes: [
      change(
        "handlers/decide/rules/master-selector.ts",
        "present.filter(([key, value]) => wanted[key] !== value)",
        "present.filter(([key, value]) => key in wanted && wanted[key] !== value)",
      ),
    ],
  },
  {
    name: "two replicas are enough in a group of seven",
    law: "a minority of seven pods takes no writes",
    needs: "seven pods",
    plan: "three-of-seven-cut-off.json",
    changes: [
      change(
        "model/settings/settings.ts",
        "Math.max(0, Math.floor((redisPods - 1) / 2))",
        "Math.min(2, Math.floor((redisPods - 1) / 2))",
      ),
    ],
  },
  {
    name: "the group starts empty beside a plain Redis",
    law: "the data of a plain Redis is copied first",
    needs: "adoption",
    changes: [change("handlers/decide/adoption/adopt.ts", "if (source === undefined) return NOTHING;", "return NOTHING;")],
  },
  {
    name: "a plain Redis stays a replica",
    law: "after an interrupted release the plain Redis takes writes",
    needs: "release",
    plan: "old-master-killed-during-release.json",
    changes: [change("handlers/abandoned-services.ts", "await promotePlainReplicas(service, record.ip, outsiders);", "")],
  },
  {
    name: "the Secret is read only once",
    law: "a running group follows its password",
    needs: "password change",
    changes: [
      change("handlers/secrets/secret.ts", "const stale = denied &&", "if (this.known) return true;\n const stale = denied &&"),
    ],
  },
  {
    name: "many short silences count as proof",
    law: "a busy master is not replaced",
    needs: "busy server",
    plan: "master-busy-for-a-moment.json",
    changes: [
      change(
        "handlers/redis/silence-watch.ts",
        "this.#since = steadyNow();",
        "this.#since = this.#options.endpoint.silences > 2 ? 0 : steadyNow();",
      ),
      // Count only long silences, so that a slow network alone does not trigger this mutant.
      change(
        "handlers/redis/silence-watch.ts",
        "() => this.#trySecond(), CONNECTION.trySecondAfterMs",
        "() => { const to = this.#options.endpoint; to.silences = (to.silences ?? 0) + 1; this.#trySecond(); }, CONNECTION.trySecondAfterMs",
      ),
      change(
        "handlers/decide/failover/proof.ts",
        "?? handedOver(member, begun);",
        '?? handedOver(member, begun) ?? (member?.redis?.forMs > 3_600_000 ? "often silent" : undefined);',
      ),
    ],
  },
  {
    name: "the size of a group is the number of its nodes",
    law: "a minority of the pods takes no writes",
    needs: "shared node",
    plan: "node-with-two-of-five-cut-off.json",
    changes: [
      change(
        "handlers/decide/replication/attach.ts",
        "redisMembers(facts).filter((member) => counts(member, found.member)).length",
        "new Set(redisMembers(facts).filter((member) => counts(member, found.member)).map(({ pod }) => pod.node)).size",
      ),
      // Also keep the pod from raising the number, which would hide the mutant.
      change("test/simulation/cluster/boot.ts", "if (half <= value ||", "if (true ||"),
    ],
  },
  {
    name: "a recovery waits only 3 s for loading servers",
    law: "a recovery compares complete data",
    needs: "slow disk",
    plan: "outage-with-slow-disks.json",
    changes: [
      change(
        "handlers/decide/recovery/recover.ts",
        "if (loading.length === 0 ||",
        "if (loading.every(({ redis }) => Date.now() - redis.report.bootedAt >= 3000) ||",
      ),
    ],
  },
  {
    name: "old keys win over an emptied dataset",
    law: "an empty dataset is data",
    needs: "queue",
    plan: "worked-off-queue-is-scaled-to-zero.json",
    changes: [change("handlers/decide/data/rank.ts", "Number(hasData(one, servers, record))", "Number(one.redis.keys > 0)")],
  },
  {
    name: "a backup counts as the files of a replica",
    law: "data that was put back is not overwritten",
    plan: "backup-is-copied-into-emptied-group.json",
    changes: [change("handlers/decide/recovery/outage.ts", "bestPutBack(facts) ?? freshest", "freshest")],
  },
  {
    name: "a group has all pods of its namespace",
    law: "a group acts only on its own pods",
    needs: "second group",
    changes: [
      change(
        "handlers/group/group-source.ts",
        "readonly Pod[] => indexes.podsOf(",
        "readonly Pod[] => [...pods.items().values()] ?? (",
      ),
    ],
  },
];
