/**
 * Learns whether a sentinel accepts the hello messages of redis-ha (docs/design/failover.md). The check redirects a
 * made-up master, so the group's own master and epochs stay as they are.
 */

import { steadyNow } from "../../../model/clock.ts";
import type { HelloResult } from "../../../model/facts.ts";
import { PLACEHOLDER } from "../../../model/names.ts";
import { SENTINELS } from "../../../model/timing.ts";
import { LinkError } from "../../redis/calls.ts";
import type { Link } from "../../redis/link.ts";
import { flatFields } from "../../redis/reply-fields.ts";

export const HELLO_CHANNEL = "__sentinel__:hello";
/** The name of the made-up master. It shows in the sentinel's log and events. */
export const CHECK_NAME = "redis-ha-hello-check";

const { host } = PLACEHOLDER;
const [FIRST_PORT, SECOND_PORT, PEER_PORT] = ["1", "2", "3"] as const;
const PEER_ID = "0".repeat(40);

/** The sender's current epoch is 0, because a sentinel has one current epoch for all its masters. */
const helloNaming = (port: string, configEpoch: number): string[] => [
  "PUBLISH",
  HELLO_CHANNEL,
  [host, PEER_PORT, PEER_ID, 0, CHECK_NAME, host, port, configEpoch].join(","),
];

/** A sentinel runs one pipeline between two ticks of its timer. So it never connects to these addresses. */
const CHECK = [
  ["SENTINEL", "MONITOR", CHECK_NAME, host, FIRST_PORT, "2"],
  // A real hello comes from a known peer, so introduce the sender first.
  helloNaming(FIRST_PORT, 0),
  helloNaming(SECOND_PORT, 1),
  ["SENTINEL", "MASTER", CHECK_NAME],
  ["SENTINEL", "REMOVE", CHECK_NAME],
];

/** One hello without effect may have been lost with its connection. */
const MISSES_FOR_REFUSAL = 2;

/** What is known about the sentinel behind one link. */
class HelloCheck {
  /** undefined: not known yet. After a restart of the sentinel, the old result holds until the next check */
  result: HelloResult | undefined;
  readonly #link: Link;
  #triedAt = Number.NEGATIVE_INFINITY;
  #learnedAt = Number.NEGATIVE_INFINITY;
  #misses = 0;

  constructor(link: Link) {
    this.#link = link;
  }

  /** A connection that is newer than the result may lead to a restarted sentinel of another version. */
  get isDue(): boolean {
    const now = steadyNow();
    const isOutdated = this.#link.forMs < now - this.#learnedAt;
    return this.#link.state === "up" && isOutdated && now - this.#triedAt >= SENTINELS.helloCheckMs;
  }

  /** Sets `result` when the sentinel has answered. A check without an answer stays due. */
  begin(): void {
    this.#triedAt = steadyNow();
    this.#link.all(CHECK, SENTINELS.commandMs).then(
      (answers) => this.#take(answers),
      () => undefined,
    );
  }

  #take(answers: readonly unknown[]): void {
    const [monitored, , published, master] = answers;
    // MONITOR fails if an interrupted check has left its master. REMOVE has cleared the way for the next try.
    if (monitored instanceof Error || master instanceof Error || answers.some((answer) => answer instanceof LinkError)) return;
    this.#learn(flatFields(master).get("port") === SECOND_PORT ? "accepted" : refusalOf(published));
  }

  /**
   * Takes the result of a real hello, which counts more than the check.
   * @param published the reply to PUBLISH
   */
  note(hadEffect: boolean, published: unknown): void {
    this.#misses = hadEffect ? 0 : this.#misses + 1;
    if (this.#misses >= MISSES_FOR_REFUSAL) this.#learn(refusalOf(published));
  }

  #learn(result: HelloResult): void {
    this.result = result;
    this.#learnedAt = steadyNow();
    this.#misses = 0;
  }
}

const refusalOf = (published: unknown): HelloResult => (published instanceof Error ? "rejected" : "ignored");

const checks = new WeakMap<Link, HelloCheck>();

export function helloCheckOf(link: Link): HelloCheck {
  const check = checks.get(link) ?? new HelloCheck(link);
  checks.set(link, check);
  return check;
}
