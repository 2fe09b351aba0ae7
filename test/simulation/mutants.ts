/**
 * Each mutant is a source patch that breaks one safety rule ("law") on purpose. The simulator must detect every mutant
 * (`npm run suite -- mutants`).
 */
import { change, type Mutant } from "./mutant.ts";
import { MUTANTS_OF_ELECTIONS } from "./mutants-of-elections.ts";
import { MUTANTS_OF_KINDS } from "./mutants-of-kinds.ts";
import { MUTANTS_OF_SIZE } from "./mutants-of-size.ts";
import type { Change } from "./world/hooks.ts";

const TRANSFER = "handlers/act/transfer.ts";
/** Removes both CLIENT PAUSE commands of a hand-over. */
const NO_PAUSE: readonly Change[] = [
  change(TRANSFER, "await (sentinels.length === 0 ? pause.start() : pause.startHeld())", "DONE"),
  change(TRANSFER, "[pause.hold(), ", "[true, "),
];

/** Lets the pause of a master end like that of a replica. The check of the role would hide a missing demotion. */
const ANY_ROLE: Change = change("handlers/act/pause.ts", "Array.isArray(role) && !isMasterRole(role)", "true");

export const MUTANTS: readonly Mutant[] = [
  {
    name: "one replica is enough in every group",
    law: "a minority of the pods takes no writes",
    plan: "minority-of-five.json",
    changes: [change("model/settings/settings.ts", "Math.max(0, Math.floor((redisPods - 1) / 2))", "redisPods >= 3 ? 1 : 0")],
  },
  {
    name: "an offset that is behind counts as equal",
    law: "a hand-over waits until the offsets are equal",
    plan: "hand-over-to-lagging-replicas.json",
    changes: [change("handlers/act/offsets.ts", '>= Number(master.get("master_repl_offset"))', ">= 0"), ...NO_PAUSE],
  },
  {
    name: "a hand-over does not pause writes",
    law: "no write between equal offsets and the promotion",
    plan: "hand-over-with-slow-master.json",
    changes: [...NO_PAUSE],
  },
  {
    name: "a hand-over does not demote",
    law: "the old master is a replica before its pause ends",
    changes: [
      change(
        "handlers/act/retire.ts",
        'await demote(context, old.link, master.address, TRANSFER.demoteMs, moved ? "disconnect" : "keep clients")',
        '{ end: "replica" }',
      ),
      ANY_ROLE,
    ],
  },
  {
    name: "the demotion is sent once and not checked",
    law: "no pause ends before the old master is a replica",
    plan: "lost-demotion.json",
    changes: [
      change(
        "handlers/act/demote.ts",
        "if (isDemoted(last) || performance.now() > deadline) return last;",
        'return { end: "replica" };',
      ),
      // Also disable the policy `fence`. It would demote the second master in the next round, and so hide the mutant.
      change(
        "handlers/decide/failover/fence.ts",
        "if (others.length === 0) return NOTHING;",
        "if (others.length >= 0) return NOTHING;",
      ),
    ],
  },
  {
    name: "the hold of the old master expires",
    law: "the pause holds until the demotion, also without handlers",
    changes: [change("model/timing/transfer.ts", "holdMs: 365 * 24 * 3_600_000,", "holdMs: 10_000,")],
  },
  {
    name: "the replicas stay with the old master",
    law: "the new master has its replicas before clients arrive",
    changes: [
      change("handlers/act/handover-by-votes.ts", "const following = pointTo(others, address);", "const following = undefined;"),
      // Also skip the wait for replicas, which would hold the new master until the old one follows it.
      change("handlers/act/successor.ts", "if (!isShort ||", "if (true ||"),
    ],
  },
  {
    name: "the held master counts its replicas",
    law: "the old master sends no error when its replicas leave",
    changes: [change("handlers/act/pause.ts", '[["CONFIG", "SET", MAX_LAG, HELD]]', "[]")],
  },
  {
    name: "the old master is demoted as soon as the endpoints have changed",
    law: "a late kube-proxy causes no error",
    plan: "rollout-alone.json",
    changes: [change("handlers/act/retire.ts", "moved ? await drain(context, plan, deadline) : 0", "0")],
  },
  {
    name: "a pause is never lifted",
    law: "no master stays paused",
    changes: [
      change("model/timing/transfer.ts", "pauseMs: 10_000,", "pauseMs: 600_000,"),
      change("handlers/act/pause.ts", '["CLIENT", "UNPAUSE"]', '["PING"]'),
    ],
  },
  {
    name: "a pause ends whatever the sentinels say",
    law: "a replaced master stays paused",
    changes: [change("handlers/decide/rules/hold.ts", "if (isReplica) return undefined;", "return undefined;")],
  },
  {
    name: "a timeout counts as proof",
    law: "a timeout is no proof of death",
    plan: "master-busy-for-a-moment.json",
    changes: [
      change(
        "handlers/decide/failover/proof.ts",
        "?? handedOver(member, begun);",
        '?? handedOver(member, begun) ?? (member?.redis?.state === "up" ? undefined : "silent");',
      ),
    ],
  },
  {
    name: "the replica with the oldest data is promoted",
    law: "the freshest replica is promoted",
    plan: "master-dies-while-a-replica-lags.json",
    changes: [change("handlers/act/promote.ts", "b.redis.offset - a.redis.offset", "a.redis.offset - b.redis.offset")],
  },
  {
    name: "the lowest epoch counts",
    law: "the answer with the highest config-epoch counts",
    plan: "cut-off-master-is-reached-by-handlers.json",
    changes: [
      change(
        "handlers/decide/find-master.ts",
        "Math.max(...named.map((one) => one.epoch))",
        "Math.min(...named.map((one) => one.epoch))",
      ),
    ],
  },
  {
    name: "the role is not checked",
    law: "a master must confirm its role",
    changes: [change("handlers/decide/find-master.ts", 'up.redis.role === "master" && !up.redis.loading', "!up.redis.loading")],
  },
  {
    name: "no votes are needed",
    law: "no promotion without a majority of the sentinels",
    plan: "master-dies-while-sentinels-are-frozen.json",
    changes: [
      // Disable the vote count, and also the earlier check for enough voters. That check would hide the mutant.
      change("handlers/act/votes.ts", "if (granted >= needed)", "if (granted >= 0)"),
      change("handlers/decide/failover/failover.ts", "if (watching.length < votes) return", "if (watching.length < 1) return"),
    ],
  },
  {
    name: "a second master is ignored",
    law: "a second master is demoted",
    plan: "lost-demotion.json",
    changes: [
      change(
        "handlers/decide/failover/fence.ts",
        "if (others.length === 0) return NOTHING;",
        "if (others.length >= 0) return NOTHING;",
      ),
    ],
  },
  {
    name: "the confirmed master is demoted",
    law: "only a master that no sentinel names is demoted",
    changes: [change("handlers/decide/failover/fence.ts", "member !== found.member", "member === found.member")],
  },
  {
    name: "a Redis without a master starts as one",
    law: "law 1: a Redis process never starts as a master",
    changes: [
      change(
        "test/simulation/cluster/containers.ts",
        "this.#run(site, proc, parameters, replicaof, defersLoad);",
        'this.#run(site, proc, parameters, replicaof.ip.startsWith("127.") ? undefined : replicaof, defersLoad);',
      ),
    ],
  },
  {
    name: "preStop does not wait",
    law: "a process ends only after its role has moved",
    changes: [change("test/simulation/cluster/prestop.ts", "while (elapsed() < bound) {", "while (elapsed() < -1) {")],
  },
  {
    name: "the least data is used",
    law: "after an outage the freshest data is used",
    plan: "deleted-pod-has-newest-data.json",
    changes: [
      change(
        "handlers/decide/data/rank.ts",
        "(right[index] ?? 0) - (left[index] ?? 0)",
        "(left[index] ?? 0) - (right[index] ?? 0)",
      ),
    ],
  },
  {
    name: "every sentinel gets the first slot",
    law: "each sentinel has its own identity",
    changes: [
      change(
        "handlers/decide/sentinels/sentinels.ts",
        "while (taken.has(slot)) slot += 1;\n    taken.add(slot);",
        "taken.add(slot);",
      ),
    ],
  },
  {
    name: "new sentinels are not configured",
    law: "every sentinel monitors the master",
    changes: [
      change(
        "handlers/decide/sentinels/sentinels.ts",
        'actions.push({ kind: "monitor", member, master: found.address, settings: wanted, replace: false });',
        "continue;",
      ),
    ],
  },
  {
    name: "rounds start only after events",
    law: "law 2: a missed event costs a bounded time",
    plan: "adoption-near-memory-limit.json",
    changes: [change("model/timing/rounds.ts", "roundMs: 1000,", "roundMs: 10_000_000,")],
  },
  {
    name: "it goes on taking writes",
    law: "a master that is cut off stops taking writes",
    plan: "master-cut-off-with-a-client.json",
    changes: [change("model/settings/settings.ts", "Math.max(0, Math.floor((redisPods - 1) / 2))", "0")],
  },
  {
    name: "no Service is moved",
    law: "route first",
    changes: [
      change(
        "handlers/decide/rules/route-patch.ts",
        "selector: selectorPatch(facts.group.cluster, pod.instance, service.selector, ownKeys(service, pod)),",
        "selector: service.selector,",
      ),
    ],
  },
  {
    name: "the status does not look where the Service leads",
    law: "the status says that writes work only if they do",
    needs: "refused writes",
    changes: [change("handlers/status/writes.ts", "unrouted === undefined || now - unrouted.since < ROUTING.waitMs", "true")],
  },
  {
    name: "a hello has the same epoch",
    law: "the sentinels get a higher epoch",
    changes: [
      change(
        "handlers/act/hello.ts",
        "const message = [peer.ip, peer.port, peer.runId, epoch, context.links.masterName, master.ip, master.port, epoch];",
        "const message = [peer.ip, peer.port, peer.runId, 0, context.links.masterName, master.ip, master.port, 0];",
      ),
      // Otherwise the handlers notice that their hello has no effect, and use Sentinel's commands.
      change("handlers/act/hello.ts", "note(answer.master.configEpoch >= epoch, published)", "note(true, published)"),
    ],
  },
  {
    name: "replicas without a master stay as they are",
    law: "replicas follow the confirmed master",
    changes: [
      change(
        "handlers/decide/replication/attach.ts",
        '.map(({ member }) => ({ kind: "attach", member, master: found.address }));',
        '.map(({ member }) => ({ kind: "attach", member, master: { ip: "10.9.9.9", port: 6379 } }));',
      ),
      // Also disable the pod's own fallback. It would attach the replica a few seconds later, and so hide the mutant.
      change("test/simulation/cluster/boot.ts", "else await this.#attach(named);", ""),
    ],
  },
  {
    name: "a replica that is still copying can be promoted",
    law: "only a complete replica is promoted",
    plan: "lag-then-two-deaths.json",
    changes: [
      change(
        "handlers/decide/promotion/successor.ts",
        'if (redis.role !== "replica" || redis.loading || redis.offset <= NO_OFFSET) return false;\n  return replid === "" || hasReplid(redis, replid);',
        'return redis.role === "replica";',
      ),
      change(
        "handlers/decide/promotion/successor.ts",
        "one.redis.linkDownMs <= lostFor + FAILOVER.staleReplicaMs",
        "one.redis.offset >= 0",
      ),
      change("handlers/act/promote.ts", "b.redis.offset - a.redis.offset", "a.redis.keys - b.redis.keys"),
    ],
  },
  {
    name: "a replica is excluded if INFO says that it is syncing",
    law: "every replica with the master's data is a candidate",
    plan: "master-dies-as-freshest-replica-copies.json",
    changes: [
      change(
        "handlers/decide/promotion/successor.ts",
        "redis.loading || redis.offset <= NO_OFFSET",
        "redis.loading || redis.syncing || redis.offset <= NO_OFFSET",
      ),
    ],
  },
  {
    name: "a handler that lost the Lease goes on",
    law: "only the holder of the Lease acts",
    plan: "master-dies-after-leader-lost-its-lease.json",
    changes: [
      change("kube/lease.ts", "if (!held) return;\n    held = false;", "return;"),
      change("kube/lease.ts", "return held && performance.now() < heldUntil;", "return held;"),
    ],
  },
  {
    name: "the labels are swapped",
    law: "labels show the role",
    changes: [
      change(
        "handlers/decide/routing/marks.ts",
        'member === found.member ? "master" : "replica"',
        'member === found.member ? "replica" : "master"',
      ),
    ],
  },
  {
    name: "two handlers can each choose one",
    law: "there is exactly one first master",
    changes: [
      change(
        "handlers/decide/recovery/bootstrap.ts",
        "if (claimed !== undefined && !isClaimedEmpty) return promoteFirst(context, claimed);",
        "if (up[0] !== undefined) return promoteFirst(context, up[facts.at % up.length] ?? up[0]);",
      ),
    ],
  },
  ...MUTANTS_OF_KINDS,
  ...MUTANTS_OF_ELECTIONS,
  ...MUTANTS_OF_SIZE,
];
