/**
 * Announces a new master to the sentinels with Sentinel's own hello message, and checks the result (docs/design/failover.md). A
 * sentinel accepts the announced master only if the hello's epoch is higher than the sentinel's `config-epoch`
 * (sentinel.c, sentinelProcessHelloMessage). So a hello never undoes a newer election.
 */
import { setTimeout as sleep } from "node:timers/promises";
import type { Address, MemberFact, Monitored, PeerSeen } from "../../model/facts.ts";
import { sameAddress } from "../../model/members.ts";
import { isHelloRefusal } from "../../model/servers/announcement.ts";
import { copyOf } from "../../model/text/short.ts";
import { SENTINELS } from "../../model/timing.ts";
import type { SentinelAnswer } from "../decide/rules/hold.ts";
import { HELLO_CHANNEL, helloCheckOf } from "../observe/servers/hello-check.ts";
import { LinkError } from "../redis/calls.ts";
import { flatFields } from "../redis/reply-fields.ts";
import { type ActContext, sentinelLink } from "./context.ts";
import { firstAnswers } from "./first-answers.ts";

/** A sentinel as its peers list it. */
type Peer = Pick<PeerSeen, "ip" | "port" | "runId">;

/** Like `usesHello`, but also knows of refusals since the round began. */
export function maySayHello(context: ActContext, sentinels: readonly MemberFact[]): boolean {
  const links = sentinels.flatMap((member) => sentinelLink(context, member) ?? []);
  return !links.some((link) => isHelloRefusal(helloCheckOf(link).result));
}

/**
 * Sends one hello to one sentinel, on behalf of a peer that the sentinel already knows. A made-up sender would become a
 * new peer and count as a voter. Returns whether the sentinel then reports this master. undefined: it does not answer.
 */
export async function sayHello(
  context: ActContext,
  member: MemberFact,
  master: Address,
  epoch: number,
): Promise<boolean | undefined> {
  const hello = helloTo(context, member, master, epoch);
  const link = sentinelLink(context, member);
  if (hello === undefined || link === undefined) return await agrees(context, member, master, epoch);
  // One pipeline, because each round trip prolongs the outage.
  const [published, reply] = await link.all([hello, masterQuestion(context)], SENTINELS.helloAnswerMs);
  const answer = answerOf(reply);
  // A sentinel that takes a hello never keeps a lower epoch.
  if (answer !== "silent" && answer.master !== undefined) helloCheckOf(link).note(answer.master.configEpoch >= epoch, published);
  return names(answer, master, epoch);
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
  return ["PUBLISH", HELLO_CHANNEL, message.join(",")];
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
  if (!maySayHello(context, [member])) return;
  const hello = helloFrom(context, peer, address, configEpoch);
  const [answer] = (await sentinelLink(context, member)?.all([hello], SENTINELS.helloAnswerMs)) ?? [];
  // A refusal is no failure: the sentinels also find each other through the servers.
  if (answer instanceof LinkError) throw answer;
}

/** Whether a sentinel reports `master` as its master, with at least this epoch. undefined: it does not answer. */
export async function agrees(
  context: ActContext,
  member: MemberFact,
  master: Address,
  epoch: number,
): Promise<boolean | undefined> {
  return names(await askSentinel(context, member), master, epoch);
}

function names(answer: SentinelAnswer, master: Address, epoch: number): boolean | undefined {
  if (answer === "silent") return undefined;
  return answer.master !== undefined && sameAddress(answer.master.address, master) && answer.master.configEpoch >= epoch;
}

const masterQuestion = (context: ActContext): string[] => ["SENTINEL", "MASTER", context.links.masterName];

/** Asks a sentinel for its master. */
export async function askSentinel(context: ActContext, member: MemberFact): Promise<SentinelAnswer> {
  const link = sentinelLink(context, member);
  if (link === undefined) return "silent";
  const [reply] = await link.all([masterQuestion(context)], SENTINELS.helloAnswerMs);
  return answerOf(reply);
}

function answerOf(answer: unknown): SentinelAnswer {
  // Only the error "No such master" proves that the sentinel does not watch the group. Any other error, such as a
  // closed connection, counts as no answer.
  if (answer instanceof Error) return /No such master/i.test(answer.message) ? {} : "silent";
  const fields = flatFields(answer);
  // No memory budget counts the result, so it must not keep a large reply.
  const field = (name: string): string => copyOf((fields.get(name) ?? "").slice(0, 200));
  const address = { ip: field("ip"), port: Number(field("port")) };
  return { master: { address, configEpoch: Number(field("config-epoch")), flags: field("flags").split(",") } };
}

/**
 * Repeats hellos until enough sentinels (`needed`) accept the master, all refuse it, or `withinMs` has passed.
 * Returns how many accepted it. The remaining sentinels learn the master from their peers, which send a hello every 2 s.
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
    const asking = sentinels.map((member) => sayHello(context, member, master, epoch));
    const countAgreeing = (answers: readonly (boolean | undefined)[]): number => answers.filter(Boolean).length;
    const count = countAgreeing(await firstAnswers(asking, (received) => countAgreeing(received) >= needed));
    agreed = Math.max(agreed, count);
    // One sentinel that has taken the hello passes it on, also to those that refuse ours.
    const isHopeless = agreed === 0 && !maySayHello(context, sentinels);
    if (count >= needed || isHopeless || performance.now() > deadline) return agreed;
    await sleep(15);
  }
}
