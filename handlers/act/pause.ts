/** Pauses and holds the writes of a server. Only this file ends a pause, by the rules of handlers/decide/rules/hold.ts. */
import type { Address, MemberFact, PauseState } from "../../model/facts.ts";
import { livingSentinels, sameAddress } from "../../model/members.ts";
import type { PauseAction, UnpauseAction } from "../../model/plan.ts";
import { messageOf } from "../../model/text/error.ts";
import { FAILOVER, LEADERSHIP, TRANSFER } from "../../model/timing.ts";
import { HELD, MAX_LAG, type SentinelAnswer, whyPauseStays } from "../decide/rules/hold.ts";
import { isEnding, STOP_MARK, STOP_PARAMETER } from "../decide/rules/stopping.ts";
import { isMasterRole } from "../observe/servers/replies.ts";
import { LinkError } from "../redis/calls.ts";
import type { Link } from "../redis/link.ts";
import { flatFields } from "../redis/reply-fields.ts";
import { type ActContext, type ActResult, DONE, failed, knownAddressOf, NOT_LEADING, redisLink, refused } from "./context.ts";
import { pauseFor } from "./demote.ts";
import { askSentinel } from "./hello.ts";

const newest = new WeakMap<Link, Pause>();
/** For a paused master, the UID of the pod whose sentinel may still run a failover that it was asked for. */
const askedSentinels = new WeakMap<Link, string>();

export const pauseState = (link: Link | undefined): PauseState => (link && newest.get(link)?.state) ?? "possible";

/** The pause of one change on one server. It replaces the earlier ones, which can then end nothing. */
export class Pause {
  readonly link: Link;
  readonly address: Address;
  readonly #leading: () => boolean;
  /** absent for a plain Redis: no sentinel watches it, and its settings stay as they are */
  readonly #member: { readonly context: ActContext; readonly maxLagS: number; readonly isEnding: boolean } | undefined;
  #startedAt = Number.NEGATIVE_INFINITY;
  #abandonedAt = Number.NEGATIVE_INFINITY;
  #hasEnded = false;

  constructor(context: ActContext | Pick<ActContext, "leading">, link: Link, address: Address) {
    this.link = link;
    this.address = address;
    this.#leading = context.leading;
    newest.set(link, this);
    if (!("facts" in context)) return;
    const member = context.facts.members.find((one) => redisLink(context, one) === link);
    this.#member = member && { context, maxLagS: member.pod.settings.minReplicasMaxLagS, isEnding: isEnding(member) };
  }

  /** No other process can have the Lease within `marginMs` of the start, so one that shuts down can still undo its pause. */
  get isOwn(): boolean {
    return newest.get(this.link) === this && (this.#leading() || performance.now() - this.#startedAt <= LEADERSHIP.marginMs);
  }

  get state(): PauseState {
    if (this.isOwn && this.#hasEnded) return "ended";
    return this.isOwn && performance.now() - this.#abandonedAt < TRANSFER.pauseMs ? "abandoned" : "possible";
  }

  /** Pauses writes for at least `ms` from now. */
  async start(ms: number = TRANSFER.pauseMs): Promise<ActResult> {
    return await this.#start([pauseFor(ms)]);
  }

  /** Begins with a hold. Its setting turns a protection off, so a short pause precedes it. */
  async startHeld(): Promise<ActResult> {
    return await this.#start([pauseFor(TRANSFER.pauseMs), ...this.#holdCommands()]);
  }

  async #start(commands: readonly (readonly string[])[]): Promise<ActResult> {
    if (!this.#leading()) return refused(NOT_LEADING);
    this.#startedAt = performance.now();
    const answer = (await this.link.all(commands)).at(-1);
    return answer instanceof Error ? failed(`CLIENT PAUSE on ${this.address.ip}: ${messageOf(answer)}`) : DONE;
  }

  /** Makes writes wait without a time limit, and without the error NOREPLICAS. Returns whether the server has confirmed it. */
  async hold(): Promise<boolean> {
    const answers = await this.link.all(this.#holdCommands());
    return !(answers.at(-1) instanceof Error);
  }

  #holdCommands(): (readonly string[])[] {
    // The setting comes first here and last in `end`, so that no lost command leaves a pause that nobody can see.
    const setting = this.#member === undefined ? [] : [["CONFIG", "SET", MAX_LAG, HELD]];
    return [...setting, pauseFor(TRANSFER.holdMs)];
  }

  /** Keeps this pause, and those that replace it, while this sentinel is silent. Its failover needs no votes. */
  keepUntilAnswerOf({ pod }: MemberFact): void {
    askedSentinels.set(this.link, pod.uid);
  }

  /** @param answers those of `livingSentinels` */
  #isAskedSentinelSilent(answers: readonly SentinelAnswer[]): boolean {
    const members = this.#member === undefined ? [] : livingSentinels(this.#member.context.facts);
    const asked = askedSentinels.get(this.link);
    return members.some(
      ({ pod, sentinel }, at) => pod.uid === asked && answers[at] === "silent" && sentinel?.state !== "refused",
    );
  }

  /**
   * Tries once to end the pause; the policy `unfinished` tries again. The caller must have completed or undone its change.
   * @param former the master that this server has just replaced. A sentinel that still names it knows nothing newer
   */
  async end(former?: Address): Promise<ActResult> {
    const { link, address } = this;
    const readMark = this.#member?.isEnding === true ? [["CONFIG", "GET", STOP_PARAMETER]] : [];
    const [role, mark] = await link.all([["ROLE"], ...readMark]);
    const isReplica = Array.isArray(role) && !isMasterRole(role);
    const answers = isReplica || this.#member === undefined ? [] : await askSentinels(this.#member.context);
    const sentinels = answers.map((one) => (one !== "silent" && sameAddress(one.master?.address, former) ? {} : one));
    const isOwner = this.isOwn && (isReplica || !hookMayNeedPause(mark));
    const mayHaveSuccessor = this.#isAskedSentinelSilent(answers);
    const why = whyPauseStays({ isOwner, isReplica, address, sentinels, mayHaveSuccessor });
    this.#abandonedAt = performance.now();
    if (why !== undefined) return refused(`the pause of ${address.ip} stays, because ${why}`);
    askedSentinels.delete(link);
    const setting = this.#member === undefined ? [] : [["CONFIG", "SET", MAX_LAG, String(this.#member.maxLagS)]];
    const [answer] = await link.all([["CLIENT", "UNPAUSE"], ...setting], TRANSFER.answerMs);
    this.#hasEnded = !(answer instanceof Error);
    return this.#hasEnded ? DONE : failed(`CLIENT UNPAUSE on ${address.ip}: ${messageOf(answer)}`);
  }
}

/** The preStop hook sets its mark before it looks for a pause. So a hook that has missed this pause shows the mark by now. */
const hookMayNeedPause = (reply: unknown): boolean =>
  reply instanceof LinkError || flatFields(reply).get(STOP_PARAMETER) === STOP_MARK.handingOver;

async function askSentinels(context: ActContext): Promise<SentinelAnswer[]> {
  const members = livingSentinels(context.facts);
  const ask = (isAsked: (at: number) => boolean): Promise<SentinelAnswer[]> =>
    Promise.all(members.map((member, at) => (isAsked(at) ? askSentinel(context, member) : ("silent" as const))));
  const askedAt = performance.now();
  const answers = await ask((at) => members[at]?.sentinel?.state === "up");
  // If one sentinel was slow, the answers of the others are stale.
  return performance.now() - askedAt > TRANSFER.freshMs ? await ask((at) => answers[at] !== "silent") : answers;
}

export async function pause(context: ActContext, { member }: PauseAction): Promise<ActResult> {
  const link = redisLink(context, member);
  if (link === undefined) return refused(`redis-ha is not connected to ${member.pod.name}`);
  return await new Pause(context, link, knownAddressOf(member)).start(FAILOVER.pauseMs);
}

export async function unpause(context: ActContext, action: UnpauseAction): Promise<ActResult> {
  const address = "member" in action ? knownAddressOf(action.member) : action.outsider;
  const link = "member" in action ? redisLink(context, action.member) : context.links.outsiderLinkAt(address)?.link;
  if (link === undefined) return refused(`redis-ha is not connected to ${address.ip}`);
  return await new Pause(context, link, address).end();
}
