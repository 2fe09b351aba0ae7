/** Keeps the ACL users of one server, read with ACL LIST. */

import { steadyNow } from "../../../model/clock.ts";
import type { RedisUp } from "../../../model/facts.ts";
import { sizeOf } from "../../../model/limits/size.ts";
import { BOOT_REPORT_PARAMETER } from "../../../model/names.ts";
import { type Declarations, parseDeclarations } from "../../../model/servers/start-checksums.ts";
import { haveSameLogin } from "../../../model/users/acl-rules.ts";
import {
  MAX_USERS,
  type UserChange,
  type UserRules,
  type UsersFact,
  type UsersProblem,
  userChanges,
} from "../../../model/users/acl-users.ts";
import { parseAndChargeCpu } from "../../limits/cpu-budget.ts";
import type { Link } from "../../redis/link.ts";
import { isOpenToAll, parseUsers, unknownKinds } from "./acl-list.ts";
import { COMMAND_COUNTS, runTimeChanges } from "./command-counts.ts";
import { isRefusal } from "./refusal.ts";

export const ALL_USERS: readonly string[] = ["ACL", "LIST"];

/**
 * - `problemMs`: the pause after a server has refused the list, or has had too many users. Each refusal adds to its ACL LOG.
 * - `savedMs`: how often a server with an ACL file is asked whether ACL SAVE has run.
 */
const AGAIN = { problemMs: 60_000, savedMs: 5000 } as const;

/** The links whose list was larger than a reply may be. Such a reply ends the connection, so it is not asked for again. */
const overflowed = new WeakSet<Link>();

/** Stands for a list that was not asked for, because it would be too long. */
const TOO_MANY = Symbol("too many users");

/** Converts the reply to ALL_USERS. Returns undefined if the server has not answered, or is busy. */
export function usersIn(link: Link, reply: unknown): UserRules | UsersProblem | undefined {
  if (link.state === "invalid") overflowed.add(link);
  if (overflowed.has(link) || reply === TOO_MANY) return "too-many";
  if (Array.isArray(reply)) return parseAndChargeCpu(link.options.cpu, () => parseUsers(reply));
  return reply instanceof Error && !isRefusal(reply) ? undefined : "denied";
}

/**
 * Returns the reply to ALL_USERS of a server that may have any number of users: counts them first, because that reply is
 * much shorter.
 */
export async function readList(link: Link): Promise<unknown> {
  if (overflowed.has(link)) return TOO_MANY;
  const [names] = await link.all([["ACL", "USERS"]]);
  if (Array.isArray(names) && names.length > MAX_USERS.count) return TOO_MANY;
  const [list] = Array.isArray(names) ? await link.all([ALL_USERS]) : [names];
  return list;
}

export const readUsers = async (link: Link): Promise<UserRules | UsersProblem | undefined> => usersIn(link, await readList(link));

const isUnanswered = (reply: unknown): boolean => reply instanceof Error && !isRefusal(reply);

function declarationsIn(link: Link, reply: unknown): Declarations | undefined {
  const report: unknown = Array.isArray(reply) ? reply[1] : undefined;
  if (typeof report !== "string") return undefined;
  return parseAndChargeCpu(link.options.cpu, () => parseDeclarations(report, MAX_USERS.count));
}

export class UsersReader {
  #fact: UsersFact | UsersProblem | undefined;
  #bytes = 0;
  #runId = "";
  #notBefore = Number.NEGATIVE_INFINITY;
  #countedAt = Number.NEGATIVE_INFINITY;
  /** the changes that were sent to the server after the last reading */
  #sent: UserChange[] = [];
  /** those whose answer has not come in time. The server may have carried them out all the same */
  #unanswered: readonly UserChange[] = [];
  #isOutdated = false;

  /** Whether the users are known, so that ALL_USERS can go with the round's other commands. */
  get isShort(): boolean {
    return typeof this.#fact === "object";
  }

  /** Whether `read` is due for the server that has just answered. Always false for a server of an early release. */
  needsReading(server: RedisUp): boolean {
    if (server.report?.configuration === undefined) return false;
    if (server.runId !== this.#runId) return true;
    if (typeof this.#fact !== "object") return steadyNow() >= this.#notBefore;
    const maySave = server.report.defaultUser === "aclfile" && !this.#fact.isSaved && this.#fact.isChanged;
    return this.#isOutdated || (maySave && steadyNow() - this.#countedAt >= AGAIN.savedMs);
  }

  /** Reads the users, and whether clients have changed or saved them. Never rejects. */
  async read(link: Link, runId: string): Promise<void> {
    if (runId !== this.#runId) this.forget(0);
    this.#runId = runId;
    const isFirst = typeof this.#fact !== "object";
    const list = await readList(link);
    // The counts come after the list, so that they cover each change that the list shows.
    const [counts, report] = await link.all(
      isFirst ? [COMMAND_COUNTS, ["CONFIG", "GET", BOOT_REPORT_PARAMETER]] : [COMMAND_COUNTS],
    );
    if (isUnanswered(counts) || isUnanswered(report)) return;
    this.#store(link, list, declarationsIn(link, report));
    if (typeof this.#fact !== "object") return;
    this.#countedAt = steadyNow();
    const counted = parseAndChargeCpu(link.options.cpu, () => runTimeChanges(counts));
    const [isChanged, isSaved] = [this.#fact.isChanged || counted.users, this.#fact.isSaved || counted.usersSaved];
    if (isChanged !== this.#fact.isChanged || isSaved !== this.#fact.isSaved) this.#fact = { ...this.#fact, isChanged, isSaved };
  }

  /** Stores the reply to ALL_USERS. @param runId undefined: the server's INFO has not come */
  take(link: Link, reply: unknown, runId: string | undefined): void {
    const isTooMany = (): boolean => usersIn(link, reply) === "too-many";
    if ((runId === this.#runId && this.isShort) || isTooMany()) this.#store(link, reply);
  }

  #store(link: Link, list: unknown, declarations?: Declarations): void {
    const users = usersIn(link, list);
    if (users === undefined) return;
    if (typeof users === "string") {
      this.forget();
      this.#fact = users;
      return;
    }
    const before = typeof this.#fact === "object" ? this.#fact : undefined;
    const changed = new Set(before === undefined ? [] : userChanges(users, before.rules).map(({ name }) => name));
    const kinds = Array.isArray(list) ? unknownKinds(list) : [];
    const isOpen = Array.isArray(list) && isOpenToAll(list);
    const late = this.#unanswered.filter(({ name }) => changed.has(name));
    this.#unanswered = [];
    this.#isOutdated = false;
    if (
      changed.size === 0 &&
      isOpen === before?.isOpen &&
      this.#sent.length === 0 &&
      kinds.join() === before?.unknownKinds.join()
    )
      return;
    // ACL SAVE usually follows a change at once.
    if (changed.size > 0) this.#countedAt = Number.NEGATIVE_INFINITY;
    // A third login comes from a client that has changed the user after redis-ha.
    const results = [...this.#sent, ...late].filter(
      ({ name, rules }) => !changed.has(name) || haveSameLogin(users.get(name), rules),
    );
    const settled = [
      ...[...(before?.settled ?? [])].filter(([name]) => !changed.has(name)),
      ...results.map(({ name, rules }) => [name, rules] as const),
    ];
    this.#sent = [];
    this.#fact = {
      rules: changed.size === 0 ? (before?.rules ?? users) : users,
      isChanged: before?.isChanged === true || changed.size > 0,
      isSaved: before?.isSaved === true,
      declarations: before?.declarations ?? declarations,
      unknownKinds: kinds,
      isOpen,
      settled: new Map(settled.slice(-MAX_USERS.count)),
    };
    this.#bytes = sizeOf([[...users], [...this.#fact.settled], [...(this.#fact.declarations?.lines ?? [])]]);
  }

  /** Whether redis-ha has given the server these rules for this user, and no client. */
  isCopy({ name, rules }: UserChange): boolean {
    return typeof this.#fact === "object" && this.#fact.settled.has(name) && this.#fact.rules.get(name) === rules;
  }

  /** The users of the server with this run ID; undefined: not known, or changed by redis-ha since the last reading. */
  of(runId: string): RedisUp["users"] {
    return runId === this.#runId && !this.#isOutdated ? this.#fact : undefined;
  }

  get bytes(): number {
    return this.#bytes;
  }

  /** Frees the memory of the users, and reads them again after a pause. */
  forget(pauseMs: number = AGAIN.problemMs): void {
    this.#fact = undefined;
    this.#bytes = 0;
    this.#sent = [];
    this.#unanswered = [];
    this.#isOutdated = false;
    this.#notBefore = steadyNow() + pauseMs;
  }

  /** Notes which changes the server has answered and which not, and makes the next round read the result. */
  readAgain(sent: readonly UserChange[] = [], isSaved = false, unanswered: readonly UserChange[] = []): void {
    if (typeof this.#fact !== "object") return;
    this.#unanswered = [...this.#unanswered, ...unanswered].slice(-MAX_USERS.count);
    this.#sent = [...this.#sent, ...sent].slice(-MAX_USERS.count);
    this.#isOutdated = true;
    if (isSaved) this.#fact = { ...this.#fact, isSaved };
  }
}
