/** Checks the rule of sentinel.c on which the policy `endlessFailover` relies, on every supported server. */
import { test } from "vitest";
import { restartSentinel } from "../../handlers/act/sentinel-commands.ts";
import { hasLostPromotedReplica } from "../../handlers/decide/sentinels/endless-failover.ts";
import { until } from "../boot/wait.ts";
import { SUPPORTED, serverBinary } from "../servers/supported.ts";
import { NAME, PlainGroup, sentinelOf } from "./plain-group.ts";

const REPLY_MS = 2000;
const DOWN_AFTER_MS = 2000;
const SILENCE_MS = DOWN_AFTER_MS + 1000;

test.concurrent.for(SUPPORTED)(
  "%s: a failover whose promoted replica is down outlasts its timeout, and a restart ends it with the same master and epoch",
  { timeout: 120_000 },
  async (version, { expect, onTestFinished }) => {
    const group = await PlainGroup.make(await serverBinary(version), "passwords");
    onTestFinished(() => group.close());
    const [leader, promoted, other] = await group.read();
    if (leader === undefined || promoted === undefined || other === undefined) throw new Error("a member is missing");
    const view = async () => sentinelOf((await group.read())[0] ?? leader).master;
    const command = (...words: string[]) => group.sentinelLink(leader).call(["SENTINEL", ...words], REPLY_MS);

    // The other replica cannot log in to the new master, so the failover still runs when that master ends.
    await group.redisLink(other).call(["CONFIG", "SET", "masterauth", "wrong"], REPLY_MS);
    await group.redisLink(promoted).call(["CONFIG", "SET", "replica-priority", "1"], REPLY_MS);
    await command("SET", NAME, "down-after-milliseconds", String(DOWN_AFTER_MS), "failover-timeout", "60000");
    await command("RESET", NAME);
    await until("both replicas", async () => (await view()).replicas.filter(({ runId }) => runId !== "").length === 2, 30_000);
    await command("FAILOVER", NAME);
    await until("the promotion", async () => (await view()).address.ip === promoted.pod.ip, 20_000);
    const { address, configEpoch } = await view();
    expect(hasLostPromotedReplica(await view())).toBe(false);

    // Without a quorum, no other sentinel begins a failover that would end this one.
    group.signalRedis(promoted, "SIGKILL");
    await until("the promoted replica to count as down", async () => hasLostPromotedReplica(await view()), 20_000);
    await command("SET", NAME, "failover-timeout", "1");
    await until("more silence than any timeout", async () => {
      const entries = (await command("REPLICAS", NAME)) as string[][];
      const entry = entries.find((fields) => fields[fields.indexOf("ip") + 1] === address.ip) ?? [];
      return Number(entry[entry.indexOf("last-ok-ping-reply") + 1]) > SILENCE_MS;
    });
    expect(hasLostPromotedReplica(await view())).toBe(true);

    await restartSentinel(group.context, { kind: "restart-sentinel", member: leader });
    await group.startSentinelAgain(leader);
    const after = await view();
    expect({ address: after.address, configEpoch: after.configEpoch }).toEqual({ address, configEpoch });
    expect(after.flags).not.toContain("failover_in_progress");
  },
);
