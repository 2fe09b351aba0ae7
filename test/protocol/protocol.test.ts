/**
 * Checks the rules of sentinel.c on which promotions rely (handlers/act/votes.ts, hello.ts), on every supported server.
 * If a new version changes one of these rules, this test fails before a promotion fails in production.
 */
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { sentinelWasElected } from "../../handlers/act/elected-sentinel.ts";
import { makeAgree, sayHello } from "../../handlers/act/hello.ts";
import { sentinelFailover, setSentinel } from "../../handlers/act/sentinel-commands.ts";
import { winVotes } from "../../handlers/act/votes.ts";
import { hasMastersData } from "../../handlers/decide/promotion/successor.ts";
import type { Address, MemberFact } from "../../model/facts.ts";
import { REDIS_PORT } from "../../model/names.ts";
import { until } from "../boot/wait.ts";
import { SUPPORTED, serverBinary } from "../servers/supported.ts";
import { type Access, NAME, PlainGroup, sentinelOf } from "./plain-group.ts";

const MAJORITY = 2;
/** How long the tests wait for a reply. A server is silent while it writes its configuration to a busy disk. */
const REPLY_MS = 2000;
const RIVAL = "f".repeat(40);
const ACCESS: readonly Access[] = ["passwords", "acl"];

const addressOf = (member: MemberFact | undefined): Address => ({ ip: member?.pod.ip ?? "", port: REDIS_PORT });
const epochs = (members: readonly MemberFact[]): number[] => members.map((member) => sentinelOf(member).master.configEpoch);
const masters = (members: readonly MemberFact[]): string[] => members.map((member) => sentinelOf(member).master.address.ip);

describe.concurrent.each(SUPPORTED.flatMap((version) => ACCESS.map((access) => ({ version, access }))))(
  "$version with $access",
  ({ version, access }) => {
    let group: PlainGroup;
    beforeAll(async () => {
      group = await PlainGroup.make(await serverBinary(version), access);
    });
    afterAll(async () => await group?.close());

    /** Requests a vote as a candidate sentinel does. Returns the leader and the epoch in the reply. */
    async function vote(member: MemberFact, epoch: number, candidate: string, about?: Address): Promise<[string, number]> {
      const { ip, port } = about ?? sentinelOf(member).master.address;
      const reply = await group
        .sentinelLink(member)
        .call(["SENTINEL", "IS-MASTER-DOWN-BY-ADDR", ip, String(port), String(epoch), candidate], REPLY_MS);
      if (!Array.isArray(reply)) throw new Error(`not a ballot: ${reply}`);
      return [String(reply[1]), Number(reply[2])];
    }

    async function publish(member: MemberFact, message: readonly (string | number)[]): Promise<void> {
      await group.sentinelLink(member).call(["PUBLISH", "__sentinel__:hello", message.join(",")], REPLY_MS);
    }

    /** The member that the sentinels' events name as the candidate, once it is a master. */
    async function promotedCandidate(members: readonly MemberFact[]): Promise<MemberFact | undefined> {
      const named = members.find(({ pod }) => pod.ip === group.candidateIp);
      if (named === undefined) return undefined;
      // Ignore errors: the promotion closes all connections to the new master, including the test's connection.
      const role = await group
        .redisLink(named)
        .call(["ROLE"])
        .catch(() => undefined);
      return Array.isArray(role) && role[0] === "master" ? named : undefined;
    }

    // These tests share one Redis group. They run in this order, and each uses the state that earlier tests left.
    test.sequential("a pulse has the master's offset, and changes with a setting or a user but not with a write", async () => {
      const [master, replica] = (await group.read()).map((member) => group.redisLink(member));
      const pulse = () => group.context.links.pulse(true);
      const changes = async () => (await pulse()).map(({ hasChanged }) => hasChanged);
      const offset = async () => (await pulse())[0]?.master?.lastWrite?.offset;
      const before = await until("two equal pulses", async () => !(await changes()).includes(true) && (await offset()));
      // On a busy machine, two late answers count as a change too.
      await until("an equal pulse after writes", async () => {
        await master.call(["SET", "pulse", "1"], REPLY_MS);
        await master.call(["DEL", "pulse"], REPLY_MS);
        return !(await changes()).includes(true);
      });
      await until("the offset of the writes", async () => (await offset()) > before);
      await master.call(["CONFIG", "SET", "maxmemory-samples", "6"], REPLY_MS);
      await until("the master's change", async () => (await changes())[0]);
      await replica.call(["ACL", "DELUSER", "nobody"], REPLY_MS);
      await until("the replica's change", async () => (await changes())[1]);
    });

    test.sequential("votes: a majority for one epoch; a later candidate for that epoch gets none", async () => {
      const members = await group.read();
      const election = await winVotes(group.context, members, MAJORITY, 1);
      if (!election.won) throw new Error(`no votes: ${JSON.stringify(election)}`);
      const ballots = await Promise.all(members.map(async (member) => await vote(member, election.epoch, RIVAL)));
      const leaders = ballots.map(([leader]) => leader);
      expect(leaders).not.toContain(RIVAL);
      expect(ballots.filter(([, epoch]) => epoch === election.epoch).length).toBeGreaterThanOrEqual(MAJORITY);
      expect(new Set(leaders).size, "all votes went to one candidate").toBe(1);
      const older = await Promise.all(members.map(async (member) => await vote(member, election.epoch - 1, RIVAL)));
      expect(older.map(([leader]) => leader)).not.toContain(RIVAL);
      // Votes alone change nothing: the sentinels still report the same master.
      const after = await group.read();
      expect(masters(after)).toEqual(masters(members));
      expect(epochs(after)).toEqual(epochs(members));
    });

    test.sequential("votes: two simultaneous candidates never both win the same epoch", async () => {
      const members = await group.read();
      const elections = await Promise.all([1, 2].map(async () => await winVotes(group.context, members, MAJORITY, 50)));
      const won = elections.filter((one) => one.won).map(({ epoch }) => epoch);
      expect(won.length).toBeGreaterThanOrEqual(1);
      expect(new Set(won).size).toBe(won.length);
    });

    test.sequential("votes: none for a master that the sentinels do not monitor", async () => {
      const members = await group.read();
      const [first] = members;
      if (first === undefined) throw new Error("no member");
      expect(await vote(first, 900, RIVAL, { ip: "192.0.2.1", port: REDIS_PORT })).toEqual(["*", 0]);
      const withOtherMaster = members.map((member) => {
        const sentinel = sentinelOf(member);
        return { ...member, sentinel: { ...sentinel, master: { ...sentinel.master, address: { ip: "192.0.2.1", port: 1 } } } };
      });
      expect(await winVotes(group.context, withOtherMaster, MAJORITY, 900)).toMatchObject({
        won: false,
        electing: false,
        granted: 0,
      });
    });

    test.sequential("hello: every sentinel accepts the new master and the epoch, and keeps its peers", async () => {
      const members = await group.read();
      const election = await winVotes(group.context, members, MAJORITY, 100);
      if (!election.won) throw new Error("no votes");
      const [, successor, other] = members;
      if (successor === undefined || other === undefined) throw new Error("no replica");
      const master = addressOf(successor);
      await group.redisLink(successor).call(["REPLICAOF", "NO", "ONE"], REPLY_MS);
      for (const member of members.filter((one) => one !== successor)) {
        await group.redisLink(member).call(["REPLICAOF", master.ip, String(master.port)], REPLY_MS);
      }
      const agreed = await makeAgree(group.context, members, master, election.epoch, members.length, 3000);
      expect(agreed).toBe(members.length);
      const after = await group.read();
      expect(masters(after)).toEqual(members.map(() => master.ip));
      expect(epochs(after)).toEqual(members.map(() => election.epoch));
      for (const member of after) {
        const { sentinels, replicas } = sentinelOf(member).master;
        expect(sentinels, "no dead peer is added, and no peer is lost").toHaveLength(2);
        expect(replicas.map(({ ip }) => ip).sort()).toEqual(
          members
            .filter((one) => one !== successor)
            .map(({ pod }) => pod.ip)
            .sort(),
        );
      }
      const quorum = await Promise.all(
        after.map(async (member) => String(await group.sentinelLink(member).call(["SENTINEL", "CKQUORUM", NAME], REPLY_MS))),
      );
      expect(quorum.every((one) => one.startsWith("OK 3"))).toBe(true);
    });

    test.sequential("hello: an older epoch and the same epoch change nothing", async () => {
      const members = await group.read();
      const [first] = members;
      const [epoch] = epochs(members);
      const [before] = masters(members);
      if (first === undefined || epoch === undefined) throw new Error("no member");
      for (const stale of [epoch - 1, epoch]) {
        for (const member of members) {
          expect(await sayHello(group.context, member, addressOf(first), stale), "it answers, and disagrees").toBe(false);
        }
      }
      expect(masters(await group.read())).toEqual(members.map(() => before));
    });

    test.sequential("hello: a hello for a group that the sentinel does not monitor has no effect", async () => {
      const members = await group.read();
      const [first, second] = members;
      if (first === undefined || second === undefined) throw new Error("no member");
      const peer = sentinelOf(first).master.sentinels[0];
      if (peer === undefined) throw new Error("no peer");
      await publish(first, [peer.ip, peer.port, peer.runId, 9000, "other.group", addressOf(first).ip, REDIS_PORT, 9000]);
      const after = await group.read();
      expect(masters(after)).toEqual(masters(members));
      expect(epochs(after)).toEqual(epochs(members));
      await expect(group.sentinelLink(first).call(["SENTINEL", "MASTER", "other.group"], REPLY_MS)).rejects.toThrow(
        "No such master",
      );
    });

    test.sequential("hello: the receiver adds an unknown sender as a peer, so the handlers always name a peer from the receiver's list", async () => {
      const [first] = await group.read();
      if (first === undefined) throw new Error("no member");
      const { address, configEpoch } = sentinelOf(first).master;
      await publish(first, ["192.0.2.7", 26379, RIVAL, configEpoch, NAME, address.ip, address.port, configEpoch]);
      const ids = async (): Promise<string[]> => {
        const [now] = await group.read();
        return now === undefined ? [] : sentinelOf(now).master.sentinels.map(({ runId }) => runId);
      };
      expect(await ids()).toContain(RIVAL);
      // Remove the fake peer with RESET, as redis-ha does for dead peers. RESET removes all peers, but the running
      // peers return with their next hello message.
      await group.sentinelLink(first).call(["SENTINEL", "RESET", NAME], REPLY_MS);
      await until("the peers again", async () => (await ids()).length === 2, 10_000);
      expect(await ids()).not.toContain(RIVAL);
    });

    test.sequential("a sentinel's own failover that began after the last read is detected until it ends", async () => {
      const members = await group.read();
      const [, leader] = members;
      if (leader === undefined) throw new Error("no member");
      const [before] = masters(members);
      expect(await sentinelWasElected(group.context, members)).toBe(false);
      // Retry: after a change of master, Sentinel answers NOGOODSLAVE until it has read INFO of both replicas.
      const command = ["SENTINEL", "FAILOVER", NAME];
      await until(
        "its failover",
        async () => (await group.sentinelLink(leader).call(command, REPLY_MS).catch(String)) === "OK",
        15_000,
      );
      const election = await winVotes(group.context, members, MAJORITY, Math.max(...epochs(members)) + 1);
      expect(election.won || election.electing).toBe(true);
      expect(await sentinelWasElected(group.context, members)).toBe(true);
      await until(
        "the end of it",
        async () => {
          const after = masters(await group.read());
          return new Set(after).size === 1 && after[0] !== before && !(await sentinelWasElected(group.context, members));
        },
        15_000,
      );
    });

    test.sequential("a failover by one sentinel with votes of the others: they accept the new master by a hello, even if that sentinel stops", async () => {
      // Make the sentinels send INFO more often, as the handlers do. Sentinel answers NOGOODSLAVE until it has read
      // INFO of both replicas after the last change of master.
      for (const member of await group.read())
        await group.sentinelLink(member).call(["SENTINEL", "DEBUG", "info-period", "1000"], REPLY_MS);
      const { sentinel, voters, candidate } = await until("its failover", async () => {
        const members = await group.read();
        const [first, second, leader] = members;
        if (first === undefined || second === undefined || leader === undefined) throw new Error("no member");
        const epoch = Math.max(group.hints.epochHeard, ...epochs(members)) + 1;
        const action = { kind: "sentinel-failover", sentinel: leader, voters: [first, second], epoch, message: "asked" } as const;
        const abortsBefore = group.aborts;
        group.candidateIp = undefined;
        if ((await sentinelFailover(group.context, action)).outcome !== "done") return undefined;
        // Sentinel gives up if its INFO of the replicas has become too old since it accepted the command.
        const promoted = await until("the candidate to be the master", async () =>
          group.aborts > abortsBefore ? "aborted" : await promotedCandidate(members),
        );
        return promoted === "aborted" ? undefined : { ...action, candidate: promoted };
      });
      const members = [...voters, sentinel];
      group.signalSentinel(sentinel, "SIGSTOP");
      const master = addressOf(candidate);
      expect(masters(members), "another master than before").not.toContain(master.ip);
      const epoch = group.hints.epochHeard;
      expect(await makeAgree(group.context, voters, master, epoch, voters.length, 3000)).toBe(voters.length);
      group.signalSentinel(sentinel, "SIGCONT");
      for (const member of members.filter((one) => one !== candidate)) {
        const command = ["REPLICAOF", master.ip, String(master.port)];
        await until(
          "it to follow",
          async () =>
            await group
              .redisLink(member)
              .call(command)
              .then(
                () => true,
                () => false,
              ),
        );
      }
      // After SIGCONT, the sentinel sees that its candidate is already the master, and agrees with its peers.
      const after = await until("all to agree, and nothing under way", async () => {
        const now = await group.read();
        const up = now.every((member) => member.sentinel?.state === "up" && member.sentinel.master !== undefined);
        return up && new Set(masters(now)).size === 1 && !(await sentinelWasElected(group.context, now)) ? now : undefined;
      });
      expect(masters(after)).toEqual(members.map(() => master.ip));
      expect(epochs(after)).toEqual(members.map(() => epoch));
    });

    test.sequential("TILT: the facts show it, and the sentinel still votes and accepts hellos", async () => {
      const members = await group.read();
      const stopped = members[2];
      if (stopped === undefined) throw new Error("no member");
      group.signalSentinel(stopped, "SIGSTOP");
      // Keep the sentinel stopped for more than 2 s (SENTINEL_TILT_TRIGGER), so that it enters TILT mode.
      await new Promise((resolve) => setTimeout(resolve, 2300));
      group.signalSentinel(stopped, "SIGCONT");
      const tilted = await until("TILT", async () => {
        const now = await group.read();
        const seen = now[2]?.sentinel;
        return seen?.state === "up" && seen.tilt && seen.master !== undefined ? now : undefined;
      });
      expect(tilted.slice(0, 2).map((member) => sentinelOf(member).tilt)).toEqual([false, false]);
      const election = await winVotes(group.context, tilted, tilted.length, 500);
      expect(election).toMatchObject({ won: true });
      const master = addressOf(tilted[0]);
      for (const member of tilted)
        await group
          .redisLink(member)
          .call(member === tilted[0] ? ["REPLICAOF", "NO", "ONE"] : ["REPLICAOF", master.ip, String(master.port)], REPLY_MS);
      expect(await makeAgree(group.context, tilted, master, election.epoch, tilted.length, 3000)).toBe(tilted.length);
    });

    // Skip this test for `acl`: there the sentinels have their own password, which the handlers do not set.
    if (access === "passwords")
      test.sequential("a sentinel that got MONITOR but no SET gets the password together with its settings", async () => {
        const members = await group.read();
        const [first, , last] = members;
        if (first === undefined || last === undefined) throw new Error("no member");
        const link = group.sentinelLink(last);
        await link.call(["SENTINEL", "REMOVE", NAME], REPLY_MS);
        await link.call(["SENTINEL", "MONITOR", NAME, addressOf(first).ip, String(REDIS_PORT), "2"], REPLY_MS);
        // Without a password the redis refuses every request of the sentinel, so the sentinel finds no replica.
        const seen = async () => sentinelOf((await group.read())[2] as MemberFact).master;
        expect((await seen()).replicas).toEqual([]);
        const settings = { quorum: 2, downAfterMs: 60_000, failoverTimeoutMs: 10_000, parallelSyncs: 1 };
        expect(await setSentinel(group.context, { kind: "set-sentinel", member: last, settings, periods: {} })).toEqual({
          outcome: "done",
        });
        await until(
          "a sentinel that sees the group",
          async () => {
            const master = await seen();
            return master.flags.join() === "master" && master.replicas.length === 2 && master.sentinels.length === 2;
          },
          20_000,
        );
      });

    const replicas = async () =>
      (await group.read()).slice(1).flatMap((member) => (member.redis?.state === "up" ? { member, redis: member.redis } : []));
    const inStep = async () =>
      await until("two replicas in step", async () => {
        const now = await replicas();
        return now.length === 2 && now.every(({ redis }) => redis.linkUp && redis.offset > 1) ? now : undefined;
      });

    test.sequential("a replica in a full copy keeps its offset and history until it loads the copy", async () => {
      const [first] = await group.read();
      if (first === undefined) throw new Error("no member");
      const link = group.redisLink(first);
      const before = await inStep();
      // Slow down the full sync by 50 ms for each key, so that the test can observe it.
      await link.call(["CONFIG", "SET", "rdb-key-save-delay", "50000", "repl-backlog-size", "16384"], REPLY_MS);
      const writes = "for i = 1, 40 do redis.call('set', 'big:' .. i, string.rep('x', 50000)) end return 'done'";
      // Force a full sync: disconnect the replicas, then overflow the replication backlog. A replica may reconnect
      // before the overflow, so `bothCopy` repeats these steps if needed.
      const cutOff = async (): Promise<void> => {
        const commands = [
          ["CLIENT", "KILL", "TYPE", "replica"],
          ["EVAL", writes, "0"],
        ];
        expect((await link.all(commands, 3000))[1]).toBe("done");
      };
      await cutOff();
      const copied = new Set<string>();
      const bothCopy = async (): Promise<boolean> => {
        const now = await replicas();
        if (now.length === 2 && now.every(({ redis }) => redis.linkUp)) await cutOff();
        for (const one of now.filter(({ redis }) => redis.syncing && !redis.loading)) {
          copied.add(one.member.pod.uid);
          const initial = before.find(({ member }) => member.pod.uid === one.member.pod.uid);
          expect(one.redis.offset).toBeGreaterThanOrEqual(initial?.redis.offset ?? Number.POSITIVE_INFINITY);
          expect(hasMastersData(one, initial?.redis.replid ?? "")).toBe(true);
        }
        return copied.size === 2;
      };
      await until("each of them to copy", bothCopy, 20_000);
      await inStep();
    });

    // This test must be the last, because it leaves the group without a master.
    test.sequential("a restarted master that waits: INFO reports its replicas as syncing, but they keep their offset and stay candidates", async () => {
      const before = await inStep();
      const [first] = await group.read();
      const replid = before[0]?.redis.replid ?? "";
      if (first === undefined || replid === "") throw new Error("no master");
      // Imitate a restart: the boot script (docker/boot/config.sh) makes the server a replica of a dummy address.
      await group.redisLink(first).call(["CONFIG", "SET", "replica-serve-stale-data", "no"], REPLY_MS);
      await group.redisLink(first).call(["REPLICAOF", "127.0.0.1", "1"], REPLY_MS);
      await group.redisLink(first).call(["CLIENT", "KILL", "TYPE", "replica"], REPLY_MS);
      await until("a replica that seems to copy", async () => {
        const now = await replicas();
        // On a busy machine a replica can miss a reading.
        if (now.length < 2) return false;
        for (const [at, { redis }] of now.entries()) expect(redis.offset).toBeGreaterThanOrEqual(before[at]?.redis.offset ?? 0);
        expect(now.map((one) => hasMastersData(one, replid))).toEqual([true, true]);
        return now.some(({ redis }) => redis.syncing && !redis.linkUp);
      });
    });
  },
);
