/** Converts the record of a group's users to the encrypted text of the annotation MARK.userRecord, and back. */
import { brotliCompressSync, brotliDecompressSync, constants } from "node:zlib";
import * as v from "valibot";
import { list, type Read, readJson } from "../../model/limits/schema.ts";
import { MAX_RECORD, rulesInForce, type SeenServer, USER_ENTRY, type UserRecord } from "../../model/users/user-record.ts";
import { decryptBytes, encryptBytes } from "./kept-passwords.ts";

const FORMAT = 1;

/** In characters. All annotations of a Service may have 256 KiB together. */
export const MAX_TEXT = { plain: 2 * 1024 * 1024, stored: 160 * 1024 } as const;

/** A name with its rules; without rules: there is no such user. */
const NAMED = v.union([v.strictTuple([v.string(), v.string()]), v.strictTuple([v.string()])]);
type Named = Read<typeof NAMED>;

const SERVER = v.strictObject({
  uid: v.string(),
  runId: v.string(),
  isStartCertain: v.boolean(),
  /** only where they differ from the rules in force */
  rules: list(NAMED, MAX_RECORD.users),
  atStart: list(NAMED, MAX_RECORD.users),
});

/** A tenant can read the key, and so could forge the annotation. */
const STORED = v.strictObject({
  format: v.literal(FORMAT),
  master: v.string(),
  isSaved: v.boolean(),
  users: list(v.strictObject({ name: v.string(), ...USER_ENTRY.entries }), MAX_RECORD.users),
  servers: list(SERVER, MAX_RECORD.servers),
});
type Stored = Read<typeof STORED>;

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
    const stored = readJson(STORED, plain.toString("utf8"), MAX_TEXT.plain);
    return stored && recordOf(stored);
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
