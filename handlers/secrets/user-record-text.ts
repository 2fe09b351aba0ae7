/** Converts the record of a group's users to the encrypted text of the annotation MARK.userRecord, and back. */
import { brotliCompressSync, brotliDecompressSync, constants } from "node:zlib";
import { parseJson } from "../../model/limits/long-values.ts";
import { MAX_RECORD, rulesInForce, type SeenServer, type UserEntry, type UserRecord } from "../../model/users/user-record.ts";
import { decryptBytes, encryptBytes } from "./kept-passwords.ts";

const FORMAT = 1;

/** In characters. All annotations of a Service may have 256 KiB together. */
export const MAX_TEXT = { plain: 2 * 1024 * 1024, stored: 160 * 1024 } as const;

/** A name with its rules; without rules: there is no such user. */
type Named = readonly [name: string, rules?: string];

interface StoredServer extends Pick<SeenServer, "runId" | "isStartCertain"> {
  readonly uid: string;
  /** only where they differ from the rules in force */
  readonly rules: readonly Named[];
  readonly atStart: readonly Named[];
}

interface Stored extends Pick<UserRecord, "master" | "isSaved"> {
  readonly format: typeof FORMAT;
  readonly users: readonly (UserEntry & { readonly name: string })[];
  readonly servers: readonly StoredServer[];
}

const named = (name: string, rules: string | undefined): Named => (rules === undefined ? [name] : [name, rules]);

/** The record as JSON. Equal records give equal texts. */
export function plainText({ users, servers, master, isSaved }: UserRecord): string {
  const differing = ({ rules }: SeenServer): Named[] =>
    [...users].flatMap(([name, entry]) => (rules.get(name) === rulesInForce(entry).rules ? [] : [named(name, rules.get(name))]));
  return JSON.stringify({
    format: FORMAT,
    master,
    isSaved,
    users: [...users].map(([name, entry]) => ({ name, ...entry })),
    servers: [...servers].map(([uid, server]) => ({
      uid,
      runId: server.runId,
      isStartCertain: server.isStartCertain,
      rules: differing(server),
      atStart: [...server.atStart].map(([name, rules]) => named(name, rules)),
    })),
  } satisfies Stored);
}

/** The default quality takes a second for a megabyte. */
const QUICK = { params: { [constants.BROTLI_PARAM_QUALITY]: 4 } };

export const storedText = (plain: string, key: Buffer): string => encryptBytes(brotliCompressSync(plain, QUICK), key);

/** Returns undefined for a text that `storedText` has not made with this key. */
export function recordIn(text: string, key: Buffer): UserRecord | undefined {
  try {
    const plain = brotliDecompressSync(decryptBytes(text, key), { maxOutputLength: MAX_TEXT.plain });
    const stored = parseJson(plain.toString("utf8"));
    return isStored(stored) ? recordOf(stored) : undefined;
  } catch {
    return undefined;
  }
}

function recordOf({ master, isSaved, ...stored }: Stored): UserRecord {
  const users = new Map(stored.users.map(({ name, declared, former, change }) => [name, { declared, former, change }]));
  const inForce = [...users].map(([name, entry]) => named(name, rulesInForce(entry).rules));
  const asMap = (list: readonly Named[]): Map<string, string | undefined> => new Map(list.map(([name, rules]) => [name, rules]));
  const servers = stored.servers.map(({ uid, runId, isStartCertain, rules, atStart }): [string, SeenServer] => {
    const present = [...asMap([...inForce, ...rules])].filter((one): one is [string, string] => one[1] !== undefined);
    return [uid, { runId, isStartCertain, rules: new Map(present), atStart: asMap(atStart) }];
  });
  return { users, servers: new Map(servers), master, isSaved, isLoaded: true };
}

// A tenant can read the key, and so could forge the annotation.
type Check = (value: unknown) => boolean;

const isText: Check = (value) => typeof value === "string";
const isFlag: Check = (value) => typeof value === "boolean";
const isTime: Check = Number.isFinite;
const optional =
  (check: Check): Check =>
  (value) =>
    value === undefined || check(value);
const listOf =
  (check: Check, most: number): Check =>
  (value) =>
    Array.isArray(value) && value.length <= most && value.every(check);
const objectOf =
  (fields: Readonly<Record<string, Check>>): Check =>
  (value) =>
    typeof value === "object" &&
    value !== null &&
    Object.keys(value).every((name) => Object.hasOwn(fields, name)) &&
    Object.entries(fields).every(([name, check]) => check(Reflect.get(value, name)));

const PRINTED = { rules: optional(isText), version: isText };
const isOrigin = objectOf({ createdAt: isTime, bootedAt: isTime, revision: isText, configuration: isText });
const isUser = objectOf({
  name: isText,
  declared: objectOf({ ...PRINTED, line: isText, origin: isOrigin, isCertain: isFlag }),
  former: listOf(isText, MAX_RECORD.former),
  change: optional(objectOf({ ...PRINTED, isLoginOnly: isFlag, after: isTime })),
});
const areNamed = listOf((value) => listOf(isText, 2)(value) && isText((value as unknown[])[0]), MAX_RECORD.users);
const isServer = objectOf({ uid: isText, runId: isText, isStartCertain: isFlag, rules: areNamed, atStart: areNamed });
const hasStoredFields = objectOf({
  format: (value) => value === FORMAT,
  master: isText,
  isSaved: isFlag,
  users: listOf(isUser, MAX_RECORD.users),
  servers: listOf(isServer, MAX_RECORD.servers),
});

const isStored = (value: unknown): value is Stored => hasStoredFields(value);
