/**
 * Announces a new master to the sentinels with Sentinel's own hello message, and checks the result (docs/design/failover.md). A
 * sentinel accepts the announced master only if the hello's epoch is higher than the sentinel's `config-epoch`
 * (sentinel.c, sentinelProcessHelloMessage). So a hello never undoes a newer election.
 */
import { setTimeout as sleep } from "node:timers/promises";
import type { Address, MemberFact, Monitored, PeerSeen } from "../../model/facts.ts";
import { SENTINELS } from "../../model/timing.ts";
import { flatFields } from "../observe/replies.ts";
import { type ActContext, sentinelLink } from "./context.ts";
import { firstAnswers } from "./first-answers.ts";

const HELLO = "__sentinel__:hello";

/** A sentinel as its peers list it. */
type Peer = Pick<PeerSeen, "ip" | "port" | "runId">;

/**
 * Sends one hello to one sentinel, on behalf of a peer that the sentinel already knows. A made-up sender would become a
 * new peer and count as a voter. Returns false if the sentinel knows no peer, or cannot be reached.
 */
export async function sayHello(context: ActContext, member: MemberFact, master: Address, epoch: number): Promise<boolean> {
  const hello = helloTo(context, member, master, epoch);
  const link = sentinelLink(context, member);
  if (hello === undefined || link === undefined) return false;
  return await link.call(hello, SENTINELS.helloAnswerMs).then(
    () => true,
    () => false,
  );
}

function helloTo(context: ActContext, { sentinel }: MemberFact, master: Address, epoch: number): string[] | undefined {
  const peer =
    sentinel?.state === "up" ? sentinel.master?.sentinels.find(({ runId, ip }) => runId !== "" && ip !== "") : undefined;
  if (peer === undefined) return undefined;
  return helloFrom(context, peer, master, epoch);
}

/** The command with which `peer` would announce `master` with `epoch`. */
function helloFrom(context: ActContext, peer: Peer, master: Address, epoch: number): string[] {
  const message = [peer.ip, peer.port, peer.runId, epoch, context.links.masterName, master.ip, master.port, epoch];
  return ["PUBLISH", HELLO, message.join(",")];
}

/**
 * Adds `peer` to the known sentinels of `member`, without waiting up to 2 s for the peer's own hello. `address` must be
 * the master that `member` already watches. A higher `configEpoch` also raises the epoch of `member`.
 */
export async function introduce(
  context: ActContext,
  member: MemberFact,
  peer: Peer,
  { address, configEpoch }: Pick<Monitored, "address" | "configEpoch">,
): Promise<void> {
  await sentinelLink(context, member)?.call(helloFrom(context, peer, address, configEpoch), SENTINELS.helloAnswerMs);
}

/** Whether a sentinel reports `master` as its master, with at least this epoch. undefined: it does not answer. */
export async function agrees(
  context: ActContext,
  member: MemberFact,
  master: Address,
  epoch: number,
): Promise<boolean | undefined> {
  return await agreesAfter(context, member, master, epoch, []);
}

/** Sends `commands`, then checks like `agrees`. Uses one pipeline, because each round trip prolongs the outage. */
async function agreesAfter(
  context: ActContext,
  member: MemberFact,
  master: Address,
  epoch: number,
  commands: readonly (readonly string[])[],
): Promise<boolean | undefined> {
  const link = sentinelLink(context, member);
  if (link === undefined) return undefined;
  const answers = await link.all([...commands, ["SENTINEL", "MASTER", context.links.masterName]], SENTINELS.helloAnswerMs);
  const answer = answers.at(-1);
  // Only the error "No such master" proves that the sentinel does not watch the group. Any other error, such as a
  // closed connection, counts as no answer.
  if (answer instanceof Error) return /No such master/i.test(answer.message) ? false : undefined;
  const fields = flatFields(answer);
  return (
    fields.get("ip") === master.ip && fields.get("port") === String(master.port) && Number(fields.get("config-epoch")) >= epoch
  );
}

/**
 * Repeats hellos until enough sentinels (`needed`) accept the master, or `withinMs` has passed. Returns how many
 * accepted it. The remaining sentinels learn the master from their peers, which send a hello every 2 s.
 */
export async function makeAgree(
  context: ActContext,
  sentinels: readonly MemberFact[],
  master: Address,
  epoch: number,
  needed: number,
  withinMs: number,
): Promise<number> {
  const deadline = performance.now() + withinMs;
  let agreed = 0;
  for (;;) {
    const asking = sentinels.map(async (member) => {
      const hello = helloTo(context, member, master, epoch);
      return await agreesAfter(context, member, master, epoch, hello === undefined ? [] : [hello]);
    });
    const countAgreeing = (answers: readonly (boolean | undefined)[]): number => answers.filter(Boolean).length;
    const count = countAgreeing(await firstAnswers(asking, (received) => countAgreeing(received) >= needed));
    agreed = Math.max(agreed, count);
    if (count >= needed || performance.now() > deadline) return agreed;
    await sleep(15);
  }
}
