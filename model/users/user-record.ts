/**
 * What a group knows about its ACL users: what is declared, what was declared before, and what was changed at run time
 * (docs/design/security.md). A declaration is a user's line in the configuration or in the ACL file. Pure.
 */

import * as v from "valibot";
import { list, type Read } from "../limits/schema.ts";
import type { PrintedRules } from "./acl-rules.ts";
import type { UserRules } from "./acl-users.ts";

/** The declaration of a user that has no line. */
export const UNDECLARED = "";
/** Begins the declaration of a pod that does not say which lines it has. */
export const UNREPORTED = "?";

/**
 * - `users`: with the deleted ones.
 * - `deleted`: how many deleted users are remembered. A saved ACL file can bring such a user back.
 * - `former`: the former declarations of one user.
 * - `servers`: of one group.
 * - `comparisons`: users times servers. It limits the time that hostile servers can take in one update.
 */
export const MAX_RECORD = { users: 5000, deleted: 500, former: 16, servers: 64, comparisons: 64_000 } as const;

const TIME = v.pipe(v.number(), v.finite());
/** As `PrintedRules`. JSON omits the rules of a user that does not exist. */
const PRINTED = { rules: v.optional(v.undefinedable(v.string()), () => undefined), version: v.string() };

/** The pod in which a declaration was first seen. `configuration` is that of its boot report. */
const ORIGIN = v.strictObject({ createdAt: TIME, bootedAt: TIME, revision: v.string(), configuration: v.string() });
export type Origin = Readonly<Read<typeof ORIGIN>>;

/** Its `rules` are those that a server makes of the line. */
const DECLARATION = v.strictObject({
  /** the checksum of the line, UNDECLARED, or a text that begins with UNREPORTED */
  line: v.string(),
  ...PRINTED,
  origin: ORIGIN,
  /** false: a client may have changed the rules before they were first read */
  isCertain: v.boolean(),
});
export type Declaration = Readonly<Read<typeof DECLARATION>>;

const CHANGE = v.strictObject({
  ...PRINTED,
  /** the permissions are still the declared ones */
  isLoginOnly: v.boolean(),
  /** when the newest pod that existed at the time of the change was created */
  after: TIME,
});

export const USER_ENTRY = v.strictObject({
  declared: v.pipe(DECLARATION, v.readonly()),
  /** the lines that were declared before, the oldest first */
  former: list(v.string(), MAX_RECORD.former),
  /** absent: nobody has changed the user since it was declared */
  change: v.optional(v.pipe(CHANGE, v.readonly())),
});
export type UserEntry = Readonly<Read<typeof USER_ENTRY>>;

/** One server process at its last reading. */
export interface SeenServer {
  readonly runId: string;
  readonly rules: UserRules;
  /** the rules with which it has started, where they differ from `rules`; undefined: it had no such user */
  readonly atStart: ReadonlyMap<string, string | undefined>;
  /** no client had changed a user before the first reading */
  readonly isStartCertain: boolean;
  /** absent: it comes from the stored record */
  readonly isOwnReading?: true;
}

export interface UserRecord {
  readonly users: ReadonlyMap<string, UserEntry>;
  /** by pod UID */
  readonly servers: ReadonlyMap<string, SeenServer>;
  /** the run ID of the last master */
  readonly master: string;
  /** ACL SAVE has run, or may have, so an ACL file can hold an earlier state instead of declarations */
  readonly isSaved: boolean;
  /** it was read from the master Service, and may lack what the former leader of the handlers did last */
  readonly isLoaded?: true;
}

/** The rules that the group has for this user. */
export const rulesInForce = ({ change, declared }: UserEntry): PrintedRules => change ?? declared;
